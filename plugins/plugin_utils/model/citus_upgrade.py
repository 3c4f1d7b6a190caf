"""The options of a major PostgreSQL upgrade on a Citus node, and its problems on all nodes so far."""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils.citus import spec as module_spec
from ...module_utils.citus.server.spec import ServerSpec
from ...module_utils.citus.upgrade.spec import BackupJobs, UpgradeResult
from ...module_utils.host.findings import Finding
from ..citus.spec import format_series
from ..common.results import Register
from .citus_package import resolve_node
from .citus_server import ServerModel


@dataclass(frozen=True)
class UpgradeOptions:
    """The options of the action citus_major_upgrade that all phases share."""

    node: ServerSpec
    citus_series: str
    nodes: list[module_spec.Node]
    restore_state: str
    link: bool
    undo: bool
    backup: BackupJobs | None
    problems: list[Finding]


class UpgradeModel(ServerModel):
    def build_options(self) -> UpgradeOptions:
        node = self.node
        return UpgradeOptions(
            node=self.build_server_spec(),
            citus_series=format_series(resolve_node(self).citus_version),
            nodes=[each.location for each in self.nodes],
            restore_state=node.backup_state_dir,
            link=self.is_enabled("citus_upgrade_link"),
            undo=self.validated.major_upgrade == "undo",
            backup=BackupJobs(node.backup_unit, node.backup_state_dir) if node.backup else None,
            problems=self.list_problems(),
        )

    def _collect_results(self) -> dict[str, UpgradeResult]:
        return self.results.collect(Register.CITUS_UPGRADED, UpgradeResult)

    def list_problems(self) -> list[Finding]:
        """Return the problems of all nodes so far. A group that has no primary, or several, is one too."""
        results = self._collect_results()
        found = {str(each): each for result in results.values() for each in result.problems}
        for members in self.node_groups if not found else ():
            roles = [results[each.host].is_primary if each.host in results else None for each in members]
            if None not in roles and roles.count(True) != 1:
                problem = f"the group of {members[0].host} has {roles.count(True)} primaries"
                if self.validated.major_upgrade == "undo":
                    remedy = "It was added after the upgrade, or has lost that data. See docs/citus/major-upgrade.md"
                    return [Finding("CITUS_UNDO_UNSAFE", f"in the old data, {problem}", remedy)]
                return [Finding("CITUS_PRIMARY_UNKNOWN", problem, "Repair it with the old postgresql_version")]
        return [*found.values()]

    def list_old_packages(self) -> list[str]:
        """Return the server packages of the version from which the node is being upgraded."""
        journal, prefix = self.report.upgrade, f"postgresql-{self.node.postgresql_version}"
        names = resolve_node(self).server_packages
        return [name.replace(prefix, f"postgresql-{journal.old_version}") for name in names] if journal else []
