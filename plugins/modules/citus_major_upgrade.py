#!/usr/bin/python
"""Run one phase of a major PostgreSQL upgrade on a Citus node."""

from ..module_utils.citus.upgrade.apply import run_phase
from ..module_utils.citus.upgrade.spec import UpgradeSpec
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: citus_major_upgrade
short_description: Run one phase of a major PostgreSQL upgrade on a Citus node
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - All nodes must finish a phase before the next one starts. A node does nothing in a phase that is not for its role.
  - Failures are returned in RV(problems). The action plugin of the same name adds those of the other nodes.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  phase:
    description:
      - V(rehearse) checks the node, and upgrades a copy of its schema. Only this phase supports check mode.
      - V(stop_standby) and V(stop) stop the old service. A primary restarts without clients.
      - V(settle) completes distributed transactions, and creates a restore point.
      - V(upgrade) runs pg_upgrade. V(start) and V(verify) check the result without clients.
      - V(activate) replaces the old version, and admits clients.
      - V(follow_up) resumes archiving and copies the standbys. V(analyze) collects statistics.
      - V(end) deletes the journal.
      - V(roll_back) and V(roll_back_standby) return to the old version.
    type: str
    choices:
      [rehearse, stop_standby, stop, settle, upgrade, start, verify, activate, follow_up, analyze, end,
       roll_back, roll_back_standby]
    required: true
  node:
    description: The node with the new version. Takes the options of M(cistern.core.citus_server).
    type: dict
    required: true
  citus_series: {description: The major and minor version of Citus., type: str, required: true}
  nodes:
    description: The C(host), C(address) and C(port) of all nodes, with the coordinator first.
    type: list
    elements: dict
    required: true
  restore_state: {description: The directory of the journal of a restore., type: str, required: true}
  link: {description: Whether to use hard links instead of copying the data., type: bool, default: false}
  undo: {description: Whether to return to the data that an upgrade has kept., type: bool, default: false}
  backup: {description: The C(unit) prefix and the C(state) directory of the backup jobs., type: dict}
"""
EXAMPLES = r"""
- name: Rehearse the upgrade
  cistern.core.citus_major_upgrade:
    phase: rehearse
    upgrade: "{{ lookup('cistern.core.spec', 'citus.major_upgrade') }}"
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
notes: {description: "The expected outage, the backup and the location of the old data.", type: list, returned: always}
problems: {description: The errors if the phase failed., type: list, returned: always}
is_primary: {description: Whether the node is the primary of its group., type: bool, returned: if the phase ran}
"""

OPTIONS = UpgradeSpec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    module.exit_json(run_phase(module.options, module.check_mode, module.begin_changes))


if __name__ == "__main__":
    run_main(main)
