#!/usr/bin/python
"""Gather a host's facts and detect drift in all of its components, in one module call."""

from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.units.drift import observe_host
from ..module_utils.units.spec import HostRequest

DOCUMENTATION = r"""
module: observe
short_description: Gather a host's facts and detect configuration drift
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Returns the facts of the host, and for each requested component whether a run would change it.
  - The module is read-only.
  - A component whose changes cannot be planned is reported as different. The module that changes it reports the reason.
  - The action plugin of the same name renders the files. For a database server it calls M(cistern.core.redis_config),
    M(cistern.core.redis_observe) or M(cistern.core.citus_observe) instead, so that a host receives only the code that
    it needs.
  - If Redis cannot be inspected because C(python3-redis) is missing, the action installs that package and repeats the
    inspection. In check mode it fails instead.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment: [cistern.core.observe]
"""
EXAMPLES = r"""
- name: Inspect the host
  cistern.core.observe:
    packages: [redis-server, redis-tools]
"""
RETURN = r"""
facts: {description: "The host's operating system, memory, packages and files.", type: dict, returned: success}
cache: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
backup: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
node_backup: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
backup_directory: {description: The directory's content and volume., type: dict, returned: when requested}
node_backup_directory: {description: The directory's content and volume., type: dict, returned: when requested}
pgbouncer: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
exporters: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
firewall: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
bus: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
notes: {description: Differences that Cistern reports but does not change., type: list, returned: success}
"""

OPTIONS = HostRequest


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(observe_host(module.options), changed=False)
    except RuntimeError as error:
        module.fail_json(Finding.from_error("HOST_OBSERVATION_FAILED", error))


if __name__ == "__main__":
    run_main(main)
