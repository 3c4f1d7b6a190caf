#!/usr/bin/python
"""Restore a backup into a deployment of Redis that runs."""

import os
import signal
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.backup import shrink
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.moments import moment
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import listing
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context, with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.programs import Programs
from ansible_collections.cistern.core.plugins.module_utils.host.safety import CONFIRM_OPTION
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import LibraryMissing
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
  - A backup that follows a sharp drop in the amount of data is refused unless O(confirm) names the deployment.
extends_documentation_fragment: [cistern.core.confirm]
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
  listings:
    description:
      - The RV(snapshots) of each member by host name, if each member has its own repository.
      - The backup is then selected from all of them. See RV(transfer).
    type: dict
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
transfer:
  description: The C(host), C(id) and C(moment) of a backup that must be exported and copied to C(path) on this host.
  type: dict
  returned: in check mode, if another member has the backup
way_back: {description: The id of the backup of the data of before., type: str, returned: success}
"""

SPEC = {
    "deployment": {"type": "dict", "required": True},
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "backup": {"type": "str", "default": ""},
    "listings": {"type": "dict"},
    "source": {"type": "dict", "no_log": True},
    # not within the source, all of which is hidden: the name of a deployment stands in many a sentence
    "series": {"type": "str", "default": ""},
    "only": {"type": "list", "elements": "str", "default": []},
    "without": {"type": "list", "elements": "str", "default": []},
    "password": {"type": "str", "required": True, "no_log": True},
    "sentinel_password": {"type": "str", "default": "", "no_log": True},
    **CONFIRM_OPTION,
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
    if params["listings"] is None:
        snapshot = programs.run("list", {"from": meant or params["backup"], "source": source})["snapshot"]
    else:
        snapshot = select_across_members(params, meant or params["backup"], servers.hosts)
    if "parts" in snapshot:
        raise Refused(
            f"[RESTORE_REQUIRES_CLUSTER] backup {snapshot['id']} is one of a cluster, "
            f"and {params['deployment']['name']} is none"
        )
    want: Want = {
        "deployment": params["deployment"],
        "snapshot": snapshot,
        "only": params["only"],
        "without": params["without"],
        "source": source,
        "confirm": params["confirm"],
    }
    steps = plan(want, have)
    sentences = [describe(step, want, servers.hosts, servers.sentinels) for step in steps]

    def restoring(report):
        return Restore(servers, programs, want, have, report)

    if "path" in snapshot and not module.check_mode and not os.path.exists(snapshot["path"]):
        raise Refused(
            f"[RESTORE_NOT_TRANSFERRED] backup {snapshot['id']} was not copied from {snapshot['stored_on']} to this "
            "host, which may just have become the primary; run playbooks/redis_restore.yml again"
        )
    take(module, steps, sentences, snapshot, begun, restoring, make_key_check(plan, want, have))


def select_across_members(params, selector, hosts):
    """Return the backup from the listings of all members. If another member has it, add the `path` of its copy."""
    me = hosts[params["deployment"]["me"]]
    missing = [host for host in hosts.values() if host not in params["listings"]]
    if missing and (selector == "latest" or moment(selector) is not None):
        raise Refused(
            f"[RESTORE_MEMBER_NOT_LISTED] the repository on {', '.join(missing)} was not listed and may contain a "
            "newer backup; include all members in the run, or select a backup by its ID"
        )
    snapshot = listing.chosen(listing.merge(params["listings"], me), selector)
    if snapshot["stored_on"] == me:
        return snapshot
    return {**snapshot, "path": f"{params['state']}.{snapshot['id']}-{snapshot.get('moment', 0)}.rdb"}


def make_key_check(planner, want, have):
    """Return a function that repeats the guard with the key count at a point in time, which only a fetch reveals."""
    baseline = want["snapshot"].get("baseline")

    def check(keys):
        if drop := shrink.find_drop({"keys": baseline["keys"]}, {"keys": keys}):
            planner({**want, "snapshot": {**want["snapshot"], "shrunk": {**drop, "from": baseline["id"]}}}, have)

    return check if baseline else None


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
        "confirm": params["confirm"],
    }
    steps = shards_plan.plan(want, have)
    sentences = [shards_plan.describe(step, want) for step in steps]

    def restoring(report):
        return shards_apply.Restore(nodes, programs, want, have, report)

    take(module, steps, sentences, want["snapshot"], begun, restoring, make_key_check(shards_plan.plan, want, have))


def take(module, steps, sentences, snapshot, begun, restoring, check_keys):
    """Take the steps, or say what they would be, and end; `restoring` makes what takes them."""
    restore, more = None, {}
    if module.check_mode and "path" in snapshot:
        transfer = {"host": snapshot["stored_on"], "moment": snapshot.get("moment", 0)}
        more["transfer"] = {**transfer, "id": snapshot["id"], "path": snapshot["path"]}
    if not module.check_mode:
        sentences = []
        restore = restoring(sentences.append)
        try:
            restore.take(steps, check_keys)
        except Failed as error:
            module.fail_json(msg=f"{error}", steps=sentences, changed=bool(sentences))
    module.exit_json(
        changed=True,
        steps=sentences,
        acted=True,
        way_back=restore.way_back if restore else "",
        snapshot=snapshot,
        seconds=round(time.monotonic() - begun, 1),
        **more,
    )


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, stopped)
    try:
        run(module)
    except LibraryMissing as error:
        module.fail_json(msg=str(error), steps=[])
    except LosesData as error:
        module.fail_json(msg=str(error), steps=[])
    except (Refused, Failed, BackupFailed) as error:
        problem = with_default("[RESTORE_FAILED]", error)
        module.fail_json(msg=with_context("Nothing was restored, and nothing was changed", f"{problem}."), steps=[])
    except ERRORS as error:
        problem = with_default("[RESTORE_FAILED]", error)
        module.fail_json(msg=with_context("Nothing was restored", f"{problem}."), steps=[])


if __name__ == "__main__":
    main()
