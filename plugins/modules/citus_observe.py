#!/usr/bin/python
"""Gather a host's facts and detect drift in its Citus node, etcd member and other components, in one module call."""

from ..module_utils.citus.inspection.drift import observe_citus_host
from ..module_utils.citus.inspection.spec import CitusRequest
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: citus_observe
short_description: Gather the facts of a Citus or etcd host and detect configuration drift
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Does the same as M(cistern.core.observe), and also inspects a Citus node and an etcd member. The action plugin of
    that module renders the files and calls this one.
  - The module is read-only. A standby skips O(cluster), O(tables), O(catalog) and O(coverage).
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment: [cistern.core.observe]
options:
  node: {description: A Citus node. Takes the options of M(cistern.core.citus_server)., type: dict}
  cluster: {description: The coordinator's node list. Takes the options of M(cistern.core.citus_node)., type: dict}
  tables: {description: The coordinator's tables. Takes the options of M(cistern.core.citus_table)., type: dict}
  catalog:
    description: A Citus node's C(users) and C(extensions), the tables' C(owner), and the connection options of
      M(cistern.core.citus_health).
    type: dict
  coverage:
    description: What the newest restore point must cover.
    type: dict
    suboptions:
      repository: {description: The location of the backup repository., type: str, required: true}
      stanzas: {description: The stanzas of all nodes., type: list, elements: str, required: true}
      job_file: {description: The configuration file of the backup jobs., type: path, required: true}
      state_file: {description: The state file of the backup jobs., type: path, required: true}
  etcd: {description: An etcd member. Takes the option C(member) of M(cistern.core.etcd_member)., type: dict}
  citus_health:
    description: A health check of the cluster. Takes the connection options of M(cistern.core.citus_health).
    type: dict
"""
EXAMPLES = r"""
- name: Check the cluster through the local node
  cistern.core.citus_observe:
    citus_health: {database: chat, port: 5432}
"""
RETURN = r"""
facts: {description: "The host's operating system, memory, packages and files.", type: dict, returned: success}
node:
  description: "C(differs), C(notes), C(health), C(refused), C(errors), C(tls), C(database), C(metadata), C(member)."
  type: dict
  returned: when requested
cluster: {description: "C(differs), C(notes), C(health), C(refused).", type: dict, returned: when requested}
tables: {description: "C(differs), C(notes), C(refused).", type: dict, returned: when requested}
coverage: {description: C(differs)., type: dict, returned: when requested}
catalog:
  description: C(differs), C(notes), C(changes), C(errors), C(libraries).
  type: dict
  returned: when requested
etcd: {description: "C(differs), C(health), C(has_data), C(members).", type: dict, returned: when requested}
citus_health: {description: C(health)., type: dict, returned: when requested}
notes: {description: Differences that Cistern reports but does not change., type: list, returned: success}
"""

OPTIONS = CitusRequest


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(observe_citus_host(module.options), changed=False)
    except RuntimeError as error:
        module.fail_json(Finding.from_error("HOST_OBSERVATION_FAILED", error))


if __name__ == "__main__":
    run_main(main)
