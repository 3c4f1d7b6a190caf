#!/usr/bin/python
"""Make another instance of a deployment primary, without losing a write."""

import os
import signal

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.codes import (
    code_of,
    text_of,
    with_context,
    with_default,
)
from ansible_collections.cistern.core.plugins.module_utils.host.converge import settled
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import failover as redis_shard
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import gate as redis_gate
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.describe import describe as describe_shard
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import LibraryMissing
from ansible_collections.cistern.core.plugins.module_utils.redis.contract import Deployment
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover.apply import Failed, take
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover.observe import ERRORS, Servers
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover.plan import describe, plan

DOCUMENTATION = r"""
module: redis_failover
short_description: Make another instance of a deployment primary, without losing a write
description:
  - Pauses writes at the primary, waits until every candidate has all of them, lets Sentinel fail over or, without
    Sentinel, changes the parts itself, makes the old primary a replica, and lets writes go on.
  - In a cluster, O(to) takes over from its own primary, by the servers' own coordinated failover.
    If that primary does not respond, O(confirm) must name it, because its last writes are lost.
  - Nothing is touched unless every instance is in line. Where a step fails, what was changed is put back.
  - A run that was interrupted is finished by the next one.
  - Runs on one host, and reaches all instances and Sentinels over the network.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.confirm
options:
  deployment:
    description: The deployment.
    type: dict
    required: true
    suboptions:
      name: {description: Its name., type: str, required: true}
      monitor: {description: The name under which Sentinels monitor it. Defaults to its name., type: str}
      mode:
        description: Who changes the parts.
        type: str
        choices: [replication, sentinel, cluster]
        required: true
      initial: {description: Where the first primary is reached., type: str}
      nodes:
        description: Its instances, each with C(host), C(address) and C(port).
        type: list
        elements: dict
        required: true
      sentinels:
        description: Its Sentinels, each with C(host), C(address) and C(port).
        type: list
        elements: dict
        default: []
  to: {description: The inventory host that becomes primary; the best where it is empty., type: str, default: ''}
  password: {description: Password of the instances., type: str, required: true}
  sentinel_password: {description: Password of the Sentinels., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Make redis2 primary
  cistern.core.redis_failover:
    deployment: "{{ __redis_check.deployments.cache }}"
    to: redis2
    password: "{{ redis_password }}"
    sentinel_password: "{{ redis_sentinel_password }}"
  run_once: true
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done, in order.", type: list, returned: always}
primary: {description: The inventory host that is primary at the end., type: str, returned: always}
notes: {description: What an operator has to know., type: list, returned: for a cluster}
"""

SPEC = {
    "deployment": {
        "type": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "mode": {"type": "str", "choices": [*modes.LINKED], "required": True},
            "monitor": {"type": "str"},
            "initial": {"type": "str"},
            "nodes": {"type": "list", "elements": "dict", "required": True},
            "sentinels": {"type": "list", "elements": "dict", "default": []},
        },
    },
    "to": {"type": "str", "default": ""},
    **safety.CONFIRM_OPTION,
    "password": {"type": "str", "required": True, "no_log": True},
    "sentinel_password": {"type": "str", "default": "", "no_log": True},
}


def stopped(number, _frame):
    """A run that is told to end puts back what it changed."""
    raise Failed(f"[SWITCHOVER_INTERRUPTED] the run was ended by {signal.Signals(number).name}")


def run(module):
    deployment: Deployment = {**module.params["deployment"], "me": None}
    hosts = redis_topology.names(deployment)
    endpoints = {host: endpoint for endpoint, host in hosts.items()}
    to = module.params["to"]
    if to and to not in endpoints:
        raise Refused(
            f"[SWITCHOVER_UNKNOWN_TARGET] {to} is no instance of {deployment['name']}; these are: "
            f"{', '.join(endpoints)}"
        )
    servers = Servers(deployment, [module.params["password"]], module.params["sentinel_password"])
    have, steps = servers.ready(endpoints.get(to))
    sentences = [describe(step, hosts) for step in steps]
    primary = have["primary"] or ""
    if steps and not module.check_mode:
        sentences = []
        try:
            primary = take(servers, steps, have, sentences.append)
            left = plan({"deployment": deployment, "target": endpoints.get(to, primary)}, servers.observe())
        except (Failed, Refused) as error:
            module.fail_json(msg=sentence(error), steps=sentences)
        settled(module, left, lambda step: describe(step, hosts), {"steps": sentences})
    module.exit_json(changed=bool(steps), steps=sentences, primary=hosts[primary])


def run_shard(module):
    """Let a replica take over from its primary; the other shards have no part in it."""
    nodes = Nodes(module.params["deployment"]["nodes"], [module.params["password"]])
    to = module.params["to"]
    endpoint = next(endpoint for endpoint, host in nodes.hosts.items() if host == to)
    have = nodes.observe()
    primary = redis_shard.primary_of(have, endpoint, nodes.hosts)
    takeover = redis_shard.plan_takeover(have, endpoint, primary)
    want = {"name": module.params["deployment"]["name"], "hosts": nodes.hosts, "confirm": module.params["confirm"]}
    is_forced = bool(safety.guard(takeover, redis_shard.STEP_HAZARDS, want, have))
    steps = [describe_shard({"do": "fail over", "at": endpoint, "of": primary}, nodes.hosts)] if primary else []
    if steps and not module.check_mode:
        try:
            redis_shard.take_over(nodes, endpoint, primary, takeover[0]["how"])
        except Failed as error:
            module.fail_json(msg=sentence(error), steps=steps)
        if not is_forced:
            redis_gate.wait(nodes)
    notes = redis_shard.crowded(have, module.params["deployment"]["nodes"], endpoint, primary) if primary else []
    if is_forced:
        notes.append(
            "[CLUSTER_FAILOVER_FORCED] To recover the previous primary's last writes, copy its data directory before "
            "it rejoins the cluster. It then becomes a replica and replaces its data."
        )
    module.exit_json(changed=bool(steps), steps=steps, primary=to, notes=notes)


def sentence(error):
    message = with_default("[SWITCHOVER_FAILED]", error)
    text = text_of(message)
    return f"[{code_of(message)}] {text[:1].upper()}{text[1:]}."


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, stopped)
    try:
        (run_shard if modes.of_deployment(module.params["deployment"]).has_slots else run)(module)
    except LibraryMissing as error:
        module.fail_json(msg=str(error), steps=[])
    except LosesData as error:
        module.fail_json(msg=str(error), steps=[])
    except (Refused, Failed) as error:
        module.fail_json(msg=sentence(with_context("No switchover, and nothing was changed", error)), steps=[])
    except (TimeoutError, *ERRORS) as error:
        module.fail_json(msg=sentence(error), steps=[])


if __name__ == "__main__":
    main()
