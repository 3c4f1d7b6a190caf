#!/usr/bin/python
"""Copy the source files for cache warming to a host."""

from ..module_utils.cache import data_files
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: cache_warm_files
short_description: Copy the source files for cache warming to a host
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - The action plugin of the same name transfers the changed files and calls this module.
  - The files belong to root and are readable only by O(group), or only by root if that group does not exist.
  - Files of other families are removed.
author: Cistern (@cistern)
version_added: 1.0.0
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

OPTIONS = data_files.Spec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    module.exit_json(data_files.converge(module.options, module.check_mode, module.begin_changes))


if __name__ == "__main__":
    run_main(main)
