"""Plan the repair of interrupted slot migrations: slots left MIGRATING or IMPORTING, or with keys on two nodes.

Before Valkey 8 and Redis 8.4, a failover discards a primary's open slot states, but not its keys. The plan is therefore
based on where the keys are, and on the owner with the highest epoch.
"""

from __future__ import annotations

import enum
from collections.abc import Iterator

from .slots import convert_to_ranges
from .spec import ClusterSpec
from .state import ClusterState, NodeView
from .steps import CloseSlots, ClusterStep, MoveSlots, ReturnKeys
from .topology import Topology


class _Phase(enum.IntEnum):
    """The repairs, in the order in which they are applied."""

    CLOSE_STALE_IMPORT = enum.auto()
    RETURN_KEYS = enum.auto()
    CLOSE = enum.auto()
    MOVE = enum.auto()


def plan_open_slot_repairs(
    spec: ClusterSpec, state: ClusterState, now: Topology, chosen: list[str]
) -> list[ClusterStep]:
    """Return the steps that complete or roll back each interrupted slot migration.

    `chosen` lists the nodes that should be primaries. A migration to any other node is always rolled back.
    """
    # Replicas only mirror their primaries.
    views = {view.id: view for view in state.reachable.values() if not now.primary_of.get(view.id)}
    marked = {mark.slot for view in views.values() for mark in view.open_slots}
    # {(phase, node ID, other node ID): slots}
    found: dict[tuple[_Phase, str, str], list[int]] = {}
    for slot in sorted(marked | {slot for view in views.values() for slot in view.open_slot_keys or {}}):
        owner = now.owner[slot]
        if owner is None or owner not in views:
            # Leave the slot until its owner is reachable.
            continue
        # If rebalancing is disabled, roll the migration back.
        target = _find_migration_target(slot, owner, views, chosen) if spec.rebalance or owner not in chosen else None
        for phase, name in _list_cleanups(slot, owner, target, views):
            found.setdefault((phase, name, owner), []).append(slot)
        if target:
            found.setdefault((_Phase.MOVE, owner, target), []).append(slot)
            now.owner[slot] = target
    steps: list[ClusterStep] = []
    for (phase, one, other), slots in sorted(found.items(), key=lambda each: each[0][0]):
        arguments = now.refer_to(one), now.refer_to(other), convert_to_ranges(slots)
        if phase == _Phase.MOVE:
            steps.append(MoveSlots(*arguments))
        else:
            steps.append(ReturnKeys(*arguments) if phase == _Phase.RETURN_KEYS else CloseSlots(*arguments))
    return steps


def _list_cleanups(
    slot: int, owner: str, target: str | None, views: dict[str, NodeView]
) -> Iterator[tuple[_Phase, str]]:
    """Yield the repairs that a slot needs apart from its migration to `target`, each with the ID of its node."""
    closed = {owner, target} if target else set()
    for name, view in views.items():
        if _get_migration_peer(view, slot, "importing") not in (None, owner):
            # The node imports from a primary that has since failed over, and sees the slot as unassigned until it is
            # closed.
            yield _Phase.CLOSE_STALE_IMPORT, name
            closed.add(name)
        if view.count_keys_in_open_slot(slot) and name not in (owner, target):
            # This step also closes the slot on both nodes.
            yield _Phase.RETURN_KEYS, name
            closed |= {name, owner}
    for name, view in views.items():
        if name not in closed and any(mark.slot == slot for mark in view.open_slots):
            yield _Phase.CLOSE, name


def _find_migration_target(slot: int, owner: str, views: dict[str, NodeView], chosen: list[str]) -> str | None:
    """Return the ID of the node that was receiving a slot when its migration was interrupted, or None.

    This is normally the node to which the slot's owner is MIGRATING it. If that node is not IMPORTING the slot but
    others are, the one with the most keys in the slot is returned. Only the nodes that should be primaries (`chosen`)
    are considered.
    """
    importing = {
        name: view.count_keys_in_open_slot(slot)
        for name, view in views.items()
        if name != owner and name in chosen and _get_migration_peer(view, slot, "importing")
    }
    owner_target = _get_migration_peer(views[owner], slot, "migrating")
    if importing and owner_target not in importing:
        return max(importing, key=lambda name: importing[name])
    return owner_target if owner_target in chosen and owner_target in views and owner_target != owner else None


def _get_migration_peer(view: NodeView, slot: int, state: str) -> str | None:
    return next((mark.node for mark in view.open_slots if mark.slot == slot and mark.state == state), None)
