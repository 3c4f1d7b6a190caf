#!/usr/bin/python
"""Check that new packages can update the extensions of a Citus node."""

from ..module_utils.citus import errors
from ..module_utils.citus.update_paths import Request, prove
from ..module_utils.host.errors import Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.repositories import Missing

DOCUMENTATION = r"""
module: citus_update_paths
short_description: Check that new packages can update the extensions of a Citus node
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
author: Cistern (@cistern)
version_added: 2.0.0
options:
  connection: {description: The C(database) and C(port) of the running server., type: dict, required: true}
  major: {description: The PostgreSQL version that is read if O(query) has no package., type: str, required: true}
  query: {description: The options of M(cistern.core.apt_candidates) for the new packages., type: dict, required: true}
"""
EXAMPLES = r"""
- name: Check the installed files of PostgreSQL 17
  cistern.core.citus_update_paths: {connection: "{{ server }}", major: "17", query: "{{ no_packages }}"}
"""
RETURN = r"""{}"""

OPTIONS = Request


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        prove(module.options)
    except (Missing, *errors.FAILURES) as error:
        module.fail_json(errors.describe_refusal(error) if isinstance(error, Refused) else errors.describe_error(error))
    module.exit_json({}, changed=False)


if __name__ == "__main__":
    run_main(main)
