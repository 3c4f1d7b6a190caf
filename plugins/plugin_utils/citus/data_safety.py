"""Compare the data of all Citus nodes before any of them changes. Pure.

A reinstalled machine looks like a new one. Only the other nodes' metadata shows that it should hold data.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.citus import membership
from ...module_utils.citus.inspection.spec import CitusObservation
from ...module_utils.host.errors import LosesData
from ...module_utils.host.findings import Finding
from ...module_utils.host.safety import Effect, Hazard, Risk, Step, refuse_unconfirmed_risks
from . import groups
from .groups import Reports
from .spec import Member

# Refusals to create a database cluster. They do not apply to a standby.
NEW_CLUSTER_CODES = ("CITUS_DATA_DIR_MISSING", "CITUS_DATA_DIR_NOT_EMPTY")
# Refusals that depend on the current data. A restore checks the locale and the files that a start needs by itself.
CURRENT_DATA_CODES = (
    *NEW_CLUSTER_CODES,
    "CITUS_UNLOGGED_TABLES_EMPTIED",
    *("CITUS_LOCALE_CHANGED", "CITUS_SERVER_IS_STANDBY", "CITUS_SHARD_MOVE_RUNNING", "FILE_NEEDED_AT_START"),
)


@dataclass(frozen=True)
class Provision(Step[Sequence[Member], Reports, None]):
    """A whole provisioning run. Its Spec is the primaries, with the coordinator first."""

    code, hazard = "CITUS_PROVISION", Hazard(Effect.DESTROYS_DATA)

    def describe(self) -> str:
        return "provision the Citus nodes"

    def find_risks(self, spec: Sequence[Member], state: Reports) -> list[Risk]:
        # The operator must still be able to change settings while shards are missing.
        return [risk for risk in _find_data_loss_risks(spec, state) if risk.code != "CITUS_SHARDS_MISSING"]

    def apply(self, target: None) -> None:
        """Do nothing, because the role's tasks make the changes."""


class Maintain(Provision):
    """A whole operation, such as a node removal, an upgrade or a password rotation."""

    code = "CITUS_MAINTAIN"

    def describe(self) -> str:
        return "run a maintenance operation on the Citus nodes"

    def find_risks(self, spec: Sequence[Member], state: Reports) -> list[Risk]:
        # cistern_confirm cannot override these. The operator must restore the data first, while the nodes and versions
        # still match the backup.
        return [dataclasses.replace(risk, target=None) for risk in _find_data_loss_risks(spec, state)]


def check_for_lost_data(
    nodes: Sequence[Member], observed: Mapping[str, CitusObservation], step: Provision, confirmed: Iterable[str]
) -> tuple[list[Finding], list[str]]:
    """Check whether any Citus node has lost its data, and return (errors, hosts to restore from a backup).

    Lost data is an error. During provisioning, the operator can accept the loss with cistern_confirm (`confirmed`).
    """
    reports = {host: result.node for host, result in observed.items() if result.node}
    # Patroni copies a standby's data from its primary, so only the primaries can have lost data.
    primaries = groups.select_registered_endpoints(nodes, reports)
    if not primaries[0].is_present:  # The whole cluster is being removed.
        return [], []
    coordinator, primary_hosts = primaries[0].host, {node.host for node in primaries}
    errors = [
        refusal
        for node in nodes
        if node.is_present and node.host in reports
        for refusal in reports[node.host].refused
        if node.host in primary_hosts or refusal.code not in NEW_CLUSTER_CODES
    ]
    lost = []
    try:
        lost = [risk.target for risk in refuse_unconfirmed_risks([step], primaries, reports, confirmed) if risk.target]
    except LosesData as refusal:
        errors += refusal.args
    if coordinator in reports and reports[coordinator].replaces_data:
        lost.append(coordinator)
    if not errors and not lost and coordinator in observed and (cluster := observed[coordinator].cluster):
        errors = cluster.refused
    return list(dict.fromkeys(errors)), list(dict.fromkeys(lost))


def list_refusals_that_outlast_restore(reports: Reports) -> list[Finding]:
    return [each for report in reports.values() for each in report.refused if each.code not in CURRENT_DATA_CODES]


def _find_data_loss_risks(primaries: Sequence[Member], reports: Reports) -> list[Risk]:
    members = {
        node.host: membership.Member(node.host, node.endpoint, metadata)
        for node in primaries
        if node.host in reports and (metadata := reports[node.host].metadata)
    }
    coordinator, *workers = [node.host for node in primaries]
    present = [node.host for node in primaries if node.is_present]
    empty = [host for host in present if host in members and members[host].metadata.has_never_joined]
    if coordinator not in members:
        return [_describe_unverifiable_empty_node(host, [coordinator]) for host in empty]
    damage = membership.find_nodes_with_lost_or_foreign_data(
        members[coordinator], [members[host] for host in workers if host in members]
    )
    unknown = [host for host in workers if host not in members and (host in present or host in reports)]
    if coordinator in empty and unknown and not damage:
        return [_describe_unverifiable_empty_node(coordinator, unknown)]
    return list(damage.values())


def _describe_unverifiable_empty_node(host: str, peers: Sequence[str]) -> Risk:
    names = ", ".join(peers)
    return Risk(
        "CITUS_MEMBERSHIP_UNKNOWN",
        f"{host} has no data. Cistern cannot read the Citus metadata on {names}, so it cannot determine whether this "
        "node is new or has lost its data.",
        f"Start PostgreSQL on {names}, and do not exclude it with --limit. Confirm only to prepare {host} for a "
        "restore; see docs/recovery/citus-recovery.md.",
        host,
    )
