"""As whom an application logs in to its Redis, where that is a user of its own."""

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import dotenv as env
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.inputs import Wrong, label_of, read
from ansible_collections.cistern.core.plugins.plugin_utils.redis import users as redis_users

OWN = ("REDIS_USERNAME", "REDIS_PASSWORD")


def login(name, node, inventory, values):
    """Return {REDIS_USERNAME, REDIS_PASSWORD} of a user of the deployment of this node, {} without a name.

    `values` are what the file has without it. Who has no password is known by the certificate: both are None then, as a
    client that has a name sends it with an empty password.
    """
    if not name and boolean(read(inventory, node["host"], "redis_default_user", True), strict=False):
        return {}
    if not name:
        raise Wrong(
            f"[VAR_MISSING] app_env_redis_user: is missing, and redis_default_user of {node['host']} is off; "
            "write one of redis_users"
        )
    known = {user["name"]: user for user in redis_users.present(read(inventory, node["host"], "redis_users", []))}
    where = label_of("app_env_redis_user", name)
    if name not in known:
        hint = did_you_mean(name, known) or "; write it there, or the name of one that does"
        raise Wrong(f"[APP_REDIS_USER_UNKNOWN] {where}: {name} does not stand in redis_users of {node['host']}{hint}")
    secret = known[name].get("password")
    by_certificate = not secret
    if by_certificate and "REDIS_TLS_CERT" not in values:
        raise Wrong(
            f"[APP_REDIS_USER_NO_CREDENTIALS] {where}: {name} has no password, "
            "and the servers speak no TLS to this application yet; run "
            "playbooks/redis.yml once more, or write a password for it"
        )
    problem = "" if by_certificate else env.wrong_value(secret)
    if problem:
        raise Wrong(with_context(f"{where}: the password of {name} in redis_users", problem))
    if values.get("REDIS_SENTINEL_PASSWORD") == values["REDIS_PASSWORD"]:
        raise Wrong(
            f"[APP_SENTINEL_PASSWORD_SHARED] {where}: the Sentinels have the password of redis_password, "
            "which the application would learn with theirs; write redis_sentinel_password"
        )
    return dict.fromkeys(OWN) if by_certificate else dict(zip(OWN, (name, secret)))
