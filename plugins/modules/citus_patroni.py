#!/usr/bin/python
"""Start and stop Patroni on a Citus node, and request a switchover or a new copy of a standby."""

import os

from ..module_utils.citus.patroni import api, apply
from ..module_utils.citus.restore.apply import set_standby_data_aside
from ..module_utils.citus.server.drift import FAILURES, format_node_error, inspect_node
from ..module_utils.citus.server.options import NODE
from ..module_utils.host import fs
from ..module_utils.host.converge import report_changed_on_failure
from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: citus_patroni
short_description: Control Patroni on a Citus node
description:
  - Starts and stops Patroni, and sends requests to its REST API. M(cistern.core.citus_server) writes its configuration.
  - The action plugin of the same name renders the files.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  node: {description: The node. Takes the options of M(cistern.core.citus_server)., type: dict, required: true}
  operation:
    description:
      - V(start) puts the node under Patroni's control. A primary restarts once, and a standby copies its data.
      - V(switchover) makes a standby the primary in place of this node. It changes nothing on a standby.
      - V(rebuild) deletes the data of this standby and copies it from the primary.
      - V(pause) disables automatic failover in the node's group.
      - V(detach) stops a paused Patroni, and leaves PostgreSQL running.
      - V(stop) stops and disables Patroni, and stops PostgreSQL.
      - V(set_aside) stops a standby and renames its data directory, so that it copies a restored primary.
      - V(expire) waits until etcd no longer lists a stopped member.
    type: str
    choices: [start, switchover, rebuild, pause, detach, stop, set_aside, expire]
    required: true
  candidate: {description: The standby to promote. By default Patroni selects it., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Promote a standby in place of this node
  cistern.core.citus_patroni:
    operation: switchover
    node: "{{ lookup('cistern.core.spec', 'citus.server') }}"
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: success}
"""


def plan_patroni_start(want, have, _candidate):
    if have["patroni"]["is_managed"]:
        return []
    if want["patroni"]["is_primary"]:
        return [("[CITUS_PATRONI_TAKE_OVER] restart the primary under Patroni", apply.put_server_under_patroni)]
    return [
        ("[UNIT_START] start Patroni", apply.start_patroni),
        ("[CITUS_STANDBY_CLONE] copy the data from the primary", apply.wait_until_member_is_ready),
        (
            "[CITUS_STANDBY_WAIT] wait until the node group has a standby that can be promoted",
            apply.wait_until_failover_is_possible,
        ),
    ]


def plan_switchover(want, have, candidate):
    group, host = _read_unpaused_group(want, have), want["host"]
    if group.leader != host:
        return []
    if want["patroni"]["is_moving_shards"]:
        raise Refused(
            Finding(
                "CITUS_SHARD_MOVE_RUNNING",
                "A switchover would abort the running shard move",
                "Wait for the move to finish, or cancel it with playbooks/citus_rebalance.yml -e "
                "citus_rebalance_stop=true",
            )
        )
    if not group.candidates or (candidate and candidate not in group.candidates):
        raise Refused(
            Finding(
                "CITUS_SWITCHOVER_NO_CANDIDATE",
                f"{host} has no up-to-date standby{f' named {candidate}' * bool(candidate)}"
                f". Standbys that can be promoted now: {', '.join(group.candidates) or 'none'}",
            )
        )
    text = f"[CITUS_SWITCHOVER] promote {candidate or ' or '.join(group.candidates)} in place of {host}"
    return [(text, lambda want: apply.switch_over(want, candidate))]


def plan_standby_rebuild(want, have, _candidate):
    leader = _read_unpaused_group(want, have).leader
    if leader in ("", want["host"]):
        problem = "is the primary" if leader else "may have the newest data, because its group has no primary"
        raise Refused(
            Finding(
                "CITUS_REBUILD_UNSAFE",
                f"{want['host']} {problem}. Only a standby can be rebuilt, and only while its group has a primary",
            )
        )
    if fs.islink(want["data_dir"]):
        raise Refused(
            Finding(
                "CITUS_REBUILD_UNSAFE",
                f"citus_data_dir is a symbolic link on {want['host']}, and Patroni would delete the link instead of "
                "the data",
                "Set citus_data_dir to the link's target",
            )
        )
    return [
        (f"[CITUS_STANDBY_REBUILD] delete the standby's data and take a new copy from {leader}", apply.rebuild_standby)
    ]


def _read_unpaused_group(want, have):
    if not have["patroni"]["is_running"]:
        raise Refused(
            Finding("CITUS_PATRONI_NOT_RUNNING", f"Patroni is not running on {want['host']}", "Run playbooks/citus.yml")
        )
    group = api.read_group(want)
    if group.is_paused:
        raise Refused(
            Finding(
                "CITUS_PATRONI_PAUSED",
                "Patroni is paused for this node group",
                f"Run patronictl resume --group {want['patroni']['group']} first",
            )
        )
    return group


def plan_failover_pause(_want, have, _candidate):
    is_needed = have["patroni"]["is_running"] and not (have["patroni"]["settings"] or {}).get("pause")
    return [("[CITUS_PATRONI_PAUSE] disable automatic failover in the group", apply.pause_group)] if is_needed else []


def plan_stopping_only_patroni(_want, have, _candidate):
    step = ("[CITUS_PATRONI_DETACH] stop Patroni and leave PostgreSQL running", apply.detach_member)
    return [step] if have["patroni"]["is_managed"] else []


def plan_stopping_patroni_and_postgresql(want, have, _candidate):
    is_needed = have["patroni"]["is_managed"] or apply.has_patroni_configuration(want)
    return [("[UNIT_STOP] stop Patroni and PostgreSQL", apply.stop_patroni_and_server)] if is_needed else []


def plan_renaming_standby_data_dir(want, have, candidate):
    step = (
        f"[RESTORE_STANDBY_DATA_KEPT] keep the standby's data: rename {want['data_dir']} by appending .before-<time>",
        set_standby_data_aside,
    )
    return [
        *plan_stopping_patroni_and_postgresql(want, have, candidate),
        *([step] if have["data"]["has_files"] else []),
    ]


def plan_wait_for_member_expiry_in_etcd(_want, have, _candidate):
    step = ("[CITUS_PATRONI_EXPIRE] wait until the stopped member has expired in etcd", apply.detach_member)
    return [] if have["patroni"]["is_managed"] else [step]


# Each function returns a list of (description, function that applies the step), or raises Refused.
PLANNERS = {
    "start": plan_patroni_start,
    "switchover": plan_switchover,
    "rebuild": plan_standby_rebuild,
    "pause": plan_failover_pause,
    "detach": plan_stopping_only_patroni,
    "stop": plan_stopping_patroni_and_postgresql,
    "set_aside": plan_renaming_standby_data_dir,
    "expire": plan_wait_for_member_expiry_in_etcd,
}
SPEC = {
    "node": {"type": "dict", "required": True, "options": NODE},
    "operation": {"type": "str", "choices": list(PLANNERS), "required": True},
    "candidate": {"type": "str", "default": ""},
}


def main():
    os.umask(0o022)
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    try:
        want, have = inspect_node({**params["node"], "phase": "patroni", "upgrades": {}})
        steps = PLANNERS[params["operation"]](want, have, params["candidate"])
        for _text, apply_step in [] if module.check_mode else steps:
            report_changed_on_failure(module)
            apply_step(want)
    except FAILURES as error:
        module.fail_json(msg=format_node_error(error, params["node"]))
    module.exit_json(changed=bool(steps), steps=[text for text, _apply in steps])


if __name__ == "__main__":
    run_main(main)
