#!/usr/bin/python
"""Add, drain and remove the nodes of a Citus cluster to match the inventory."""

import os
import time
import typing

from ..module_utils.citus import client, cluster, shard_moves
from ..module_utils.citus import health as citus_health
from ..module_utils.citus.cluster import format_endpoint, format_refusal_reasons
from ..module_utils.citus.nodes.contract import Have, Step, Want
from ..module_utils.citus.nodes.drift import read_nodes_and_shard_balance, use_current_primary_addresses
from ..module_utils.citus.nodes.hazards import plan_and_check_data_safety
from ..module_utils.citus.nodes.options import NODES
from ..module_utils.citus.nodes.plan import (
    collect_node_warnings,
    describe_step,
    format_nodes,
    make_empty_cluster_state,
    map_endpoints_to_hosts,
    plan_node_changes,
    predict_node_states_after_plan,
)
from ..module_utils.host.codes import add_context_to_message, strip_error_code
from ..module_utils.host.converge import fail_unless_converged, report_changed_on_failure
from ..module_utils.host.errors import Failed, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: citus_node
short_description: Add, drain and remove the nodes of a Citus cluster
description:
  - Adds and activates V(present) nodes. Drains V(absent) nodes, waits for their shards to move, and removes them. A
    node that is not in the inventory is reported in C(notes) and left unchanged.
  - Changes nothing unless all nodes are reachable and the required shard moves are possible.
  - No node is added or removed while a node lacks shards or holds the data of another node or cluster.
  - Shards move in the background, and the next run completes an interrupted one. If a move fails or times out, the
    moves are cancelled and the draining node accepts shards again.
  - Runs on the coordinator as root or O(user). The action plugin of the same name calls the module every O(poll)
    seconds and prints the progress.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
  - cistern.core.postgres_connection.moves
options:
  coordinator:
    description: The coordinator and the address at which workers reach it.
    type: dict
    required: true
    suboptions:
      host: {description: Inventory host name., type: str, required: true}
      address: {description: IP address or DNS name., type: str, required: true}
      port: {description: TCP port., type: int, default: 5432}
  nodes:
    description: The workers.
    type: list
    elements: dict
    required: true
    suboptions:
      host: {description: Inventory host name., type: str, required: true}
      address: {description: IP address or DNS name., type: str, required: true}
      port: {description: TCP port., type: int, default: 5432}
      state: {description: Whether it belongs to the cluster., type: str, choices: [present, absent], default: present}
      shards: {description: Whether the worker may hold shards., type: bool, default: true}
      group: {description: The worker's group number. By default Citus assigns it., type: int}
      members:
        description: The C(host), C(address) and C(port) of each member of the worker's Patroni group.
        type: list
        elements: dict
        default: []
  rebalance: {description: Whether to rebalance the shards across the workers., type: bool, default: false}
  free_bytes: {description: "Free disk space of each node, keyed by C(address port).", type: dict, default: {}}
  verify: {description: Whether to test node-to-node connections even without changes., type: bool, default: false}
"""
EXAMPLES = r"""
- name: Add two workers and remove a third
  cistern.core.citus_node:
    database: chat
    coordinator: {host: citus1, address: 10.0.0.10}
    nodes:
      - {host: citus2, address: 10.0.0.11}
      - {host: citus3, address: 10.0.0.12}
      - {host: citus4, address: 10.0.0.13, state: absent}
    rebalance: true
  become: true
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
notes: {description: Warnings about conditions that were left unchanged., type: list, returned: on success}
health: {description: Health problems of the cluster., type: list, returned: on success}
progress:
  description: Progress of the shard moves, with C(done), C(total) and C(message). Call again to keep waiting.
  type: dict
  returned: while shards move
"""

SPEC = NODES
# Shard sizes change during a rebalance, so another round may be needed.
ROUNDS = 4


def apply_node_change(connection, step: Step, want: Want, until):
    """Apply one planned node change. Return the progress if shard moves are still running, otherwise None."""
    do, address = step["do"], cluster.split_endpoint(step["endpoint"]) if "endpoint" in step else None
    if do == "coordinator":
        client.execute_statement(connection, "SELECT pg_catalog.citus_set_coordinator_host(%s, %s)", address)
        wait_for_metadata_sync(connection)
    elif do == "sync":
        wait_for_metadata_sync(connection)
    elif do == "add":
        group = next(node["group"] for node in want["nodes"] if format_endpoint(node) == step["endpoint"])
        # With -1, Citus assigns the next group number.
        arguments = [*cluster.split_endpoint(step["endpoint"]), group or -1]
        client.execute_statement(connection, "SELECT pg_catalog.citus_add_node(%s, %s, %s)", arguments)
    elif do == "activate":
        client.execute_statement(connection, "SELECT pg_catalog.citus_activate_node(%s, %s)", address)
    elif do in ("take_shards", "drain"):
        shard_moves.set_should_have_shards(connection, step["endpoint"], do == "take_shards")
    elif do == "move":
        shard_moves.start_rebalance(connection, want["shard_transfer_mode"], drain_only=not step["rebalance"])
    elif do == "wait":
        job = cluster.find_rebalance_job(connection)
        pause = time.monotonic() + want["poll"]
        return (
            shard_moves.wait_for_rebalance(connection, job["id"], until, pause, map_endpoints_to_hosts(want))
            if job
            else None
        )
    elif do == "forget":
        client.execute_statement(
            connection, "SELECT pg_catalog.citus_disable_node(%s, %s, synchronous := true)", address
        )
        client.execute_statement(connection, "SELECT pg_catalog.citus_remove_node(%s, %s)", address)
    elif do == "remove":
        # Shards that a move left on this node cannot be deleted after its removal.
        client.execute_statement(connection, "CALL pg_catalog.citus_cleanup_orphaned_resources()")
        client.execute_statement(connection, "SELECT pg_catalog.citus_remove_node(%s, %s)", address)
    return None


def _has_unsynced_metadata(node):
    return node["active"] and not node["synced"]


def wait_for_metadata_sync(connection, seconds=60):
    """Wait for metadata to sync to all active nodes. Citus rejects node changes until then."""
    until = time.monotonic() + seconds
    while late := [name for name, node in cluster.read_nodes(connection).items() if _has_unsynced_metadata(node)]:
        if time.monotonic() > until:
            raise Failed(
                Finding("CITUS_METADATA_SYNC_TIMEOUT", f"metadata did not sync to {', '.join(late)} within {seconds} s")
            )
        time.sleep(0.2)


def cancel_node_drain(connection, want: Want):
    """Cancel the shard moves off the nodes being drained, and let those nodes receive shards of new tables again."""
    shard_moves.cancel_rebalance(connection)
    found = cluster.read_nodes(connection)
    for node in want["nodes"]:
        endpoint = format_endpoint(node)
        if node["state"] == "absent" and endpoint in found and not found[endpoint]["takes"]:
            shard_moves.set_should_have_shards(connection, endpoint, True)


def reconcile_cluster_nodes(module, connection, want: Want):
    """Add, drain and remove Citus nodes until the cluster matches the inventory.

    Return {steps, notes, health, diff, moving}.
    """
    hosts, until = map_endpoints_to_hosts(want), time.monotonic() + want["timeout"]
    result: dict = {"steps": []}
    for _round in range(ROUNDS):
        have = read_nodes_and_shard_balance(connection, want)
        steps = plan_and_check_data_safety(want, have)
        result["diff"] = result.get("diff") or build_diff(want, have)
        result.update(notes=collect_node_warnings(want, have), health=citus_health.evaluate_health(have, hosts))
        if module.check_mode:
            return {**result, "steps": [describe_step(step, hosts) for step in steps]}
        if not steps:
            return result
        report_changed_on_failure(module)
        for step in steps:
            text = describe_step(step, hosts)
            result["steps"] += [] if text in result["steps"] else [text]
            try:
                moving = apply_node_change(connection, step, want, until)
            except (client.Error, Failed) as error:
                undone = ""
                if step["do"] in ("drain", "move", "wait"):
                    cancel_node_drain(connection, want)
                    undone = " The moves were cancelled. Completed moves remain; rerun to continue."
                problem = add_context_to_message(
                    f"Failed to {strip_error_code(text)}", client.format_error_with_code(error)
                )
                module.fail_json(msg=f"{problem}.{undone}", **result)
            if moving:
                return {**result, "progress": moving}
    fail_unless_converged(
        module,
        plan_node_changes(want, read_nodes_and_shard_balance(connection, want)),
        lambda step: describe_step(step, hosts),
        result,
    )
    return result


def verify_inter_node_connections(module, connection, want: Want, result):
    """After a change, test new connections between the Citus nodes, and fail the module if any test fails."""
    if module.check_mode or "progress" in result or not (want["verify"] or result["steps"]):
        return
    failed = citus_health.find_failed_connections(connection, map_endpoints_to_hosts(want))
    if failed:
        text = (
            "[CITUS_NODE_CONNECTION_REFUSED] The change was applied, but connections between nodes fail: "
            f"{'; '.join(failed)}."
        )
        module.fail_json(
            msg=f"{text} Check the PostgreSQL log on the target node.", changed=bool(result["steps"]), **result
        )


def build_diff(want: Want, have: Have):
    before, after = (
        format_nodes(nodes, map_endpoints_to_hosts(want))
        for nodes in (have["nodes"], predict_node_states_after_plan(want, have))
    )
    return [{"before_header": "nodes", "after_header": "nodes", "before": before, "after": after}]


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    want = typing.cast("Want", {**module.params, "check": module.check_mode})
    try:
        with client.connect_with_advisory_lock(module) as connection:
            want = use_current_primary_addresses(connection, want)
            result = reconcile_cluster_nodes(module, connection, want)
            verify_inter_node_connections(module, connection, want, result)
    except client.Absent as error:
        if not module.check_mode:
            module.fail_json(msg=add_context_to_message("The cluster is not available", f"{error}."), steps=[])
        have = make_empty_cluster_state(want)
        result = {
            "steps": [describe_step(step, map_endpoints_to_hosts(want)) for step in plan_node_changes(want, have)],
            "diff": build_diff(want, have),
        }
        result["notes"] = [f"[CITUS_NOT_PROVISIONED] the cluster does not exist yet: {strip_error_code(error)}"]
    except Refused as error:
        module.fail_json(msg=format_refusal_reasons(error), steps=[])
    except (client.Error, client.Busy, Failed, OSError, RuntimeError) as error:
        module.fail_json(msg=f"{client.format_error_with_code(error)}.", steps=[])
    module.exit_json(changed=bool(result["steps"]), **result)


if __name__ == "__main__":
    run_main(main)
