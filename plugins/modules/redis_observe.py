#!/usr/bin/python
"""Inspect a host with a Redis instance or a Sentinel, in one module call."""

from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.inspection.observe import observe_redis_host
from ..module_utils.redis.inspection.spec import RedisRequest
from ..module_utils.redis.sentinel.drift import detect_sentinel_drift

DOCUMENTATION = r"""
module: redis_observe
short_description: Gather a Redis host's facts and detect configuration drift
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Returns what M(cistern.core.observe) returns, and whether a run would change the Redis instance and the Sentinel.
  - The module is read-only.
  - A component whose changes cannot be planned is reported as different. The module that changes it reports the reason.
  - Used through the action plugin M(cistern.core.observe), which renders the files.
  - For a host without a Sentinel, that action calls M(cistern.core.redis_config) with C(inspect) instead.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment: [cistern.core.observe]
options:
  instance: {description: A Redis instance. Takes the options of M(cistern.core.redis_config)., type: dict}
  sentinel: {description: A Sentinel. Takes the options of M(cistern.core.redis_sentinel)., type: dict}
  probe: {description: Whether to check the availability of the whole Redis deployment., type: bool, default: false}
"""
EXAMPLES = r"""
- name: Gather the facts of a Redis host
  cistern.core.redis_observe:
"""
RETURN = r"""
facts: {description: "The host's operating system, memory, packages and files.", type: dict, returned: success}
instance:
  description: "C(differs), C(notes), C(errors), C(health), the replication C(role), and C(unavailable) with O(probe)."
  type: dict
  returned: when requested
sentinel: {description: "C(differs), C(notes), C(errors), C(health).", type: dict, returned: when requested}
installed_flavor: {description: "C(redis), C(valkey) or an empty string.", type: str, returned: success}
resolved_paths:
  description: The paths that the instance writes to, and their targets after resolving symbolic links.
  type: dict
  returned: success
notes: {description: Differences that Cistern reports but does not change., type: list, returned: success}
needs_redis_py: {description: Whether the inspection failed because redis-py is missing., type: bool, returned: failure}
"""

OPTIONS = RedisRequest


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    request = module.options
    try:
        sentinel = detect_sentinel_drift(request.sentinel, module.check_mode) if request.sentinel else None
        host = observe_redis_host(request, request.instance)
        notes = host.notes + (sentinel.notes if sentinel else [])
        module.exit_json(host, sentinel=sentinel, notes=notes, changed=False)
    except LibraryMissing as error:
        module.fail_json(error, needs_redis_py=True)
    except RuntimeError as error:
        module.fail_json(Finding.from_error("HOST_OBSERVATION_FAILED", error), needs_redis_py=False)


if __name__ == "__main__":
    run_main(main)
