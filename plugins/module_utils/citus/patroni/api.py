"""Call Patroni's REST API over mTLS, and patronictl.

The endpoints are documented at https://patroni.readthedocs.io/en/latest/rest_api.html.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import TypeVar

from ...host import https, records, sandbox
from ...host.endpoint import Endpoint
from ...host.findings import Finding
from .health import Group

QUERY_SECONDS, PATRONICTL_SECONDS = 5, 90
# The states of a standby that accepts connections.
STANDBY_STATES = ("streaming", "in archive recovery", "running")
STANDBY_ROLES = ("replica", "sync_standby")
# The states of a server that is down, from Patroni's postgresql/misc.py. An outdated list only causes a refusal.
DOWN_STATES = (
    *("", "stopping", "stopped", "stop failed", "crashed", "starting", "start failed", "restarting", "restart failed"),
    *("creating replica", "running custom bootstrap script", "custom bootstrap failed"),
)

T = TypeVar("T")


class ApiError(RuntimeError):
    """Patroni or etcd is unreachable, or Patroni rejected the request."""

    def __init__(self, finding: Finding, response: str = "") -> None:
        super().__init__(finding)
        self.finding, self.response = finding, response


@dataclass(frozen=True)
class Api:
    """The REST API of one node's Patroni, and the paths of the TLS files for it."""

    address: str
    port: int
    ca: str
    certificate: str
    key: str

    def send_request(self, method: str, path: str, body: object = None, seconds: float = QUERY_SECONDS) -> str:
        """Send a request and return the response body. Raises ApiError unless the status is 2xx."""
        server = str(Endpoint(self.address, self.port))
        try:
            status, text = https.send_request(
                server, method, path, body, ca=self.ca, certificate=self.certificate, key=self.key, seconds=seconds
            )
        except OSError as error:
            problem = f"Patroni did not answer {method} {path}: {error}"
            raise ApiError(Finding("CITUS_PATRONI_UNAVAILABLE", problem)) from error
        if status >= 300:
            problem = f"Patroni answered {method} {path} with {status}: {text[:300]}"
            raise ApiError(Finding("CITUS_PATRONI_REQUEST_FAILED", problem), text)
        return text

    def request_switchover(self, leader: str, candidate: str, seconds: float) -> bool:
        """Start a switchover, and return whether it has finished. Patroni selects an empty `candidate` itself."""
        request = {"leader": leader, **({"candidate": candidate} if candidate else {})}
        return self._request_role_change("/switchover", request, seconds)

    def request_failover(self, candidate: str, seconds: float) -> bool:
        """Start the promotion of `candidate` in a group without a leader, and return whether it has finished."""
        return self._request_role_change("/failover", {"candidate": candidate}, seconds)

    def _request_role_change(self, path: str, request: object, seconds: float) -> bool:
        try:
            self.send_request("POST", path, request, seconds)
        except ApiError as error:
            # Patroni reports this after 20 s, for example during a long checkpoint, and continues. A failure has the
            # same status, 503, so only the text distinguishes them.
            if "status unknown" not in error.response:
                raise
            return False
        return True

    def read_group(self, is_synchronous: bool) -> Group:
        """Return the leader and standbys of the node's group. Raises ApiError if Patroni or etcd is unavailable."""
        text = self.send_request("GET", "/cluster")
        return _parse_json("GET /cluster", text, lambda response: parse_group(response, is_synchronous))


def _parse_json(request: str, text: str, parse: Callable[[object], T]) -> T:
    try:
        return parse(json.loads(text))
    except ValueError as error:
        problem = f"Patroni returned an unexpected response to {request} ({error}): {text[:300]}"
        raise ApiError(Finding("CITUS_PATRONI_REQUEST_FAILED", problem)) from error


@dataclass(frozen=True)
class _Cluster:
    members: list[object]
    pause: bool = False


@dataclass(frozen=True)
class _Member:
    name: str
    role: str
    state: str = ""
    # Bytes, or "unknown".
    lag: object = 0

    @property
    def is_clear(self) -> bool:
        # Patroni 3 appends the last state, as in "restart failed (stopped)".
        state = self.state.partition(" (")[0]
        return self.role in ("leader", *STANDBY_ROLES) and state in (*STANDBY_STATES, *DOWN_STATES)


def parse_group(response: object, is_synchronous: bool) -> Group:
    """Extract the leader, standbys and pause state from Patroni's response to GET /cluster."""
    cluster = records.load(_Cluster, response, ignore_unknown=True)
    members = [records.load(_Member, each, ignore_unknown=True) for each in cluster.members]
    streaming = [each for each in members if each.state == "streaming"]
    synchronous = [each for each in members if each.role == "sync_standby"]
    return Group(
        leader=next((each.name for each in members if (each.role, each.state) == ("leader", "running")), ""),
        members=[each.name for each in members],
        streaming=[each.name for each in streaming],
        candidates=[each.name for each in streaming if each.role == "sync_standby" or not is_synchronous],
        is_paused=cluster.pause,
        lags={each.name: each.lag for each in members if isinstance(each.lag, int) and each.lag},
        # From Patroni 5, the leader has the role promoted until PostgreSQL has finished its recovery.
        lock_holder=next((each.name for each in members if each.role in ("leader", "promoted")), ""),
        synchronous=[each.name for each in synchronous if each.state in STANDBY_STATES],
        stopped_synchronous=[each.name for each in synchronous if each.state not in STANDBY_STATES],
        unclear={each.name: f"role {each.role!r}, state {each.state!r}" for each in members if not each.is_clear},
    )


def run_patronictl(config: str, *words: str, answers: Iterable[str] = ()) -> str:
    """Run patronictl, which reads etcd directly and so works without a running Patroni. Raises ApiError."""
    command = ["patronictl", "-c", config, *words]
    limits = sandbox.Limits(PATRONICTL_SECONDS, has_network=True, libraries=None)
    try:
        # Python runs code from the home directory of postgres, which the server can write.
        done = sandbox.run(command, "postgres", "".join(f"{answer}\n" for answer in answers), limits)
        problem = (done.stderr or done.stdout).strip().splitlines()[-1:] if done.returncode else None
    except sandbox.Unavailable as error:
        problem = [f"no result within {PATRONICTL_SECONDS} s: {error}"]
    if problem is not None:
        raise ApiError(
            Finding(
                "CITUS_ETCD_UNAVAILABLE",
                f"patronictl {words[0]} failed: {''.join(problem)}",
                "Check that etcd is running, that this node can reach it, and that each side trusts the CA of the "
                "other",
            )
        )
    return done.stdout


@dataclass(frozen=True)
class RegisteredMember:
    """A row of `patronictl list`, with the column names in lower case."""

    member: str
    group: int | None = None
    host: str = ""
    role: str = ""
    state: str = ""

    @property
    def has_shut_down(self) -> bool:
        """Patroni releases the leader lock and reports this state before it exits (Ha.shutdown in patroni/ha.py)."""
        return self.state == "stopped" and self.role.lower().replace(" ", "_") in STANDBY_ROLES


def list_registered_members(config: str) -> list[RegisteredMember]:
    """Return the live members of all groups in the Patroni scope."""
    return _parse_json("patronictl list", run_patronictl(config, "list", "--format", "json") or "[]", _parse_members)


def _parse_members(rows: object) -> list[RegisteredMember]:
    if not isinstance(rows, list) or not all(isinstance(row, dict) for row in rows):
        raise ValueError("not a list of members")
    return [
        records.load(RegisteredMember, {name.lower(): value for name, value in row.items()}, ignore_unknown=True)
        for row in rows
    ]


def remove_group(config: str, scope: str, group: int) -> None:
    """Delete the state of a group without a leader from etcd. patronictl has no option that skips its questions."""
    run_patronictl(config, "remove", scope, "--group", str(group), answers=(scope, "Yes I am aware"))
