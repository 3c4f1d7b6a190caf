"""Validate the settings for a Prometheus that Cistern does not manage, and locate its files on the controller."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from ...module_utils.host.findings import Finding
from ..common.hostvars import HostVariables
from .scope import format_name
from .spec import Settings, Spec, normalize_network, read_settings

SCRAPE_CONFIGS = "scrape_configs.yml"
HEADER = "# Written by Cistern"
# Any host of the play may write the files, so all must agree on these settings.
SHARED = ("external_addresses", "external_dir", "environment", "scrape_interval", "thresholds", "runbook_url")
# Grafana limits a dashboard's uid to 40 characters.
MAX_ENVIRONMENT_LENGTH = 23


def find_directory(settings: Settings) -> Path:
    return Path(os.path.abspath(os.path.expanduser(settings.external_dir)), format_name(settings.environment))


def read_file(path: Path) -> str:
    return path.read_text("utf-8", "replace") if path.is_file() else ""


def validate_settings(variables: HostVariables, spec: Spec) -> Iterator[Finding]:
    inventory = variables.inventory
    settings = read_settings(variables)
    others = {name: read_settings(inventory[name]) for name in [*spec.etcd, *(each.host for each in spec.proxies)]}
    others |= {host.name: host.settings for host in spec.hosts}
    locate = inventory.read(variables.name, "monitoring", ("monitoring_",)).locate
    for key in SHARED:
        if differing := [name for name, other in others.items() if getattr(other, key) != getattr(settings, key)]:
            problem = f"differs between {variables.name} and {', '.join(differing)}"
            yield Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, "Set it in group_vars/all", f"monitoring_{key}")
    for each in settings.external_addresses:
        if not normalize_network(each):
            problem = f"{each!r} is not an IP address or network"
            remedy = "Use a value such as 198.51.100.41 or 198.51.100.0/24"
            yield Finding("VAR_INVALID_NETWORK", problem, remedy, locate("monitoring_external_addresses"))
    for key, example in (("external_addresses", "[198.51.100.41]"), ("external_dir", "monitoring")):
        if not getattr(settings, key):
            remedy = f"In group_vars/all, set it to a value such as {example}"
            yield Finding("VAR_MISSING", "is required for an existing Prometheus", remedy, f"monitoring_{key}")
    if not re.fullmatch(rf"[A-Za-z0-9_-]{{1,{MAX_ENVIRONMENT_LENGTH}}}", settings.environment):
        problem = f"{settings.environment!r} cannot be part of the names of jobs and dashboards"
        remedy = f"Use at most {MAX_ENVIRONMENT_LENGTH} letters, digits, hyphens and underscores"
        yield Finding("VAR_INVALID_FORMAT", problem, remedy, locate("monitoring_environment"))
    elif settings.external_dir:
        directory = find_directory(settings)
        if reason := _explain_unusable(directory, variables.get("ansible_inventory_sources") or []):
            subject = locate("monitoring_external_dir")
            yield Finding("MONITORING_DIRECTORY_UNUSABLE", f"{directory} {reason}", "Choose another directory", subject)


def _explain_unusable(directory: Path, inventory_sources: Sequence[str]) -> str:
    for source in filter(directory.is_relative_to, map(os.path.abspath, inventory_sources)):
        if not any(part.startswith(".") for part in directory.relative_to(source).parts):
            return "is in the inventory directory, where Ansible would parse the files as inventories"
    existing = next(filter(os.path.lexists, [directory, *directory.parents]))
    if not (os.access(existing, os.R_OK | os.W_OK | os.X_OK) and existing.is_dir()):
        return f"cannot be written, because {existing} is not a writable directory"
    if any(directory.glob("[!.]*")) and not read_file(directory / SCRAPE_CONFIGS).startswith(HEADER):
        return f"has files, but no {SCRAPE_CONFIGS} that Cistern wrote"
    return ""
