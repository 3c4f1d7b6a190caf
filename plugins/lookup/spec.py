"""The lookup through which a role's tasks read the desired state computed in plugin_utils/model."""

from __future__ import annotations

DOCUMENTATION = r"""
name: spec
author: Cistern (@cistern)
version_added: 1.0.0
short_description: Return part of the desired state of the current host
description:
  - Derives module arguments and task conditions from a role's variables and from the results registered so far.
  - The values may contain secrets, so the roles pass them directly to modules and never register them.
  - This lookup is internal to the collection's roles. The names and shapes of the parts may change in any release.
options:
  _terms:
    description: C(ROLE.PART), where C(PART) is a key of C(SPECS) in C(plugin_utils/model/ROLE.py).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Apply the configuration
  cistern.core.redis_config:
    phase: change
    instance: "{{ lookup('cistern.core.spec', 'redis.instance') }}"
"""

RETURN = r"""
_raw:
  description: The part, as described in the model.
  type: list
  elements: raw
"""

import importlib  # noqa: E402 - ansible-test requires the documentation first

from ansible.plugins.lookup import LookupBase  # noqa: E402 - see above

from ..module_utils.host import records  # noqa: E402 - see above
from ..plugin_utils.ansible_compat import Unchecked, Variables, require_supported_ansible  # noqa: E402 - see above
from ..plugin_utils.common import hostvars  # noqa: E402 - see above


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Unchecked = None, **kwargs: object) -> list[object]:
        require_supported_ansible(plugin=self)
        return [self._derive_spec(term, variables) for term in terms]

    def _derive_spec(self, term: str, variables: Variables) -> object:
        role, part = term.split(".")
        model = importlib.import_module(f"ansible_collections.cistern.core.plugins.plugin_utils.model.{role}")
        return records.dump(model.SPECS[part](hostvars.resolve_host_variables(self._templar, variables, role)))
