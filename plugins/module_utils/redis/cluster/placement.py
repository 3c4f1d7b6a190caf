"""Place the primaries and replicas of a cluster on different machines and, if possible, in different zones. No I/O."""

from __future__ import annotations

import collections
import typing
from collections.abc import Iterable, Mapping, Sequence

from .spec import Member

# The cost of a replica that shares its primary's machine, shares its zone, exceeds the replica count, or is reassigned.
SAME_MACHINE_COST, SAME_ZONE_COST, EXTRA_REPLICA_COST, CHANGE_COST = 100000, 1000, 30000, 1

Domain = typing.Literal["machine", "zone"]


def compute_primary_count(nodes: int, replicas: int) -> int:
    """Return how many primaries a cluster of `nodes` nodes has if each primary needs `replicas` replicas."""
    return nodes // (replicas + 1)


def select_primaries(nodes: Sequence[Member], wanted: int, present: Sequence[str] = ()) -> list[str]:
    """Choose which cluster nodes should be primaries, and return their endpoints. `wanted` is how many to choose.

    The current primaries (`present`) are chosen first. Further ones are spread over different machines and, as a second
    priority, over different zones.
    """
    chosen = [each for each in nodes if each.endpoint in present][:wanted]
    while len(chosen) < min(wanted, len(nodes)):
        left = [each for each in nodes if each not in chosen]
        chosen.append(
            min(
                left,
                key=lambda each: (
                    _count_nodes_in_same_failure_domain(each, chosen, "machine"),
                    _count_nodes_in_same_failure_domain(each, chosen, "zone"),
                ),
            )
        )
    return [each.endpoint for each in chosen]


def find_crowded_machine(machines: Sequence[str]) -> str | None:
    """Return a machine with several primaries that are at least half of all. `machines` has one item per primary."""
    counts = collections.Counter(machines)
    return next((machine for machine, count in counts.items() if count > 1 and 2 * count >= len(machines)), None)


def find_failover_chain(
    crowded: str, machines: Mapping[str, str], primaries: Sequence[str], possible: Sequence[tuple[str, str]]
) -> list[tuple[str, str]]:
    """Return the fewest failovers that shift one primary from `crowded` to a machine with at least two fewer, or [].

    `machines` is {node: machine}. `possible` and the result have (replica, primary) pairs. A machine in the middle of
    the chain gives up a primary before it receives one.
    """
    counts = collections.Counter(machines[name] for name in primaries)
    chains: dict[str, list[tuple[str, str]]] = {crowded: []}
    queue = collections.deque([crowded])
    while queue:
        machine = queue.popleft()
        if counts[machine] + 1 < counts[crowded]:
            return chains[machine]
        for replica, primary in sorted(possible, key=lambda pair: counts[machines[pair[0]]]):
            if machines[primary] == machine and machines[replica] not in chains:
                chains[machines[replica]] = [(replica, primary), *chains[machine]]
                queue.append(machines[replica])
    return []


def _count_nodes_in_same_failure_domain(node: Member, others: Iterable[Member], domain: Domain) -> int:
    return sum(_share_failure_domain(node, other, domain) for other in others)


def assign_replicas(
    nodes: Sequence[Member], of: Sequence[str], wanted: int, present: Mapping[str, str]
) -> dict[str, str]:
    """Choose a primary for each cluster node that should be a replica. Return {replica endpoint: primary endpoint}.

    * of: the endpoints of the primaries
    * wanted: the number of replicas per primary
    * present: the current assignment, in the same form as the result

    Where possible, a replica is on another machine and in another zone than its primary, and keeps its current primary.
    """
    by_endpoint = {each.endpoint: each for each in nodes}
    free = [each for each in nodes if each.endpoint not in of]
    if not free or not of:
        return {}
    spare = -(-max(0, len(free) - wanted * len(of)) // len(of))
    positions = [(endpoint, number >= wanted) for number in range(wanted + spare) for endpoint in of]
    costs = [
        [
            _compute_placement_cost(each, by_endpoint[endpoint])
            + EXTRA_REPLICA_COST * is_extra
            + CHANGE_COST * (present.get(each.endpoint) != endpoint)
            for endpoint, is_extra in positions
        ]
        for each in free
    ]
    if len(free) > len(positions):
        raise ValueError("more replicas than positions")
    return {
        each.endpoint: positions[position][0] for each, position in zip(free, _solve_minimum_cost_assignment(costs))
    }


def _compute_placement_cost(replica: Member, primary: Member) -> int:
    if replica.machine == primary.machine:
        return SAME_MACHINE_COST
    return SAME_ZONE_COST if replica.zone and replica.zone == primary.zone else 0


def find_replicas_in_failure_domain_of_primary(
    nodes: Sequence[Member], assignment: Mapping[str, str], domain: Domain
) -> list[tuple[str, str]]:
    """Return the (replica, primary) endpoint pairs that share a failure domain, "machine" or "zone"."""
    by_endpoint = {each.endpoint: each for each in nodes}
    return [
        (replica, primary)
        for replica, primary in assignment.items()
        if primary in by_endpoint
        and replica in by_endpoint
        and _share_failure_domain(by_endpoint[replica], by_endpoint[primary], domain)
    ]


def _solve_minimum_cost_assignment(costs: list[list[int]]) -> list[int]:
    """Solve the assignment problem: return a distinct column for each row of `costs`, at minimum total cost.

    This is the Hungarian method with shortest augmenting paths.
    """
    rows, columns = len(costs), len(costs[0])
    row_potential, column_potential = [0.0] * (rows + 1), [0.0] * (columns + 1)
    assigned_row, previous = [0] * (columns + 1), [0] * (columns + 1)
    for row in range(1, rows + 1):
        assigned_row[0], column = row, 0
        least, seen = [float("inf")] * (columns + 1), [False] * (columns + 1)
        while assigned_row[column]:
            seen[column], current_row, step, next_column = True, assigned_row[column], float("inf"), 0
            for other in range(1, columns + 1):
                if seen[other]:
                    continue
                cost = costs[current_row - 1][other - 1] - row_potential[current_row] - column_potential[other]
                if cost < least[other]:
                    least[other], previous[other] = cost, column
                if least[other] < step:
                    step, next_column = least[other], other
            for other in range(columns + 1):
                if seen[other]:
                    row_potential[assigned_row[other]] += step
                    column_potential[other] -= step
                else:
                    least[other] -= step
            column = next_column
        while column:
            assigned_row[column], column = assigned_row[previous[column]], previous[column]
    found = [0] * rows
    for column in range(1, columns + 1):
        if assigned_row[column]:
            found[assigned_row[column] - 1] = column - 1
    return found


def _share_failure_domain(one: Member, other: Member, domain: Domain) -> bool:
    mine, theirs = (each.machine if domain == "machine" else each.zone for each in (one, other))
    return bool(mine) and mine == theirs
