"""The Redis proxy on an application host: its login, its health rules, and the signal that drains it."""

from __future__ import annotations

import dataclasses
import hashlib
import re
import time
from collections.abc import Callable, Collection, Iterator, Sequence

from ..host import haproxy
from ..host.findings import Finding
from ..host.haproxy import ProxiedDeployment, Server
from . import acl

UNIT = haproxy.format_unit_name("redis")
# The ACL user of the health checks, on the instances and the Sentinels.
USER = "cistern-proxy"
# A primary fails the proxy's check while its current drain channel has a subscriber. The signal ends with the
# subscriber's connection, or within two periods if its machine dies. ACL rules cannot deny one channel, so the name is
# secret. PUBSUB CHANNELS shows it during a switchover, so it is valid only for one server and one period.
DRAIN_PREFIX = "cistern:switchover:"
DRAIN_PERIOD_SECONDS = 30
# The time until every proxy has closed its connections: three probes and the verdict in haproxy.cfg.
DRAIN_SECONDS = 0.8


def keep_previous_passwords(
    users: Sequence[acl.User], removed: Collection[str], read_config: Callable[[], str]
) -> list[acl.User]:
    """Return `users`, with USER also accepting its current passwords unless it is among the `removed` names.

    A run updates the proxies after the servers, and may not reach all of them. `read_config` returns the text with the
    server's `user` lines.
    """

    def keep(user: acl.User) -> acl.User:
        rules = acl.parse_users(read_config()).get(USER, [])
        found = {word[1:] for word in rules if re.fullmatch("#[0-9a-f]{64}", word)}
        return dataclasses.replace(user, digests=sorted({*user.digests, *found}))

    return [keep(user) if user.name == USER and USER not in removed else user for user in users]


def derive_drain_key(digest: str, host: str) -> str:
    """Derive the secret of the drain channels of an inventory host from the hash of a password of USER."""
    return hashlib.sha256(f"{DRAIN_PREFIX} {host} {digest}".encode()).hexdigest()


def list_drain_channels(key: str) -> list[str]:
    """Return the channels to subscribe to, as haproxy.cfg computes them. The clocks may differ by one period."""
    period = int(time.time()) // DRAIN_PERIOD_SECONDS
    digests = (hashlib.sha256(f"{period + offset}{key}".encode()).hexdigest() for offset in (-1, 0, 1))
    return [DRAIN_PREFIX + each.upper() for each in digests]


def check_proxy(deployments: Sequence[ProxiedDeployment]) -> list[Finding]:
    """Return the proxy's problems."""
    try:
        servers = haproxy.query_servers("redis")
    except haproxy.ERRORS as error:
        down = Finding("REDIS_PROXY_DOWN", f"{UNIT} does not respond ({error})", f"See journalctl -u {UNIT}")
        return [haproxy.suggest_restart_if_frozen(down, UNIT, error)]
    return [finding for each in deployments for finding in evaluate_deployment(each, servers)]


def _has_majority(backend: str, servers: Sequence[Server]) -> bool:
    votes = [each.is_up for each in servers if each.backend == backend]
    return 2 * sum(votes) > len(votes)


def evaluate_deployment(deployment: ProxiedDeployment, servers: Sequence[Server]) -> Iterator[Finding]:
    """Yield the proxy's problems with one deployment, whose name is their value `deployment`."""
    for finding in _check_backends(deployment, servers):
        yield dataclasses.replace(finding, values={**finding.values, "deployment": deployment.name})


def _check_backends(deployment: ProxiedDeployment, servers: Sequence[Server]) -> Iterator[Finding]:
    """The backends are DEPLOYMENT:primary:NAME, :votes:NAME, :followed:NAME and DEPLOYMENT:replicas."""
    name = deployment.name
    instances = [each for each in servers if each.backend.startswith(f"{name}:primary:")]
    if {each.name for each in instances} != {*deployment.servers}:
        problem = f"the proxy's server list for {name} differs from the inventory, so it may not follow a failover"
        yield Finding("REDIS_PROXY_OUTDATED", problem, "Run cistern.core.redis_proxy").as_warning()
    elected = [each for each in instances if _has_majority(f"{name}:votes:{each.name}", servers)]
    followed = [each for each in instances if _has_majority(f"{name}:followed:{each.name}", servers)]
    if not elected and not any(each.backend.startswith(f"{name}:followed:") for each in servers):
        # Without Sentinel, a primary that cannot report its role keeps its clients until another server reports it.
        elected = instances
    primaries = [each for each in instances if each.is_up and each in elected + followed]
    # Until a promotion, every member accepts the login and reports that it is a replica.
    unexpected = [each.name for each in instances if not re.search("comment: '?role", each.last_check)]
    if deployment.has_external_primary and not primaries and len(unexpected) < len(instances):
        if unexpected:
            problem = f"the proxy finds no primary of {name}, and cannot check {', '.join(unexpected)}"
            yield Finding("REDIS_PROXY_NO_PRIMARY", problem, "Run cistern.core.doctor").as_warning()
        return
    if len(primaries) != 1:
        checks = "; ".join(f"{each.name}: {'primary' if each in primaries else each.last_check}" for each in instances)
        yield Finding(
            "REDIS_PROXY_NO_PRIMARY",
            f"the proxy refuses connections to {name}, because it finds no single primary ({checks})",
            "If HAProxy's health check fails at `login`, run cistern.core.redis, which creates the "
            "proxy's user. Otherwise check the deployment and the network with cistern.core.doctor",
            values={
                "has_tls_failed": any(each.check_status == haproxy.TLS_FAILED for each in instances),
                "is_timeout": any(each.check_status in haproxy.REPLY_TIMEOUTS for each in instances),
            },
        )
        return
    if primaries[0] not in elected:
        problem = (
            f"no majority of the Sentinels of {name} names the primary to the proxy, so it cannot follow a failover"
        )
        yield Finding("REDIS_PROXY_NO_MAJORITY", problem, "Run cistern.core.redis").as_warning()
    if deployment.has_read_listener and not any(each.is_up for each in servers if each.backend == f"{name}:replicas"):
        problem = f"the proxy refuses connections to the read port of {name}, because no replica is synchronized"
        yield Finding("REDIS_PROXY_NO_REPLICA", problem).as_warning()
