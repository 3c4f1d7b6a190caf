#!/usr/bin/python
"""Check that apt repositories provide the required packages, before the repositories are added to a host."""

from __future__ import annotations

from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.repositories import Missing, Query, find_candidates

DOCUMENTATION = r"""
module: apt_candidates
short_description: Check that apt repositories provide the required packages before adding them
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Downloads the package lists into a temporary directory, verifies their signatures and searches them. The host is not
    changed.
  - Packages that none of the repositories provides are also looked up in the host's package lists.
  - On failure, reports the available versions or the problem with the signing key.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  sources:
    description: The repositories.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: A name that is unique among the sources., type: str, required: true}
      uri: {description: The repository's address., type: str, required: true}
      suite: {description: "The suite, such as C(bookworm).", type: str, required: true}
      components: {description: "The components, such as C(main).", type: list, elements: str, required: true}
      key_path: {description: The path of the signing key on the host., type: str, required: true}
      key: {description: The signing key's origin to name in errors., type: str, default: ''}
      key_content: {description: "The signing key, unless it is downloaded.", type: str, default: ''}
      key_url: {description: The address of the signing key., type: str, default: ''}
      fingerprints:
        description:
          - The only primary keys that may sign the repository.
          - Without any, the key's address and all its redirects must use HTTPS.
        type: list
        elements: str
        default: []
      variable: {description: The inventory variable to name in errors., type: str, default: ''}
      only_packages: {description: A glob. Other packages are not chosen from this repository., type: str, default: ''}
  path:
    description: The file that will list the repositories, except those that another file lists already.
    type: str
    required: true
  packages:
    description: The required packages.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Package name. A glob selects the package with the newest version., type: str, required: true}
      version: {description: Required version prefix. Empty accepts any version., type: str, default: ''}
      suggest_prefix:
        description: Prefix of the package names to suggest if the package is missing.
        type: str
        required: true
"""
EXAMPLES = r"""
- name: Check that the repository provides Citus
  cistern.core.apt_candidates:
    sources: "{{ repositories }}"
    path: /etc/apt/sources.list.d/cistern-citus.sources
    packages: [{name: postgresql-15-citus-13.2, version: 13.2.1, suggest_prefix: postgresql-15-citus}]
"""
RETURN = r"""
install: {description: "The newest matching version of each package, as C(name=version).", type: list, returned: always}
steps: {description: A message for each package version that is not installed yet., type: list, returned: always}
files: {description: The signing keys and O(path) for M(cistern.core.managed_files)., type: list, returned: always}
"""

OPTIONS = Query


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(find_candidates(module.options), changed=False)
    except Missing as error:
        module.fail_json(Finding.from_error("APT_UPDATE_FAILED", error).about("No package or version pin was changed"))


if __name__ == "__main__":
    run_main(main)
