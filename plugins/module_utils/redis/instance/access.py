"""Plan the changes to a Redis instance's ACL users and TLS settings."""

from ...host import files
from ...host.errors import Refused
from ...host.findings import Finding
from .. import acl
from .contract import Have, Settings, Step, Want

CERTIFICATES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file")

REPLACEMENT_USERS = (acl.ADMIN, acl.REPLICA, acl.SENTINEL)


class DefaultUserInUse(Refused):
    """Clients still use the `default` user, so it must not be disabled on any instance of the deployment."""


def plan_steps_before_tls_change(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps that prepare a Redis instance for a TLS change.

    One step reloads changed certificates. Another is needed when replication moves between the plaintext and TLS ports:
    it stops the Sentinels from reconfiguring replicas, because they would move them back to the old port.
    """
    steps: list[Step] = []
    if want["certificate"] and running.get("tls-port", "0") != "0" and not {*CERTIFICATES} & {*drift}:
        changed = [
            file["path"] for file in want["files"] if files.list_differences(file, have["files"].get(file["path"]))
        ]
        if have["certificate"] or have["unread"] or want["certificate"]["ca"] in changed:
            steps.append({"do": "read certificates"})
    if "tls-replication" in drift and want["deployment"] and want["deployment"]["sentinels"]:
        steps.append({"do": "leave alone", "name": want["deployment"]["name"]})
    return steps


def plan_acl_and_password_changes(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps that change the ACL users and passwords of a running server.

    If the user `default` is disabled, Cistern, the replicas and the Sentinels each log in with their own ACL user. The
    playbook run that enables `default` again keeps these three users, because they are still in use. The next run
    removes them.
    """
    found = plan_acl_user_changes(have, running)
    if want["default_user"] and (want["default_returns"] or not have["default_on"]):
        found = [step for step in found if step["do"] != "remove user" or step["name"] not in REPLACEMENT_USERS]
    return (
        plan_default_user_password_change(want, have, running, drift)
        + found
        + plan_default_user_enable_or_disable(want, have)
    )


def plan_default_user_password_change(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps that set the password of the ACL user `default` with ACL SETUSER, or [] if none are needed.

    They are needed where CONFIG SET requirepass is not enough, for example when the server uses an ACL file.
    """
    state = have["acl_default"]
    if state:
        if running["aclfile"] != have["acl_file"]:
            acl.validate_default_user_password(have["acl_file"], state, want["password"])
            return []
        same = acl.hash_password(want["password"]) in state["digests"] and "requirepass" not in drift
        step: list[Step] = [{"do": "default password"}, {"do": "save users", "path": have["acl_file"]}]
        # A password that was removed only at runtime would be loaded from the file at the next start.
        return [] if same and not have["open"] and not have["forgotten"] else step
    if (have["open"] or have["former"]) and "requirepass" not in drift and not running.get("aclfile"):
        # This needs ACL SETUSER: setting requirepass to its current value has no effect.
        return [{"do": "default password"}]
    return []


def plan_default_user_enable_or_disable(want: Want, have: Have) -> list[Step]:
    """Return the step that enables or disables the ACL user `default`, or [].

    The step must follow the creation of the users that replace `default`.
    """
    if have["default_on"] == want["default_user"]:
        return []
    if have["by_default"]:
        raise DefaultUserInUse(
            Finding(
                "ACL_DEFAULT_USER_IN_USE",
                "Cannot disable the default user (redis_default_user): clients from "
                f"{', '.join(have['by_default'])} are logged in as default. Switch them to a user in redis_users first",
            )
        )
    return [{"do": "open default" if want["default_user"] else "close default"}]


def plan_acl_user_changes(have: Have, running: Settings) -> list[Step]:
    """Return the steps that create, update or remove the managed ACL users, and update the ACL file if there is one."""
    steps = acl.plan_acl_user_changes(have["wanted"], running)
    if have["acl_file"] and running["aclfile"] != have["acl_file"]:
        return steps + plan_acl_file_update(have)
    return steps + ([{"do": "save users", "path": have["acl_file"]}] if steps and have["acl_file"] else [])


def plan_acl_file_update(have: Have) -> list[Step]:
    return [] if have["acl_users"] else [{"do": "write users", "path": have["acl_file"]}]
