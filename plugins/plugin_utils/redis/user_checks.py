"""Validate redis_users, and the users that the applications log in as."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.host import versions
from ...module_utils.host.findings import Finding, Severity
from ...module_utils.redis import acl as server_acl
from ..ansible_compat import Variables
from ..common import validation
from ..common.hostvars import Inventory
from . import acl
from .reporting import affect, merge_hosts
from .spec import DeploymentSpec, Instance, Spec, User, parse_user
from .tls import Observed, get_instance_report
from .users import CURRENT_SERIES, build_rules, list_users_to_remove

VARIABLE = "redis_users"
# ub-common-name of RFC 5280.
LONGEST_COMMON_NAME = 64
# Rules that change passwords, which only the key `password` may set. `reset` would remove them.
_PASSWORD_RULE = re.compile(r"\(*[><#!].*|nopass|resetpass|reset", re.IGNORECASE)
# A key permission other than %R~, %W~ or %RW~. Some releases accept one and then crash (CVE-2024-51741).
_MALFORMED_KEY_RULE = re.compile(r"\(?%(?![RW]+~)", re.IGNORECASE)


@dataclass(frozen=True)
class Application:
    """The variables app_env_deployment and app_env_redis_user of an application host. Each is "" if it is unset."""

    deployment: str = ""
    user: str = ""
    # False if app_env omits both keys with the password.
    gets_login: bool = True


def read_applications(inventory: Inventory) -> dict[str, Application]:
    names, found = ("app_env_deployment", "app_env_redis_user"), {}
    for host in inventory.groups["app"]:
        values = inventory.read(host, "app_env", names).values
        own = inventory[host].select_user_defined_variables(("app_env",)).get("app_env")
        is_omitted = isinstance(own, dict) and all(own.get(key, "") is None for key in ("REDIS_URL", "REDIS_PASSWORD"))
        deployment, user = (str(values.get(name) or "") for name in names)
        found[host] = Application(deployment, user, gets_login=not is_omitted)
    return found


def validate_users(instance: Instance, version: str | None) -> Iterator[Finding]:
    """Yield the errors in an instance's users that the argument specification does not detect."""
    for name in () if instance.default_user else ("aclfile", "masteruser"):
        if instance.directives.get(name):
            problem = "cannot be combined with redis_default_user: false"
            yield Finding("REDIS_DIRECTIVE_CONFLICT", problem, "Remove one of them", instance.locate(name))
    entries = instance.declared.values.get(VARIABLE)
    # Variable validation reports a value that is not a list of mappings.
    if not isinstance(entries, list) or not all(map(parse_user, entries)):
        return
    names = [user.name for user in instance.users]
    for user, entry in zip(instance.users, entries, strict=True):
        error = _validate_name(user.name, names)
        if not error and user.is_present:
            error = _validate_login_and_access(instance, user, entry) or _validate_acl_rules(user, version)
        if error:
            yield dataclasses.replace(error, problem=f"{user.name!r} {error.problem}").about(instance.locate(VARIABLE))
    yield from _find_removed_server_users(instance)


def _validate_name(name: str, names: Sequence[str]) -> Finding | None:
    if not re.fullmatch(r"[\w.:@+-]+", name):
        return Finding("ACL_USER_NAME_INVALID", "is not a valid user name", "Use letters, digits and . : @ + - _")
    if names.count(name) > 1:
        return Finding("ACL_USER_DUPLICATE", "is listed twice")
    if name == server_acl.DEFAULT:
        return Finding(
            "ACL_USER_NAME_RESERVED",
            "is reserved for Cistern, replicas and Sentinels",
            "Remove the entry; redis_password sets the password of this user",
        )
    if name.startswith(server_acl.PREFIX):
        problem = f"starts with {server_acl.PREFIX}, which is reserved for Cistern's users"
        return Finding("ACL_USER_PREFIX_RESERVED", problem, "Use another name")
    return None


def _validate_login_and_access(instance: Instance, user: User, entry: Variables) -> Finding | None:
    # Variable validation reports the values of the wrong type, which `user` lacks.
    if entry.get("password") and not user.password:
        return None
    if error := _validate_password(instance, user):
        return error
    # An empty result of a template must not grant the default rules, or all channels.
    empty = [key for key in ("rules", "channels") if key in entry and entry[key] in (None, "", [])]
    if empty and user.has_default_rules:
        return Finding("ACL_RULES_MISSING", f"has empty `{empty[0]}`", "Set a value, or remove the key for the default")
    if invalid := [pattern for pattern in user.channels if not re.fullmatch(r"[^\s\0\"']+", pattern)]:
        problem = f"has the channel pattern {invalid[0]!r}"
        return Finding("ACL_CHANNEL_INVALID", problem, "Use ? in place of each space or quote")
    if user.cache and not instance.has_cache_families:
        problem = "has `cache: true`, but the deployment has no cache_families"
        return Finding("ACL_CACHE_DISABLED", problem, "Declare its key families, or set `rules` instead")
    if login := next((rule for rule in user.rules.split() if _PASSWORD_RULE.fullmatch(rule)), ""):
        # Mask the password or hash that follows the prefix.
        problem = f"has the rule {re.sub('(?<=[><#!]).*', '...', login)}, which changes passwords"
        return Finding("ACL_RULE_SETS_PASSWORD", problem, "Remove the rule and set the user's `password` instead")
    return None


def _validate_password(instance: Instance, user: User) -> Finding | None:
    password = user.password
    if not password and not instance.has_certificate_authentication:
        return Finding("ACL_PASSWORD_MISSING", "has no password", "Set one from the vault, or set `state: absent`")
    if not password and len(user.name) > LONGEST_COMMON_NAME:
        return Finding(
            "ACL_USER_NAME_TOO_LONG",
            "has no password and logs in with a client certificate, so the user name must fit in the certificate's "
            f"common name (at most {LONGEST_COMMON_NAME} characters)",
            "Use a shorter name",
        )
    if password and len(password) < validation.MIN_PASSWORD_LENGTH:
        problem = f"has a password of {len(password)} characters"
        return Finding("VAR_PASSWORD_TOO_SHORT", problem, f"Use at least {validation.MIN_PASSWORD_LENGTH}")
    if re.search(r"[\n\r\0]", password + user.previous_password):
        return Finding("VAR_LINE_BREAK", "has a password that contains a line break", "Remove the line break")
    if password and password == instance.password:
        problem = "has the same password as redis_password, which grants all permissions"
        return Finding("ACL_ADMIN_PASSWORD_REUSED", problem, "Use a separate password")
    return None


def _validate_acl_rules(user: User, version: str | None) -> Finding | None:
    """Return the error for a rule that is unsafe although the temporary server, which checks the syntax, accepts it."""
    if "\0" in user.rules:
        # The server compares keywords only up to a NUL, which could therefore hide `nopass`.
        return Finding("VAR_LINE_BREAK", "has a NUL character in its rules", "Remove it")
    if re.search("[\"']", user.rules):
        # src/config.c, rewriteConfigUserOption
        return Finding(
            "ACL_RULE_HAS_QUOTE",
            "has a quote in its rules. The server would save it unescaped and could not read its configuration again",
            "Remove the quote",
        )
    for rule in (*user.rules.split(), *(f"&{pattern}" for pattern in user.channels)):
        if _MALFORMED_KEY_RULE.match(rule):
            problem = f"has the malformed key rule {rule!r}"
            return Finding("ACL_KEY_RULE_MALFORMED", problem, "Start the rule with %R~, %W~ or %RW~")
        # The modules omit such a rule, which would silently give the user all channels.
        if not server_acl.is_rule_supported(rule, version):
            problem = f"has the channel rule {rule!r}, but Redis {version} cannot restrict channels"
            return Finding("ACL_CHANNELS_UNSUPPORTED", problem, "Remove the rule, or upgrade to Redis 6.2 or later")
    return None


def locate_rejected_rules(instance: Instance, errors: Sequence[Finding]) -> list[Finding]:
    """Return a host's errors, with the file and line of redis_users in those about that variable."""
    return [
        dataclasses.replace(each, subject=instance.locate(VARIABLE)) if each.subject == VARIABLE else each
        for each in errors
    ]


def find_unchecked_rules(observed: Observed) -> Iterator[Finding]:
    """Yield an error for each host that could not test its ACL rules. A password rotation applies them directly."""
    for host, result in observed.items():
        if result and result.instance and result.instance.is_config_rejected:
            yield Finding(
                "ACL_RULES_UNCHECKED",
                "the installed server does not start with the new redis.conf, so it cannot validate the ACL rules",
                "Run cistern.core.redis with --check to see the server's error",
                host,
            )


def _find_removed_server_users(instance: Instance) -> Iterator[Finding]:
    """Yield an error if redis_users_policy: exact would remove a user that replicas or Sentinels connect as."""
    if instance.users_policy != "exact":
        return
    kept = [server_acl.DEFAULT, *(each.name for each in instance.present_users)]
    for name, settings in (("masteruser", instance.directives), ("auth-user", instance.sentinel_config)):
        if (user := settings.get(name)) and user not in kept:
            yield Finding(
                "ACL_USER_NEEDED_BY_SERVER",
                f"does not list the user {user!r}, but the setting `{name}` needs that user",
                "`redis_users_policy: exact` removes unlisted users, so add the user to the list",
                instance.locate(VARIABLE),
            )


def find_users_that_can_redirect_sentinels(instance: Instance, version: str | None) -> Iterator[Finding]:
    """Yield a warning for each user that can obtain the Sentinels' password for Redis by announcing a false primary.

    Users with administrative commands are omitted, because they gain nothing. Also warn about the users whose default
    rules deny PUBLISH for this reason.
    """
    if not instance.mode.has_sentinels:
        return
    series = versions.parse_series(version) if version else CURRENT_SERIES
    default = instance.directives.get("acl-pubsub-default") or ("allchannels" if series < (7, 0) else "")
    for user in instance.present_users:
        rules = build_rules(user, instance.mode, series)
        if user.has_default_rules and series < (6, 2):
            yield Finding(
                "ACL_PUBLISH_DENIED",
                f"{user.name!r} may not run PUBLISH, which Celery and Pub/Sub need, because Redis {version} cannot "
                "protect the Sentinels' channel",
                "Upgrade to Redis 7.0 or later, or set the user's `rules`",
                instance.locate(VARIABLE),
                Severity.WARNING,
            )
        # Redis 6.0 has no channel rules.
        effective = f"{rules} allchannels" if series < (6, 2) else rules
        is_open = acl.can_announce_primary(effective, str(default).lower() == "allchannels")
        if is_open and not acl.list_admin_commands(user.rules):
            yield Finding(
                "ACL_USER_CAN_REDIRECT_SENTINELS",
                f"{user.name!r} may publish to {acl.HELLO_CHANNEL}, so it can redirect all clients and obtain the "
                "Sentinels' password for Redis",
                "Allow only its own channels, in `channels` or with rules such as `resetchannels &chat:*`. On Redis "
                "6.0, end its rules with `-publish`",
                instance.locate(VARIABLE),
                Severity.WARNING,
            )


def find_users_that_can_change_functions(instance: Instance, version: str | None) -> Iterator[Finding]:
    """Yield a warning for each user without administrative commands whose own rules let it change functions."""
    if version and versions.parse_series(version) < (7, 0):
        return
    for user in instance.present_users:
        if (commands := acl.list_function_commands(user.rules)) and not acl.list_admin_commands(user.rules):
            yield Finding(
                "ACL_USER_CAN_CHANGE_FUNCTIONS",
                f"{user.name!r} may run {', '.join(commands)}, so it can remove the functions of other users, or "
                "replace them with code that runs with their permissions",
                "End its rules and each selector with `-@scripting`, followed by `+eval +evalsha +script|load` if it "
                "uses scripts",
                instance.locate(VARIABLE),
                Severity.WARNING,
            )


def list_removed_users(spec: Spec, observed: Observed) -> dict[str, list[str]]:
    """Return {deployment: the users that this run removes} for the deployments that have any."""
    found = {name: list_users_to_remove(each.first) for name, each in spec.deployments.items()}
    for host, instance in spec.instances.items():
        if (report := get_instance_report(observed, host)) and instance.deployment in found:
            found[instance.deployment] += report.deleted_users
    return {name: users for name, users in found.items() if users}


def find_removed_application_users(
    spec: Spec, removed: Mapping[str, list[str]], applications: Mapping[str, Application]
) -> Iterator[Finding]:
    """Yield an error for each ACL user that this run would remove while an application still uses it."""
    for deployment in spec.deployments.values():
        kept, gone = {user.name for user in deployment.first.present_users}, removed.get(deployment.name, [])
        for host, uses in applications.items():
            is_removed = uses.user not in ("", server_acl.DEFAULT, *kept) and (
                uses.user in gone or server_acl.ALL in gone
            )
            if is_removed and uses.deployment in ("", deployment.name):
                yield Finding(
                    "ACL_USER_NEEDED_BY_APP",
                    f"the user {uses.user!r} would be removed, but the application on {host} connects as this user",
                    "Change app_env_redis_user for that host and run cistern.core.app_env first",
                    deployment.first.locate(VARIABLE),
                )


def find_applications_with_admin_access(spec: Spec, applications: Mapping[str, Application]) -> list[Finding]:
    """Return a finding for each administrative login that .env files would receive without a request for it."""
    only = next(iter(spec.deployments)) if len(spec.deployments) == 1 else ""
    found = (
        affect(finding, [host])
        for host, uses in applications.items()
        if uses.gets_login
        and (deployment := spec.deployments.get(uses.deployment or only))
        and (finding := _describe_admin_access(uses.user, deployment))
    )
    return merge_hosts(found, ())


def _describe_admin_access(name: str, deployment: DeploymentSpec) -> Finding | None:
    target = f"{deployment.name} and its Sentinels" if deployment.mode.has_sentinels else deployment.name
    if not name and (declared := [user.name for user in deployment.first.present_users]):
        return Finding(
            "APP_REDIS_USER_REQUIRED",
            f"is not set, but {deployment.name} has redis_users. The .env file would get the administrator's password",
            f"Set it to {' or '.join(declared)}"
            + (". To give the application full control, set it to default" if deployment.first.default_user else ""),
            "app_env_redis_user",
        )
    if not name:
        return Finding(
            "APP_REDIS_ADMIN_LOGIN",
            "is not set, so the .env file contains redis_password, which gives the application full control of "
            f"{target}",
            "Add a user to redis_users, and set app_env_redis_user to its name",
            "app_env_redis_user",
        ).as_warning()
    rules = next((user.rules for user in deployment.first.present_users if user.name == name), "")
    if commands := acl.list_admin_commands(rules):
        return Finding(
            "APP_REDIS_ADMIN_LOGIN",
            f"the application's user {name!r} may run {', '.join(commands)}, and can therefore gain full control of "
            f"{target}",
            "End its rules with `-@admin`",
            deployment.first.locate(VARIABLE),
        ).as_warning()
    return None
