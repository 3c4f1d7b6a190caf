#!/usr/bin/python
"""Promote a deployment that follows an external primary."""

import signal

from ..module_utils.host.errors import Failed, Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.promotion.apply import FAILURES, promote
from ..module_utils.redis.promotion.spec import PromotionSpec
from ..module_utils.redis.source import format_error

DOCUMENTATION = r"""
module: redis_promote
short_description: Promote a Redis deployment that follows an external primary
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Stops the writes on the external primary, waits for equal offsets, promotes its follower, and records the promotion
    on all members. Requires O(confirm) if the writes cannot be stopped.
  - A failure before the promotion lets the external primary accept writes again.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment:
  - cistern.core.confirm
  - cistern.core.redis_connection.source
options:
  deployment: {description: "The deployment's C(name), C(mode), C(nodes) and C(sentinels).", type: dict, required: true}
  password: {description: Password of the instances., type: str, required: true}
  source: {required: true}
  is_local: {description: Whether the server listens only on loopback addresses., type: bool, default: false}
  last_backup:
    description: The newest backup without a sign of data loss. Promoting under a tenth of its keys requires O(confirm).
    type: dict
    suboptions:
      id: {description: The ID of the backup., type: str, required: true}
      keys: {description: The number of keys in the backup., type: int, required: true}
  monitor:
    description: The monitor to add to the Sentinels, in Sentinel mode.
    type: dict
    suboptions:
      quorum: {description: Sentinels that have to agree that the primary is down., type: int, required: true}
      settings: {description: Settings of the monitor in sentinel.conf syntax., type: dict, required: true}
      auth_pass: {description: Password that Sentinel uses for the instances., type: str, required: true}
      sentinel_passwords: {description: Passwords to try on the Sentinels., type: list, elements: str, required: true}
"""

EXAMPLES = r"""
- name: Promote the deployment
  cistern.core.redis_promote:
    deployment: "{{ __redis_promotion.deployment }}"
    source: "{{ __redis_promotion.source }}"
    password: "{{ redis_password }}"
"""

RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: success}
report: {description: "The state of the external primary, and how to move its clients.", type: list, returned: success}
"""

OPTIONS = PromotionSpec


def raise_exception_on_signal(number: int, _frame: object) -> None:
    """Signal handler: raise an exception, so that the external primary accepts writes again."""
    raise Failed(Finding("PROMOTION_FAILED", f"the run was interrupted by {signal.Signals(number).name}"))


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, raise_exception_on_signal)
    try:
        module.exit_json(promote(module.options, module.check_mode, module.begin_changes))
    except (LibraryMissing, Refused, Failed) as error:
        module.fail_json(error)
    except FAILURES as error:
        cause = Finding.from_error("PROMOTION_FAILED", error)
        problem = format_error(module.options.source, cause.text)
        module.fail_json(Finding(cause.code, problem, "Nothing was changed. Check the lag with cistern.core.doctor."))


if __name__ == "__main__":
    run_main(main)
