"""The guard's rule for logins and ports: a routine run takes nothing from a working client.

Each server reports what a run would take from its clients. This file decides, for every product, whether that needs a
confirmation. A password counts without a connected client, because many clients connect for one request only.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from . import wait
from .endpoint import Endpoint, has_address_overlap
from .errors import Refused
from .findings import Finding
from .quoting import escape_unprintable
from .safety import Risk, list_unconfirmed

CODES = ("ACCESS_PASSWORD_REVOKED", "ACCESS_IN_USE")
MAX_LISTED = 5
# Several intervals of the proxies' health checks.
PROXY_CHECK_SECONDS = 2
# Longer than a graceful shutdown, and than the idle timeout of PgBouncer's server connections.
CLOSING_SECONDS = 45


@dataclass(frozen=True)
class Revocation:
    """A change that locks out clients. `change` is an imperative phrase, such as "remove the user app"."""

    change: str
    # A sentence with the safe alternative.
    alternative: str = ""
    # The connected clients, if the server lists any.
    clients: list[str] = field(default_factory=list)
    # Whether the inventory lacks a password that works. `change` is then only the login's name.
    is_password: bool = False


@dataclass(frozen=True)
class Connection:
    """The local address and port of a connection, and the address of its client."""

    address: str
    port: int
    client: str


def find_closed_ports(connections: Iterable[Connection], listeners: Collection[Endpoint]) -> list[Revocation]:
    """Return a Revocation for each endpoint in use that is not among `listeners`, whose addresses may be wildcards."""
    closed: dict[Endpoint, list[str]] = {}
    for each in connections:
        if not has_address_overlap([one.address for one in listeners if one.port == each.port], each.address):
            closed.setdefault(Endpoint(each.address, each.port), []).append(each.client)
    alternative = "Restore the previous address and port in the inventory, or move these clients first."
    return [Revocation(f"close {endpoint}", alternative, clients) for endpoint, clients in sorted(closed.items())]


def find_lockouts(
    revocations: Mapping[str, Iterable[Revocation]], target: str, confirmed: Iterable[str]
) -> list[Finding]:
    """Return the errors for {host: revocations}, unless `confirmed` (cistern_confirm) has `target`."""
    return list_unconfirmed(_assess(revocations, target), confirmed)


def _assess(revocations: Mapping[str, Iterable[Revocation]], target: str) -> Iterator[Risk]:
    found = [(host, each) for host, own in revocations.items() for each in own]
    if passwords := [(host, each) for host, each in found if each.is_password]:
        yield Risk(
            "ACCESS_PASSWORD_REVOKED",
            f"Is this the right vault for {target}? The inventory lacks the working password of "
            f"{format_names(each.change for _host, each in passwords)} on "
            f"{format_names(host for host, _each in passwords)}, so this run would lock out its clients.",
            " ".join(dict.fromkeys(["If it is not, use the right one.", *(each.alternative for _, each in passwords)])),
            target,
        )
    others = [(host, each) for host, each in found if not each.is_password]
    for change, alternative in dict.fromkeys((each.change, each.alternative) for _host, each in others):
        same = [(host, each) for host, each in others if each.change == change]
        clients = format_names(client for _host, each in same for client in each.clients)
        loss = f"On {format_names(host for host, _each in same)}, this run would {escape_unprintable(change)}."
        yield Risk("ACCESS_IN_USE", f"{loss} Connected clients: {clients}." if clients else loss, alternative, target)


def wait_while_closing(list_clients: Callable[[], Collection[str]]) -> None:
    """After the applications' restart, wait until no old connection is left, or their number stops falling."""
    fewest = math.inf
    for _elapsed in wait.poll_while_progressing(lambda: fewest, CLOSING_SECONDS, 0.5):
        if not (fewest := min(fewest, len(list_clients()))):
            return


def refuse_early_revocation(clients: Collection[str], target: str, confirmed: Iterable[str]) -> None:
    """Raise Refused if `clients` depend on a password that a rotation is about to revoke, unless it is confirmed."""
    risk = Risk(
        "ACCESS_OLD_PASSWORD_IN_USE",
        f"The rotation is unfinished, because these clients still depend on an old password: {format_names(clients)}. "
        "The old and the new passwords both work.",
        "Restart these clients with the new password, and repeat the command. If you set app_env_restart, a rotation "
        "restarts the applications itself.",
        target,
    )
    if clients and (errors := list_unconfirmed([risk], confirmed)):
        raise Refused(*errors)


def format_names(names: Iterable[str]) -> str:
    """Return the first few of the distinct names, which a client may have chosen, as one line."""
    distinct = sorted({*names})
    listed = ", ".join(escape_unprintable(name[:100]) for name in distinct[:MAX_LISTED])
    return f"{listed} and {len(distinct) - MAX_LISTED} more" if len(distinct) > MAX_LISTED else listed
