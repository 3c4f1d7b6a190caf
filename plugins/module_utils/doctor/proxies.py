"""Check the Redis and Citus proxies of an application host. Read-only."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..citus import proxy as citus
from ..host.findings import Finding
from ..host.haproxy import ProxiedDeployment
from ..redis import proxy as redis


@dataclass(frozen=True)
class ProxySpec:
    """A list is empty if the host has no such proxy."""

    deployments: list[ProxiedDeployment] = field(default_factory=list)
    # The names of the coordinator's primary and standbys in HAProxy.
    coordinators: list[str] = field(default_factory=list)


def check_proxies(spec: ProxySpec) -> list[Finding]:
    return [
        *(redis.check_proxy(spec.deployments) if spec.deployments else ()),
        *(citus.check_proxy(spec.coordinators) if spec.coordinators else ()),
    ]
