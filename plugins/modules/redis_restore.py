#!/usr/bin/python
"""Restore a backup into a running Redis deployment."""

import os
import signal
import time
import urllib.parse

from ..module_utils.backup import shrink
from ..module_utils.backup.errors import BackupFailed
from ..module_utils.backup.redis import listing
from ..module_utils.backup.timestamps import parse_timestamp
from ..module_utils.host import fs
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.errors import Failed, LosesData, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner
from ..module_utils.host.safety import CONFIRM_OPTION
from ..module_utils.redis import modes, modules, topology
from ..module_utils.redis.cluster.observe import Nodes
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.restore.apply import ERRORS, Restore
from ..module_utils.redis.restore.contract import Want
from ..module_utils.redis.restore.observe import read_state_before_restore
from ..module_utils.redis.restore.plan import describe_step, is_restore_target, plan_restore
from ..module_utils.redis.restore.shards import apply, observe, plan
from ..module_utils.redis.switchover.observe import Servers

DOCUMENTATION = r"""
module: redis_restore
short_description: Restore a backup into a running Redis deployment
description:
  - Fetches and verifies the backup before any change. Then blocks writes, suspends Sentinel failover, and backs up the
    current data. The primary replicates from a temporary server that has loaded the backup, and its replicas follow.
  - Runs on every host of the deployment, but only the primary's host performs the restore.
  - The next run completes an interrupted run.
  - A backup that follows a sharp drop in the amount of data is refused unless O(confirm) names the deployment.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 0.1.0
options:
  deployment:
    description:
      - The deployment, as M(cistern.core.redis_check) returns it, and C(me), the endpoint of this instance.
    type: dict
    required: true
  unit: {description: "Name of the instance's backup units, without the operation.", type: str, required: true}
  state: {description: The state directory of the backup units., type: path, required: true}
  backup:
    description:
      - V(latest), an ID prefix, or a time, which selects the newest backup up to that time. Empty lists the backups.
    type: str
    default: ''
  listings:
    description:
      - The RV(snapshots) of each member by host name, if each member has its own repository.
      - The backup is then selected from all of them. See RV(transfer).
    type: dict
  source:
    description: The repository of another deployment, in the format of the backup job configuration.
    type: dict
  source_deployment: {description: The deployment whose backups are read from O(source)., type: str, default: ''}
  modules:
    description: The Redis modules of the instances, as loadmodule C(lines) and whether to add the C(packaged) modules.
    type: dict
    default: {lines: '', packaged: true}
  include_patterns:
    description: Restore only keys that match one of these regexes.
    type: list
    elements: str
    default: []
  exclude_patterns: {description: Skip keys that match one of these regexes., type: list, elements: str, default: []}
  password: {description: Password of the instances., type: str, required: true}
  sentinel_passwords:
    description: Passwords to try on the Sentinels, first for C(cistern-admin) and then for C(default).
    type: list
    elements: str
    default: []
"""
EXAMPLES = r"""
- name: Restore the newest backup
  cistern.core.redis_restore:
    deployment: "{{ dict(__redis_deployment, me=__redis_me.endpoint) }}"
    unit: cistern-redis-backup-redis
    state: /var/lib/cistern/redis-backup/redis
    backup: latest
    password: "{{ redis_password }}"
    sentinel_passwords: ["{{ redis_sentinel_admin_password }}"]
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
performed: {description: Whether this host performed the restore., type: bool, returned: success}
snapshot:
  description: "The backup, with its C(id), C(at) and C(keys)."
  type: dict
  returned: if RV(performed) is true
seconds: {description: Duration of the restore in seconds., type: float, returned: if RV(performed) is true}
snapshots: {description: "The available backups, newest first.", type: list, returned: if O(backup) is empty}
transfer:
  description: The C(host), C(id) and C(recovery_time) of a backup to export and copy to C(path) on this host.
  type: dict
  returned: in check mode, if another member has the backup
rollback_backup: {description: ID of the backup that was taken before the restore., type: str, returned: success}
reason: {description: Why this host did not perform the restore., type: str, returned: if RV(performed) is false}
"""

SPEC = {
    "deployment": {"type": "dict", "required": True},
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "backup": {"type": "str", "default": ""},
    "listings": {"type": "dict"},
    "source": {"type": "dict", "no_log": True},
    # Not part of `source`: no_log would mask the deployment's name in all messages.
    "source_deployment": {"type": "str", "default": ""},
    "modules": {"type": "dict", "default": {"lines": "", "packaged": True}},
    "include_patterns": {"type": "list", "elements": "str", "default": []},
    "exclude_patterns": {"type": "list", "elements": "str", "default": []},
    "password": {"type": "str", "required": True, "no_log": True},
    "sentinel_passwords": {"type": "list", "elements": "str", "default": [], "no_log": True},
    **CONFIRM_OPTION,
}


def raise_exception_on_signal(number, _frame):
    """Signal handler: raise an exception, so that the interrupted restore is rolled back."""
    raise Failed(Finding("RESTORE_INTERRUPTED", f"the run was interrupted by {signal.Signals(number).name}"))


def list_or_restore_backups(module):
    params, started = module.params, time.monotonic()
    programs = BackupJobRunner(params["unit"], params["state"])
    source = {**params["source"], "series": params["source_deployment"]} if params["source"] else None
    if not params["backup"]:
        found = programs.run_backup_operation("list", {"source": source})
        module.exit_json(changed=False, steps=[], performed=True, snapshots=found["snapshots"], rollback_backup="")
    if modes.get_deployment_mode(params["deployment"]).has_slots:
        restore_cluster(module, programs, source, started)
    servers = Servers(params["deployment"], [params["password"]], params["sentinel_passwords"])
    have = read_state_before_restore(servers, params["deployment"]["me"], params["state"])
    if not is_restore_target(params["deployment"]["me"], have):
        hosts = topology.map_endpoints_to_hosts(params["deployment"])
        why = (
            "[RESTORE_ON_OTHER_HOST] skipped on this host: the restore runs on the primary, "
            f"{hosts.get(have['primary'], have['primary'])}"
            if have["primary"]
            else have["why"]
        )
        module.exit_json(changed=False, steps=[], performed=False, reason=why, rollback_backup="")
    # An interrupted restore resumes with the same backup, which may no longer be the latest.
    resumed_id = (have["journal"] or {}).get("snapshot") if params["backup"] == "latest" else None
    if params["listings"] is None:
        snapshot = select_backup(programs, resumed_id or params["backup"], source)
    else:
        snapshot = select_backup_from_all_hosts(params, resumed_id or params["backup"], servers.hosts)
    if "parts" in snapshot:
        raise Refused(
            Finding(
                "RESTORE_REQUIRES_CLUSTER",
                f"backup {snapshot['id']} is a cluster backup, but {params['deployment']['name']} is not a cluster",
            )
        )
    want: Want = {
        "deployment": params["deployment"],
        "snapshot": snapshot,
        "include_patterns": params["include_patterns"],
        "exclude_patterns": params["exclude_patterns"],
        "source": source,
        "modules": modules.format_lines(params["modules"]),
        "confirm": params["confirm"],
    }
    steps = plan_restore(want, have)
    messages = [describe_step(step, want, servers.hosts, servers.sentinels) for step in steps]

    def create_restore_executor(report):
        return Restore(servers, programs, want, have, report)

    if "path" in snapshot and not module.check_mode and not fs.exists(snapshot["path"]):
        raise Refused(
            Finding(
                "RESTORE_NOT_TRANSFERRED",
                f"backup {snapshot['id']} was not copied from {snapshot['stored_on']} to this host, possibly because "
                "this host became the primary during the run; run playbooks/redis_restore.yml again",
            )
        )
    apply_restore_steps_and_exit(
        module,
        steps,
        messages,
        snapshot,
        started,
        create_restore_executor,
        make_key_count_drop_check(plan_restore, want, have),
    )


def remove_path(snapshot):
    """Return a listed backup without `path`. The job's user writes the listing, and must not choose a file for root."""
    return {key: value for key, value in snapshot.items() if key != "path"}


def select_backup(programs, selector, source):
    return remove_path(programs.run_backup_operation("list", {"from": selector, "source": source})["snapshot"])


def select_backup_from_all_hosts(params, selector, hosts):
    """Select the backup to restore from the repositories of all hosts in the deployment.

    If the backup is on another host, the result includes `path`: where to copy it on this host.
    """
    me = hosts[params["deployment"]["me"]]
    missing = [host for host in hosts.values() if host not in params["listings"]]
    if missing and (selector == "latest" or parse_timestamp(selector) is not None):
        raise Refused(
            Finding(
                "RESTORE_MEMBER_NOT_LISTED",
                f"this run did not read the backup repository on {', '.join(missing)}, which may contain a newer "
                "backup; include all hosts of the deployment in the run, or select a backup by its ID",
            )
        )
    snapshot = remove_path(listing.select_backup(listing.merge_backup_listings(params["listings"], me), selector))
    if snapshot["stored_on"] == me:
        return snapshot
    name = urllib.parse.quote(f"{snapshot['id']}-{snapshot.get('moment', 0)}", safe="")
    return {**snapshot, "path": f"{params['state']}.{name}.rdb"}


def make_key_count_drop_check(planner, want, have):
    """Return a function that stops a point-in-time restore if the restored data has too few keys.

    The function takes the number of restored keys and compares it with the last good backup before the target time.
    After a large drop, as defined by shrink.find_size_drop(), the operator must confirm the restore. Return None
    instead of a function if there is no backup to compare with.
    """
    baseline = want["snapshot"].get("baseline")

    def refuse_unconfirmed_key_count_drop(keys):
        if drop := shrink.find_size_drop({"keys": baseline["keys"]}, {"keys": keys}):
            planner({**want, "snapshot": {**want["snapshot"], "shrunk": {**drop, "from": baseline["id"]}}}, have)

    return refuse_unconfirmed_key_count_drop if baseline else None


def restore_cluster(module, programs, source, started):
    """Restore a backup into a Redis Cluster, if this host is the one that coordinates the restore."""
    params, deployment = module.params, module.params["deployment"]
    nodes = Nodes(deployment["nodes"], [params["password"]])
    have = observe.read_cluster_state_before_restore(nodes, deployment["me"], programs.state)
    why = plan.explain_why_host_skips_restore(deployment["me"], have, nodes.hosts)
    if why:
        module.exit_json(changed=False, steps=[], performed=False, reason=why, rollback_backup="")
    resumed_id = (have["journal"] or {}).get("snapshot") if params["backup"] == "latest" else None
    want: plan.Want = {
        "name": deployment["name"],
        "me": deployment["me"],
        "hosts": nodes.hosts,
        "snapshot": select_backup(programs, resumed_id or params["backup"], source),
        "include_patterns": params["include_patterns"],
        "exclude_patterns": params["exclude_patterns"],
        "source": source,
        "modules": modules.format_lines(params["modules"]),
        "confirm": params["confirm"],
    }
    steps = plan.plan_cluster_restore(want, have)
    messages = [plan.describe_step(step, want) for step in steps]

    def create_restore_executor(report):
        return apply.Restore(nodes, programs, want, have, report)

    apply_restore_steps_and_exit(
        module,
        steps,
        messages,
        want["snapshot"],
        started,
        create_restore_executor,
        make_key_count_drop_check(plan.plan_cluster_restore, want, have),
    )


def apply_restore_steps_and_exit(module, steps, messages, snapshot, started, make_restore, check_keys):
    """Run the restore steps, or only report them in check mode, and exit the module.

    `make_restore(report)` returns the object that runs the steps.
    """
    restore, extra_results = None, {}
    if module.check_mode and "path" in snapshot:
        transfer = {"host": snapshot["stored_on"], "recovery_time": snapshot.get("moment", 0)}
        extra_results["transfer"] = {**transfer, "id": snapshot["id"], "path": snapshot["path"]}
    if not module.check_mode:
        messages = []
        restore = make_restore(messages.append)
        try:
            restore.apply_steps(steps, check_keys)
        except Failed as error:
            module.fail_json(msg=f"{error}", steps=messages, changed=bool(messages))
    module.exit_json(
        changed=True,
        steps=messages,
        performed=True,
        rollback_backup=restore.way_back if restore else "",
        snapshot=snapshot,
        seconds=round(time.monotonic() - started, 1),
        **extra_results,
    )


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, raise_exception_on_signal)
    try:
        list_or_restore_backups(module)
    except LibraryMissing as error:
        module.fail_json(msg=str(error), steps=[])
    except LosesData as error:
        module.fail_json(msg=str(error), steps=[])
    except (Refused, Failed, BackupFailed) as error:
        problem = add_default_error_code("[RESTORE_FAILED]", error)
        module.fail_json(
            msg=add_context_to_message("Nothing was restored, and nothing was changed", f"{problem}."), steps=[]
        )
    except ERRORS as error:
        problem = add_default_error_code("[RESTORE_FAILED]", error)
        module.fail_json(msg=add_context_to_message("Nothing was restored", f"{problem}."), steps=[])


if __name__ == "__main__":
    run_main(main)
