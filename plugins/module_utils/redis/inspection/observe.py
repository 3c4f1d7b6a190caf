"""Inspect a Redis host, apart from its Sentinel. Read-only."""

from __future__ import annotations

from dataclasses import replace

from ...units.drift import observe_host
from .. import configuration, flavors
from ..instance.checks import find_availability_problems
from ..instance.conf import adapt_to_host
from ..instance.drift import detect_instance_drift
from ..instance.spec import InspectionRequest, InstanceSpec
from .results import InstanceObservation


def observe_redis_host(request: InspectionRequest, instance: InstanceSpec | None) -> InstanceObservation:
    """Raises LibraryMissing without redis-py, and RuntimeError if the host cannot be inspected."""
    report = None
    paths = {}
    if instance:
        spec = adapt_to_host(instance)
        report = detect_instance_drift(spec)
        paths = configuration.resolve_paths_redis_writes_to(spec.conf_text)
    host = observe_host(request)
    if request.probe and instance and report and not report.may_recover:
        report = replace(report, unavailable=find_availability_problems(instance))
    installed = flavors.find_installed_flavor()
    observation = InstanceObservation(
        **vars(host), instance=report, installed_flavor=installed.name if installed else "", resolved_paths=paths
    )
    return replace(observation, notes=report.notes + host.notes) if report else observation
