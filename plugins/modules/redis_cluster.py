#!/usr/bin/python
"""Converge the members, replicas and slot assignment of a Redis Cluster."""

import contextlib
import os
import time

from ..module_utils.host import fs, lock, safety
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.errors import Failed, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.cluster import big_keys, functions, gate, hazards, rebalance
from ..module_utils.redis.cluster import slots as redis_slots
from ..module_utils.redis.cluster.apply import Run
from ..module_utils.redis.cluster.cluster_state import select_reachable_nodes
from ..module_utils.redis.cluster.contract import Have, Step, Want
from ..module_utils.redis.cluster.describe import describe_step
from ..module_utils.redis.cluster.observe import (
    ERRORS,
    Nodes,
    predict_state_after_configuring_nodes,
    predict_state_after_starting_nodes,
)
from ..module_utils.redis.cluster.plan import plan_cluster_changes
from ..module_utils.redis.connection import UNINSPECTED, LibraryMissing
from ..module_utils.redis.flavors import is_redis_installed

DOCUMENTATION = r"""
module: redis_cluster
short_description: Create, scale or rebalance a Redis Cluster
description:
  - Queries all nodes and applies the differences from the inventory. Joins new nodes, assigns uncovered slots, attaches
    replicas, and migrates slots without downtime.
  - The servers decide which nodes are primaries. A node that has its own keys or belongs to another cluster is refused.
  - Copies function libraries to a primary before it receives slots. Moving more data than a node's C(maxmemory) allows,
    or reassigning the slots of a lost shard, requires O(confirm).
  - The next run completes an interrupted run, including partially migrated slots.
  - Runs on one host and connects to all nodes over the network. The action plugin of the same name repeats the module
    during a slot migration and prints the progress.
author: Cistern (@cistern)
version_added: 0.2.0
extends_documentation_fragment:
  - cistern.core.confirm
options:
  cluster:
    description: The cluster as returned by the C(redis_check) action.
    type: dict
    required: true
    suboptions:
      name: {description: Name of the deployment., type: str, required: true}
      nodes:
        description:
          - Its instances, each with C(host), C(address), C(port), C(endpoint), C(bus_port), C(machine) and C(zone).
        type: list
        elements: dict
        required: true
      replicas: {description: Number of replicas per primary., type: int, default: 1}
      rebalance: {description: Whether new primaries get slots., type: bool, default: true}
      leaving:
        description: Instances to remove, in the same format as C(nodes).
        type: list
        elements: dict
        default: []
  password: {description: Password of the instances., type: str, required: true}
  balance:
    description: The metric by which to rebalance the primaries after all other changes. Empty disables rebalancing.
    type: str
    choices: ['', slots, keys, memory]
    default: ''
  stop: {description: Only stop a running slot migration after its current slots., type: bool, default: false}
  poll: {description: Seconds between progress reports of a slot migration., type: int, default: 10}
  timeout: {description: Time limit for slot migration in seconds., type: int, default: 86400}
  total: {description: Total number of slots to migrate. Set by the action plugin., type: int, default: 0}
"""
EXAMPLES = r"""
- name: Converge the cluster
  cistern.core.redis_cluster:
    cluster: "{{ __redis_check.deployments.feed }}"
    password: "{{ redis_password }}"
  run_once: true

- name: Rebalance the primaries by memory usage
  cistern.core.redis_cluster:
    cluster: "{{ __redis_check.deployments.feed }}"
    password: "{{ redis_password }}"
    balance: memory
  run_once: true
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
notes: {description: Notices for the operator., type: list, returned: always}
progress: {description: "Progress, as C(message) and C(follow).", type: dict, returned: during a slot migration}
"""

SPEC = {
    "cluster": {
        "type": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "nodes": {"type": "list", "elements": "dict", "required": True},
            "replicas": {"type": "int", "default": 1},
            "rebalance": {"type": "bool", "default": True},
            "leaving": {"type": "list", "elements": "dict", "default": []},
        },
    },
    "password": {"type": "str", "required": True, "no_log": True},
    "balance": {"type": "str", "choices": ["", *rebalance.METRICS], "default": ""},
    "stop": {"type": "bool", "default": False},
    "poll": {"type": "int", "default": 10},
    "timeout": {"type": "int", "default": 86400},
    "total": {"type": "int", "default": 0},
    **safety.CONFIRM_OPTION,
}
# A concurrent change, such as a failover, can make a step fail. The plan is then computed again.
MAX_ATTEMPTS = 8
# A slot migration keeps a marker file in this directory, and stops if the file is removed.
MARKER_DIRECTORY = "/run/cistern"


class Convergence:
    """Brings a Redis Cluster to its desired state during one module call.

    It stops early to report migration progress, and records its steps in `result`.
    """

    def __init__(self, module, result):
        self.options, self.check_mode, self.result = module.params, module.check_mode, result
        self.want: Want = module.params["cluster"]
        self.members = [*self.want["nodes"], *self.want["leaving"]]
        self.nodes = Nodes(self.members, [module.params["password"]])
        self.running = f"{MARKER_DIRECTORY}/redis-cluster-{self.want['name']}"

    def plan_cluster_changes(self, have: Have) -> list[Step]:
        """Return the next steps that change the Redis Cluster, given its current state `have`.

        Raises Refused if the changes are impossible, or if they risk a data loss that the operator has not confirmed.
        """
        expected = have
        if self.check_mode and not self.options["balance"]:
            # A removal changes no settings, so the running limits apply.
            expected = (
                predict_state_after_starting_nodes(have)
                if self.want["leaving"]
                else predict_state_after_configuring_nodes(self.want, have)
            )
        steps = plan_cluster_changes(self.want, expected)
        if not steps and self.options["balance"]:
            weight = rebalance.measure_slot_weights(self.nodes, have, self.options["balance"])
            steps = functions.add_library_copy_steps(
                rebalance.plan_rebalance(rebalance.map_primaries_to_slots(have), weight), have
            )
        if count_moved_slots(steps):
            self.nodes.add_acl_users_and_slot_key_counts(have)
        confirmed = hazards.refuse_unconfirmed_risks(steps, self.want, expected, self.options["confirm"])
        if not self.options["total"] and not self.result["steps"]:
            self.result["notes"] += [f"{risk.loss} Confirmed. {risk.alternative}" for risk in confirmed]
        return steps

    def apply_cluster_changes(self) -> None:
        """Plan and apply changes until the Redis Cluster matches the inventory.

        During a long slot migration, return early with the progress. The action plugin then calls the module again.
        """
        total = self.options["total"]
        deadline = time.monotonic() + min(self.options["poll"], self.options["timeout"])
        if total and not fs.exists(self.running):
            self.clear_slot_migration_states()
            return
        if total and not self.options["timeout"]:
            raise Failed(Finding("CLUSTER_MIGRATION_TIMEOUT", "slot migration exceeded its time limit"))
        if not self.check_mode:
            fs.write_text(self.running, "")
        has_reported_moves = bool(total)
        for attempt in range(MAX_ATTEMPTS):
            have = self.nodes.query_all_nodes()
            steps = self.plan_cluster_changes(have)
            descriptions = [
                describe_step(step, self.nodes.hosts)
                for step in steps
                if step["do"] != "move" or not has_reported_moves
            ]
            # Do not report a step twice when it is planned again after an error.
            self.result["steps"] += [text for text in descriptions if text not in self.result["steps"]]
            if count_moved_slots(steps) and not has_reported_moves:
                self.result["notes"] += big_keys.find_large_keys(self.nodes, steps)
                has_reported_moves = True
            if not steps or self.check_mode:
                break
            try:
                is_complete = self.create_step_executor(have, deadline).apply_steps(steps)
            except (Failed, TimeoutError, *ERRORS) as error:
                if attempt == MAX_ATTEMPTS - 1 or isinstance(error, (Failed, TimeoutError)):
                    raise
                time.sleep(1)
                continue
            if not is_complete:
                self.report_slot_migration_progress(max(total, count_moved_slots(steps)))
                return
            gate.wait_until_healthy(
                self.nodes, self.want["replicas"], [each["endpoint"] for each in self.want["leaving"]]
            )
        else:
            raise Failed(
                Finding(
                    "CLUSTER_NOT_CONVERGING",
                    "changes are still pending after repeated attempts; check whether another "
                    "run is changing the same cluster",
                )
            )
        if not self.check_mode:
            fs.unlink(self.running, missing_ok=True)
        if self.options["balance"]:
            self.result["notes"] += rebalance.describe_load_per_primary(have, self.nodes.hosts)

    def create_step_executor(self, have: Have, until) -> Run:
        ids = {endpoint: view["id"] for endpoint, view in select_reachable_nodes(have).items()}
        # An interrupted rebalance does not have to be resumed.
        return Run(self.nodes, self.members, ids, until, self.result["notes"], marks=not self.options["balance"])

    def report_slot_migration_progress(self, total):
        """Add the slot migration progress to the result, so that the action plugin calls the module again."""
        left = count_moved_slots(self.plan_cluster_changes(self.nodes.query_all_nodes()))
        message = f"[CLUSTER_MIGRATION_PROGRESS] {max(0, total - left)} of {total} slots have moved"
        self.result["progress"] = {"message": message, "follow": {"total": total}, "notes": self.result["notes"]}

    def clear_slot_migration_states(self):
        """Clear the MIGRATING and IMPORTING state of slots after the operator stops a rebalance.

        Slots whose keys are already partly migrated keep their state.
        """
        have = self.nodes.query_all_nodes()
        views = select_reachable_nodes(have)
        partial = {
            mark["slot"]
            for view in views.values()
            for mark in view["open"]
            if mark["state"] == "importing" and view["held"].get(mark["slot"])
        }
        for endpoint, view in views.items():
            slots = redis_slots.convert_to_ranges({mark["slot"] for mark in view["open"]} - partial)
            self.create_step_executor(have, 0).clear_slot_migration_state(
                {"do": "close", "at": endpoint, "slots": slots}
            )
        self.result["notes"].append(
            "[CLUSTER_MIGRATION_STOPPED] stopped by redis_rebalance_stop; slots that were already migrated stay on "
            "their new nodes"
        )

    def request_slot_migration_stop(self) -> None:
        """Ask a running slot migration to stop."""
        if fs.exists(self.running):
            self.result["steps"].append(f"[CLUSTER_STOP_MIGRATION] stop the slot migration of {self.want['name']}")
            if not self.check_mode:
                fs.unlink(self.running)


def count_moved_slots(steps) -> int:
    """Return the number of Redis Cluster slots that the planned `steps` migrate."""
    return sum(len(redis_slots.expand_ranges(step["slots"])) for step in steps if step["do"] == "move")


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    result: dict = {"steps": [], "notes": []}
    try:
        convergence = Convergence(module, result)
        if module.params["stop"]:
            convergence.request_slot_migration_stop()
        else:
            # The module of a killed run may still be moving slots.
            with (
                contextlib.nullcontext()
                if module.check_mode
                else lock.hold_machine_lock(os.path.basename(convergence.running))
            ):
                convergence.apply_cluster_changes()
    except LibraryMissing as error:
        # In check mode, a new host does not have its packages yet.
        if module.check_mode and not is_redis_installed():
            module.exit_json(changed=True, steps=[], notes=[UNINSPECTED.format("the other cluster nodes")])
        module.fail_json(msg=str(error), **result)
    except Refused as error:
        suffix = "" if result["steps"] else "\nThe cluster topology was not changed."
        module.fail_json(msg=f"{error}{suffix}", changed=bool(result["steps"]), **result)
    except (Failed, TimeoutError, *ERRORS) as error:
        message = add_context_to_message(
            module.params["cluster"]["name"], add_default_error_code("[CLUSTER_COMMAND_FAILED]", error)
        )
        module.fail_json(msg=f"{message}. Rerun to resume.", changed=True, **result)
    module.exit_json(changed=bool(result["steps"]), **result)


if __name__ == "__main__":
    run_main(main)
