"""The users that an inventory declares: what is wrong with them, and what a module takes of them."""

import hashlib
import re

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.module_utils.host.codes import code_of, with_prefix
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users
from ansible_collections.cistern.core.plugins.plugin_utils.common import validation
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import label_of
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives as redis_directives
from ansible_collections.cistern.core.plugins.plugin_utils.redis.variables import version_of

VARIABLE = "redis_users"
# ub-common-name of RFC 5280.
LONGEST_COMMON_NAME = 64
# Who may log in is said by `password`; reset would take that away.
_OF_A_LOGIN = re.compile(r"[><#!].*|nopass|resetpass|reset", re.IGNORECASE)
# What the meaning of a rule depends on.
_DEPENDS_ON = ("acl-pubsub-default", "loadmodule", "include")


# Who logs in where `default` is off, with the least that works on each version: replicas and nodes of a cluster, and
# Sentinels (src/replication.c, src/sentinel.c).
REPLICA, SENTINEL = redis_users.REPLICA, redis_users.SENTINEL
LINKS = {
    REPLICA: "+psync +replconf +ping",
    SENTINEL: (
        "allchannels +multi +exec +slaveof +ping +info +role +publish +subscribe +config|rewrite +client|setname "
        "+client|kill +script|kill"
    ),
}


def link_password(password, user):
    """Return the password of a user of the links: who reads it in a file cannot tell redis_password from it."""
    return hashlib.sha256(f"{user} {password}".encode()).hexdigest()


def of_links(password, mode):
    """Return the users that take the place of `default` in a deployment of this mode, as the module takes them."""
    kind = modes.of(mode)
    needed = [*([REPLICA] if kind.linked else []), *([SENTINEL] if kind.has_sentinels else [])]
    found = [(redis_users.ADMIN, "~* &* +@all", password)]
    found += [(name, LINKS[name], link_password(password, name)) for name in needed]
    return [
        {"name": name, "rules": rules, "digests": [hashlib.sha256(secret.encode()).hexdigest()]}
        for name, rules, secret in found
    ]


def present(declared):
    """Return the users that are wanted."""
    return [user for user in declared or [] if user.get("state", "present") == "present"]


def has_cache(user):
    """Whether a user may use the key families of the cache; a text such as 'no' is a boolean here, as elsewhere."""
    return boolean(user.get("cache"), strict=False)


def former(declared, policy):
    """Return the names of those that go, as the module takes them."""
    gone = [user["name"] for user in declared or [] if user.get("state") == "absent"]
    return [redis_users.ALL] if policy == "exact" else gone


def wanted(declared, of_cache=""):
    """Return the users as the module takes them: of a password its digest alone.

    `of_cache` is what those may do that say `cache`, before rules of their own.
    """
    return [
        {
            "name": user["name"],
            "rules": " ".join(filter(None, [of_cache if has_cache(user) else "", user.get("rules", "")])),
            "digests": [
                hashlib.sha256(user[key].encode()).hexdigest()
                for key in ("password", "former_password")
                if user.get(key)
            ],
        }
        for user in present(declared)
    ]


def problems(instance, schema):
    """Yield what is wrong with the users of an instance, beyond what its argument specification says."""
    closed = not boolean(instance.values.get("redis_default_user", True), strict=False)
    for name in ("aclfile", "masteruser") if closed else ():
        if instance.directives().get(name):
            yield (
                f"[REDIS_DIRECTIVE_CONFLICT] {instance.where(name)[0]}: does not go with redis_default_user: off; "
                "leave one of them out"
            )
    declared = instance.values.get(VARIABLE)
    # what is no list of mappings is told by the check of the variables
    if not isinstance(declared, list) or not all(map(_has_name, declared)):
        return
    where, names = label_of(instance, VARIABLE), [each["name"] for each in declared]
    for user, name in zip(declared, names):
        text = _wrong_name(name, names)
        if not text and present([user]):
            text = _wrong(instance, user) or _wrong_rules(instance, user, schema)
        if text:
            yield with_prefix(f"{where}: {name!r}", text)
    yield from _missing(instance, present(declared), where)


def _has_name(user):
    """Whether an entry is a user; another one is told by the check of the variables."""
    return isinstance(user, dict) and isinstance(user.get("name"), str)


def missed(members_of, applications):
    """Yield where an application logs in as a user that a run would take away.

    `members_of` are {deployment: instances}. `applications` returns {host: {app_env_deployment, app_env_redis_user}},
    and is asked only where users go; one that names no deployment uses the only one there is.
    """
    for deployment, members in members_of.items():
        declared, policy = (members[0].values.get(name) for name in (VARIABLE, "redis_users_policy"))
        users = [each for each in declared or () if _has_name(each)]
        stay, gone = {user["name"] for user in present(users)}, former(users, policy)
        for host, uses in applications().items() if gone else ():
            name = uses.get("app_env_redis_user")
            is_here = uses.get("app_env_deployment") in (None, "", deployment)
            if is_here and name and name not in stay and {name, redis_users.ALL} & {*gone}:
                yield (
                    f"[ACL_USER_NEEDED_BY_APP] {label_of(members[0], VARIABLE)}: {name!r} would be taken away, "
                    f"and {host} logs in so; "
                    "write another app_env_redis_user for it, and run playbooks/app_env.yml before"
                )


def _wrong_name(name, names):
    if not re.fullmatch(r"[\w.:@+-]+", name):
        return "[ACL_USER_NAME_INVALID] is no name for a user; write letters, digits and . : @ + - _"
    if names.count(name) > 1:
        return "[ACL_USER_DUPLICATE] stands there twice"
    if name == redis_users.DEFAULT:
        return "[ACL_USER_NAME_RESERVED] is the user of the toolkit, replicas and Sentinels; write redis_password"
    if name.startswith(redis_users.PREFIX):
        return (
            f"[ACL_USER_PREFIX_RESERVED] begins with {redis_users.PREFIX}, as the users of the toolkit do; "
            "write another name"
        )
    return ""


def _wrong(instance, user):
    password = user.get("password")
    if not password and not instance.knows_certificates():
        return "[ACL_PASSWORD_MISSING] has no password; write one into the vault, or state: absent"
    if not password and len(user["name"]) > LONGEST_COMMON_NAME:
        limit = f"{LONGEST_COMMON_NAME} characters at most"
        return f"[ACL_USER_NAME_TOO_LONG] is known by its certificate, whose name has {limit}; write a shorter one"
    if password and not isinstance(password, str):
        return ""
    if password and len(password) < validation.SHORTEST_PASSWORD:
        return (
            f"[VAR_PASSWORD_TOO_SHORT] has a password of {len(password)} characters; "
            f"write at least {validation.SHORTEST_PASSWORD}"
        )
    if re.search(r"[\n\r\0]", f"{password}{user.get('former_password')}"):
        return "[VAR_LINE_BREAK] has a password with a line break; write it on one line"
    if password and password == instance.values.get("redis_password"):
        return (
            "[ACL_ADMIN_PASSWORD_REUSED] has the password of redis_password, with which it could do everything; "
            "write its own"
        )
    if not has_cache(user) and user.get("rules", "") == "":
        return "[ACL_RULES_MISSING] may do nothing; write rules, or cache: true"
    if has_cache(user) and not instance.cached:
        return "[ACL_CACHE_DISABLED] has cache: true, and the deployment says cache_families: null; write rules"
    login = next((rule for rule in str(user.get("rules", "")).split() if _OF_A_LOGIN.fullmatch(rule)), "")
    # what stands behind a sign is a secret
    return (
        f"[ACL_RULE_SETS_PASSWORD] has the rule {re.sub('(?<=^[><#!]).*', '...', login)}; "
        "leave it out and write password"
        if login
        else ""
    )


def _wrong_rules(instance, user, schema):
    if not isinstance(user.get("rules", ""), str):
        return ""
    rules = " ".join(user.get("rules", "").split())
    if re.search("[\"']", rules):
        # src/config.c, rewriteConfigUserOption
        return (
            "[ACL_RULE_HAS_QUOTE] has a quote in its rules, "
            "which the server would write as it is and could not read again; leave it out"
        )
    depends_on = {name: value for name, value in instance.directives().items() if name in _DEPENDS_ON}
    line = f"{user['name']} {rules}".strip()
    found = redis_directives.problems(
        {**depends_on, "user": [line]}, schema, version_of(instance), vendor=True, together=False
    )
    message = next((each.message for each in found if each.key == "user"), "")
    # The caller adds the user name, so keep only the text after it.
    detail = message.partition(f"{user['name']!r} ")[2]
    return f"[{code_of(message)}] {detail}" if detail else message


def _missing(instance, users, where):
    """Yield where a login of the servers themselves would go with the users that are not wanted."""
    if instance.values.get("redis_users_policy") != "exact":
        return
    sentinel = instance.values.get("redis_sentinel_config")
    for name, user in (
        ("masteruser", instance.directives().get("masteruser")),
        ("auth-user", sentinel.get("auth-user") if isinstance(sentinel, dict) else None),
    ):
        if user and user != redis_users.DEFAULT and user not in [each["name"] for each in users]:
            yield (
                f"[ACL_USER_NEEDED_BY_SERVER] {where}: lacks {user!r}, as whom {name} logs in, "
                "and redis_users_policy: exact would remove it"
            )
