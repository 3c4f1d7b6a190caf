#!/usr/bin/python
"""Make a Redis Cluster what the inventory declares: its members, their replicas, who serves which slot."""

import contextlib
import os
import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host import lock, safety
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context, with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.client import is_installed
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import big_keys, functions, gate, hazards
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import rebalance as redis_rebalance
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.apply import Run
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.describe import describe
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import (
    ERRORS,
    Nodes,
    as_configured,
    with_blank,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.plan import plan
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import answering
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import UNINSPECTED, LibraryMissing

DOCUMENTATION = r"""
module: redis_cluster
short_description: Make a Redis Cluster what the inventory declares
description:
  - Asks all nodes, decides by what they say together, and does the difference. Nodes are made known to one another,
    slots that nobody serves get a primary, each primary gets its replicas, and slots move while clients work.
  - Who is primary is the servers' business. A node that holds keys of its own, or is of another cluster, is refused.
  - Copies function libraries to a primary before it receives slots. Moving more data than a node's C(maxmemory) allows,
    or reassigning the slots of a lost shard, requires O(confirm).
  - A run that is killed is finished by the next one, slots that are half way included.
  - Runs on one host, and reaches all nodes over the network. Used through the action of the same name, which runs it
    again while slots move and prints how far they are.
author: Cistern (@cistern)
version_added: 0.2.0
extends_documentation_fragment:
  - cistern.core.confirm
options:
  cluster:
    description: The cluster as the check of the inventory returns it.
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
      replicas: {description: Replicas of each primary., type: int, default: 1}
      rebalance: {description: Whether new primaries get slots., type: bool, default: true}
      leaving:
        description: Instances that are to be taken away, as C(nodes).
        type: list
        elements: dict
        default: []
  password: {description: Password of the instances., type: str, required: true}
  balance:
    description: Even out what the primaries hold by this, once all else is as declared. Nothing where it is empty.
    type: str
    choices: ['', slots, keys, memory]
    default: ''
  stop: {description: End the run that moves slots instead; it ends with whole slots., type: bool, default: false}
  poll: {description: Seconds after which a run that moves slots says how far it is., type: int, default: 10}
  seconds: {description: How long slots may move., type: int, default: 86400}
  total: {description: How many slots the runs before had to move in all., type: int, default: 0}
"""
EXAMPLES = r"""
- name: Make the cluster what the inventory declares
  cistern.core.redis_cluster:
    cluster: "{{ __redis_check.deployments.feed }}"
    password: "{{ redis_password }}"
  run_once: true

- name: Give each primary as much memory to hold
  cistern.core.redis_cluster:
    cluster: "{{ __redis_check.deployments.feed }}"
    password: "{{ redis_password }}"
    balance: memory
  run_once: true
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done, in order.", type: list, returned: always}
notes: {description: What an operator has to know., type: list, returned: always}
moving: {description: "How far the slots are, as C(message) and C(follow).", type: dict, returned: while slots move}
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
    "balance": {"type": "str", "choices": ["", *redis_rebalance.BY], "default": ""},
    "stop": {"type": "bool", "default": False},
    "poll": {"type": "int", "default": 10},
    "seconds": {"type": "int", "default": 86400},
    "total": {"type": "int", "default": 0},
    **safety.CONFIRM_OPTION,
}
# A step may meet what changed meanwhile, such as a failover: then it is planned anew.
ROUNDS = 8
# A run that moves slots has a file here while it does, and ends where somebody takes that away.
RUNNING = Path("/run/cistern")


class Course:
    """The way of a cluster to what is declared, of which a run goes a part; `result` says what was done."""

    def __init__(self, module, result):
        self.options, self.check_mode, self.result = module.params, module.check_mode, result
        self.want: Want = module.params["cluster"]
        self.members = [*self.want["nodes"], *self.want["leaving"]]
        self.nodes = Nodes(self.members, [module.params["password"]])
        self.running = RUNNING / f"redis-cluster-{self.want['name']}"

    def steps(self, have: Have) -> list[Step]:
        """Return the next steps. Raises Refused, also for an unconfirmed risk."""
        expected = have
        if self.check_mode and not self.options["balance"]:
            # A removal changes no settings, so the running limits apply.
            expected = with_blank(have) if self.want["leaving"] else as_configured(self.want, have)
        steps = plan(self.want, expected)
        if not steps and self.options["balance"]:
            weight = redis_rebalance.weights(self.nodes, have, self.options["balance"])
            steps = functions.add_copy_steps(redis_rebalance.steps(redis_rebalance.served(have), weight), have)
        if moving(steps):
            self.nodes.add_migration_details(have)
        confirmed = hazards.guard(steps, self.want, expected, self.options["confirm"])
        if not self.options["total"] and not self.result["steps"]:
            self.result["notes"] += [f"{risk.loss} Confirmed. {risk.alternative}" for risk in confirmed]
        return steps

    def take(self) -> None:
        """Take steps until none is left, or until it is time to say how far the slots are."""
        total = self.options["total"]
        until = time.monotonic() + min(self.options["poll"], self.options["seconds"])
        if total and not self.running.exists():
            self.leave()
            return
        if total and not self.options["seconds"]:
            raise Failed("[CLUSTER_MIGRATION_TIMEOUT] the time for moving slots is over")
        if not self.check_mode:
            self.running.touch()
        has_shown = bool(total)
        for attempt in range(ROUNDS):
            have = self.nodes.observe()
            steps = self.steps(have)
            shown = [describe(step, self.nodes.hosts) for step in steps if step["do"] != "move" or not has_shown]
            # what is planned anew after an error has been told
            self.result["steps"] += [text for text in shown if text not in self.result["steps"]]
            if moving(steps) and not has_shown:
                self.result["notes"] += big_keys.sentences(self.nodes, steps)
                has_shown = True
            if not steps or self.check_mode:
                break
            try:
                whole = self.run(have, until).take(steps)
            except (Failed, TimeoutError, *ERRORS) as error:
                if attempt == ROUNDS - 1 or isinstance(error, (Failed, TimeoutError)):
                    raise
                time.sleep(1)
                continue
            if not whole:
                self.go_on(max(total, moving(steps)))
                return
            gate.wait(self.nodes, self.want["replicas"], [each["endpoint"] for each in self.want["leaving"]])
        else:
            raise Failed(
                "[CLUSTER_NOT_CONVERGING] after all steps something is left each time: does another run change the "
                "same cluster?"
            )
        if not self.check_mode:
            self.running.unlink(missing_ok=True)
        if self.options["balance"]:
            self.result["notes"] += redis_rebalance.holdings(have, self.nodes.hosts)

    def run(self, have: Have, until) -> Run:
        ids = {endpoint: view["id"] for endpoint, view in answering(have).items()}
        # an evening out that is interrupted is nothing that has to be finished
        return Run(self.nodes, self.members, ids, until, self.result["notes"], marks=not self.options["balance"])

    def go_on(self, total):
        """Let the action run the module again."""
        left = moving(self.steps(self.nodes.observe()))
        message = f"[CLUSTER_MIGRATION_PROGRESS] {max(0, total - left)} of {total} slots have moved"
        self.result["moving"] = {"message": message, "follow": {"total": total}, "notes": self.result["notes"]}

    def leave(self):
        """End where somebody took the file away, with no slot marked for a later run but one that is half way."""
        have = self.nodes.observe()
        views = answering(have)
        half_way = {
            mark["slot"]
            for view in views.values()
            for mark in view["open"]
            if mark["state"] == "importing" and view["held"].get(mark["slot"])
        }
        for endpoint, view in views.items():
            slots = redis_slots.ranges({mark["slot"] for mark in view["open"]} - half_way)
            self.run(have, 0).close({"do": "close", "at": endpoint, "slots": slots})
        self.result["notes"].append(
            "[CLUSTER_MIGRATION_STOPPED] ended by redis_rebalance_stop; slots that have moved stay where they are"
        )

    def stop(self) -> None:
        """Tell the run that moves slots to end."""
        if self.running.exists():
            self.result["steps"].append(f"[CLUSTER_STOP_MIGRATION] end the run that moves slots of {self.want['name']}")
            if not self.check_mode:
                self.running.unlink()


def moving(steps) -> int:
    """Return how many slots the steps move."""
    return sum(len(redis_slots.expanded(step["slots"])) for step in steps if step["do"] == "move")


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    result: dict = {"steps": [], "notes": []}
    try:
        course = Course(module, result)
        if module.params["stop"]:
            course.stop()
        else:
            # The module of a killed run may still be moving slots.
            with contextlib.nullcontext() if module.check_mode else lock.alone(course.running.name):
                course.take()
    except LibraryMissing as error:
        # In check mode, a new host does not have its packages yet.
        if module.check_mode and not is_installed():
            module.exit_json(changed=True, steps=[], notes=[UNINSPECTED.format("the other cluster nodes")])
        module.fail_json(msg=str(error), **result)
    except Refused as error:
        nothing = "" if result["steps"] else "\nThe cluster topology was not changed."
        module.fail_json(msg=f"{error}{nothing}", changed=bool(result["steps"]), **result)
    except (Failed, TimeoutError, *ERRORS) as error:
        message = with_context(module.params["cluster"]["name"], with_default("[CLUSTER_COMMAND_FAILED]", error))
        module.fail_json(msg=f"{message}. The next run goes on from there.", changed=True, **result)
    module.exit_json(changed=bool(result["steps"]), **result)


if __name__ == "__main__":
    main()
