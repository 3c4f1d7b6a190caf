"""Decide from its observed state whether a Citus node needs changes. Pure."""

from ...module_utils.host.codes import extract_error_code


def find_apt_hold_mismatches(installed, names, hold):
    """Return the packages in `names` whose APT hold state differs from `hold`."""
    return [name for name, each in installed.items() if name in names and each["hold"] != hold]


def has_package_drift(installed, apt):
    """Whether a required package is missing, or a package's `apt-mark hold` state must change.

    `apt["packages"]` lists the required packages. The packages in `apt["held"]` must be on hold if the boolean
    `apt["hold"]` is true, and must not be on hold otherwise.
    """
    missing = any(name not in installed for name in apt["packages"])
    return missing or bool(find_apt_hold_mismatches(installed, apt["held"], apt["hold"]))


def has_database_drift(database, role, observers):
    """Whether the database, its owner, its extension or a monitoring role needs to be created or changed."""
    if any(name not in database.get("observers", []) for name in observers):
        return True
    owner, found = database["owner"], database["role"]
    is_configured = database["exists"] and owner == role and found and found["whole"]
    return not (is_configured and database["extensions"].get("citus", {}).get("has"))


def needs_changes(observed, args):
    """Whether the Citus node differs from its desired state or has a health problem.

    On the coordinator, differences in cluster membership and distributed tables also count. `observed` is the node's
    result of the observe module. `args` is the desired state:

    * state: "present" or "absent".
    * start_file: the path of the PostgreSQL cluster's start.conf.
    * apt: the required packages, as for has_package_drift().
    * role: the PostgreSQL role that owns the database.
    * observers: the PostgreSQL roles of the monitoring services.
    * backup: the name prefix of the systemd backup units to remove, or '' if backups are enabled.
    * pgbouncer: the name of the PgBouncer unit to remove, or '' if the node runs PgBouncer.
    """
    node = observed["node"]
    if args["state"] == "absent":
        differs = args["start_file"] in node["facts"]["files"]
    else:
        differs = (
            node["differs"]
            or node["tls"]["why"] != ""
            or has_package_drift(node["facts"]["packages"], args["apt"])
            or (_is_writable_primary(node) and has_database_drift(node["database"], args["role"], args["observers"]))
        )
    return (
        differs
        or any(
            observed.get(part, {}).get("differs", False)
            for part in ("cluster", "tables", "catalog", "node_backup", "pgbouncer")
        )
        or has_unit_installed(node, args.get("pgbouncer"))
        or bool(_list_health_problems(observed))
        or (bool(args["backup"]) and has_backup_services_installed(node, args["backup"]))
    )


def _is_writable_primary(node):
    """Whether the node is not a standby, so that Ansible can change its database and roles directly."""
    return "member" not in node or node["member"]["role"] == "primary"


def choose_health_check_host(nodes, hosts):
    """Return the host that checks the cluster's health: the coordinator, or else the first worker among `hosts`."""
    return next((node["host"] for node in nodes if node["state"] == "present" and node["host"] in hosts), "")


def has_problem_that_role_cannot_repair(observed):
    """Whether any inspected node has a health problem that applying the Citus role would not repair."""
    repairable = {"CITUS_NODE_INACTIVE", "CITUS_METADATA_NOT_SYNCED"}
    nodes = [result["node"] for result in observed if "node" in result]
    if any(
        node["differs"] or node["tls"]["why"] or not node["database"].get("extensions", {}).get("citus", {}).get("has")
        for node in nodes
    ):
        repairable |= {"CITUS_NODE_UNREACHABLE", "CITUS_NODE_READ_ONLY"}
    return any(
        extract_error_code(text) not in repairable for result in observed for text in _list_health_problems(result)
    )


def _list_health_problems(observed):
    return [text for part in ("cluster", "citus_health") for text in observed.get(part, {}).get("health", [])]


def has_unit_installed(node, unit):
    return f"/etc/systemd/system/{unit}" in node["facts"].get("programs", [])


def has_backup_services_installed(node, unit):
    """Whether the inspected Citus node has systemd backup units whose names start with `unit`."""
    return any(f"{unit}@" in path for path in node["facts"].get("programs", []))
