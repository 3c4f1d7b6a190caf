#!/usr/bin/python
"""Configure, start, add and remove the members of the etcd cluster that Patroni uses."""

from ..module_utils.etcd.apply import run_phase
from ..module_utils.etcd.spec import EtcdRequest
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: etcd_member
short_description: Manage a member of the etcd cluster that Patroni uses
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Applies one phase of the changes to an etcd member. Each phase must end on all members before the next one starts.
  - The action plugin of the same name renders the files.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  member:
    description: The member and its cluster.
    type: dict
    required: true
    suboptions:
      name: {description: The member's inventory name., type: str, required: true}
      members:
        description: The members in the inventory, each with its name, address, ports and URLs.
        type: list
        elements: dict
        required: true
      bind: {description: The IP address to listen on., type: str, required: true}
      ports: {description: The ports to listen on., type: list, elements: int, required: true}
      files:
        description: The unit, the CA bundle and other files.
        type: list
        elements: dict
        required: true
        suboptions:
          path: {description: Path on the host., type: path, required: true}
          owner: {description: Owner of the file., type: str, required: true}
          group: {description: Group of the file., type: str, required: true}
          mode: {description: Permissions as four octal digits., type: str, required: true}
          content: {description: Content of the file. An entry without content is a directory., type: str}
          secret_content: {description: Content that contains a secret. It is masked in all output., type: str}
          absent: {description: Whether to remove the file., type: bool, default: false}
          needs_restart: {description: Whether a change requires a restart., type: bool, default: false}
          needs_daemon_reload: {description: Whether a change needs a daemon-reload., type: bool, default: false}
          unless_container: {description: Whether to omit the file in a container., type: bool, default: false}
          only_if_own: {description: Whether removal requires Cistern's header., type: bool, default: false}
      tls: {description: The paths and names of the certificate and the trusted CAs., type: dict, required: true}
      confirm: {description: Members outside the inventory to remove., type: list, elements: str, default: []}
      new_cluster_id: {description: A unique token if this run creates the cluster., type: str, default: ''}
      empty: {description: The members that must join the cluster., type: list, elements: str, default: []}
      excluded: {description: The members outside this run., type: list, elements: str, default: []}
      changes_ca: {description: Whether this run replaces the CA of any member., type: bool, default: false}
  phase:
    description:
      - V(prepare) writes the files and the certificate, and starts a stopped member that has data.
      - V(bootstrap) starts the member as part of a new cluster.
      - V(restart) restarts the member if it needs it and the cluster keeps its quorum. Run it on one host at a time.
      - V(certificate) installs a certificate from a new CA.
      - V(remove) removes the members that have lost their data or whose removal is confirmed. Run it on one host.
      - V(join) adds a member without data to the cluster. Run it on one host at a time.
      - V(verify) waits until the member is healthy.
    type: str
    choices: [prepare, bootstrap, restart, certificate, remove, join, verify]
    required: true
"""
EXAMPLES = r"""
- name: Restart one member at a time
  cistern.core.etcd_member:
    phase: restart
    member: "{{ lookup('cistern.core.spec', 'etcd.member') }}"
  throttle: 1
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: success}
pending: {description: A restart that was postponed., type: list, returned: success}
health: {description: The problems of the cluster., type: list, returned: in the phase verify}
"""

OPTIONS = EtcdRequest


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(
            run_phase(module.options.member, module.options.phase, module.check_mode, module.begin_changes)
        )
    except (OSError, RuntimeError) as error:
        module.fail_json(Finding.from_error("HOST_STEP_FAILED", error))


if __name__ == "__main__":
    run_main(main)
