"""The options and the result of the module redis_observe."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...units.drift import HostObservation, HostRequest
from ..instance.results import InstanceReport
from ..instance.spec import InstanceSpec
from ..sentinel.results import SentinelReport
from ..sentinel.spec import SentinelSpec


@dataclass(frozen=True)
class RedisRequest(HostRequest):
    instance: InstanceSpec | None = None
    sentinel: SentinelSpec | None = None
    # Whether to check the availability of the instance's whole deployment.
    probe: bool = False


@dataclass(frozen=True)
class RedisObservation(HostObservation):
    """The result of the action observe on a Redis or Sentinel host. A component is None unless it was requested."""

    instance: InstanceReport | None = None
    sentinel: SentinelReport | None = None
    # The name of the installed flavor, or "".
    installed_flavor: str = ""
    # {path that the instance writes to: that path with symbolic links resolved}
    resolved_paths: dict[str, str] = field(default_factory=dict)

    @property
    def reports(self) -> list[InstanceReport | SentinelReport]:
        return [report for report in (self.instance, self.sentinel) if report]
