"""Select the credentials of an application that has its own Redis ACL user."""

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ..redis import users as redis_users
from . import dotenv
from .inputs import InvalidVariables, format_variable_with_location, read_host_variable

CREDENTIAL_KEYS = ("REDIS_USERNAME", "REDIS_PASSWORD")


def select_credentials(name, node, inventory, values):
    """Return {REDIS_USERNAME, REDIS_PASSWORD} for the application's ACL user `name`, or {} if `name` is empty.

    `node` is the Redis instance whose redis_users are read. `values` is the .env settings built so far, {key: value}.
    For a user who logs in with a client certificate, both results are None, so that the client sends no AUTH.

    Raises InvalidVariables if the application cannot log in as this user.
    """
    if not name and boolean(read_host_variable(inventory, node["host"], "redis_default_user", True), strict=False):
        return {}
    if not name:
        raise InvalidVariables(
            Finding(
                "VAR_MISSING",
                f"is required because redis_default_user of {node['host']} is false; set it to a user in redis_users",
                subject="app_env_redis_user",
            )
        )
    users = {
        user["name"]: user
        for user in redis_users.select_present_users(read_host_variable(inventory, node["host"], "redis_users", []))
    }
    label = format_variable_with_location("app_env_redis_user", name)
    if name not in users:
        hint = format_spelling_hint(name, users) or "; add the user there, or choose an existing user"
        raise InvalidVariables(
            Finding("APP_REDIS_USER_UNKNOWN", f"{name} is not in redis_users of {node['host']}{hint}", subject=label)
        )
    secret = users[name].get("password")
    by_certificate = not secret
    if by_certificate and "REDIS_TLS_CERT" not in values:
        raise InvalidVariables(
            Finding(
                "APP_REDIS_USER_NO_CREDENTIALS",
                f"{name} has no password, and the deployment does not accept client certificates yet; run "
                "playbooks/redis.yml again to finish enabling them, or set a password for the user",
                subject=label,
            )
        )
    problem = "" if by_certificate else dotenv.validate_value(secret)
    if problem:
        raise InvalidVariables(add_context_to_message(f"{label}: the password of {name} in redis_users", problem))
    return dict.fromkeys(CREDENTIAL_KEYS) if by_certificate else dict(zip(CREDENTIAL_KEYS, (name, secret)))


def reject_admin_passwords(name, values, inventory, deployments):
    """Raise InvalidVariables if the .env settings `values` of the ACL user `name` contain any redis_password."""
    label = format_variable_with_location("app_env_redis_user", name)
    for deployment, each in deployments.items():
        secret = read_host_variable(inventory, each["nodes"][0]["host"], "redis_password")
        if secret and secret == values.get("REDIS_SENTINEL_PASSWORD"):
            raise InvalidVariables(
                Finding(
                    "APP_SENTINEL_PASSWORD_SHARED",
                    f"the Sentinels use the redis_password of {deployment}, so the .env file would reveal that "
                    "administrator password to the application; set a separate redis_sentinel_password",
                    subject=label,
                )
            )
        if secret and secret == values["REDIS_PASSWORD"]:
            raise InvalidVariables(
                Finding(
                    "ACL_ADMIN_PASSWORD_REUSED",
                    f"the password of {name} is the redis_password of {deployment}, which grants all permissions; use "
                    "a separate password",
                    subject=label,
                )
            )
