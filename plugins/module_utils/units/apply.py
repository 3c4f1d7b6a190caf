"""Observe, plan, validate, apply and verify the changes of auxiliary units."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from dataclasses import dataclass, field

from ..host import files, fs, lock, packages, safety
from ..host.findings import Finding
from ..host.interruption import require_active_run
from ..host.steps import WriteFile, apply_steps, require_convergence
from . import listeners, observe, validate
from .packet_filter import find_open_bus
from .plan import plan_unit_changes, summarize_steps
from .sections import keep_other_sections
from .spec import UnitsSpec


@dataclass(frozen=True)
class UnitsResult:
    """The result of the module systemd_units, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    diff: list[files.Diff] = field(default_factory=list)
    health: list[Finding] | None = None
    refused: list[str] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)
    versions_unknown_reason: str = ""


def converge(
    spec: UnitsSpec,
    check_mode: bool,
    begin_changes: Callable[[], None],
    run_trial: Callable[[UnitsSpec], None] = lambda _spec: None,
) -> UnitsResult:
    """Bring the units to the desired state. Raises Refused before any change, or RuntimeError after one.

    `run_trial` may refuse the new files. It is called only if there are changes, and not in check mode.
    """
    missing = packages.find_missing_packages(spec.packages)
    result = UnitsResult(
        refused=[*map(str, observe.find_claim_conflicts(spec))],
        missing=missing,
        versions_unknown_reason=packages.explain_unknown_package_versions(missing),
    )
    is_unmanaged = spec.only_if_exists and not fs.exists(spec.only_if_exists)
    if result.refused or is_unmanaged or (spec.requires_packages and missing):
        return result if check_mode else dataclasses.replace(result, health=find_open_bus(spec) or None)
    spec = observe.resolve_removals(spec)
    merged = keep_other_sections(spec)
    state = observe.observe_units(merged)
    if check_mode or not plan_unit_changes(merged, state):
        return _apply(merged, state, result, check_mode, begin_changes, run_trial)
    with lock.hold_machine_lock("units"):
        merged = keep_other_sections(spec)
        return _apply(merged, observe.observe_units(merged), result, check_mode, begin_changes, run_trial)


def _apply(
    spec: UnitsSpec,
    state: observe.UnitsState,
    result: UnitsResult,
    check_mode: bool,
    begin_changes: Callable[[], None],
    run_trial: Callable[[UnitsSpec], None] = lambda _spec: None,
) -> UnitsResult:
    steps = plan_unit_changes(spec, state)
    safety.refuse_unconfirmed_risks(steps, spec, state)
    if steps and spec.proxy_listeners:
        listeners.refuse_closing_ports(spec.proxy_listeners, spec)
    health = observe.find_failed_units(spec)
    validate.validate_files_before_install(validate.select_validation_commands(spec, steps), spec.files, check_mode)
    if steps and not check_mode:
        run_trial(spec)
        require_active_run()
        begin_changes()
        apply_steps(steps, spec, (OSError, RuntimeError, KeyError))
        loaded = _select_verifiable(spec)
        require_convergence(plan_unit_changes(loaded, observe.observe_units(loaded)))
    health += [] if steps and check_mode else find_open_bus(spec)
    public = [step.file for step in steps if isinstance(step, WriteFile) and step.file.secret_content is None]
    # The operator's own files may contain secrets.
    before = {**state.files, **dict.fromkeys(state.backup_paths)}
    return dataclasses.replace(
        result,
        changed=bool(steps),
        steps=summarize_steps(steps),
        diff=[files.build_file_diff(file, before[file.path]) for file in public],
        health=health + observe.find_exposed_exporters(spec),
    )


def _select_verifiable(spec: UnitsSpec) -> UnitsSpec:
    """Omit the recreated files, and each `check_command`, because newly loaded state may still await confirmation."""
    units = [
        dataclasses.replace(unit, files=[path for path in unit.files if path not in spec.recreated], check_command=[])
        for unit in spec.units
    ]
    return dataclasses.replace(
        spec, files=[each for each in spec.files if each.path not in spec.recreated], units=units
    )
