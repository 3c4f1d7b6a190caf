#!/usr/bin/python
"""Test changed backup settings before they replace those of the host."""

from ..module_utils.backup.probe import find_unmounted_directory, probe_changed_settings
from ..module_utils.backup.probe_spec import ProbeOptions
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: backup_probe
short_description: Test changed backup settings against their repository
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - If the password, credentials or location differ from those on the host, the module reads the repository, and writes
    and deletes one small file in it, also in check mode. It does not change the host.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  repository:
    description: The desired settings.
    type: dict
    required: true
    suboptions:
      variable: {description: The variable to test., type: str, required: true, choices: [redis_backup, citus_backup]}
      unit: {description: The name prefix of the backup units., type: str, required: true}
      user: {description: The user of the backup jobs., type: str, required: true}
      files:
        description: The files that give access to the repository.
        type: list
        elements: dict
        required: true
        suboptions:
          name: {description: The name of the temporary copy., type: str, required: true}
          path: {description: The installed file., type: path, required: true}
          content: {description: The desired content. Empty if the file is not needed., type: str, required: true}
      job_file: {description: The installed configuration of the jobs., type: path, required: true}
      location: {description: The repository's location without credentials., type: str, required: true}
      series: {description: The restic host name or the pgBackRest stanza., type: str, required: true}
      directory: {description: The directory of a local repository., type: str, default: ''}
      state_file: {description: The file in which the jobs record their repository., type: str, default: ''}
      deployment: {description: The deployment or database., type: str, default: ''}
  create: {description: Whether to create a missing remote restic repository., type: bool, default: false}
  enforce: {description: Whether to fail on an error or a missing mount., type: bool, default: false}
  print_warnings: {description: Whether to print the warnings., type: bool, default: false}
"""
EXAMPLES = r"""
- name: Test changed backup settings
  cistern.core.backup_probe:
    repository: "{{ settings }}"
    enforce: true
"""
RETURN = r"""
findings: {description: The errors and warnings., type: list, returned: success}
"""

OPTIONS = ProbeOptions


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    options = module.options
    unmounted = find_unmounted_directory(options.repository) if options.enforce else []
    findings = unmounted or probe_changed_settings(options.repository, create=options.create and not module.check_mode)
    for finding in findings:
        if options.enforce and finding.is_critical:
            module.fail_json(finding)
        if options.print_warnings:
            module.warn(str(finding))
    module.exit_json(changed=False, findings=findings)


if __name__ == "__main__":
    run_main(main)
