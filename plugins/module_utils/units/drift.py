"""Gather a host's facts and detect drift in its auxiliary units. The inspections of Redis and Citus extend this."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..host import facts, fs, packages
from ..host.backup_repository import DirectoryState, observe_directory
from ..host.facts import Facts
from ..host.findings import Finding
from ..host.safety import describe_steps
from .spec import HostRequest, UnitsSpec


@dataclass(frozen=True)
class Drift:
    """The result of inspecting one component."""

    # Whether a run would change it. True also if the changes cannot be planned.
    differs: bool
    # Messages about differences that Cistern reports but does not change.
    notes: list[str] = field(default_factory=list)
    # None if the inspection ended before the health check.
    health: list[Finding] | None = None
    # The errors with which the change would be refused.
    refusals: list[str] = field(default_factory=list)
    # The planned steps, without secrets. It may be empty although the component differs.
    differences: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class HostObservation:
    """The result of the action observe. A component is None unless it was requested."""

    facts: Facts
    cache: Drift | None = None
    backup: Drift | None = None
    node_backup: Drift | None = None
    backup_directory: DirectoryState | None = None
    node_backup_directory: DirectoryState | None = None
    pgbouncer: Drift | None = None
    exporters: Drift | None = None
    firewall: Drift | None = None
    bus: Drift | None = None
    notes: list[str] = field(default_factory=list)
    # The action adds these: the requested files that differ, and whether each component needs changes.
    differing_files: list[str] = field(default_factory=list)
    needs_changes: dict[str, bool] = field(default_factory=dict)
    # The action also adds the results of testing changed settings in redis_backup and citus_backup.
    backup_probe: list[Finding] = field(default_factory=list)
    node_backup_probe: list[Finding] = field(default_factory=list)


def observe_host(request: HostRequest) -> HostObservation:
    """Call this after any other inspection that forks, because it may leave a resolver thread running."""
    return HostObservation(
        cache=detect_unit_drift(request.cache),
        backup=detect_unit_drift(request.backup),
        node_backup=detect_unit_drift(request.node_backup),
        backup_directory=observe_directory(request.backup_directory),
        node_backup_directory=observe_directory(request.node_backup_directory),
        pgbouncer=detect_unit_drift(request.pgbouncer),
        exporters=detect_unit_drift(request.exporters, validates=True),
        firewall=detect_unit_drift(request.firewall, validates=True),
        bus=detect_unit_drift(request.bus),
        facts=facts.gather_host_facts(request.packages, request.files, request.claims),
    )


def detect_unit_drift(spec: UnitsSpec | None, validates: bool = False) -> Drift | None:
    """Compare units, their files and their users with `spec`. Conflicts and missing packages count as drift.

    With `validates`, also run the validation commands that a run would, if their programs are installed.
    """
    if spec is None:
        return None
    # Import lazily: other hosts would compile these files for nothing.
    from . import observe, validate
    from .packet_filter import find_open_bus
    from .plan import plan_unit_changes
    from .sections import keep_other_sections

    conflicts = observe.find_claim_conflicts(spec)
    if conflicts or packages.find_missing_packages(spec.packages):
        # An earlier role of the same run may create the prerequisites.
        refusals = [str(each) for each in conflicts if each.code != "HOST_PREREQUISITE_MISSING"]
        refusals += validate.list_failures(spec.checks, spec.files) if validates else []
        return Drift(differs=True, refusals=refusals)
    if spec.only_if_exists and not fs.exists(spec.only_if_exists):
        return Drift(differs=False)
    spec = keep_other_sections(observe.resolve_removals(spec))
    steps = plan_unit_changes(spec, observe.observe_units(spec))
    checks = validate.select_validation_commands(spec, steps) if validates else []
    return Drift(
        differs=bool(steps),
        health=observe.find_failed_units(spec)
        + observe.find_exposed_exporters(spec)
        + ([] if steps else find_open_bus(spec)),
        refusals=validate.list_failures(checks, spec.files),
        differences=describe_steps(steps),
    )
