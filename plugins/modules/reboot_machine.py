#!/usr/bin/python
"""Prepare a machine for a reboot, or wait for its servers afterwards."""

from ..module_utils.host.errors import Failed, Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.reboot.apply import run_phase
from ..module_utils.reboot.spec import RebootSpec

DOCUMENTATION = r"""
module: reboot_machine
short_description: Prepare a machine for a reboot, or wait for its servers afterwards
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Each phase first waits until all deployments with a server on the machine have full redundancy.
  - The action takes only O(phase), and derives the other options from the inventory.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  phase:
    description:
      - V(inspect) returns the state, and changes nothing.
      - V(vacate) moves the primaries to other machines.
      - V(rejoin) follows the reboot, and promotes the former Redis Cluster primaries again.
    type: str
    choices: [inspect, vacate, rejoin]
    required: true
  machine: {description: The machine's inventory hosts and servers., type: dict, required: true}
  secrets: {description: "The passwords in O(machine), to mask them.", type: list, elements: str, default: []}
  timeout: {description: Seconds to wait without progress., type: int, default: 15}
  force: {description: Whether the machine needs a reboot even without an update., type: bool, default: false}
  confirm: {description: The machines whose risks are accepted., type: list, elements: str, default: []}
  waiting: {description: The hosts whose machines reboot later., type: list, elements: str, default: []}
"""
EXAMPLES = r"""
- name: Move the primaries to other machines
  cistern.core.reboot_machine: {phase: vacate}
"""
RETURN = r"""
state: {description: "The reason for a reboot, the roles and the health problems.", type: dict, returned: success}
steps: {description: The switchovers., type: list, elements: str, returned: success}
"""

OPTIONS = RebootSpec


def main() -> None:
    module = AnsibleModule(OPTIONS)
    try:
        module.exit_json(run_phase(module.options, module.begin_changes))
    except (Refused, Failed, RuntimeError) as error:
        module.fail_json(error)


if __name__ == "__main__":
    run_main(main)
