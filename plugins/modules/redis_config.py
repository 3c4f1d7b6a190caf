#!/usr/bin/python
"""Converge the files, systemd unit and runtime settings of one Redis instance."""

import os
import typing

from ..module_utils.host import certificate
from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.converge import fail_unless_converged, report_changed_on_failure
from ..module_utils.host.errors import ConfigRejected, Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.availability.observe import find_availability_problems
from ..module_utils.redis.connection import LibraryMissing, Link, WrongPassword
from ..module_utils.redis.instance import connection_checks, persistence, rollback
from ..module_utils.redis.instance import health as redis_health
from ..module_utils.redis.instance.apply import STEP_FAILURES, apply_steps, wait_for_replica_link
from ..module_utils.redis.instance.contract import Want
from ..module_utils.redis.instance.describe import build_diffs, describe_step, list_operator_warnings
from ..module_utils.redis.instance.drift import UNUSABLE, read_state_and_plan_changes, summarize_replication_role
from ..module_utils.redis.instance.observe import read_instance_state
from ..module_utils.redis.instance.options import INSTANCE, build_desired_state
from ..module_utils.redis.instance.plan import select_restart_steps
from ..module_utils.redis.start_guard import state

DOCUMENTATION = r"""
module: redis_config
short_description: Configure one Redis instance, without a restart where possible
description:
  - Compares the desired configuration with the files on the host and with the running server. Values are compared after
    the server has parsed them, so V(256mb) equals V(268435456) and C(CONFIG REWRITE) does not count as a change.
  - Applies changes with C(CONFIG SET), atomically on Redis 7.0 and later. Restarts only for directives that cannot be
    changed at runtime, and reports those directives.
  - The installed server validates the new redis.conf before it replaces the old one.
  - Enables or disables AOF at runtime, never by a restart, so that no key is lost.
  - A setting that would evict keys, block writes or reduce durability requires O(confirm). A copy of the data is kept.
  - A restart requires a successful save. A configuration with which the server does not start is rolled back.
  - Used through the action plugin of the same name, which renders the files.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.confirm
  - cistern.core.file.secret_conf
  - cistern.core.file.of_an_instance
  - cistern.core.redis_connection
  - cistern.core.redis_connection.users
options:
  host: {description: Inventory name of the instance., type: str, required: true}
  deployment_name: {description: Name of the instance's deployment., type: str, required: true}
  unit: {description: The systemd unit of the instance., type: str, required: true}
  conf: {description: The file redis.conf.}
  files:
    description: Other files and directories to manage. An entry without C(content) is a directory.
  kernel: {description: Kernel settings and their values., type: dict, default: {}}
  password: {description: Password of the default user.}
  remove_users:
    description: Names of users to remove. C(*) removes all users that are not in O(users).
    type: list
    elements: str
    default: []
  immutable:
    description: For each Redis release series, such as C(7.0), the directives that require a restart.
    type: dict
    required: true
  aliases: {description: Maps each alias to its directive., type: dict, default: {}}
  since:
    description: The first release series that supports each directive. Unsupported directives are omitted.
    type: dict
    default: {}
  baseline:
    description: Lines of O(conf) that are left out if an included file sets the same directive.
    type: list
    elements: str
    default: []
  packaged_modules:
    description: Whether to add loadmodule lines to O(conf) for the Redis modules in the server's package.
    type: bool
    default: true
  template_errors:
    description: Reasons why the controller refused a custom template. If there are any, the module fails with them.
    type: list
    elements: str
    default: []
  phase:
    description:
      - V(change) applies everything except a restart, and returns the changes that require one in RV(pending).
      - V(join) waits until a replica has synchronized with its primary.
      - V(verify) tests new connections to the other members, and fails if one is refused.
      - V(restart) restarts the instance if necessary, as part of a rolling restart. Before and after, it waits until
        all replicas are in sync. A primary monitored by Sentinel is switched over first.
      - V(revert) restores the files with which the running server can start again, after another member failed to
        start. It does not restart the server.
    type: str
    choices: [change, join, restart, revert, verify]
    default: change
  force_restart: {description: Whether to restart even if no change requires it., type: bool, default: false}
  deployment:
    description:
      - The C(name), C(mode), C(nodes), C(sentinels) and C(initial) primary of the deployment, and C(me), the endpoint
        of this instance. Empty for a standalone instance. The current primary is queried from the servers.
    type: dict
    default: {}
  certificate:
    description:
      - With TLS, the paths C(ca), C(certificate) and C(key), the CAs (C(ca_content) and C(authority)), and the required
        C(names). C(certificate_content) is a new certificate for the key that is staged next to the current one.
    type: dict
    default: {}
  sentinel_passwords:
    description: Passwords to try on the Sentinels, first for C(cistern-admin) and then for C(default).
    type: list
    elements: str
    default: []
  default_user: {description: Whether the user C(default) is enabled., type: bool, default: true}
  hosts_in_play: {description: "Hosts in the current run, for phase V(verify).", type: list, elements: str, default: []}
"""
EXAMPLES = r"""
- name: Apply the configuration
  cistern.core.redis_config: {unit: redis-server.service}  # the rest comes from the role's vars/main/
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
pending: {description: Changes that require a restart., type: list, returned: always}
notes: {description: "Notices, for example about kernel settings in a container.", type: list, returned: always}
version: {description: The running Redis version., type: str, returned: always}
role: {description: "The role of the instance, C(primary) or C(replica).", type: str, returned: when it is replicated}
available:
  description: Whether the instance passes the check of M(cistern.core.redis_health) and needs no restart.
  type: bool
  returned: for a running standalone instance, outside check mode
start_failed:
  description: Whether the module failed because the server did not start.
  type: bool
  returned: when a step fails
health:
  description: "Lists of health problems of the C(instance) and of its C(deployment), as seen from this host."
  type: dict
  returned: in phases join and verify, and in every phase for a standalone instance
"""

SPEC = {
    **INSTANCE,
    "phase": {"type": "str", "choices": ["change", "join", "restart", "revert", "verify"], "default": "change"},
    "force_restart": {"type": "bool", "default": False},
    "hosts_in_play": {"type": "list", "elements": "str", "default": []},
}
FAILURES = (*UNUSABLE, Refused, ConfigRejected, WrongPassword, *STEP_FAILURES)


def copy_data_files_before_change(module, have, link):
    """Copy the instance's data files before a change that could lose data, and return the messages to report."""
    if module.check_mode:
        return [
            "[REDIS_DATA_KEPT] Without check mode, this run would first copy the data files to a directory under "
            f"{have['current']['dir']}."
        ]
    if message := persistence.make_safety_copy(have, link.client):
        # Unlike the steps, a warning is also shown if the module fails later.
        module.warn(message)
    return [message] if message else []


def apply_instance_changes_for_phase(module, want: Want):
    """Bring the Redis instance to its desired state, then exit the module.

    Changes that need a restart are applied only if the module option `phase` is "restart".
    """
    link = Link()
    have, steps = read_state_and_plan_changes(want, link)
    if want["restart"]:
        # In check mode, the change phase has already reported the file without writing it.
        steps = select_restart_steps(steps, want, with_file=not module.check_mode)
    actions = [step for step in steps if step["do"] != "report"]
    result: dict = {
        "diff": build_diffs(actions, want, have),
        "notes": list_operator_warnings(want, have),
        "steps": [describe_step(step) for step in actions],
    }
    if actions and persistence.needs_safety_copy(have):
        result["steps"] = [*copy_data_files_before_change(module, have, link), *result["steps"]]
    if actions and not module.check_mode:
        report_changed_on_failure(module)
        apply_steps(actions, want, have, read_state_and_plan_changes, link)
        if any(step["do"] == "start" for step in actions):
            result["notes"] = [*result["notes"], *(state.read_state_file(want["unit"], "report") or "").splitlines()]
        done = {
            "force_restart": False,
            "certificate": certificate.disable_rotation_unless_allowed(want["certificate"], False),
            "default_returns": want["default_user"] and not have["default_on"],
        }
        have, steps = read_state_and_plan_changes(typing.cast("Want", {**want, **done}), link)
        # A forced restart uses redis.conf as it is, so differences may remain.
        fail_unless_converged(
            module,
            [step for step in steps if step["do"] != "report" and not want["force_restart"]],
            describe_step,
            result,
        )
    result["pending"] = [describe_step(step) for step in steps if step["do"] == "report"]
    if link.client and not want["deployment"] and not module.check_mode:
        # A standalone instance has no peers to wait for. Verify it now to save a module call.
        try:
            connection_checks.verify_connections(connection_checks.list_instance_connections_to_test(want, have, []))
        except Refused as error:
            module.fail_json(msg=str(error), **result)
        result["health"] = redis_health.check_instance(want, have)
        result["available"] = not result["pending"] and not find_availability_problems(module.params)
    module.exit_json(
        changed=bool(actions),
        version=have["running_version"] or have["version"],
        **summarize_replication_role(have),
        **result,
    )


def wait_for_replication(module, want: Want):
    """Wait until this replica has synchronized with its primary.

    If the module runs with `phase: verify`, also test that this server can connect to its peers.
    """
    link = Link()
    have = read_instance_state(want, link)
    if link.client and not module.check_mode:
        wait_for_replica_link(link.client)
        if want["phase"] == "verify":
            connection_checks.verify_connections(
                connection_checks.list_instance_connections_to_test(want, have, want["hosts_in_play"])
            )
            have = read_instance_state(want, link)
    module.exit_json(changed=False, health=redis_health.check_instance(want, have))


def revert_pending_config_changes(module, want: Want):
    """Undo the configuration file changes that await a restart, because another instance failed to start."""
    link = Link()
    # Do not query the other members, because the primary may be down. As for a forced restart, compare the server with
    # the redis.conf on disk instead of the inventory.
    want = typing.cast("Want", {**want, "deployment": {}, "force_restart": True})
    have = read_instance_state(want, link)
    previous = rollback.build_rollback_files_for_restart(want, have, link.client) if link.client else {}
    paths = rollback.list_changed_files(previous)
    if paths and not module.check_mode:
        rollback.revert_config_files(previous, paths)
    steps = [
        f"[REDIS_CONFIG_REVERT] restore {path}, because another Redis instance of the deployment did not start"
        for path in paths
    ]
    module.exit_json(changed=bool(paths), steps=steps)


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    if module.params["template_errors"]:
        module.fail_json(msg="\n".join(module.params["template_errors"]))
    want = build_desired_state(module.params, module.params["phase"])
    try:
        if want["phase"] in ("join", "verify"):
            wait_for_replication(module, want)
        if want["phase"] == "revert":
            revert_pending_config_changes(module, want)
        apply_instance_changes_for_phase(module, want)
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except ConfigRejected as error:
        module.fail_json(
            msg=f"[REDIS_CONFIG_REJECTED] The installed Redis rejects the new {want['conf']['path']}, so the file was "
            f"not replaced: {error}"
        )
    except WrongPassword as error:
        module.fail_json(
            msg=f"[REDIS_PASSWORD_REJECTED] {want['unit']} rejects both the inventory's password and the one in "
            f"redis.conf ({error}). Set redis_password to the server's current password and rerun, then change "
            "the password."
        )
    except FAILURES as error:
        module.fail_json(
            msg=add_default_error_code("[REDIS_CONFIGURATION_FAILED]", error),
            start_failed=isinstance(error, rollback.StartFailed),
        )


if __name__ == "__main__":
    run_main(main)
