#!/usr/bin/python
"""Rebalance the shards of a Citus cluster, or cancel a running rebalance."""

import os
import time

from ..module_utils.citus import client, cluster, shard_moves
from ..module_utils.citus.cluster import format_refusal_reasons
from ..module_utils.citus.options import CONNECTION, TRANSFER_MODES
from ..module_utils.citus.rebalance.contract import Have, Step, Want
from ..module_utils.citus.rebalance.plan import (
    STEP_HAZARDS,
    describe_shard_distribution,
    describe_step,
    map_endpoints_to_hosts,
    plan_shard_rebalance,
)
from ..module_utils.host.codes import add_context_to_message, strip_error_code
from ..module_utils.host.converge import report_changed_on_failure
from ..module_utils.host.errors import Failed, Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.safety import refuse_unconfirmed_risks

DOCUMENTATION = r"""
module: citus_rebalance
short_description: Rebalance the shards of a Citus cluster
description:
  - Starts a background rebalance and waits for it. If a rebalance is already running, waits for that one first.
  - In check mode, reports the moves that Citus would make.
  - If a move fails or times out, the rebalance is cancelled. Completed moves remain.
  - Runs on the coordinator as root or O(user). The action plugin of the same name calls the module every O(poll)
    seconds and prints the progress.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
  - cistern.core.postgres_connection.moves
options:
  nodes:
    description: Node names for messages, with the coordinator first. Each has C(host), C(address) and C(port).
    type: list
    elements: dict
    default: []
  stop: {description: Cancel the running rebalance instead of starting one., type: bool, default: false}
  strategy: {description: Citus rebalance strategy. Empty selects the default., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Rebalance the shards
  cistern.core.citus_rebalance:
    database: chat
    timeout: 7200
  become: true

- name: Cancel the running rebalance
  cistern.core.citus_rebalance:
    database: chat
    stop: true
  become: true
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
notes: {description: Shard count and size of each node., type: list, returned: on success}
moves: {description: "Moves with C(tables), C(bytes), C(from) and C(to).", type: list, returned: on success}
progress:
  description: Progress of the shard moves, with C(done), C(total) and C(message). Call again to keep waiting.
  type: dict
  returned: while shards move
"""

SPEC = {
    **CONNECTION,
    "nodes": {"type": "list", "elements": "dict", "default": []},
    "stop": {"type": "bool", "default": False},
    "strategy": {"type": "str", "default": ""},
    "shard_transfer_mode": {"type": "str", "choices": list(TRANSFER_MODES), "default": "auto"},
    "timeout": {"type": "int", "default": 3600},
    "poll": {"type": "int", "default": 5},
}
# Shard sizes change during a rebalance, so another round may be needed.
ROUNDS = 4


def read_rebalance_state(connection, want: Want) -> Have:
    have = cluster.read_cluster_state(connection, [])
    can_plan = (
        have["group"] == 0 and cluster.are_all_nodes_up_with_their_shards(have) and not have["job"] and not want["stop"]
    )
    return {**have, "moves": cluster.read_rebalance_plan(connection, want["strategy"] or None) if can_plan else []}


def apply_rebalance_step(connection, step: Step, want: Want, until):
    """Apply one rebalance step. Return the progress if shard moves are still running, otherwise None."""
    if step["do"] == "start":
        shard_moves.start_rebalance(connection, want["shard_transfer_mode"], want["strategy"] or None)
    elif step["do"] == "stop":
        shard_moves.cancel_rebalance(connection)
    elif step["do"] == "wait":
        job = cluster.find_rebalance_job(connection)
        pause = time.monotonic() + want["poll"]
        return (
            shard_moves.wait_for_rebalance(connection, job["id"], until, pause, map_endpoints_to_hosts(want))
            if job
            else None
        )
    return None


def run_rebalance(module, connection, want: Want):
    """Start, monitor or cancel a shard rebalance. Return the module's result, {steps, notes, moves, moving}."""
    hosts, until = map_endpoints_to_hosts(want), time.monotonic() + want["timeout"]
    result: dict = {"steps": [], "moves": []}
    for _round in range(ROUNDS):
        have = read_rebalance_state(connection, want)
        steps = plan_shard_rebalance(want, have)
        refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
        result["steps"] += [describe_step(step, hosts) for step in steps]
        result["moves"] += have["moves"]
        result["notes"] = describe_shard_distribution(have, hosts)
        if not steps or module.check_mode:
            break
        report_changed_on_failure(module)
        for step in steps:
            try:
                moving = apply_rebalance_step(connection, step, want, until)
            except (client.Error, Failed) as error:
                shard_moves.cancel_rebalance(connection)
                problem = add_context_to_message(
                    f"Failed to {strip_error_code(describe_step(step, hosts))}", client.format_error_with_code(error)
                )
                module.fail_json(msg=f"{problem}. The moves were cancelled.", **result)
            if moving:
                return {**result, "progress": moving}
    return result


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    try:
        with client.connect_with_advisory_lock(module) as connection:
            result = run_rebalance(module, connection, module.params)
    except Refused as error:
        module.fail_json(msg=format_refusal_reasons(error), steps=[])
    except (client.Absent, client.Error, client.Busy, Failed, OSError, RuntimeError) as error:
        module.fail_json(msg=f"{client.format_error_with_code(error)}.", steps=[])
    module.exit_json(changed=bool(result["steps"]), **result)


if __name__ == "__main__":
    run_main(main)
