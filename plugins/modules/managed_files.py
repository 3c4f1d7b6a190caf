#!/usr/bin/python
"""Manage several files and directories in one module call."""

import os

from ..module_utils.host import directories, files, libraries
from ..module_utils.host.converge import report_changed_on_failure
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: managed_files
short_description: Manage several files and directories in one module call
description:
  - The action plugin of the same name renders the templates and calls this module.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment: [cistern.core.file.any]
options:
  libraries: {description: "Python libraries to look for, as import name and APT package.", type: dict, default: {}}
"""
EXAMPLES = r"""
- name: Write two files
  cistern.core.managed_files:
    files:
      - {template: etc/a.conf.j2, path: /etc/a.conf, owner: root, group: root, mode: '0644'}
      - {template: etc/b.conf.j2, path: /etc/b.conf, owner: root, group: root, mode: '0600', secret: true}
"""
RETURN = r"""
missing_packages: {description: The packages of O(libraries) that APT should install., type: list, returned: success}
written: {description: "Paths that were written or removed, or would be in check mode.", type: list, returned: always}
"""

SPEC = {
    "libraries": {"type": "dict", "default": {}},
    "files": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "path": {"type": "path", "required": True},
            "content": {"type": "str"},
            "secret_content": {"type": "str", "no_log": True},
            "owner": {"type": "str", "required": True},
            "absent": {"type": "bool", "default": False},
            "group": {"type": "str", "required": True},
            "mode": {"type": "str", "required": True},
        },
    },
}


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    secret = {file["path"] for file in module.params["files"] if file["secret_content"] is not None}
    wanted = [
        {**file, "content": file["secret_content"] if file["path"] in secret else file["content"]}
        for file in module.params["files"]
    ]
    have = files.read_file_states([file["path"] for file in wanted])
    changed = [file for file in wanted if files.list_differences(file, have[file["path"]])]
    inaccessible = [
        text for file in changed if (text := directories.explain_inaccessible_parent(file["path"], file["owner"]))
    ]
    if inaccessible:
        module.fail_json(
            msg=(
                f"[FILE_DIRECTORY_INACCESSIBLE] Nothing was written: {'; '.join(inaccessible)}. "
                "Grant access (chmod o+x), or choose another path."
            )
        )
    try:
        for file in changed if not module.check_mode else []:
            report_changed_on_failure(module)
            files.write_managed_file(file)
    except (OSError, KeyError) as error:
        module.fail_json(msg=f"[FILE_WRITE_FAILED] {file['path']} cannot be written: {error}")
    module.exit_json(
        changed=bool(changed),
        missing_packages=libraries.find_missing_library_packages(module.params["libraries"]),
        written=[file["path"] for file in changed],
        diff=[files.build_file_diff(file, have[file["path"]]) for file in changed if file["path"] not in secret],
    )


if __name__ == "__main__":
    run_main(main)
