"""Format metrics for the textfile collector of the node exporter."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from .findings import Finding


class Sample(NamedTuple):
    name: str
    description: str
    labels: Mapping[str, str]
    value: float


def format_gauges(samples: Iterable[Sample]) -> str:
    """Format samples as gauges in the Prometheus text format.

    All samples of a metric must have the same label names. Raises ImportError if prometheus_client is missing.
    """
    # Jobs on unmonitored hosts load this file but do not have the library.
    try:
        from prometheus_client import CollectorRegistry, Gauge, generate_latest
    except ImportError as error:
        raise ImportError(
            Finding(
                "HOST_PYTHON_LIBRARY_MISSING",
                f"{sys.executable} cannot import prometheus_client",
                "Install python3-prometheus-client.",
            )
        ) from error

    registry, gauges = CollectorRegistry(), {}
    for name, description, labels, value in samples:
        if name not in gauges:
            gauges[name] = Gauge(name, description, list(labels), registry=registry)
        gauges[name].labels(**labels).set(value)
    return generate_latest(registry).decode()
