"""What the views of the nodes mean together: who is a member, who serves which slot, who copies whom. Pure."""

from __future__ import annotations

import re
import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import members as redis_members
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, Known, NodeView, Want


class Shape(typing.NamedTuple):
    """A cluster as its nodes say together; a plan changes it as its steps would.

    Nodes are named by their ids. `owner` has the id that serves each slot, None where nobody does.
    """

    # {endpoint: id} and {id: endpoint} of what is declared or is to leave
    ids: dict[str, str]
    endpoints: dict[str, str]
    owner: list[str | None]
    # {id: id of its primary, '' for a primary}, of every member
    of: dict[str, str]
    # members that others hold for lost
    gone: set[str]
    # declared nodes that the others do not know yet
    apart: list[str]
    # who knows of each member that is not declared: {id: endpoint}
    strangers: dict[str, str]
    # members that cannot be told anything: `gone`, and those that do not answer here
    silent: set[str]

    def primaries(self) -> list[str]:
        """Return those that serve slots, in the order of the inventory."""
        serving = {*self.owner}
        return [name for name in [*self.endpoints, *self.strangers] if name in serving]

    def served(self, name: str) -> list[int]:
        return [slot for slot, owner in enumerate(self.owner) if owner == name]

    def replicas(self, name: str) -> list[str]:
        """Return the replicas of a node that can be told something."""
        return [each for each, primary in self.of.items() if primary == name and each not in self.silent]

    def take_part(self, heir: str, name: str) -> None:
        """Note that a replica takes over from its primary, which follows it then, as its other replicas do."""
        for slot in self.served(name):
            self.owner[slot] = heir
        self.of.update(dict.fromkeys([name, *self.replicas(name)], heir))
        self.of[heir] = ""


class Stranger(typing.NamedTuple):
    """A member that the inventory does not have."""

    id: str
    endpoint: str
    # whether the others hold it for failed
    lost: bool
    # what it serves, as texts
    slots: list[str]


def answering(have: Have) -> dict[str, NodeView]:
    return {endpoint: view for endpoint, view in have["nodes"].items() if view["answers"]}


def own_slots(view: NodeView) -> list[int]:
    return redis_slots.expanded(view["knows"][view["id"]]["slots"])


def serving_views(have: Have) -> dict[str, NodeView]:
    """Return the views of the responding primaries that have slots, by endpoint."""
    return {endpoint: view for endpoint, view in answering(have).items() if view["knows"][view["id"]]["slots"]}


def shard_view(have: Have, endpoint: str) -> NodeView:
    """Return the view of a node's primary, or the node's own view if it has no responding primary."""
    view = have["nodes"][endpoint]
    primary = view["knows"][view["id"]]["of"] if view["answers"] else ""
    return next((each for each in answering(have).values() if each["id"] == primary), view)


def owners(views: typing.Iterable[NodeView]) -> list[str | None]:
    """Return who serves each slot: of all claims the latest, as the servers decide it (by the config epoch)."""
    claims: dict[tuple[str, str], int] = {}
    views = list(views)
    answers = {view["id"] for view in views}
    for view in views:
        for name, known in view["knows"].items():
            # who answers knows best what it serves; another may not have heard yet that it gave a slot up
            for text in known["slots"] if name == view["id"] or name not in answers else []:
                claims[name, text] = max(known["epoch"], claims.get((name, text), -1))
    found: list[str | None] = [None] * redis_slots.COUNT
    # the latest last; of two that are as late the one with the smaller id, which claims its slots anew
    for name, text in sorted(sorted(claims, reverse=True), key=lambda claim: claims[claim]):
        first, _sep, last = text.partition("-")
        found[int(first) : int(last or first) + 1] = [name] * (int(last or first) + 1 - int(first))
    return found


def unserved(have: Have) -> list[int]:
    """Return the slots that nobody serves."""
    return [slot for slot, owner in enumerate(owners(answering(have).values())) if owner is None]


def shape(want: Want, have: Have, check_joining=True) -> Shape:
    """Return what the nodes say together.

    With `check_joining`, raises Refused if a node belongs to another cluster or would lose keys by joining.
    """
    views = answering(have)
    hosts = {each["endpoint"]: each["host"] for each in [*want["nodes"], *want["leaving"]]}
    declared = {each["endpoint"] for each in want["nodes"]}
    redis_members.refuse_twins(views, hosts)
    members = redis_members.members(views)
    # one that is to leave and is no member has left
    views = {endpoint: view for endpoint, view in views.items() if endpoint in declared or endpoint in members}
    owner = owners(views.values())
    if check_joining and len(members) < len(views):
        theirs = owners(views[endpoint] for endpoint in members)
        redis_members.refuse_foreign(want["name"], views, members, hosts, owner, theirs)
    answers = {view["id"]: endpoint for endpoint, view in views.items()}
    known = redis_members.known(views[endpoint] for endpoint in members)
    ids = {endpoint: name for name, endpoint in answers.items()}
    for endpoint in [each for each in hosts if each not in ids]:
        # it goes by what the others say of its endpoint; who was there before it has no slots, or an earlier claim
        there = [name for name, each in known.items() if each["endpoint"] == endpoint and name not in answers]
        if there:
            ids[endpoint] = max(there, key=lambda name: (known[name]["serves"], known[name]["epoch"]))
    of = {name: each["of"] for name, each in known.items()}
    of.update({name: views[endpoint]["knows"][name]["of"] for name, endpoint in answers.items()})
    gone = {name for name, each in known.items() if each["lost"] and name not in answers}
    strangers = {name: each["endpoint"] for name, each in known.items() if name not in ids.values()}
    # whose endpoint is another's now is gone
    ghosts = {name for name, endpoint in strangers.items() if endpoint in ids}
    return Shape(
        ids,
        {name: endpoint for endpoint, name in ids.items()},
        owner,
        of,
        gone,
        _apart(views, members),
        strangers,
        gone | ghosts | ({*ids.values()} - {*answers}),
    )


def strangers(want: Want, have: Have) -> list[Stranger]:
    """Return the members that nobody declared, and that nothing is to be done about. Raises nothing."""
    views = answering(have)
    expected = {each["endpoint"] for each in [*want["nodes"], *want["leaving"]]}
    known = redis_members.known(views[endpoint] for endpoint in redis_members.members(views))
    serving = owners(views.values())
    answers = {view["id"] for view in views.values()}
    return [
        Stranger(
            name,
            each["endpoint"],
            each["lost"],
            redis_slots.ranges(slot for slot, owner in enumerate(serving) if owner == name),
        )
        for name, each in known.items()
        # one that is new does not know its own address
        if name not in answers and each["endpoint"] not in expected and not is_addressless(each["endpoint"])
    ]


def is_addressless(endpoint: str) -> bool:
    """Whether nobody knows where a member is: its address was another one's since."""
    return endpoint.endswith(" 0")


def _apart(views: dict[str, NodeView], members: list[str]) -> list[str]:
    """Return the nodes that one of the members does not know or looks for at an old address, or that lack a member."""
    theirs = {views[endpoint]["id"] for endpoint in members}
    return [
        endpoint
        for endpoint, view in views.items()
        if not theirs <= set(view["knows"])
        or not all(view["id"] in views[each]["knows"] for each in members)
        or any(_has_old_address(views[each]["knows"][view["id"]], endpoint) for each in members)
    ]


def _has_old_address(known: Known, endpoint: str) -> bool:
    """Whether a link is down because it uses another IP address. Nodes do not report host names."""
    address = endpoint.rpartition(" ")[0]
    is_ip = re.fullmatch(r"[\d.]+|.*:.*", address)
    return bool(is_ip) and not known["linked"] and known["endpoint"].rpartition(" ")[0] != address
