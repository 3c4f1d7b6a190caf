#!/usr/bin/python
"""Check that a Redis or Citus proxy on this host reaches a primary."""

from dataclasses import dataclass
from typing import Annotated

from ..module_utils.doctor.proxies import ProxySpec, check_proxies
from ..module_utils.host import wait
from ..module_utils.host.findings import format_all
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.records import OPAQUE

DOCUMENTATION = r"""
module: proxy_health
short_description: Check that a Redis or Citus proxy on this host reaches a primary
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Reads HAProxy's health checks from its statistics socket, and fails unless each deployment has exactly one primary.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  proxy:
    description: The Redis C(deployments), each with its C(name) and C(servers), or the Citus C(coordinators).
    type: dict
    required: true
  timeout: {description: Seconds to wait for problems to clear., type: int, default: 20}
"""
EXAMPLES = r"""
- name: Check the proxy
  cistern.core.proxy_health:
    proxy: {deployments: [{name: cache, servers: [cache1, cache2, cache3]}]}
"""
RETURN = r"""
notes: {description: The problems that do not fail the task., type: list, elements: str, returned: success}
"""


@dataclass(frozen=True)
class Options:
    proxy: Annotated[ProxySpec, OPAQUE]
    timeout: int = 20


OPTIONS = Options


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    problems = wait.until_empty(lambda: check_proxies(module.options.proxy), module.options.timeout, 0.3)
    if any(each.is_critical for each in problems):
        module.fail_json("\n".join(format_all(problems)))
    module.exit_json(changed=False, notes=format_all(problems))


if __name__ == "__main__":
    run_main(main)
