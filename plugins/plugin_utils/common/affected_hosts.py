"""Select the hosts that must change together."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Mapping


def select_affected_hosts(shares: Mapping[str, Collection[Hashable]], changing: Iterable[str]) -> list[str]:
    """Return the hosts in `changing`, plus the hosts that share something with them, directly or through others.

    `shares` is {host: values that identify its machine, deployment and cluster}. Other hosts are ignored.
    """
    found = shares.keys() & changing
    while True:
        shared = {each for name in found for each in shares[name]}
        more = {name for name, own in shares.items() if not shared.isdisjoint(own)}
        if more <= found:
            return [name for name in shares if name in found]
        found |= more
