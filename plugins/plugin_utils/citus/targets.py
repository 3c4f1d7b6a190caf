"""Resolve cistern_target to Citus hosts, and validate it for each operation. Pure."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterable, Iterator, Sequence

from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from .spec import Cluster, Member

TARGET = "cistern_target"
# With citus_ha, these operations continue without an unreachable host.
SKIPS_UNREACHABLE = ("citus_switchover", "citus_rebuild", "citus_backup", "citus_rebalance")
# These operations need every node, so --limit is no remedy.
NEEDS_ALL_NODES = ("citus_rotate", "citus_restore", "citus_upgrade")


def select_hosts(nodes: Sequence[Member], database: str, target: str) -> list[str]:
    """Return the hosts that `target` selects. It is a comma-separated list of hosts, or the database name for all.

    Return [] if any name is unknown.
    """
    if not target:
        return []
    hosts, names = [node.host for node in nodes], {name.strip() for name in target.split(",")}
    if target == database:
        return hosts
    return [host for host in hosts if host in names] if names <= {*hosts} else []


def validate_target(cluster: Cluster, operation: str, target: str, excluded: Collection[str] = ()) -> Iterator[Finding]:
    """Yield the errors in the target of an operation. `excluded` has the hosts that --limit excludes."""
    database, is_optional = cluster.database, operation == "citus_rebalance"
    if operation == "citus_remove":
        yield from _validate_removal_target(cluster, target)
    elif operation in ("citus_switchover", "citus_rebuild"):
        yield from _validate_member_target(cluster, target)
        yield from _require_targets_in_play([target], excluded)
    elif operation == "citus_restart":
        hosts = select_hosts(cluster.nodes, database, target)
        if not hosts:
            problem = f"must be the database name {database}, or Citus hosts separated by commas"
            yield Finding("CITUS_TARGET_REQUIRED", problem, subject=TARGET)
        yield from _require_targets_in_play([] if target == database else hosts, excluded)
    elif target != database and (operation in ("citus_rotate", "citus_upgrade") or (is_optional and target)):
        problem = "must name the database of the Citus cluster"
        yield Finding("CITUS_TARGET_REQUIRED", problem, f"Rerun with -e cistern_target={database}", TARGET)


def check_reachability(
    down: Sequence[str], playing: Collection[str], operation: str, target: str, has_ha: bool
) -> Finding | None:
    """Return the reason why a run on the hosts in `playing` cannot continue without the unreachable hosts `down`."""
    is_target_down = not {name.strip() for name in target.split(",")}.isdisjoint(down)
    can_skip = has_ha and operation in SKIPS_UNREACHABLE and not (operation == "citus_rebuild" and is_target_down)
    if not down or (can_skip and len(down) < len(playing)):
        return None
    can_limit = operation not in (*NEEDS_ALL_NODES, *SKIPS_UNREACHABLE) and not is_target_down
    return refuse_unreachable(down, can_limit and len(down) < len(playing))


def refuse_unreachable(down: Sequence[str], can_limit: bool = False) -> Finding:
    limit = shlex.quote(",".join(f"!{host}" for host in down))
    remedy = "Start the machine, or replace it as described in docs/recovery/replace-machine.md."
    return Finding(
        "HOST_UNREACHABLE",
        "cannot connect over SSH. Nothing was changed",
        f"{remedy} To continue without it, rerun with --limit {limit}" if can_limit else remedy,
        ", ".join(down),
    )


def _require_targets_in_play(hosts: Iterable[str], excluded: Collection[str]) -> Iterator[Finding]:
    if missing := sorted(host for host in hosts if host in excluded):
        problem = f"excludes the target {', '.join(missing)}"
        yield Finding("CITUS_TARGET_EXCLUDED", problem, "Remove --limit", "--limit")


def _validate_removal_target(cluster: Cluster, target: str) -> Iterator[Finding]:
    """Yield an error unless `target` names the database, or names hosts that can be removed safely."""
    if not cluster.nodes or target == cluster.database:
        return
    leaving = select_hosts(cluster.nodes, cluster.database, target)
    removable = [node.host for node in cluster.nodes if node.has_ha or not node.is_coordinator]
    remedy = f"Specify one of {', '.join(removable)}, or {cluster.database} for the whole cluster"
    if not target:
        yield Finding("VAR_MISSING", "is missing", remedy, TARGET)
    elif not leaving:
        yield Finding("CITUS_REMOVE_TARGET_UNKNOWN", f"{target} is not a node of the cluster", remedy, TARGET)
    elif not any(node.is_coordinator and node.is_present and node.host not in leaving for node in cluster.nodes):
        problem = f"{target} is the coordinator, which can be removed only with the whole cluster"
        yield Finding("CITUS_COORDINATOR_NOT_REMOVABLE", problem, remedy, TARGET)


def _validate_member_target(cluster: Cluster, target: str) -> Iterator[Finding]:
    """Yield an error unless the cluster has high availability and `target` is one of its hosts."""
    hosts = [node.host for node in cluster.nodes]
    if not cluster.has_ha:
        problem = "is false, so the cluster has no standbys"
        yield Finding("CITUS_HA_REQUIRED", problem, "See docs/citus/ha.md", "citus_ha")
    elif target not in hosts:
        problem = f"must be one of {', '.join(hosts)}{format_spelling_hint(target, hosts)}"
        yield Finding("CITUS_TARGET_REQUIRED", problem, subject=TARGET)
