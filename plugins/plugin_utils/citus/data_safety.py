"""Compare the data of all Citus nodes before any of them changes. Pure.

A reinstalled machine looks like a new one. Only the other nodes' metadata shows that it should hold data.
"""

from ...module_utils.citus import membership
from ...module_utils.citus.cluster import format_endpoint
from ...module_utils.host.codes import extract_error_code
from ...module_utils.host.errors import LosesData
from ...module_utils.host.safety import Effect, Hazard, Risk, refuse_unconfirmed_risks
from . import groups

# Refusals to create a database cluster. They do not apply to a standby.
NEW_CLUSTER_CODES = ("CITUS_DATA_DIR_MISSING", "CITUS_DATA_DIR_NOT_EMPTY")


def check_for_lost_data(nodes, observed, operation, confirm):
    """Check whether any Citus node has lost its data, and return (errors, hosts to restore from a backup).

    Lost data is an error. During provisioning, the operator can accept the loss with cistern_confirm.

    * nodes: [{host, address, port, state}], with the coordinator first.
    * observed: {host: result of the observe module}.
    * operation: "converge" for provisioning, or "maintenance" for a removal, upgrade or password rotation.
    * confirm: the names in cistern_confirm.
    """
    reports = {host: result["node"] for host, result in observed.items() if result.get("node")}
    present = [node["host"] for node in nodes if node["state"] == "present"]
    # Patroni copies a standby's data from its primary, so only the primaries can have lost data.
    nodes = groups.select_registered_endpoints(nodes, reports)
    if nodes[0]["state"] == "absent":  # The whole cluster is being removed.
        return [], []
    errors = [
        text
        for host in present
        for text in reports.get(host, {}).get("refused", [])
        if any(node["host"] == host for node in nodes) or extract_error_code(text) not in NEW_CLUSTER_CODES
    ]
    coordinator, lost = nodes[0]["host"], []
    try:
        confirmed = refuse_unconfirmed_risks(
            [{"do": operation}], STEP_HAZARDS, {"nodes": nodes, "confirm": confirm}, reports
        )
        lost = [risk.target for risk in confirmed]
    except LosesData as refusal:
        errors += refusal.args
    if reports.get(coordinator, {}).get("replaces_data"):
        lost.append(coordinator)
    if not errors and not lost:
        errors = observed.get(coordinator, {}).get("cluster", {}).get("refused", [])
    return list(dict.fromkeys(errors)), list(dict.fromkeys(lost))


def _find_data_loss_risks(nodes, reports):
    members = {
        node["host"]: membership.Member(node["host"], format_endpoint(node), reports[node["host"]]["metadata"])
        for node in nodes
        if reports.get(node["host"], {}).get("metadata")
    }
    coordinator, *workers = [node["host"] for node in nodes]
    present = [node["host"] for node in nodes if node["state"] == "present"]
    empty = [
        host for host in present if host in members and membership.has_never_joined_cluster(members[host].metadata)
    ]
    if coordinator not in members:
        return [_describe_unverifiable_empty_node(host, [coordinator]) for host in empty]
    damage = membership.find_nodes_with_lost_or_foreign_data(
        members[coordinator], [members[host] for host in workers if host in members]
    )
    unknown = [host for host in workers if host not in members and (host in present or host in reports)]
    if coordinator in empty and unknown and not damage:
        return [_describe_unverifiable_empty_node(coordinator, unknown)]
    return list(damage.values())


def _describe_unverifiable_empty_node(host, peers):
    names = ", ".join(peers)
    return Risk(
        f"[CITUS_MEMBERSHIP_UNKNOWN] {host} has no data. Cistern cannot read the Citus metadata on {names}, so it "
        "cannot determine whether this node is new or has lost its data.",
        f"Start PostgreSQL on {names}, and do not exclude it with --limit. Confirm only to prepare {host} for a "
        "restore; see docs/citus-recovery.md.",
        host,
    )


def _find_risks_blocking_provisioning(_step, want, reports):
    """Return the signs of lost Citus data that must stop a provisioning run.

    Missing shards do not stop the run, because the operator must still be able to change settings while shards are
    missing.
    """
    return [
        risk
        for risk in _find_data_loss_risks(want["nodes"], reports)
        if extract_error_code(risk.loss) != "CITUS_SHARDS_MISSING"
    ]


def _find_risks_blocking_maintenance(_step, want, reports):
    """Return the signs of lost Citus data that must stop a node removal, upgrade or password rotation.

    cistern_confirm cannot override these errors. The operator must restore the data first, while the nodes and versions
    still match the backup.
    """
    return [risk._replace(target=None) for risk in _find_data_loss_risks(want["nodes"], reports)]


STEP_HAZARDS = {
    "converge": Hazard(Effect.DESTROYS_DATA, _find_risks_blocking_provisioning),
    # A removal, an upgrade or a password rotation.
    "maintenance": Hazard(Effect.DESTROYS_DATA, _find_risks_blocking_maintenance),
}
