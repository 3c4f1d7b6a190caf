"""Resolve the target of a removal: a worker's host name, or the database name for the whole cluster. Pure."""


def select_hosts(nodes, options, target):
    """Return the hosts to remove: the worker named `target`, or all nodes if `target` is the database name."""
    if not nodes or not target:
        return []
    if target == nodes[0].get("citus_database", options):
        return [node.name for node in nodes]
    return [node.name for node in nodes if node.name == target and not node.coordinates]


def validate_target(nodes, options, target):
    """Yield an error unless the removal `target` is the host name of a worker or the name of the database."""
    if not nodes or select_hosts(nodes, options, target):
        return
    database = nodes[0].get("citus_database", options)
    choice = (
        f"specify one of {', '.join(node.name for node in nodes if not node.coordinates)}, or {database} for the "
        "whole cluster"
    )
    if not target:
        yield f"[VAR_MISSING] cistern_target: is missing; {choice}"
    elif target in [node.name for node in nodes]:
        yield (
            f"[CITUS_COORDINATOR_NOT_REMOVABLE] cistern_target: {target} is the coordinator, which can be removed only "
            f"with the whole cluster; {choice}"
        )
    else:
        yield f"[CITUS_REMOVE_TARGET_UNKNOWN] cistern_target: {target} is not a node of the cluster; {choice}"
