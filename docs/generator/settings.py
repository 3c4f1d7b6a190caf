"""Generate the reference of the PostgreSQL and Citus settings of the citus role."""

from generator.markdown import format_code, format_table
from generator.sources import import_plugin, load_entry_points, load_yaml, read_constants

MACHINES = {
    "4 GB, 2 cores, 3 nodes": ({"memory_mb": 4096, "cores": 2}, 3),
    "64 GB, 16 cores, 9 nodes": ({"memory_mb": 65536, "cores": 16}, 9),
}
BASELINE = """
# PostgreSQL settings

`citus_config`, `citus_group_config` and `citus_host_config` accept any setting in postgresql.conf syntax, and override
the baseline in that order. Use YAML booleans for on and off, a list for comma-separated values, `null` to remove a
setting, and `''` for an empty value. PostgreSQL validates the new configuration before it replaces the current one.

## Baseline

A new cluster also preloads `pg_stat_statements`, with `pg_stat_statements.track_utility` off; see
[statement statistics](../diagnosis/insight.md#statement-statistics). It gets `timezone: UTC`, and a new node gets
the zone of the others. Deleting `timezone` from the inventory keeps its last value.

The role writes these values unless the inventory overrides them. Memory settings depend on the host's RAM, worker
processes on its cores, connection limits on the number of nodes, and WAL limits on the smallest volume
among a primary and its standbys (128 GB in this table).
`max_connections` is `citus_max_client_connections`
({clients} in this table), plus `citus.max_shared_pool_size` for each node, plus `superuser_reserved_connections`. The
node count is rounded up to {room} times a power of two, so adding a node rarely requires a restart of the others.

"""
COMPUTED = """
## Managed settings

The role or the server manages these settings. Setting one is an error. `output_plugin_libraries` is written only for
PostgreSQL releases that support it: from {since}, and all later major versions.

"""
NAMES = """
## Citus settings

PostgreSQL accepts any name that contains a dot, so the role validates `citus.*` names against this list. An empty
*Citus versions* cell means that all versions since 12.1 have the setting.

"""


def render_settings():
    """Return the sections that follow the variables on the citus role's page."""
    module = import_plugin("module_utils.citus.server.settings")
    options = load_entry_points("citus")[0]["options"]
    clients = options["citus_max_client_connections"]["default"]
    computed = read_constants("plugins/plugin_utils/citus/settings.py")["MANAGED_SETTINGS"]
    known = load_yaml("plugins/plugin_utils/citus/data/settings.yml")["__citus_settings"]
    since = ", ".join(f"{major}.{minor}" for major, minor in sorted(module.PLUGIN_LIST_SINCE.items()))
    return (
        BASELINE.format(clients=clients, room=module.MIN_NODE_CAPACITY)
        + format_table(("Setting", *MACHINES), *build_baseline_rows(module, clients))
        + COMPUTED.format(since=since)
        + format_table(
            ("Setting", "What to do instead"), *((f"`{name}`", remedy) for name, remedy in sorted(computed.items()))
        )
        + NAMES
        + format_table(
            ("Setting", "Citus versions"), *((f"`{name}`", describe_versions(rule)) for name, rule in known.items())
        )
    )


def build_baseline_rows(module, clients):
    """Return the baseline as table rows, with one column for each of MACHINES."""
    columns = [
        module.compute_default_settings(module.Machine(**machine, version=(0, 0)), nodes, clients)
        for machine, nodes in MACHINES.values()
    ]
    return [(f"`{name}`", *(format_code(column[name]) for column in columns)) for name in columns[0]]


def describe_versions(rule):
    templates = {"since": "from {}", "until": "before {}"}
    return ", ".join(template.format(rule[key]) for key, template in templates.items() if key in rule)
