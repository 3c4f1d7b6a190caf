"""Declare which steps of removing a Redis instance or Sentinel can lose data, and assess their risks."""

from __future__ import annotations

import shlex
import typing

from ...host.safety import HARMLESS, Effect, Hazard, Risk
from .. import data_files, data_sets
from ..topology import NodeState
from .contract import Have, Step, Want


def describe_data_missing_on_primary(have: Have) -> str:
    """Check whether the instance to be removed has data that its primary lacks.

    If so, return the amount of data on the instance, such as "120 keys". Otherwise return "".
    """
    state, stored, primary = have["state"], have["stored"], have["primary"]
    if primary and state and (state["keys"] or state["loading"]):
        is_copy = _is_data_on_primary(primary, state["history"][0], state["offset"], state["keys"])
        return "" if is_copy else f"{state['keys']} keys"
    if primary and stored and stored["has_data"]:
        is_copy = _is_data_on_primary(primary, stored["replication_id"], stored["offset"], stored["keys"])
        return "" if is_copy else data_files.describe_data_size(stored)
    return ""


def _is_data_on_primary(primary: NodeState, replication_id: str | None, offset: int, keys: int) -> bool:
    """Whether the primary already has the data of an instance with this replication ID, offset and key count.

    Unrelated or diverged replication histories are compared by key count.
    """
    if not primary["answers"]:
        return False
    current, previous = primary["history"]
    if replication_id == current or (replication_id == previous and offset < primary["shared"]):
        return not data_sets.lacks_most_keys_of(primary, {"keys": keys, "offset": offset})
    return primary["keys"] >= max(1, keys)


def _find_risk_of_removing_last_data_copy(_step: Step, want: Want, have: Have) -> typing.Iterator[Risk]:
    primary, amount = have["primary"], describe_data_missing_on_primary(have)
    if not primary or not amount:
        return
    name, state = want["deployment"]["name"], have["state"]
    upstream = str(state["of"]).split()[0] if state and state["link"] and not primary["answers"] else ""
    if upstream and upstream not in [node["address"] for node in want["deployment"]["nodes"]]:
        yield Risk(
            f"[REDIS_REMOVAL_PRIMARY_LEAVES] {want['host'] or want['unit']} is a replica of {upstream}, which is being "
            f"removed too or is not a member of {name}.",
            "Switch over to a remaining member with playbooks/redis_failover.yml first.",
            want["host"] or name,
        )
    else:
        others = f"its primary has only {primary['keys']} keys" if primary["answers"] else "no primary responds"
        yield Risk(
            f"[REDIS_REMOVAL_LAST_COPY] {want['host'] or want['unit']} may hold data that no other instance of the "
            f"deployment {name} has. This instance has {amount}, and {others}.",
            "Repair the deployment with playbooks/redis.yml first. A confirmed removal keeps the data files.",
            want["host"] or name,
        )


def _find_risk_of_removing_required_replica(want: Want, have: Have) -> typing.Iterator[Risk]:
    if have["state"] and have["state"]["link"] and have["remaining_replicas"] < have["required_replicas"]:
        name = want["deployment"]["name"]
        yield Risk(
            f"[REDIS_REMOVAL_BLOCKS_WRITES] Without {want['host'] or want['unit']}, the primary of {name} would reject "
            f"writes: min-replicas-to-write is {have['required_replicas']}, and {have['remaining_replicas']} of the "
            "remaining replicas are connected.",
            "Repair the remaining replicas, or lower that setting, with playbooks/redis.yml first.",
            want["host"] or name,
        )


def _find_risks_of_removal(step: Step, want: Want, have: Have) -> typing.Iterator[Risk]:
    yield from _find_risk_of_removing_last_data_copy(step, want, have)
    yield from _find_risk_of_removing_required_replica(want, have)
    for name in have.get("monitors", []):
        if name not in want["monitors"]:
            yield Risk(
                f"[SENTINEL_REMOVAL_HAS_MONITORS] The removal would stop a Sentinel that also monitors {name}, which "
                "is not in the inventory.",
                f"Move that monitor to another Sentinel, then run `SENTINEL REMOVE {shlex.quote(name)}` on this one.",
            )


_REMOVES_COPY = Hazard(Effect.DESTROYS_DATA | Effect.REDUCES_DURABILITY | Effect.BLOCKS_WRITES, _find_risks_of_removal)
STEP_HAZARDS = {
    "save": HARMLESS,
    "stop": _REMOVES_COPY,
    "disable": _REMOVES_COPY,
    "set aside": _REMOVES_COPY,
    "delete": _REMOVES_COPY,
    "reload units": HARMLESS,
}
