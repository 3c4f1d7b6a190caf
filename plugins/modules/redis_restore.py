#!/usr/bin/python
"""Restore a backup into a running Redis deployment."""

from __future__ import annotations

import signal
import time
import urllib.parse
from typing import NoReturn

from ..module_utils.backup.errors import BackupFailed
from ..module_utils.backup.redis import listing
from ..module_utils.host.errors import Failed, LosesData, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner
from ..module_utils.redis import modules
from ..module_utils.redis.backups import ListRequest, ListResult
from ..module_utils.redis.cluster.observe import Nodes
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.login import ERRORS
from ..module_utils.redis.restore import observe, plan
from ..module_utils.redis.restore.run import Context, Run
from ..module_utils.redis.restore.shards import plan as cluster_plan
from ..module_utils.redis.restore.shards.observe import read_cluster_state_before_restore
from ..module_utils.redis.restore.shards.run import ClusterRun
from ..module_utils.redis.restore.spec import RestoreOptions, RestoreResult, RestoreSpec, Transfer
from ..module_utils.redis.switchover.observe import Servers

DOCUMENTATION = r"""
module: redis_restore
short_description: Restore a backup into a running Redis deployment
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Fetches and verifies the backup before any change. Then blocks writes, suspends Sentinel failover, and backs up the
    current data. The primary replicates from a source that sends it the RDB file, and its replicas follow.
  - Runs on every host of the deployment, but only the primary's host performs the restore.
  - The next run completes an interrupted run, unless the deployment has accepted writes since.
  - A backup that follows a sharp drop in the amount of data is refused unless O(confirm) names the deployment.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 1.0.0
options:
  deployment:
    description:
      - The deployment's C(name), C(mode), C(nodes) and C(sentinels), and C(me), the endpoint of this instance.
    type: dict
    required: true
  unit: {description: "Name of the instance's backup units, without the operation.", type: str, required: true}
  state: {description: The state directory of the backup units., type: path, required: true}
  backup:
    description:
      - V(latest), an ID prefix, or a time, which selects the newest backup up to that time. Empty lists the backups.
    type: str
    default: ''
  cached:
    description: Only list the backups that the last job on this host found, without access to the repository.
    type: bool
    default: false
  listings:
    description:
      - The RV(snapshots) of each member by host name, if each member has its own repository.
      - The backup is then selected from all of them. See RV(transfer).
    type: dict
  source:
    description: Another deployment's C(repository), C(password), C(environment), C(known_hosts) and C(ssh_key).
    type: dict
  source_deployment: {description: The deployment whose backups are read from O(source)., type: str, default: ''}
  modules:
    description: The Redis modules of the instances, as loadmodule C(lines) and whether to add the C(packaged) modules.
    type: dict
    required: true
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
    deployment:
      name: cache
      mode: standalone
      me: 127.0.0.1 6379
      initial: 127.0.0.1 6379
      nodes: [{host: cache1, address: 127.0.0.1, port: 6379}]
    unit: cistern-redis-backup-redis
    state: /var/lib/cistern/redis-backup/redis
    backup: latest
    password: "{{ redis_password }}"
    modules: {packaged: true}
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
reason:
  description: Why this host did not perform the restore, as C(code) and C(problem).
  type: dict
  returned: if RV(performed) is false
"""

OPTIONS = RestoreOptions


def raise_exception_on_signal(number: int, _frame: object) -> NoReturn:
    """Signal handler: raise an exception, so that the interrupted restore is rolled back."""
    raise Failed(Finding("RESTORE_INTERRUPTED", f"the run was interrupted by {signal.Signals(number).name}"))


class Operation:
    """Connects the restore with the backup jobs. `steps` has the messages so far, also after an error."""

    def __init__(self, options: RestoreOptions, check_mode: bool) -> None:
        self.options, self.check_mode, self.started = options, check_mode, time.monotonic()
        self.steps: list[str] = []
        self.context = Context(
            BackupJobRunner(options.unit, options.state), self.steps.append, listing.find_key_count_drop
        )
        self.has_begun = False

    def list_backups(self, selector: str = "") -> ListResult:
        request = ListRequest(selector, self.options.source, self.options.source_deployment)
        return self.context.jobs.run_backup_operation("list", ListResult, request)

    def restore(self) -> RestoreResult:
        options, deployment = self.options, self.options.deployment
        servers = Servers(deployment, [options.password], options.sentinel_passwords)
        state = observe.read_state_before_restore(servers, deployment.me or "", options.state)
        self._discard_stale_journal(state.journal)
        if reason := plan.explain_why_host_skips_restore(deployment, state):
            return RestoreResult(reason=reason)
        spec = self._build_spec(state.journal)
        steps = plan.plan_restore(spec, state)
        warnings = [f"warning: {each}" for each in plan.list_skipped_members(deployment, state)]
        if self.check_mode:
            self.steps += [*map(str, steps), *warnings]
            return self._build_result(spec)
        observe.require_transferred_backup(spec)
        run, self.has_begun = Run(servers, self.context, spec, state), True
        run.apply_steps(steps)
        self.steps += warnings
        return self._build_result(spec, run.journal.rollback_backup)

    def restore_cluster(self) -> RestoreResult:
        options, deployment = self.options, self.options.deployment
        nodes = Nodes(deployment.nodes, [options.password])
        state = read_cluster_state_before_restore(nodes, deployment.me or "", options.state)
        self._discard_stale_journal(state.journal)
        if reason := cluster_plan.explain_why_host_skips_restore(deployment, state):
            return RestoreResult(reason=reason)
        spec = self._build_spec(state.journal)
        steps = cluster_plan.plan_cluster_restore(spec, state)
        if self.check_mode:
            self.steps += map(str, steps)
            return self._build_result(spec)
        run, self.has_begun = ClusterRun(nodes, self.context, spec, state), True
        run.apply_steps(steps)
        return self._build_result(spec, run.journal.rollback_backup)

    def _discard_stale_journal(self, valid: observe.Journal | None) -> None:
        """The journal of an abandoned restore would appear valid again once this restore blocks writes."""
        if valid is None and not self.check_mode:
            observe.delete_journal(self.options.state)

    def _build_spec(self, journal: observe.Journal | None) -> RestoreSpec:
        options, hosts, path = self.options, self.options.deployment.hosts, None
        selector = plan.resolve_selector(options.backup, journal)
        if options.listings is None or options.deployment.traits.has_slots:
            backup = self.list_backups(selector).snapshot
            if backup is None:
                raise Refused(Finding("BACKUP_JOB_NO_RESULT", f"{options.unit}@list.service selected no backup"))
        else:
            me = hosts[options.deployment.me or ""]
            backup = listing.select_backup_of_any_member(options.listings, selector, hosts.values(), me)
            if backup.stored_on != me:
                name = urllib.parse.quote(f"{backup.original_id}-{backup.moment or 0}", safe="")
                path = f"{options.state}.{name}.rdb"
        return RestoreSpec(
            options.deployment,
            backup,
            path,
            include_patterns=options.include_patterns,
            exclude_patterns=options.exclude_patterns,
            source=options.source,
            source_deployment=options.source_deployment,
            modules=modules.format_lines(options.modules),
            confirm=options.confirm,
        )

    def _build_result(self, spec: RestoreSpec, rollback_backup: str = "") -> RestoreResult:
        backup, path = spec.backup, spec.path if self.check_mode else None
        return RestoreResult(
            changed=True,
            steps=self.steps,
            performed=True,
            snapshot=backup,
            seconds=round(time.monotonic() - self.started, 1),
            transfer=Transfer(backup.stored_on, backup.original_id, backup.moment or 0, path) if path else None,
            rollback_backup=rollback_backup,
        )


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, raise_exception_on_signal)
    operation = Operation(module.options, module.check_mode)
    try:
        if module.options.cached:
            result = RestoreResult(performed=True, snapshots=listing.read_cached_backups(module.options.state))
        elif not module.options.backup:
            result = RestoreResult(performed=True, snapshots=operation.list_backups().snapshots)
        else:
            result = operation.restore_cluster() if module.options.deployment.traits.has_slots else operation.restore()
    except (LibraryMissing, LosesData) as error:
        module.fail_json(error, steps=[])
    except (Refused, Failed, BackupFailed) as error:
        if operation.has_begun:
            module.fail_json(error, steps=operation.steps, changed=bool(operation.steps))
        cause = Finding.from_error("RESTORE_FAILED", error)
        module.fail_json(f"{cause.about('Nothing was restored, and nothing was changed')}.", steps=[])
    except ERRORS as error:
        module.fail_json(f"{Finding.from_error('RESTORE_FAILED', error).about('Nothing was restored')}.", steps=[])
    module.exit_json(result)


if __name__ == "__main__":
    run_main(main)
