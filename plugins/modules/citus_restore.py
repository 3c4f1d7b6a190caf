#!/usr/bin/python
"""Run one phase of a restore on a Citus node, so that all nodes advance together."""

from ..module_utils.citus.restore.apply import FAILURES, describe_failure, run_phase
from ..module_utils.citus.restore.spec import RestoreSpec
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner

DOCUMENTATION = r"""
module: citus_restore
short_description: Run one phase of a restore on a Citus node
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - All nodes are restored to the same restore point. Clients are unaffected until every node has fetched and verified
    its data in a separate directory. The previous data is kept.
  - Errors are returned in C(problems), so that the play can roll back all nodes before it fails.
  - The action plugin of the same name renders the files.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  phase:
    description:
      - V(observe) reports the progress of any restore, and the available restore points.
      - V(point) creates a restore point of the current data, on the coordinator.
      - V(fetch) restores into a separate directory, V(close) stops the server, V(replace) starts it with the restored
        data, V(verify) tests the cluster on the coordinator, and V(finish) admits clients or rolls back.
      - V(end) records that the playbook was not interrupted after V(finish).
    type: str
    choices: [observe, fetch, point, close, replace, verify, finish, end]
    required: true
  node:
    description: The node's C(version), C(cluster), C(data_dir), C(port), C(database), application C(roles) and
      C(locale).
    type: dict
    required: true
  password: {description: The application password to set before admitting clients., type: str, default: ''}
  unit: {description: Name prefix of the node's backup units., type: str, required: true}
  state: {description: State directory of the backup units., type: path, required: true}
  plan: {description: The restore plan for this node. V(observe) needs none., type: dict}
  source: {description: Configuration files of another cluster's repository by name., type: dict, default: {}}
  hba: {description: The C(open) and C(closed) versions of C(pg_hba.conf)., type: dict, required: true}
  problems: {description: "Earlier errors. If any, V(finish) rolls back.", type: list, elements: str, default: []}
  repairs:
    description: SQL statements that bring Cistern's roles and privileges up to date before clients are admitted.
    type: list
    elements: str
    default: []
"""
EXAMPLES = r"""
- name: List the restore points
  cistern.core.citus_restore:
    phase: observe
    node:
      version: '15'
      cluster: citus
      data_dir: /var/lib/postgresql/15/citus
      port: 5432
      database: chat
      roles: [chat_app, chat_app_b]
    unit: cistern-citus-backup-citus
    state: /var/lib/cistern/citus-backup/citus
    hba: {open: "{{ open_hba_file }}", closed: "{{ closed_hba_file }}"}
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
notes: {description: Row counts and the location of the previous data., type: list, returned: when taken}
problems: {description: The errors if the phase failed., type: list, returned: always}
journal: {description: Progress of the restore on this node., type: dict, returned: always}
points: {description: "Restore points, the newest first.", type: list, returned: when observed}
backups: {description: "The backups of each node, by its stanza.", type: dict, returned: when observed}
disk: {description: "C(data_dir), C(is_mount) and the C(free) bytes next to it.", type: dict, returned: when observed}
observed_at: {description: The Unix time on the node., type: int, returned: when observed}
next_xid: {description: "The next transaction ID, or 0 if unknown.", type: int, returned: when observed}
repository_error: {description: The error if the repository is unavailable., type: dict, returned: when observed}
"""

OPTIONS = RestoreSpec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    spec = module.options
    try:
        module.exit_json(run_phase(spec, BackupJobRunner(spec.unit, spec.state, "citus"), module.check_mode))
    except FAILURES as error:
        cause = describe_failure(error)
        if spec.phase == "observe":
            module.fail_json(cause.about("Nothing was changed"), steps=[])
        remedy = Finding("RESTORE_INCOMPLETE", "Rerun the playbook to resume")
        module.fail_json(f"{cause}. {remedy}", changed=True, steps=[])


if __name__ == "__main__":
    run_main(main)
