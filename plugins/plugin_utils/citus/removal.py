"""Resolve cistern_target to Citus hosts. Pure."""

from ...module_utils.host.formatting import format_spelling_hint


def select_hosts(nodes, options, target):
    """Return the hosts that `target` selects. It is a comma-separated list of hosts, or the database name for all.

    Return [] if any name is unknown.
    """
    if not nodes or not target:
        return []
    if target == nodes[0].get("citus_database", options):
        return [node.name for node in nodes]
    names = {name.strip() for name in str(target).split(",")}
    return [node.name for node in nodes if node.name in names] if names <= {node.name for node in nodes} else []


def validate_target(nodes, options, target):
    """Yield an error unless the removal `target` names the database, or names hosts that can be removed safely."""
    if not nodes or target == (database := nodes[0].get("citus_database", options)):
        return
    leaving = select_hosts(nodes, options, target)
    removable = [node.name for node in nodes if node.has_ha() or not node.coordinates]
    staying = [node for node in nodes if node.name not in leaving and node.get("citus_node_state", options) != "absent"]
    choice = f"specify one of {', '.join(removable)}, or {database} for the whole cluster"
    if not target:
        yield f"[VAR_MISSING] cistern_target: is missing; {choice}"
    elif not leaving:
        yield f"[CITUS_REMOVE_TARGET_UNKNOWN] cistern_target: {target} is not a node of the cluster; {choice}"
    elif not any(node.coordinates for node in staying):
        yield (
            f"[CITUS_COORDINATOR_NOT_REMOVABLE] cistern_target: {target} is the coordinator, which can be removed only "
            f"with the whole cluster; {choice}"
        )


def validate_member_target(nodes, target):
    """Yield an error unless the cluster has high availability and `target` is one of its hosts."""
    names = [node.name for node in nodes]
    if not all(node.has_ha() for node in nodes):
        yield "[CITUS_HA_REQUIRED] citus_ha: is false, so the cluster has no standbys. See docs/citus-ha.md"
    elif target not in names:
        yield (
            f"[CITUS_TARGET_REQUIRED] cistern_target: must be one of {', '.join(names)}"
            f"{format_spelling_hint(str(target), names)}"
        )
