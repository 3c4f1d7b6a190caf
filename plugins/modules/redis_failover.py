#!/usr/bin/python
"""Switch a deployment over to another primary without losing writes."""

import os
import signal

from ..module_utils.host import safety
from ..module_utils.host.codes import (
    add_context_to_message,
    add_default_error_code,
    extract_error_code,
    strip_error_code,
)
from ..module_utils.host.converge import fail_unless_converged, report_changed_on_failure
from ..module_utils.host.errors import LosesData, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import modes, topology
from ..module_utils.redis.cluster import failover, gate
from ..module_utils.redis.cluster.describe import describe_step as describe_shard
from ..module_utils.redis.cluster.observe import Nodes
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.switchover.apply import Failed, apply_steps
from ..module_utils.redis.switchover.observe import ERRORS, Servers
from ..module_utils.redis.switchover.plan import describe_step, plan_switchover
from ..module_utils.redis.topology import Deployment

DOCUMENTATION = r"""
module: redis_failover
short_description: Switch a Redis deployment over to another primary without losing writes
description:
  - Pauses writes on the primary, waits until every candidate has caught up, promotes a replica (through Sentinel, if
    present), makes the old primary a replica, and resumes writes.
  - In a cluster, O(to) replaces its own primary with C(CLUSTER FAILOVER).
    If that primary does not respond, O(confirm) must name it, because its last writes are lost.
  - Changes nothing unless all replicas are in sync. If a step fails, the changes are rolled back.
  - The next run completes an interrupted run.
  - Runs on one host and connects to all instances and Sentinels over the network.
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
        description: The deployment mode.
        type: str
        choices: [replication, sentinel, cluster]
        required: true
      initial: {description: Endpoint of the initial primary., type: str}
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
  to: {description: The inventory host to promote. Empty selects the best replica., type: str, default: ''}
  password: {description: Password of the instances., type: str, required: true}
  sentinel_passwords:
    description: Passwords to try on the Sentinels, first for C(cistern-admin) and then for C(default).
    type: list
    elements: str
    default: []
"""
EXAMPLES = r"""
- name: Make redis2 primary
  cistern.core.redis_failover:
    deployment: "{{ __redis_check.deployments.cache }}"
    to: redis2
    password: "{{ redis_password }}"
    sentinel_passwords: ["{{ redis_sentinel_admin_password }}"]
  run_once: true
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
primary: {description: The inventory host that is primary at the end., type: str, returned: always}
notes: {description: Notices for the operator., type: list, returned: for a cluster}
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
    "sentinel_passwords": {"type": "list", "elements": "str", "default": [], "no_log": True},
}


def raise_exception_on_signal(number, _frame):
    """Signal handler: raise an exception, so that the interrupted switchover is rolled back."""
    raise Failed(Finding("SWITCHOVER_INTERRUPTED", f"the run was interrupted by {signal.Signals(number).name}"))


def switch_over_primary(module):
    deployment: Deployment = {**module.params["deployment"], "me": None}
    hosts = topology.map_endpoints_to_hosts(deployment)
    endpoints = {host: endpoint for endpoint, host in hosts.items()}
    to = module.params["to"]
    if to and to not in endpoints:
        raise Refused(
            Finding(
                "SWITCHOVER_UNKNOWN_TARGET",
                f"{to} is not an instance of {deployment['name']}; choose one of: {', '.join(endpoints)}",
            )
        )
    servers = Servers(deployment, [module.params["password"]], module.params["sentinel_passwords"])
    have, steps = servers.wait_until_ready_and_plan_switchover(endpoints.get(to))
    messages = [describe_step(step, hosts) for step in steps]
    primary = have["primary"] or ""
    if steps and not module.check_mode:
        report_changed_on_failure(module)
        messages = []
        try:
            primary = apply_steps(servers, steps, have, messages.append)
            remaining = plan_switchover(
                {"deployment": deployment, "target": endpoints.get(to, primary)},
                servers.query_state_after_pending_failover(),
            )
        except (Failed, Refused) as error:
            module.fail_json(msg=format_error(error), steps=messages)
        fail_unless_converged(module, remaining, lambda step: describe_step(step, hosts), {"steps": messages})
    module.exit_json(changed=bool(steps), steps=messages, primary=hosts[primary])


def switch_over_cluster_shard(module):
    """Switch one Redis Cluster shard over to its replica. Other shards are not affected."""
    nodes = Nodes(module.params["deployment"]["nodes"], [module.params["password"]])
    to = module.params["to"]
    endpoint = next(endpoint for endpoint, host in nodes.hosts.items() if host == to)
    have = nodes.query_all_nodes()
    primary = failover.find_primary(have, endpoint, nodes.hosts)
    takeover = failover.plan_takeover(have, endpoint, primary)
    want = {"name": module.params["deployment"]["name"], "hosts": nodes.hosts, "confirm": module.params["confirm"]}
    is_forced = bool(safety.refuse_unconfirmed_risks(takeover, failover.STEP_HAZARDS, want, have))
    steps = [describe_shard({"do": "fail over", "at": endpoint, "of": primary}, nodes.hosts)] if primary else []
    if steps and not module.check_mode:
        report_changed_on_failure(module)
        try:
            failover.promote_replica(nodes, endpoint, primary, takeover[0]["how"])
        except Failed as error:
            module.fail_json(msg=format_error(error), steps=steps)
        if not is_forced:
            gate.wait_until_healthy(nodes)
    notes = (
        failover.warn_if_primaries_share_machine(have, module.params["deployment"]["nodes"], endpoint, primary)
        if primary
        else []
    )
    if is_forced:
        notes.append(
            "[CLUSTER_FAILOVER_FORCED] To recover the previous primary's last writes, copy its data directory before "
            "that node rejoins the cluster. On rejoining, it becomes a replica and its data is overwritten."
        )
    module.exit_json(changed=bool(steps), steps=steps, primary=to, notes=notes)


def format_error(error):
    message = add_default_error_code("[SWITCHOVER_FAILED]", error)
    text = strip_error_code(message)
    return f"[{extract_error_code(message)}] {text[:1].upper()}{text[1:]}."


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, raise_exception_on_signal)
    try:
        (
            switch_over_cluster_shard
            if modes.get_deployment_mode(module.params["deployment"]).has_slots
            else switch_over_primary
        )(module)
    except LibraryMissing as error:
        module.fail_json(msg=str(error), steps=[])
    except LosesData as error:
        module.fail_json(msg=str(error), steps=[])
    except (Refused, Failed) as error:
        module.fail_json(
            msg=format_error(add_context_to_message("Cannot switch over (nothing was changed)", error)), steps=[]
        )
    except (TimeoutError, *ERRORS) as error:
        module.fail_json(msg=format_error(error), steps=[])


if __name__ == "__main__":
    run_main(main)
