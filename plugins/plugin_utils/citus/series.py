"""Determine a cluster's Citus series if citus_version is not set: the installed one, or else the newest. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from ...module_utils.host import versions
from ...module_utils.host.findings import Finding
from ...module_utils.host.packages import Package
from .major_upgrade import find_old_cluster
from .observation import Observation
from .spec import Node, format_package_name


def read_series(package_version: str) -> str:
    """Return "13.4" for "13.4.0.citus-1"."""
    return versions.to_text(versions.parse_series(package_version))


def select_citus_packages(node: Node, installed: Mapping[str, Package], postgresql: str = "") -> dict[str, Package]:
    """Return the Citus packages of any series for a PostgreSQL version, by default the node's."""
    major = postgresql or node.postgresql_version
    return {
        name: package
        for name, package in installed.items()
        if name == format_package_name(node.package_pattern, major, read_series(package.version))
        or re.fullmatch(rf"postgresql-{major}-citus(-\d[\d.]*)?", name)
    }


def find_installed_series(nodes: Sequence[Node], observed: Mapping[str, Observation]) -> str:
    """Return the series of the inspected nodes, or "". An interrupted upgrade has several, and the newest counts.

    Before a major upgrade, only the packages of the old PostgreSQL version count.
    """
    found: list[str] = []
    for node in nodes:
        if (host := observed.get(node.host)) and host.node:
            old = find_old_cluster(node, host.node)
            packages = select_citus_packages(node, host.node_facts.packages, old.version if old else "")
            found += [read_series(each.version) for each in packages.values()]
    return max(found, key=versions.parse, default="")


def refuse_uninspected(hosts: Sequence[str]) -> Finding:
    problem = f"is not set, no inspected node has Citus, and the run does not inspect {', '.join(hosts)}"
    remedy = "Include a node that has Citus, or all nodes of a new cluster, or set `citus_version`"
    return Finding("CITUS_VERSION_UNKNOWN", problem, remedy, "citus_version")


def check_offers_agree(offered: Mapping[str, str]) -> Finding | None:
    """`offered` is {host: the newest series in its repositories}."""
    if len({*offered.values()}) < 2:
        return None
    listed = ", ".join(f"{series} on {host}" for host, series in sorted(offered.items()))
    problem = f"is not set, and the newest series in the nodes' repositories differs: {listed}"
    return Finding("CITUS_VERSION_UNKNOWN", problem, "Set it to a series that all of them have", "citus_version")
