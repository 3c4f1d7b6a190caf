#!/usr/bin/python
"""Take or renew the lease of a deployment lock on one host."""

import os

from ..module_utils.host import lease
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: deployment_lock
short_description: Lock a deployment until ansible-playbook exits
description:
  - Delegate the task to each member in turn, in alphabetical order so that all runs agree. The first two
    reachable machines store a lease, and the others are not contacted.
  - A background process on the controller renews each lease and deletes it when C(ansible-playbook) exits.
  - Fails if another active run holds the lock. Never reports a change, and does nothing in check mode.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  name: {description: Name of the lock., type: str, required: true}
  directory: {description: Directory of the locks on the host., type: path, default: /run/cistern/locks}
  duration: {description: Seconds after which a lease expires unless it is renewed., type: int, default: 60}
  holder: {description: Identity of this run. The action plugin sets it., type: dict}
  replace: {description: ID of a holder that has exited. The action plugin sets it., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Lock the deployment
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

SPEC = {
    "name": {"type": "str", "required": True},
    "directory": {"type": "path", "default": "/run/cistern/locks"},
    "duration": {"type": "int", "default": 60},
    "holder": {"type": "dict"},
    "replace": {"type": "str", "default": ""},
}


def main():
    os.umask(0o022)
    module = AnsibleModule(argument_spec=SPEC)
    params = module.params
    directory = os.path.join(params["directory"], params["name"])
    try:
        current = lease.acquire_lease(directory, params["holder"], params["duration"], params["replace"])
    except OSError as error:
        module.fail_json(msg=f"[LOCK_NOT_WRITABLE] Cannot write the deployment lock in {directory}: {error.strerror}.")
    module.exit_json(changed=False, lease=current, path=lease.get_lease_path(directory, current["holder"]))


if __name__ == "__main__":
    run_main(main)
