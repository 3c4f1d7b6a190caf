"""Copy function libraries (Redis 7.0 and later) to the primaries that receive slots.

Redis replicates libraries within a shard, but MIGRATE transfers only keys.
https://redis.io/docs/latest/develop/programmability/functions-intro/#functions-in-cluster
"""

from __future__ import annotations

import hashlib

from ..connection import RedisError, parse_pairs
from .cluster_state import get_cluster_state_seen_by_primary, select_primaries_with_slots
from .contract import Have, Step


def read_libraries(client) -> dict[str, str]:
    """Return the source code of each function library on a server, keyed by library name."""
    libraries = map(parse_pairs, client.execute_command("FUNCTION", "LIST", "WITHCODE"))
    return {each["library_name"]: each["library_code"] for each in libraries}


def read_library_hashes(client, info) -> dict[str, str] | None:
    """Return a hash of each function library on a primary, by name; None if the server refuses to list them."""
    if info["role"] != "master" or not info.get("number_of_libraries"):
        return {}
    try:
        libraries = read_libraries(client)
    except RedisError:
        return None
    return {
        name: hashlib.sha256(code.strip().encode(errors="surrogateescape")).hexdigest()
        for name, code in libraries.items()
    }


def add_library_copy_steps(steps: list[Step], have: Have) -> list[Step]:
    """Return the plan with steps that copy missing function libraries to each node before it receives slots."""
    loaded = {
        endpoint: dict(get_cluster_state_seen_by_primary(have, endpoint).get("libraries") or {})
        for endpoint in have["nodes"]
    }
    result: list[Step] = []

    def plan_library_copy(source, target, names):
        if names:
            conflicts = [name for name in names if name in loaded[target]]
            result.append(
                {"do": "copy functions", "at": source, "to": target, "libraries": names, "conflicts": conflicts}
            )
            loaded[target].update({name: loaded[source][name] for name in names})

    for step in steps:
        if step["do"] == "detach":
            # CLUSTER RESET deletes a replica's libraries together with its keys.
            loaded[step["at"]] = {}
        elif step["do"] == "move":
            plan_library_copy(
                step["at"], step["to"], sorted(dict(loaded[step["at"]].items() - loaded[step["to"]].items()))
            )
        elif step["do"] == "assign":
            for source in select_primaries_with_slots(have):
                plan_library_copy(source, step["at"], sorted(loaded[source].keys() - loaded[step["at"]].keys()))
        result.append(step)
    return result


def find_inconsistent_libraries(have: Have) -> list[str]:
    """Return the names of libraries that are missing or different on some primaries."""
    loaded = [
        each for view in select_primaries_with_slots(have).values() if (each := view.get("libraries")) is not None
    ]
    return sorted({name for one in loaded for other in loaded for name in one if one[name] != other.get(name)})
