#!/usr/bin/python
"""Read the settings, users and topology of a Redis server and a Sentinel that Cistern does not manage yet."""

import base64
import json
import os

from ..module_utils.host import packages
from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.errors import ConfigRejected, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.adoption.observe import inspect_instance, inspect_sentinel
from ..module_utils.redis.connection import LibraryMissing, RedisError

DOCUMENTATION = r"""
module: redis_inspect
short_description: Inspect an existing Redis server and Sentinel for adoption
description:
  - Reads the settings, ACL users and topology of a packaged Redis server and of the Sentinel on its machine, as the
    input of M(cistern.core.redis_adopt). Changes nothing.
  - The state includes passwords, so the task needs C(no_log). The action plugin encrypts the state with the run's
    Vault password, and returns a failure as RV(error), because C(no_log) would hide it.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  instance: {description: Name of the instance. Empty selects C(redis-server.service)., type: str, default: ''}
  directory: {description: Directory of the configuration files., type: path, default: /etc/redis}
  password:
    description: Password of the user C(default), if the configuration file does not contain it.
    type: str
    default: ''
  sentinel_password:
    description: Password of the Sentinel, if the configuration file does not contain it.
    type: str
    default: ''
"""
EXAMPLES = r"""
- name: Inspect the default instance and the Sentinel
  cistern.core.redis_inspect:
  register: __redis_inspected
  no_log: true
"""
RETURN = r"""
state: {description: The encrypted state of the server and the Sentinel., type: str, returned: if there is no error}
error: {description: The reason why the host cannot be adopted., type: str, returned: if there is an error}
"""

SPEC = {
    "instance": {"type": "str", "default": ""},
    "directory": {"type": "path", "default": "/etc/redis"},
    "password": {"type": "str", "default": "", "no_log": True},
    "sentinel_password": {"type": "str", "default": "", "no_log": True},
}


def inspect_host(params):
    """Return {instance, sentinel, is_held}. Raises Refused if the host runs neither a server nor a Sentinel."""
    name, directory = params["instance"], params["directory"]
    unit = f"redis-server@{name}.service" if name else "redis-server.service"
    conf = f"{directory}/redis-{name}.conf" if name else f"{directory}/redis.conf"
    instance = inspect_instance(unit, conf, params["password"])
    sentinel = inspect_sentinel("redis-sentinel.service", f"{directory}/sentinel.conf", params["sentinel_password"])
    if not instance and (name or not sentinel):
        raise Refused(
            Finding(
                "ADOPT_SERVICE_UNSUPPORTED",
                f"{unit} is not running",
                "Set redis_instance for a redis-server@ unit. For other installations, see docs/migrating.md",
            )
        )
    installed = packages.query_installed_packages(["redis-server", "redis-sentinel", "redis-tools"])
    return {"instance": instance, "sentinel": sentinel, "is_held": any(each["hold"] for each in installed.values())}


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    try:
        state = inspect_host(module.params)
    except LibraryMissing:
        module.fail_json(msg="[HOST_PYTHON_LIBRARY_MISSING] cannot import redis-py. Run `apt install python3-redis`")
    except (Refused, ConfigRejected, RedisError, OSError) as error:
        module.fail_json(msg=add_default_error_code("[ADOPT_INSPECTION_FAILED]", error))
    else:
        # Encoded, because Ansible would mask the values of the password options in the result.
        module.exit_json(changed=False, state=base64.b64encode(json.dumps(state).encode()).decode())


if __name__ == "__main__":
    run_main(main)
