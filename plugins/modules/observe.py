#!/usr/bin/python
"""Gather a host's facts and detect drift in all of its components, in one module call."""

import os

from ..module_utils.citus.nodes.options import NODES
from ..module_utils.citus.options import CATALOG, CONNECTION
from ..module_utils.citus.server.options import NODE
from ..module_utils.citus.tables.options import TABLES
from ..module_utils.etcd.options import MEMBER
from ..module_utils.host import facts
from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import flavors
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.instance.options import INSTANCE
from ..module_utils.redis.instance.options import build_desired_state as wanted_instance
from ..module_utils.redis.sentinel.options import SENTINEL
from ..module_utils.redis.sentinel.options import build_desired_state as wanted_sentinel
from ..module_utils.units.options import UNITS

DOCUMENTATION = r"""
module: observe
short_description: Gather a host's facts and detect configuration drift
description:
  - Returns the facts of the host, and for each requested component whether a run would change it.
  - The module is read-only.
  - A component whose changes cannot be planned is reported as different. The module that changes it reports the reason.
  - The action plugin of the same name renders the files. If Redis cannot be inspected because C(python3-redis) is
    missing, the action installs that package and repeats the inspection. In check mode it fails instead.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  packages: {description: Packages to look for., type: list, elements: str, default: []}
  files: {description: Files to look for., type: list, elements: str, default: []}
  claims: {description: "Resources that must be available on the host, such as ports.", type: dict, default: {}}
  instance: {description: A Redis instance. Takes the options of M(cistern.core.redis_config)., type: dict}
  probe: {description: Whether to check the availability of the whole Redis deployment., type: bool, default: false}
  citus_health: {description: A Citus health check. Takes the options of M(cistern.core.citus_health)., type: dict}
  sentinel: {description: A Sentinel. Takes the options of M(cistern.core.redis_sentinel)., type: dict}
  node: {description: A Citus node. Takes the options of M(cistern.core.citus_server)., type: dict}
  cluster: {description: The coordinator's node list. Takes the options of M(cistern.core.citus_node)., type: dict}
  tables: {description: The coordinator's tables. Takes the options of M(cistern.core.citus_table)., type: dict}
  catalog:
    description: A Citus node's C(users) and C(extensions), the tables' C(owner), and the connection options of
      M(cistern.core.citus_health).
    type: dict
  etcd: {description: An etcd member. Takes the option C(member) of M(cistern.core.etcd_member)., type: dict}
  cache: {description: Cache jobs. Takes the options of M(cistern.core.systemd_units)., type: dict}
  backup: {description: Redis backup jobs. Takes the options of M(cistern.core.systemd_units)., type: dict}
  node_backup: {description: Citus backup jobs. Takes the options of M(cistern.core.systemd_units)., type: dict}
  pgbouncer: {description: PgBouncer. Takes the options of M(cistern.core.systemd_units)., type: dict}
  exporters: {description: Monitoring services. Takes the options of M(cistern.core.systemd_units)., type: dict}
  firewall: {description: Firewall rules. Takes the options of M(cistern.core.systemd_units)., type: dict}
"""
EXAMPLES = r"""
- name: Inspect the host
  cistern.core.observe:
    packages: [redis-server, redis-tools]
"""
RETURN = r"""
facts: {description: "The host's operating system, memory, packages and files.", type: dict, returned: success}
instance:
  description: "C(differs), C(notes), C(health), the instance's replication C(role), and C(unavailable) with O(probe)."
  type: dict
  returned: when requested
sentinel: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
node:
  description: "C(differs), C(notes), the node's C(facts), C(tls), C(database), C(free_bytes)."
  type: dict
  returned: when requested
cluster: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
citus_health: {description: C(health)., type: dict, returned: when requested}
tables: {description: "C(differs), C(notes).", type: dict, returned: when requested}
catalog: {description: "C(differs), C(notes), C(changes), C(errors).", type: dict, returned: when requested}
etcd: {description: "C(differs), C(health), C(has_data), C(members).", type: dict, returned: when requested}
cache: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
backup: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
node_backup: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
pgbouncer: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
exporters: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
firewall: {description: "C(differs), C(notes), C(health).", type: dict, returned: when requested}
notes: {description: Differences that Cistern reports but does not change., type: list, returned: success}
needs_redis_py: {description: Whether the inspection failed because redis-py is missing., type: bool, returned: failure}
"""

SPEC = {
    "packages": {"type": "list", "elements": "str", "default": []},
    "files": {"type": "list", "elements": "str", "default": []},
    "claims": {"type": "dict", "default": {}},
    "instance": {"type": "dict", "options": INSTANCE},
    "probe": {"type": "bool", "default": False},
    "citus_health": {"type": "dict", "options": CONNECTION},
    "sentinel": {"type": "dict", "options": SENTINEL},
    "node": {"type": "dict", "options": NODE},
    "cluster": {"type": "dict", "options": NODES},
    "tables": {"type": "dict", "options": TABLES},
    "catalog": {"type": "dict", "options": CATALOG},
    "etcd": {"type": "dict", "options": MEMBER},
    "cache": {"type": "dict", "options": UNITS},
    "backup": {"type": "dict", "options": UNITS},
    "node_backup": {"type": "dict", "options": UNITS},
    "pgbouncer": {"type": "dict", "options": UNITS},
    "exporters": {"type": "dict", "options": UNITS},
    "firewall": {"type": "dict", "options": UNITS},
}


def inspect_redis_instance(params, _check):
    from ..module_utils.redis.instance.drift import detect_instance_drift

    return detect_instance_drift(wanted_instance(params, "observe"))


def inspect_sentinel(params, check):
    from ..module_utils.redis.sentinel.drift import detect_sentinel_drift

    return detect_sentinel_drift(wanted_sentinel(params, "observe", check))


def inspect_citus_node(params, _check):
    from ..module_utils.citus.server.drift import FAILURES, detect_server_drift, format_node_error

    try:
        return detect_server_drift(params)
    except FAILURES as error:
        raise RuntimeError(format_node_error(error, params)) from error


def inspect_citus_membership(params, _check):
    from ..module_utils.citus.nodes.drift import detect_membership_drift

    return detect_membership_drift(params)


def inspect_citus_tables(params, _check):
    from ..module_utils.citus.tables.drift import detect_table_drift

    return detect_table_drift(params)


def inspect_citus_catalog(params, _check):
    from ..module_utils.citus.catalog import detect_catalog_drift

    return detect_catalog_drift(params)


def inspect_citus_health(params, _check):
    from ..module_utils.citus.health import find_cluster_health_problems

    return {"health": find_cluster_health_problems({**params, "nodes": []}), "notes": []}


def inspect_etcd_member(params, _check):
    from ..module_utils.etcd.observe import detect_member_drift

    return detect_member_drift(params)


def check_redis_deployment_health(params):
    from ..module_utils.redis.availability import find_availability_problems

    return find_availability_problems(params)


def inspect_systemd_units(params, _check):
    from ..module_utils.units.drift import detect_unit_drift

    return detect_unit_drift(params)


# Each function imports its own domain, so that a host loads only the code that it needs.
PARTS = {
    "instance": inspect_redis_instance,
    "sentinel": inspect_sentinel,
    "node": inspect_citus_node,
    "cluster": inspect_citus_membership,
    "tables": inspect_citus_tables,
    "catalog": inspect_citus_catalog,
    "citus_health": inspect_citus_health,
    "etcd": inspect_etcd_member,
    "cache": inspect_systemd_units,
    "backup": inspect_systemd_units,
    "node_backup": inspect_systemd_units,
    "pgbouncer": inspect_systemd_units,
    "exporters": inspect_systemd_units,
    "firewall": inspect_systemd_units,
}


def inspect_components(params, check):
    """Inspect the requested components of this host, such as Redis or Citus, and return {component: report}.

    A Citus standby skips the reports on cluster membership, tables, users and extensions.
    """
    reports: dict = {}
    for name, inspect in PARTS.items():
        is_standby = reports.get("node", {}).get("member", {}).get("role") == "standby"
        if params[name] and not (is_standby and name in ("cluster", "tables", "catalog")):
            reports[name] = inspect(params[name], check)
    return reports


def main():
    os.umask(0o022)  # A stricter umask would hide files from the temporary Redis server.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    try:
        reports = inspect_components(params, module.check_mode)
        host_facts = facts.gather_host_facts(params["packages"], params["files"], params["claims"])
        if params["probe"] and not reports["instance"].get("may_recover", True):
            reports["instance"]["unavailable"] = check_redis_deployment_health(params["instance"])
    except LibraryMissing as error:
        module.fail_json(msg=str(error), needs_redis_py=True)
    except RuntimeError as error:
        module.fail_json(msg=add_default_error_code("[HOST_OBSERVATION_FAILED]", error), needs_redis_py=False)
    host_facts["flavor"] = installed.name if (installed := flavors.find_installed_flavor()) else ""
    host_facts["paths"] = reports.get("instance", {}).pop("paths", {})
    host_facts["wrong"] = reports.get("instance", {}).pop("wrong", [])
    notes = [note for report in reports.values() for note in report["notes"]]
    module.exit_json(changed=False, facts=host_facts, notes=notes, **reports)


if __name__ == "__main__":
    run_main(main)
