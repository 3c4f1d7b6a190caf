"""What CLUSTER NODES says: who knows whom, who has which slots, and which instances hold the same keys. Pure.

Programs on hosts have it beside them, so it imports nothing but shapes and endpoints.
"""

from __future__ import annotations

import re
import typing

from ...host.endpoint import Endpoint
from .contract import Known, OpenSlot
from .slots import expanded


class Shard(typing.NamedTuple):
    """The instances of a cluster that hold the same keys, by their endpoints, and the slots of these keys."""

    primary: str
    members: list[str]
    slots: list[str]


def parsed(lines: list[str]) -> tuple[dict[str, Known], str, list[OpenSlot]]:
    """Return (members by their ids, the node's own id, its open slots) of the lines of CLUSTER NODES.

    A line is: id address:port@busport[,name] flags primary ping pong epoch link slots, and the node's own has its open
    slots as [slot->-id] (migrating) and [slot-<-id] (importing).
    https://redis.io/docs/latest/commands/cluster-nodes/
    """
    knows: dict[str, Known] = {}
    own, marks = "", []
    for line in lines:
        name, where, flags, of, _ping, _pong, epoch, link, *slots = line.split()
        address, _sep, port = where.split("@")[0].rpartition(":")
        # From Redis 7.2, nodes.conf has the plain port here, which is 0 if the node accepts only TLS (redis PR 12233).
        if port == "0" and (tls_port := re.search(r",tls-port=(\d+)", where)):
            port = tls_port[1]
        flag_names = flags.split(",")
        if "myself" in flag_names:
            own = name
        for text in slots:
            found = re.fullmatch(r"\[(\d+)-([<>])-(\w+)\]", text)
            if found:
                state = "importing" if found[2] == "<" else "migrating"
                marks.append(OpenSlot(slot=int(found[1]), state=state, node=found[3]))
        knows[name] = {
            "endpoint": Endpoint(address, int(port)).key(),
            "flags": [flag for flag in flag_names if flag not in ("myself", "noflags")],
            "of": "" if of == "-" else of,
            "epoch": int(epoch),
            "linked": link == "connected",
            "slots": [text for text in slots if not text.startswith("[")],
        }
    return knows, own, marks


def shard(text: str) -> Shard:
    """Return the shard of the node whose CLUSTER NODES this is."""
    knows, own, _marks = parsed(text.splitlines())
    primary = knows[own]["of"] or own
    members = [each["endpoint"] for name, each in knows.items() if primary in (name, each["of"])]
    # a replica whose primary was forgotten still names it
    slots = knows[primary]["slots"] if primary in knows else []
    return Shard(knows.get(primary, knows[own])["endpoint"], sorted(members), slots)


class Held(typing.NamedTuple):
    """The slots of one node: its `own`, of which it is `giving` some away, and those that it is only just `getting`."""

    own: frozenset[int]
    giving: frozenset[int]
    getting: frozenset[int]


def held(text: str) -> Held:
    """Return the slots of the node whose CLUSTER NODES this is; a replica has none of its own."""
    knows, own, marks = parsed(text.splitlines())
    giving, getting = (
        frozenset(mark["slot"] for mark in marks if mark["state"] == state) for state in ("migrating", "importing")
    )
    return Held(frozenset(expanded(knows[own]["slots"])), giving, getting)
