#!/usr/bin/python
"""Install packages. The action plugin of the same name waits for locks, and sets holds."""

from ..module_utils.host.apt_install import Installation, install
from ..module_utils.host.errors import Failed
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: apt
short_description: Install or hold packages without disturbing the host
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs C(apt-get install). No service is started or restarted, no recommended package is installed, and changed
    configuration files are kept.
  - The action plugin waits up to 30 minutes each for cloud-init and for the locks of APT and dpkg.
  - It also accepts C(hold), the packages to hold after a successful installation, and C(release), the prefix of the
    held packages that the installation may upgrade as dependencies.
  - With C(selection), which is C(hold) or C(install), it only holds or releases the packages, and reports a change.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  name: {description: "The packages, as C(name), C(name=version) or a path.", type: list, elements: str, required: true}
  state:
    description: With V(latest), installed packages are upgraded too.
    type: str
    choices: [present, latest]
    default: present
  update_cache: {description: Update the package lists before an installation., type: bool, default: false}
  cache_valid_time: {description: The age in seconds below which the lists are not updated., type: int, default: 0}
  allow_change_held_packages: {description: Also install packages that are held., type: bool, default: false}
  allow_downgrade: {description: Also install older versions., type: bool, default: false}
  dpkg_options: {description: Further arguments of dpkg., type: list, elements: str, default: []}
"""
EXAMPLES = r"""
- name: Install HAProxy
  cistern.core.apt:
    name: [haproxy]
    update_cache: true
"""
RETURN = r"""
diff: {description: The packages that were installed or removed., type: dict, returned: success}
"""

OPTIONS = Installation


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(install(module.options, module.check_mode, module.begin_changes))
    except Failed as error:
        module.fail_json(error)


if __name__ == "__main__":
    run_main(main)
