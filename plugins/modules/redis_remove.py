#!/usr/bin/python
"""Remove a Redis instance or a Sentinel from this host."""

import functools
import os

from ..module_utils.host import fs, safety
from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.converge import apply_and_verify_steps, make_step_runner
from ..module_utils.host.errors import Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import flavors
from ..module_utils.redis.connection import LibraryMissing, RedisError
from ..module_utils.redis.removal.apply import apply_removal_step
from ..module_utils.redis.removal.contract import Want
from ..module_utils.redis.removal.hazards import STEP_HAZARDS
from ..module_utils.redis.removal.observe import read_state_before_removal, wait_for_aof_rewrite_before_stop
from ..module_utils.redis.removal.plan import describe_step, plan_server_removal

DOCUMENTATION = r"""
module: redis_remove
short_description: Remove a Redis instance or a Sentinel from this host
description:
  - Stops and disables the unit, renames its configuration file to C(*.removed) and deletes the unit's other files.
  - Keeps the data unless O(data=true). Packages and kernel settings are always kept.
  - Refuses to stop a primary or a node that serves slots, unless the whole deployment is removed.
  - Removing the only or newest copy of a remaining deployment's data requires O(confirm), and always keeps the files.
  - If the rest of a cluster remains, the node's nodes.conf and data files are renamed to C(*.removed), so that the host
    can rejoin as a new node.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.confirm
options:
  host: {description: "The inventory host, which O(confirm) must name.", type: str, default: ''}
  unit: {description: The systemd unit., type: str, required: true}
  conf: {description: Its configuration file., type: path, required: true}
  files: {description: Other files to delete., type: list, elements: path, default: []}
  data: {description: Whether the data is deleted., type: bool, default: false}
  delete_conf:
    description: Whether to delete O(conf), and the C(*.removed) file of an earlier removal, instead of renaming it.
    type: bool
    default: false
  monitors:
    description: The monitors that may be lost with a Sentinel. Any other monitor prevents its removal.
    type: list
    elements: str
    default: []
  validate_only: {description: Only check whether the removal would be refused., type: bool, default: false}
  data_dir: {description: The data directory., type: path, default: ''}
  deployment:
    description: The deployment without this instance, and C(me), its endpoint. Empty if all members are removed.
    type: dict
    default: {}
  password: {description: Password of the instances., type: str, default: ''}
  sentinel_passwords:
    description: Passwords to try on the Sentinels, first for C(cistern-admin) and then for C(default).
    type: list
    elements: str
    default: []
"""
EXAMPLES = r"""
- name: Stop an instance and keep its data
  cistern.core.redis_remove:
    unit: redis-server.service
    conf: /etc/redis/redis.conf
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
notes: {description: Where the kept data files are., type: list, returned: always}
"""

SPEC = {
    **safety.CONFIRM_OPTION,
    "host": {"type": "str", "default": ""},
    "unit": {"type": "str", "required": True},
    "conf": {"type": "path", "required": True},
    "files": {"type": "list", "elements": "path", "default": []},
    "monitors": {"type": "list", "elements": "str", "default": []},
    "validate_only": {"type": "bool", "default": False},
    "data": {"type": "bool", "default": False},
    "delete_conf": {"type": "bool", "default": False},
    "data_dir": {"type": "path", "default": ""},
    "deployment": {"type": "dict", "default": {}},
    "password": {"type": "str", "default": "", "no_log": True},
    "sentinel_passwords": {"type": "list", "elements": "str", "default": [], "no_log": True},
}


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    want: Want = module.params
    try:
        have = read_state_before_removal(want)
        if module.check_mode:
            # A real run would have migrated the slots by now.
            have["serves"] = []
        steps = plan_server_removal(want, have)
        safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
        if module.params["validate_only"]:
            module.exit_json(changed=False, steps=[], notes=[])
        if steps and not module.check_mode:
            wait_for_aof_rewrite_before_stop(want)
        local_only: Want = {**want, "deployment": {}}
        apply_and_verify_steps(
            module,
            steps,
            make_step_runner(functools.partial(apply_removal_step, want), describe_step),
            lambda: plan_server_removal(local_only, read_state_before_removal(local_only)),
            describe_step,
            {"steps": []},
        )
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except (Refused, RedisError, OSError, RuntimeError) as error:
        module.fail_json(msg=add_default_error_code("[REDIS_REMOVAL_FAILED]", error))
    actions = {step["what"]: step["do"] for step in steps}
    kept = [path + ".removed" if path in actions else path for path in have["data"] if actions.get(path) != "delete"]
    kept = [path for path in kept if module.check_mode or fs.exists(path)]
    recovery = f"To recover the keys, start {flavors.BINARY} on a copy of these files with their original names."
    notes = [f"[REDIS_DATA_KEPT] The data remains in {', '.join(kept)}. {recovery}"] if kept else []
    module.exit_json(changed=bool(steps), steps=[describe_step(step) for step in steps], notes=notes)


if __name__ == "__main__":
    run_main(main)
