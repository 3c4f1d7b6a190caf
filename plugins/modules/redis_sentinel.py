#!/usr/bin/python
"""Converge the configuration file, systemd unit and monitors of this host's Sentinel."""

import os
import typing

from ..module_utils.host import certificate
from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.converge import fail_unless_converged, make_step_runner, report_changed_on_failure
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.connection import LibraryMissing, Link, RedisError, WrongPassword
from ..module_utils.redis.instance import connection_checks
from ..module_utils.redis.sentinel import logins, observe
from ..module_utils.redis.sentinel.apply import apply_sentinel_step
from ..module_utils.redis.sentinel.contract import Have, Step, Want
from ..module_utils.redis.sentinel.describe import (
    build_diffs,
    describe_pending_restart,
    describe_step,
    do_steps_revoke_password,
    list_operator_warnings,
)
from ..module_utils.redis.sentinel.drift import (
    FAILURES,
    detect_sentinel_drift,
    read_state_and_plan_changes,
    rekey_by_deployment_name,
)
from ..module_utils.redis.sentinel.options import SENTINEL, build_desired_state
from ..module_utils.redis.sentinel.plan import PHASES, has_failed_instance_or_sentinel

DOCUMENTATION = r"""
module: redis_sentinel
short_description: Configure a Sentinel, without a restart where possible
description:
  - Writes sentinel.conf on the first run. After that, Sentinel owns the file, and changes are applied with
    C(SENTINEL MONITOR), C(SENTINEL SET), C(SENTINEL REMOVE), C(SENTINEL CONFIG SET) and C(ACL SETUSER).
  - A new monitor points to the current primary, which is queried from the servers. The primary of an existing monitor
    is never overridden.
  - Settings that require a restart are written to the file while the unit is stopped. Sentinel's state is preserved.
  - A monitor is not changed during a failover of its deployment.
  - Used through the action plugin of the same name, which renders the files.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.file.secret_conf
  - cistern.core.file.of_a_unit
  - cistern.core.redis_connection.users
options:
  unit: {description: The systemd unit., type: str, required: true}
  conf: {description: The file sentinel.conf without its logins and monitors.}
  files: {description: Other files and directories to manage. An entry without C(content) is a directory.}
  password:
    description: Password of the user C(default), which can only discover servers. Empty requires no password.
    type: str
    required: true
  admin_password: {description: Password of the user C(cistern-admin) on all Sentinels., type: str, required: true}
  hooks: {description: "The script path of each hook, or an empty string.", type: dict, default: {}}
  certificate:
    description:
      - With TLS, the paths C(ca), C(certificate) and C(key), the CAs (C(ca_content) and C(authority)), and the required
        C(names). C(certificate_content) is a new certificate for the key that is staged next to the current one.
    type: dict
    default: {}
  me: {description: "Address and port at which the others reach this Sentinel.", type: str, default: ''}
  deployments:
    description: The deployments to monitor. Other monitors are kept unless they are O(retired).
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Name of the monitor., type: str, required: true}
      deployment: {description: Name of the deployment., type: str, required: true}
      mode: {description: Mode of the deployment., type: str, required: true}
      quorum: {description: Sentinels that have to agree that the primary is down., type: int, required: true}
      auth_pass: {description: Password that Sentinel uses for the instances., type: str, required: true}
      password: {description: Password that Cistern uses for the instances., type: str, required: true}
      settings: {description: Settings of the monitor in sentinel.conf syntax., type: dict, default: {}}
      initial: {description: "Address and port of the initial primary.", type: str, required: true}
      nodes:
        description: The instances, each a mapping of C(host), C(address) and C(port).
        type: list
        elements: dict
        required: true
      sentinels:
        description: The Sentinels, each a mapping of C(host), C(address) and C(port).
        type: list
        elements: dict
        required: true
  retired:
    description: Monitors to remove, each a mapping of its C(name) and an C(endpoint) that must match its primary.
    type: list
    elements: dict
    default: []
  failed_hosts:
    description: Hosts that have failed in this run. Changes that affect their deployments are left to the next run.
    type: list
    elements: str
    default: []
  phase:
    description:
      - V(change) applies the changes that need no restart, and returns the remaining phases in RV(phases).
      - V(rotate) starts using a new login, and V(finish) revokes the old one. All Sentinels must finish a phase
        before the next one begins, so that they stay connected. Otherwise the step is left to a later run.
      - V(move) restarts the Sentinel to enable or disable TLS on its outgoing connections, one Sentinel at a time.
      - V(restart) restarts the Sentinel if necessary, as part of a rolling restart.
      - V(reset) removes the previous addresses of replicas. Run it on one Sentinel at a time.
      - V(forget) removes replicas and Sentinels that are not in the inventory. Run it on one Sentinel at a time.
      - V(verify) tests new connections to the instances and the other Sentinels, and waits for the quorum. It fails if
        a connection is refused.
    type: str
    choices: [change, rotate, move, restart, reset, finish, forget, verify]
    default: change
  hosts_in_play: {description: Hosts in the current run., type: list, elements: str, default: []}
"""
EXAMPLES = r"""
- name: Configure the Sentinel
  cistern.core.redis_sentinel: {unit: redis-sentinel.service}  # the rest comes from the role's vars/sentinel.yml
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
pending: {description: Changes that require a restart., type: list, returned: always}
phases: {description: Later phases that have pending steps., type: list, returned: always}
has_old_password:
  description: Whether it accepts a client password that is not in the inventory.
  type: bool
  returned: always
has_old_admin_password: {description: The same for C(cistern-admin)., type: bool, returned: always}
notes: {description: "Notices, for example about members that are not in the inventory.", type: list, returned: always}
version: {description: The running Sentinel version., type: str, returned: always}
health: {description: Health problems by deployment., type: dict, returned: in phase verify}
"""

SPEC = {
    **SENTINEL,
    "phase": {"type": "str", "choices": [*PHASES, "verify"], "default": "change"},
    "failed_hosts": {"type": "list", "elements": "str", "default": []},
    "hosts_in_play": {"type": "list", "elements": "str", "default": []},
}
STEP_FAILURES = (RedisError, OSError, RuntimeError)


def select_steps_for_phase(steps: list[Step], want: Want, have: Have) -> list[Step]:
    """Return the planned Sentinel changes that belong to the current phase, such as "change" or "restart".

    File removals are left out while a restart is pending, because the running Sentinel may still use the files.
    """
    is_restart_pending = any(step["do"] == "restart" for step in steps)
    due = [step for step in steps if step["phase"] == want["phase"] and not logins.explain_deferral(step, want, have)]
    return [step for step in due if not (is_restart_pending and step["do"] == "remove")]


def apply_sentinel_changes_for_phase(module, want: Want):
    """Apply the Sentinel changes of one phase, such as "change" or "restart", and exit the module.

    The module option `phase` selects the phase. The module fails if the changes did not take effect.
    """
    phase = want["phase"]
    link = Link()
    have, steps = read_state_and_plan_changes(want, link)
    actions = select_steps_for_phase(steps, want, have)
    deferred = {logins.explain_deferral(step, want, have) for step in steps if step["phase"] == phase} - {""}
    result = {
        "diff": build_diffs(actions, want, have),
        "notes": list_operator_warnings(want, have) + have["uninspected"] + sorted(deferred),
        "steps": [describe_step(step) for step in actions],
    }
    if actions and not module.check_mode:
        report_changed_on_failure(module)
        make_step_runner(lambda step: apply_sentinel_step(step, want, have, link), describe_step, STEP_FAILURES)(
            actions
        )
        done = {"certificate": certificate.disable_rotation_unless_allowed(want["certificate"], False)}
        have, steps = read_state_and_plan_changes(typing.cast("Want", {**want, **done}), link)
        fail_unless_converged(module, select_steps_for_phase(steps, want, have), describe_step, result)
    later = [step for step in steps if PHASES.index(step["phase"]) > PHASES.index(phase)]
    result["phases"] = [each for each in PHASES if any(step["phase"] == each for step in later)]
    result["has_old_password"] = do_steps_revoke_password(later)
    result["has_old_admin_password"] = any(step["do"] == "admin only" for step in later)
    result["pending"] = [describe_pending_restart(step) for step in later if step["phase"] == "restart"]
    unmonitored = [text for name, text in have["unknown"].items() if name not in have["monitors"]]
    problems = [*have["blocked"].values(), *unmonitored]
    if problems:
        module.fail_json(msg=" ".join(problems), changed=bool(actions), **result)
    module.exit_json(changed=bool(actions), version=have["running_version"] or have["version"], **result)


def verify_health(module, want: Want):
    if has_failed_instance_or_sentinel(want):
        # Deferred changes would fail the verification.
        module.exit_json(changed=False, health=detect_sentinel_drift(want).get("health", {}))
    health, problems = connection_checks.verify_sentinel_connections_and_health(
        want, lambda: observe.read_sentinel_state(want, Link())
    )
    health = rekey_by_deployment_name(want, health)
    if problems:
        module.fail_json(
            msg=f"[SENTINEL_DEPLOYMENT_DEGRADED] A deployment is still degraded after the run. {'; '.join(problems)}",
            health=health,
        )
    module.exit_json(changed=False, health=health)


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    want = build_desired_state(module.params, module.params["phase"], module.check_mode)
    try:
        if want["phase"] == "verify":
            verify_health(module, want)
        apply_sentinel_changes_for_phase(module, want)
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except WrongPassword as error:
        module.fail_json(
            msg=(
                f"[SENTINEL_PASSWORD_REJECTED] {want['unit']} rejects both the inventory's password and the ones in "
                f"sentinel.conf ({error}). Set redis_sentinel_admin_password to the current password of cistern-admin "
                "(before Redis 6.2, set redis_sentinel_password) and rerun, then change the password."
            )
        )
    except FAILURES as error:
        module.fail_json(msg=add_default_error_code("[SENTINEL_CONFIGURATION_FAILED]", error))


if __name__ == "__main__":
    run_main(main)
