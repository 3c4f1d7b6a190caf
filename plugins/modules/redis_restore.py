#!/usr/bin/python
"""Restore a backup into a deployment of Redis that runs."""

import os
import signal
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context, with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.programs import Programs
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.apply import ERRORS, Restore
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.contract import Want
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.observe import observe
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.plan import acts, describe, plan
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards import apply as shards_apply
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards import observe as shards_observe
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards import plan as shards_plan
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover.observe import Servers

DOCUMENTATION = r"""
module: redis_restore
short_description: Restore a backup into a deployment of Redis that runs
description:
  - The backup is fetched and proven before anything is touched. Then writes are refused, Sentinels are kept from
    failing over, the present data is saved into the repository, and the primary takes the backup from a server that
    has loaded it; its replicas follow.
  - Runs on each host of the deployment; the one whose instance is primary acts.
  - A run that was interrupted is finished by the next one.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  deployment:
    description:
      - The deployment, as M(cistern.core.redis_check) returns it, and C(me), where this host's instance is reached.
    type: dict
    required: true
  unit: {description: "Units of the backups of the instance, without what they do.", type: str, required: true}
  state: {description: The folder of the state of the backups., type: path, required: true}
  backup:
    description:
      - V(latest), the beginning of an id, or a time; the newest one up to that is meant. Empty lists what there is.
    type: str
    default: ''
  source:
    description: The repository of another deployment, as the programs of backups have it.
    type: dict
  series: {description: Whose backups are meant in O(source)., type: str, default: ''}
  only: {description: Regular expressions; other keys are not restored., type: list, elements: str, default: []}
  without: {description: Regular expressions of keys that are not restored., type: list, elements: str, default: []}
  password: {description: Password of the instances., type: str, required: true}
  sentinel_password: {description: Password of the Sentinels., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Restore the newest backup
  cistern.core.redis_restore:
    deployment: "{{ dict(__redis_deployment, me=__redis_me.endpoint) }}"
    unit: cistern-redis-backup-redis
    state: /var/lib/cistern/redis-backup/redis
    backup: latest
    password: "{{ redis_password }}"
    sentinel_password: "{{ redis_sentinel_password }}"
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done, in order.", type: list, returned: always}
acted: {description: Whether the instance of this host is the one that is restored into., type: bool, returned: success}
snapshot: {description: "The backup, with its C(id), C(at) and C(keys).", type: dict, returned: where it acted}
seconds: {description: How long it took., type: float, returned: where it acted}
snapshots: {description: "What there is, the newest first.", type: list, returned: where no backup is named}
way_back: {description: The id of the backup of the data of before., type: str, returned: success}
"""

SPEC = {
    "deployment": {"type": "dict", "required": True},
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "backup": {"type": "str", "default": ""},
    "source": {"type": "dict", "no_log": True},
    # not within the source, all of which is hidden: the name of a deployment stands in many a sentence
    "series": {"type": "str", "default": ""},
    "only": {"type": "list", "elements": "str", "default": []},
    "without": {"type": "list", "elements": "str", "default": []},
    "password": {"type": "str", "required": True, "no_log": True},
    "sentinel_password": {"type": "str", "default": "", "no_log": True},
}


def stopped(number, _frame):
    """A run that is told to end puts back what it changed."""
    raise Failed(f"[RESTORE_INTERRUPTED] the run was ended by {signal.Signals(number).name}")


def run(module):
    params, begun = module.params, time.monotonic()
    programs = Programs(params["unit"], params["state"])
    source = {**params["source"], "series": params["series"]} if params["source"] else None
    if not params["backup"]:
        found = programs.run("list", {"source": source})
        module.exit_json(changed=False, steps=[], acted=True, snapshots=found["snapshots"], way_back="")
    if modes.of_deployment(params["deployment"]).has_slots:
        into_cluster(module, programs, source, begun)
    servers = Servers(params["deployment"], [params["password"]], params["sentinel_password"])
    have = observe(servers, params["deployment"]["me"], params["state"])
    if not acts(params["deployment"]["me"], have):
        hosts = redis_topology.names(params["deployment"])
        why = (
            f"[RESTORE_ON_OTHER_HOST] {hosts.get(have['primary'], have['primary'])} is primary"
            if have["primary"]
            else have["why"]
        )
        module.exit_json(changed=False, steps=[], acted=False, why=why, way_back="")
    # one that has begun goes on with what it meant, which need not be the latest any more
    meant = (have["journal"] or {}).get("snapshot") if params["backup"] == "latest" else None
    found = programs.run("list", {"from": meant or params["backup"], "source": source})
    if "parts" in found["snapshot"]:
        raise Refused(
            f"[RESTORE_REQUIRES_CLUSTER] backup {found['snapshot']['id']} is one of a cluster, "
            f"and {params['deployment']['name']} is none"
        )
    want: Want = {
        "deployment": params["deployment"],
        "snapshot": found["snapshot"],
        "only": params["only"],
        "without": params["without"],
        "source": source,
    }
    steps = plan(want, have)
    sentences = [describe(step, want, servers.hosts, servers.sentinels) for step in steps]

    def restoring(report):
        return Restore(servers, programs, want, have, report)

    take(module, steps, sentences, want["snapshot"], begun, restoring)


def into_cluster(module, programs, source, begun):
    """Restore into a cluster, on the host that does it."""
    params, deployment = module.params, module.params["deployment"]
    nodes = Nodes(deployment["nodes"], [params["password"]])
    have = shards_observe.observe(nodes, deployment["me"], programs.state)
    why = shards_plan.idle(deployment["me"], have, nodes.hosts)
    if why:
        module.exit_json(changed=False, steps=[], acted=False, why=why, way_back="")
    meant = (have["journal"] or {}).get("snapshot") if params["backup"] == "latest" else None
    want: shards_plan.Want = {
        "name": deployment["name"],
        "me": deployment["me"],
        "hosts": nodes.hosts,
        "snapshot": programs.run("list", {"from": meant or params["backup"], "source": source})["snapshot"],
        "only": params["only"],
        "without": params["without"],
        "source": source,
    }
    steps = shards_plan.plan(want, have)
    sentences = [shards_plan.describe(step, want) for step in steps]

    def restoring(report):
        return shards_apply.Restore(nodes, programs, want, have, report)

    take(module, steps, sentences, want["snapshot"], begun, restoring)


def take(module, steps, sentences, snapshot, begun, restoring):
    """Take the steps, or say what they would be, and end; `restoring` makes what takes them."""
    restore = None
    if not module.check_mode:
        sentences = []
        restore = restoring(sentences.append)
        try:
            restore.take(steps)
        except Failed as error:
            module.fail_json(msg=f"{error}", steps=sentences, changed=bool(sentences))
    module.exit_json(
        changed=True,
        steps=sentences,
        acted=True,
        way_back=restore.way_back if restore else "",
        snapshot=snapshot,
        seconds=round(time.monotonic() - begun, 1),
    )


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, stopped)
    try:
        run(module)
    except (Refused, Failed) as error:
        problem = with_default("[RESTORE_FAILED]", error)
        module.fail_json(msg=with_context("Nothing was restored, and nothing was changed", f"{problem}."), steps=[])
    except ERRORS as error:
        problem = with_default("[RESTORE_FAILED]", error)
        module.fail_json(msg=with_context("Nothing was restored", f"{problem}."), steps=[])


if __name__ == "__main__":
    main()
