#!/usr/bin/python
"""Copy the source files for cache warming to a host."""

import grp
import hashlib
import os
import shutil

from ..module_utils.host import fs
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: cache_warm_files
short_description: Copy the source files for cache warming to a host
description:
  - The action plugin of the same name transfers the changed files and calls this module.
  - The files belong to root and are readable only by O(group), or only by root if that group does not exist.
  - Files of other families are removed.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  directory: {description: Destination directory on the host., type: path, required: true}
  files:
    description: The source files, one per family.
    type: list
    elements: dict
    required: true
    suboptions:
      family: {description: The key family., type: str, required: true}
      sha256: {description: SHA-256 digest of the file., type: str, required: true}
      sent: {description: Temporary path to which the action plugin transferred the file., type: path}
  group: {description: The group that may read the files., type: str, default: cistern-warm}
"""
EXAMPLES = r"""
- name: Copy the source file for user profiles
  cistern.core.cache_warm_files:
    directory: /var/lib/cistern/cache-warm-data/redis
    files:
      - {family: user_profile, file: /srv/inventory/warm/users.jsonl}
"""
RETURN = r"""
steps: {description: "The changes that were made, or would be made in check mode.", type: list, returned: always}
to_transfer: {description: Families whose file must be transferred., type: list, returned: always}
"""

SPEC = {
    "directory": {"type": "path", "required": True},
    "files": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "family": {"type": "str", "required": True},
            "sha256": {"type": "str", "required": True},
            "sent": {"type": "path"},
        },
    },
    "group": {"type": "str", "default": "cistern-warm"},
}
ENDING = ".jsonl"
MODE = 0o640


def read_data_file_states(directory):
    """Return the checksum, group and mode of each cache warming source file in the directory.

    The result is {cache key family: {sha256, gid, mode}}.
    """
    found = {}
    for name in sorted(fs.listdir(directory)) if fs.isdir(directory) else []:
        path = os.path.join(directory, name)
        stat = fs.stat(path)
        if name.endswith(ENDING):
            found[name[: -len(ENDING)]] = {"sha256": _hash_file(path), "gid": stat.st_gid, "mode": stat.st_mode & 0o777}
    return found


def _hash_file(path):
    digest = hashlib.sha256()
    with fs.open(path, "rb") as file:
        for piece in iter(lambda: file.read(1 << 20), b""):
            digest.update(piece)
    return digest.hexdigest()


def plan_data_file_changes(files, gid, have):
    """Return the steps that write or remove cache warming source files, or fix their permissions.

    A step is (action, cache key family).
    """
    steps = []
    for file in files:
        current = have.get(file["family"])
        if not current or current["sha256"] != file["sha256"]:
            steps.append(("write", file["family"]))
        elif (current["gid"], current["mode"]) != (gid, MODE):
            steps.append(("own", file["family"]))
    obsolete = set(have) - {file["family"] for file in files}
    return steps + [("remove", family) for family in sorted(obsolete)]


def apply_data_file_change(step, directory, sent, gid):
    action, family = step
    path = os.path.join(directory, family + ENDING)
    if action == "remove":
        fs.unlink(path)
        return
    if action == "write":
        fs.makedirs(directory)
        with fs.open(sent[family], "rb") as source, fs.replacing(path, MODE, (0, gid)) as target:
            shutil.copyfileobj(source, target)
        return
    fs.set_attributes(path, (0, gid), MODE)


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    directory, files = module.params["directory"], module.params["files"]
    try:
        gid = grp.getgrnam(module.params["group"]).gr_gid
    except KeyError:
        # The cache services are not installed yet. playbooks/cache.yml sets the group later.
        gid = 0
    sent = {file["family"]: file["sent"] for file in files if file["sent"]}
    steps = plan_data_file_changes(files, gid, read_data_file_states(directory))
    messages = {
        "write": "[FILE_WRITE] write the warming file for",
        "own": "[FILE_SET_PERMISSIONS] set the group and mode of the warming file for",
        "remove": "[FILE_REMOVE] remove the warming file for",
    }
    result = {
        "steps": [f"{messages[action]} {family}" for action, family in steps],
        "to_transfer": [family for action, family in steps if action == "write" and family not in sent],
    }
    if not module.check_mode and not result["to_transfer"]:
        for step in steps:
            apply_data_file_change(step, directory, sent, gid)
    module.exit_json(changed=bool(steps), **result)


if __name__ == "__main__":
    run_main(main)
