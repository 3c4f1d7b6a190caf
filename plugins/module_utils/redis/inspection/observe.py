"""Inspect a host with a Redis instance or a Sentinel. Read-only."""

from __future__ import annotations

from dataclasses import replace

from ...units.drift import observe_host
from .. import configuration, flavors
from ..instance.checks import find_availability_problems
from ..instance.conf import adapt_to_host
from ..instance.drift import detect_instance_drift
from .spec import RedisObservation, RedisRequest


def observe_redis_host(request: RedisRequest, check_mode: bool) -> RedisObservation:
    """Raises LibraryMissing without redis-py, and RuntimeError if the host cannot be inspected."""
    instance, sentinel, paths = None, None, {}
    if request.instance:
        spec = adapt_to_host(request.instance)
        instance, paths = detect_instance_drift(spec), configuration.resolve_paths_redis_writes_to(spec.conf_text)
    if request.sentinel:
        # Import lazily: other hosts would compile these files for nothing.
        from ..sentinel.drift import detect_sentinel_drift

        sentinel = detect_sentinel_drift(request.sentinel, check_mode)
    host = observe_host(request)
    if request.probe and request.instance and instance and not instance.may_recover:
        instance = replace(instance, unavailable=find_availability_problems(request.instance))
    installed = flavors.find_installed_flavor()
    observation = RedisObservation(
        **vars(host),
        instance=instance,
        sentinel=sentinel,
        installed_flavor=installed.name if installed else "",
        resolved_paths=paths,
    )
    return replace(observation, notes=[note for report in observation.reports for note in report.notes] + host.notes)
