"""Plan the repair of interrupted slot migrations: slots left MIGRATING or IMPORTING, or with keys on two nodes.

Before Valkey 8 and Redis 8.4, a failover discards a primary's open slot states, but not its keys. The plan is therefore
based on where the keys are, and on the owner with the highest epoch.
"""

from __future__ import annotations

from . import slots as redis_slots
from .cluster_state import Topology, select_reachable_nodes
from .contract import Have, NodeView, Step, Want


def plan_open_slot_repairs(want: Want, have: Have, now: Topology, chosen: list[str]) -> list[Step]:
    """Return the steps that complete or roll back each interrupted slot migration.

    `chosen` lists the nodes that should be primaries. A migration to any other node is always rolled back.
    """
    # Replicas only mirror their primaries.
    views = {view["id"]: view for view in select_reachable_nodes(have).values() if not now.of.get(view["id"])}
    marked = {mark["slot"] for view in views.values() for mark in view["open"]}
    # {(phase number, action, node ID, other node ID): slots}
    found: dict[tuple[int, str, str, str], list[int]] = {}
    for slot in sorted(marked | {slot for view in views.values() for slot in view.get("held", {})}):
        owner = now.owner[slot]
        if owner not in views:
            # Leave the slot until its owner is reachable.
            continue
        for name, view in views.items():
            if _get_migration_peer(view, slot, "importing") not in (None, owner):
                # The node imports from a primary that has since failed over, and sees the slot as unassigned until it
                # is closed.
                found.setdefault((0, "close", name, owner), []).append(slot)
        # If rebalancing is disabled, roll the migration back.
        target = (
            _find_migration_target(slot, owner, views, chosen) if want["rebalance"] or owner not in chosen else None
        )
        closed = {owner, target} if target else set()
        for name, view in views.items():
            if view.get("held", {}).get(slot) and name not in (owner, target):
                # This step also closes the slot on both nodes.
                found.setdefault((1, "take back", name, owner), []).append(slot)
                closed |= {name, owner}
        for name, view in views.items():
            is_closed = name in closed or slot in found.get((0, "close", name, owner), [])
            if not is_closed and any(mark["slot"] == slot for mark in view["open"]):
                found.setdefault((2, "close", name, owner), []).append(slot)
        if target:
            found.setdefault((3, "move", owner, target), []).append(slot)
            now.owner[slot] = target
    return [
        {"do": do, "at": now.endpoints[at], "to": now.endpoints[to], "slots": redis_slots.convert_to_ranges(slots)}
        for (_phase, do, at, to), slots in sorted(found.items(), key=lambda each: each[0][0])
    ]


def _find_migration_target(slot: int, owner: str, views: dict[str, NodeView], chosen: list[str]) -> str | None:
    """Return the ID of the node that was receiving a slot when its migration was interrupted, or None.

    This is normally the node to which the slot's owner is MIGRATING it. If that node is not IMPORTING the slot but
    others are, the one with the most keys in the slot is returned. Only the nodes that should be primaries (`chosen`)
    are considered.
    """
    importing = {
        name: view.get("held", {}).get(slot, 0)
        for name, view in views.items()
        if name != owner and name in chosen and _get_migration_peer(view, slot, "importing")
    }
    owner_target = _get_migration_peer(views[owner], slot, "migrating")
    if importing and owner_target not in importing:
        return max(importing, key=lambda name: importing[name])
    return owner_target if owner_target in chosen and owner_target in views and owner_target != owner else None


def _get_migration_peer(view: NodeView, slot: int, state: str) -> str | None:
    return next((mark["node"] for mark in view["open"] if mark["slot"] == slot and mark["state"] == state), None)
