"""The options and the result of the module redis_observe."""

from __future__ import annotations

from dataclasses import dataclass

from ..instance.results import InstanceReport
from ..instance.spec import InspectionRequest, InstanceSpec
from ..sentinel.results import SentinelReport
from ..sentinel.spec import SentinelSpec
from .results import InstanceObservation


@dataclass(frozen=True)
class RedisRequest(InspectionRequest):
    instance: InstanceSpec | None = None
    sentinel: SentinelSpec | None = None


@dataclass(frozen=True)
class RedisObservation(InstanceObservation):
    """The result of the action observe on a Redis or Sentinel host. A component is None unless it was requested."""

    sentinel: SentinelReport | None = None

    @property
    def reports(self) -> list[InstanceReport | SentinelReport]:
        return [report for report in (self.instance, self.sentinel) if report]
