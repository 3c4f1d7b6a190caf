#!/usr/bin/python
"""Manage several files and directories in one module call."""

from dataclasses import dataclass

from ..module_utils.host import files
from ..module_utils.host.files import File
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.steps import apply_steps, plan_copies

DOCUMENTATION = r"""
module: managed_files
short_description: Manage several files and directories in one module call
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - The action plugin of the same name renders the templates and calls this module.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment: [cistern.core.file]
"""
EXAMPLES = r"""
- name: Write two files
  cistern.core.managed_files:
    files:
      - {template: etc/a.conf.j2, path: /etc/a.conf, owner: root, group: root, mode: '0644'}
      - {template: etc/b.conf.j2, path: /etc/b.conf, owner: root, group: root, mode: '0600', secret: true}
"""
RETURN = r"""
steps: {description: The copies of replaced files that Cistern did not write., type: list, returned: success}
written: {description: "Paths that were written or removed, or would be in check mode.", type: list, returned: always}
"""


@dataclass(frozen=True)
class Options:
    files: list[File]


OPTIONS = Options


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    have = files.read_file_states(file.path for file in module.options.files)
    changed = [file for file in module.options.files if files.list_differences(file, have[file.path])]
    if inaccessible := [text for file in changed if (text := files.explain_inaccessible_parent(file.path, file.owner))]:
        problem = f"Nothing was written: {'; '.join(inaccessible)}"
        module.fail_json(
            Finding("FILE_DIRECTORY_INACCESSIBLE", problem, "Grant access (chmod o+x), or choose another path.")
        )
    copies = plan_copies(changed, have)
    try:
        for file in changed if not module.check_mode else []:
            module.begin_changes()
            apply_steps((step for step in copies if step.path == file.path), None, failures=())
            files.write_managed_file(file)
    except (OSError, KeyError) as error:
        module.fail_json(Finding("FILE_WRITE_FAILED", f"{file.path} cannot be written: {error}"))
    module.exit_json(
        changed=bool(changed),
        steps=[*map(str, copies)],
        written=[file.path for file in changed],
        diff=[files.build_file_diff(file, have[file.path]) for file in changed if file.secret_content is None],
    )


if __name__ == "__main__":
    run_main(main)
