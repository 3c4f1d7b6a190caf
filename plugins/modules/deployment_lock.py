#!/usr/bin/python
"""Take or renew the lease of a deployment lock on one host."""

import os
from dataclasses import dataclass
from typing import Annotated

from ..module_utils.host import lock
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.records import OPAQUE, FilePath

DOCUMENTATION = r"""
module: deployment_lock
short_description: Lock a deployment until ansible-playbook exits
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Delegate the task to each member in turn, in alphabetical order so that all runs agree. The first two
    reachable machines store a lease, and the others are not contacted.
  - A background process on the controller renews each lease and deletes it when C(ansible-playbook) exits.
  - Fails if another active run holds the lock. Never reports a change, and does nothing in check mode.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  name: {description: Name of the lock., type: str, required: true}
  directory: {description: Directory of the locks on the host., type: path, default: /run/cistern/locks}
  duration: {description: Seconds after which a lease expires unless it is renewed., type: int, default: 60}
  holder: {description: Identity of this run. The action plugin sets it., type: dict, required: true}
  replace: {description: ID of a holder that has exited. The action plugin sets it., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Prevent concurrent Cistern runs
  cistern.core.deployment_lock:
    name: redis-cache
  loop: "{{ groups.cache | sort }}"
  delegate_to: "{{ item }}"
  run_once: true
"""
RETURN = r"""
lease: {description: "The lease, with C(holder), C(renewed) and C(duration).", type: dict, returned: unless skipped}
path: {description: The lease file on the host., type: str, returned: unless skipped}
"""


@dataclass(frozen=True)
class Options:
    name: str
    holder: Annotated[lock.Holder, OPAQUE]
    directory: FilePath = "/run/cistern/locks"
    duration: int = 60
    replace: str = ""


OPTIONS = Options


def main() -> None:
    module = AnsibleModule(OPTIONS)
    options = module.options
    directory = os.path.join(options.directory, options.name)
    try:
        current = lock.acquire_lease(directory, options.holder, options.duration, options.replace)
    except OSError as error:
        problem = f"Cannot write the deployment lock in {directory}: {error.strerror}."
        remedy = "Check that the file system is writable and has free space."
        module.fail_json(Finding("LOCK_NOT_WRITABLE", problem, remedy))
    module.exit_json(changed=False, lease=current, path=lock.get_lease_path(directory, current.holder))


if __name__ == "__main__":
    run_main(main)
