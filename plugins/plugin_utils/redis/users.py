"""Validate redis_users, and convert it to the `users` option of the modules."""

import hashlib
import re

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.host.codes import extract_error_code, insert_after_error_code
from ...module_utils.redis import acl, modes
from ...module_utils.redis.runtime import parse_major_minor_version
from ..common import validation
from ..common.validation import format_variable_with_location
from . import directives, privileges
from .variables import get_redis_version, mark_unverified, qualify_version

VARIABLE = "redis_users"
# ub-common-name of RFC 5280.
LONGEST_COMMON_NAME = 64
# Rules that change passwords, which only the key `password` may set. `reset` would remove them.
_PASSWORD_RULE = re.compile(r"[><#!].*|nopass|resetpass|reset", re.IGNORECASE)
# Directives that affect which ACL rules are valid.
_DEPENDS_ON = ("acl-pubsub-default", "loadmodule", "include")


# The users that replace `default` for replicas, cluster nodes and Sentinels, with the minimal permissions that work on
# every version (src/replication.c, src/sentinel.c).
REPLICA, SENTINEL = acl.REPLICA, acl.SENTINEL
INTERNAL_USER_RULES = {
    REPLICA: "+psync +replconf +ping",
    SENTINEL: (
        "allchannels +multi +exec +slaveof +ping +info +role +publish +subscribe +config|rewrite +client|setname "
        "+client|kill +script|kill"
    ),
}


def derive_replication_or_sentinel_password(password, user):
    """Derive the password of the replication or Sentinel ACL user from redis_password with a one-way hash."""
    return hashlib.sha256(f"{user} {password}".encode()).hexdigest()


def select_deployments_sharing_sentinels(deployment, deployments):
    """Return a deployment and all `deployments` that share a Sentinel with it, directly or through others."""
    found, others = [deployment], [each for each in deployments if each["name"] != deployment["name"]]
    for current in found:
        hosts = {sentinel["host"] for sentinel in current["sentinels"]}
        found += [each for each in others if each not in found and hosts & {one["host"] for one in each["sentinels"]}]
    return found


def derive_sentinel_admin_password(passwords):
    """Derive the default password of the Sentinels' administrator from each redis_password, with a one-way hash."""
    return hashlib.sha256("\n".join(["Sentinel administrator", *sorted({*map(str, passwords)})]).encode()).hexdigest()


def build_internal_users(password, mode):
    """Return the admin, replication and Sentinel ACL users that a Redis mode needs if the default user is disabled."""
    kind = modes.get_mode_by_name(mode)
    needed = [*([REPLICA] if kind.linked else []), *([SENTINEL] if kind.has_sentinels else [])]
    found = [(acl.ADMIN, "~* &* +@all", password)]
    found += [
        (name, INTERNAL_USER_RULES[name], derive_replication_or_sentinel_password(password, name)) for name in needed
    ]
    return [
        {"name": name, "rules": rules, "digests": [hashlib.sha256(secret.encode()).hexdigest()]}
        for name, rules, secret in found
    ]


def select_present_users(declared):
    """Return the entries of redis_users that are not marked `state: absent`."""
    return [user for user in declared or [] if user.get("state", "present") == "present"]


def has_access_to_cache_keys(user):
    """Whether an ACL user has `cache: true`, which grants access to the cache keys. Accepts strings such as "yes"."""
    return boolean(user.get("cache"), strict=False)


def list_users_to_remove(declared, policy):
    """Return the names of the ACL users to delete, or a wildcard for all undeclared users if `policy` is "exact"."""
    gone = [user["name"] for user in declared or [] if user.get("state") == "absent"]
    return [acl.ALL] if policy == "exact" else gone


def build_user_args(declared, of_cache=""):
    """Convert `declared`, the value of redis_users, to the modules' [{name, rules, digests}].

    `digests` are the SHA-256 hashes of the user's passwords. `of_cache` is a string of ACL rules that grant access to
    the cache keys. A user with `cache: true` gets these rules first, and then its own.
    """
    return [
        {
            "name": user["name"],
            "rules": " ".join(
                filter(None, [of_cache if has_access_to_cache_keys(user) else "", user.get("rules", "")])
            ),
            "digests": [
                hashlib.sha256(user[key].encode()).hexdigest()
                for key in ("password", "previous_password")
                if user.get(key)
            ],
        }
        for user in select_present_users(declared)
    ]


def validate_users(instance, schema):
    """Yield the errors in an instance's users that the argument specification does not detect."""
    is_default_disabled = not boolean(instance.values.get("redis_default_user", True), strict=False)
    for name in ("aclfile", "masteruser") if is_default_disabled else ():
        if instance.get_merged_directives().get(name):
            yield (
                f"[REDIS_DIRECTIVE_CONFLICT] {instance.locate_setting_in_inventory(name)[0]}: cannot be combined with "
                "redis_default_user: false. Remove one of them"
            )
    declared = instance.values.get(VARIABLE)
    # Variable validation reports a value that is not a list of mappings.
    if not isinstance(declared, list) or not all(map(_has_name, declared)):
        return
    where, names = format_variable_with_location(instance, VARIABLE), [each["name"] for each in declared]
    for user, name in zip(declared, names):
        text = _validate_name(name, names)
        if not text and select_present_users([user]):
            text = _validate_user(instance, user) or _validate_acl_rules(instance, user, schema)
        if text:
            # Keep the type, which may be Unverified.
            yield type(text)(insert_after_error_code(f"{where}: {name!r}", text))
    yield from _find_removed_replication_or_sentinel_users(instance, select_present_users(declared), where)


def _list_valid_users(instance):
    declared = instance.values.get(VARIABLE)
    return select_present_users(filter(_has_name, declared)) if isinstance(declared, list) else []


def list_passwords(instance):
    """Return the current and previous passwords in an instance's redis_users."""
    return [user.get(key) for user in _list_valid_users(instance) for key in ("password", "previous_password")]


def find_users_that_can_redirect_sentinels(instance):
    """Yield a warning for each user that can obtain the Sentinels' password for Redis by announcing a false primary.

    Users with administrative commands are omitted, because they gain nothing.
    """
    if not modes.get_mode_by_name(instance.get_redis_mode()).has_sentinels:
        return
    version = get_redis_version(instance)
    series = parse_major_minor_version(version) if version else [7, 0]
    default = instance.get_merged_directives().get("acl-pubsub-default") or ("allchannels" if series < [7, 0] else "")
    for user in _list_valid_users(instance):
        rules = str(user.get("rules", ""))
        # Redis 6.0 has no channel rules.
        effective = f"{rules} allchannels" if series < [6, 2] else rules
        is_open = privileges.can_announce_primary(effective, str(default).lower() == "allchannels")
        if is_open and not privileges.list_admin_commands(rules):
            yield (
                f"[ACL_USER_CAN_REDIRECT_SENTINELS] {format_variable_with_location(instance, VARIABLE)}: "
                f"{user['name']!r} may publish to {privileges.HELLO_CHANNEL}, so it can redirect all clients and "
                "obtain the Sentinels' password for Redis. End its rules with `-publish` or, from Redis 6.2, "
                "with `resetchannels` and its own channels, such as `&chat:*`"
            )


def _has_name(user):
    """Whether a redis_users entry is a mapping with a name. Malformed entries are reported elsewhere."""
    return isinstance(user, dict) and isinstance(user.get("name"), str)


def find_removed_application_users(members_of, applications):
    """Yield an error for each Redis ACL user that this run would remove while an application still uses it.

    `members_of` is {deployment: its instances}. `applications` is a function that returns
    {application host: {app_env_deployment, app_env_redis_user}}.
    """
    for deployment, members in members_of.items():
        declared, policy = (members[0].values.get(name) for name in (VARIABLE, "redis_users_policy"))
        users = [each for each in declared or () if _has_name(each)]
        stay, gone = {user["name"] for user in select_present_users(users)}, list_users_to_remove(users, policy)
        for host, uses in applications().items() if gone else ():
            name = uses.get("app_env_redis_user")
            is_here = uses.get("app_env_deployment") in (None, "", deployment)
            if is_here and name and name not in stay and {name, acl.ALL} & {*gone}:
                yield (
                    f"[ACL_USER_NEEDED_BY_APP] {format_variable_with_location(members[0], VARIABLE)}: the user "
                    f"{name!r} would be removed, but the application on {host} connects as this user. Change "
                    "app_env_redis_user for that host and run playbooks/app_env.yml first"
                )


def find_applications_with_admin_access(members_of, applications):
    """Yield a warning for each administrative login that .env files receive.

    `members_of` is {deployment: its instances}, and `applications` is {host: {app_env_deployment, app_env_redis_user}}.
    """
    hosts_by_warning: dict = {}
    for host, uses in applications.items():
        deployment = str(uses.get("app_env_deployment") or (len(members_of) == 1 and next(iter(members_of))))
        if deployment not in members_of:
            continue
        if text := _describe_admin_access(uses.get("app_env_redis_user"), deployment, members_of[deployment][0]):
            hosts_by_warning.setdefault(text, []).append(host)
    yield from (f"{text} [{', '.join(hosts)}]" for text, hosts in hosts_by_warning.items())


def _describe_admin_access(name, deployment, instance):
    has_sentinels = modes.get_mode_by_name(instance.get_redis_mode()).has_sentinels
    target = f"{deployment} and its Sentinels" if has_sentinels else deployment
    if not name:
        return (
            "[APP_REDIS_ADMIN_LOGIN] app_env_redis_user: is not set, so the .env file contains redis_password, which "
            f"gives the application full control of {target}. Add a user to redis_users, and set app_env_redis_user "
            "to its name"
        )
    rules = next((str(user.get("rules", "")) for user in _list_valid_users(instance) if user["name"] == name), "")
    if commands := privileges.list_admin_commands(rules):
        return (
            f"[APP_REDIS_ADMIN_LOGIN] {format_variable_with_location(instance, VARIABLE)}: the application's user "
            f"{name!r} may run {', '.join(commands)}, and can therefore gain full control of {target}. End its rules "
            "with `-@admin`"
        )
    return ""


def _validate_name(name, names):
    if not re.fullmatch(r"[\w.:@+-]+", name):
        return "[ACL_USER_NAME_INVALID] is not a valid user name. Use letters, digits and . : @ + - _"
    if names.count(name) > 1:
        return "[ACL_USER_DUPLICATE] is listed twice"
    if name == acl.DEFAULT:
        return (
            "[ACL_USER_NAME_RESERVED] is reserved for Cistern, replicas and Sentinels. Remove the entry; "
            "redis_password sets the password of this user"
        )
    if name.startswith(acl.PREFIX):
        return (
            f"[ACL_USER_PREFIX_RESERVED] starts with {acl.PREFIX}, which is reserved for Cistern's users. "
            "Use another name"
        )
    return ""


def _validate_user(instance, user):
    password = user.get("password")
    if not password and not instance.has_certificate_authentication():
        return "[ACL_PASSWORD_MISSING] has no password. Set one from the vault, or set `state: absent`"
    if not password and len(user["name"]) > LONGEST_COMMON_NAME:
        limit = f"at most {LONGEST_COMMON_NAME} characters"
        return (
            "[ACL_USER_NAME_TOO_LONG] has no password and logs in with a client certificate, so the user name must "
            f"fit in the certificate's common name ({limit}). Use a shorter name"
        )
    if password and not isinstance(password, str):
        return ""
    if password and len(password) < validation.MIN_PASSWORD_LENGTH:
        return (
            f"[VAR_PASSWORD_TOO_SHORT] has a password of {len(password)} characters. "
            f"Use at least {validation.MIN_PASSWORD_LENGTH}"
        )
    if re.search(r"[\n\r\0]", f"{password}{user.get('previous_password')}"):
        return "[VAR_LINE_BREAK] has a password that contains a line break. Remove the line break"
    if password and password == instance.values.get("redis_password"):
        return (
            "[ACL_ADMIN_PASSWORD_REUSED] has the same password as redis_password, which grants all permissions. "
            "Use a separate password"
        )
    if not has_access_to_cache_keys(user) and user.get("rules", "") == "":
        return "[ACL_RULES_MISSING] has no permissions. Set `rules`, or set `cache: true`"
    if has_access_to_cache_keys(user) and not instance.cached:
        return (
            "[ACL_CACHE_DISABLED] has `cache: true`, but the deployment has `cache_families: null`. Set `rules` instead"
        )
    login = next((rule for rule in str(user.get("rules", "")).split() if _PASSWORD_RULE.fullmatch(rule)), "")
    # Mask the password or hash that follows the prefix.
    return (
        f"[ACL_RULE_SETS_PASSWORD] has the rule {re.sub('(?<=^[><#!]).*', '...', login)}, which changes passwords. "
        "Remove the rule and set the user's `password` instead"
        if login
        else ""
    )


def _validate_acl_rules(instance, user, schema):
    if not isinstance(user.get("rules", ""), str):
        return ""
    rules = " ".join(user.get("rules", "").split())
    if re.search("[\"']", rules):
        # src/config.c, rewriteConfigUserOption
        return (
            "[ACL_RULE_HAS_QUOTE] has a quote in its rules. "
            "The server would save it unescaped and could not read its configuration again. Remove the quote"
        )
    depends_on = {name: value for name, value in instance.get_merged_directives().items() if name in _DEPENDS_ON}
    line = f"{user['name']} {rules}".strip()
    version = qualify_version(instance, get_redis_version(instance))
    found = directives.find_invalid_settings(
        {**depends_on, "user": [line]}, schema, version, vendor=True, together=False
    )
    problem = next((each for each in found if each.key == "user"), None)
    if not problem:
        return ""
    # The caller adds the user name, so keep only the text after it.
    detail = problem.message.partition(f"{user['name']!r} ")[2]
    text = f"[{extract_error_code(problem.message)}] {detail}" if detail else problem.message
    return text if directives.is_certain(problem, schema, version) else mark_unverified(text)


def _find_removed_replication_or_sentinel_users(instance, users, where):
    """Yield an error if redis_users_policy: exact would remove a user that replicas or Sentinels connect as."""
    if instance.values.get("redis_users_policy") != "exact":
        return
    sentinel = instance.values.get("redis_sentinel_config")
    for name, user in (
        ("masteruser", instance.get_merged_directives().get("masteruser")),
        ("auth-user", sentinel.get("auth-user") if isinstance(sentinel, dict) else None),
    ):
        if user and user != acl.DEFAULT and user not in [each["name"] for each in users]:
            yield (
                f"[ACL_USER_NEEDED_BY_SERVER] {where}: does not list the user {user!r}, but the setting `{name}` "
                "needs that user. `redis_users_policy: exact` removes unlisted users, so add the user to the list"
            )
