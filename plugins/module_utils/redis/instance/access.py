"""Who may come in to a Redis instance, and by which of its doors: what to do so that it is as wanted. Pure."""

from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import acl_file as redis_acl_file
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.contract import Have, Settings, Step, Want

CERTIFICATES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file")

INSTEAD = (redis_users.ADMIN, redis_users.REPLICA, redis_users.SENTINEL)


class StillInUse(Refused):
    """`default` is to be closed, and clients come by it: no instance of the deployment may begin with that."""


def doors(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps before TLS is set: a server reads a new certificate when it is told its path again.

    Sentinels would turn replicas back that follow their primary by its other door: they wait until they change, too.
    """
    steps: list[Step] = []
    if want["certificate"] and running.get("tls-port", "0") != "0" and not {*CERTIFICATES} & {*drift}:
        changed = [file["path"] for file in want["files"] if files.differs(file, have["files"].get(file["path"]))]
        if have["certificate"] or have["unread"] or want["certificate"]["ca"] in changed:
            steps.append({"do": "read certificates"})
    if "tls-replication" in drift and want["deployment"] and want["deployment"]["sentinels"]:
        steps.append({"do": "leave alone", "name": want["deployment"]["name"]})
    return steps


def steps(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps about users of a running server.

    In a run that lets `default` in again, those who took its place stay: Sentinels and other replicas still log in as
    them, and this connection has. The next run takes them away.
    """
    found = users(have, running)
    if want["default_user"] and (want["default_returns"] or not have["default_on"]):
        found = [step for step in found if step["do"] != "remove user" or step["name"] not in INSTEAD]
    return default(want, have, running, drift) + found + switch(want, have)


def default(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps about who may log in as `default`, beyond what a changed requirepass does by itself."""
    state = have["acl_default"]
    if state:
        if running["aclfile"] != have["acl_file"]:
            redis_acl_file.refuse_other_password(have["acl_file"], state, want["password"])
            return []
        same = redis_acl_file.digest(want["password"]) in state["digests"] and "requirepass" not in drift
        step: list[Step] = [{"do": "default password"}, {"do": "save users", "path": have["acl_file"]}]
        # a password that the server has forgotten would come back from the file at its next start
        return [] if same and not have["open"] and not have["forgotten"] else step
    if (have["open"] or have["former"]) and "requirepass" not in drift and not running.get("aclfile"):
        # by ACL SETUSER; a requirepass that is the same would change nothing
        return [{"do": "default password"}]
    return []


def switch(want: Want, have: Have) -> list[Step]:
    """Return the step that lets `default` in or closes it, once the users are there that take its place."""
    if have["default_on"] == want["default_user"]:
        return []
    if have["by_default"]:
        raise StillInUse(
            "[ACL_DEFAULT_USER_IN_USE] redis_default_user: is off, and clients are logged in as default, "
            f"from {', '.join(have['by_default'])}; "
            "give them a user of redis_users first"
        )
    return [{"do": "open default" if want["default_user"] else "close default"}]


def users(have: Have, running: Settings) -> list[Step]:
    """Return the steps about local users; with a file of their own, the server keeps them there once it uses that."""
    steps = redis_users.differ(have["wanted"], running)
    if have["acl_file"] and running["aclfile"] != have["acl_file"]:
        return steps + users_of_the_file(have)
    return steps + ([{"do": "save users", "path": have["acl_file"]}] if steps and have["acl_file"] else [])


def users_of_the_file(have: Have) -> list[Step]:
    return [] if have["acl_users"] else [{"do": "write users", "path": have["acl_file"]}]
