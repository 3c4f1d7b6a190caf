"""Run one phase of a major upgrade on one node. A failure is returned, so that the play can roll back all nodes."""

from __future__ import annotations

import contextlib
import glob
import time
from collections.abc import Callable

from ...host import fs
from ...host.errors import Failed, Refused
from ...host.findings import Finding, Severity, format_all
from ...host.interruption import require_active_run
from ...host.lock import hold_machine_lock
from ...host.programs import JobResult
from ...host.quoting import quote_shell
from .. import errors
from ..server.apply import FAILURES as SERVER_FAILURES
from . import checks, plan, undo
from .node import Upgrade, find_upgrade
from .observe import observe_upgrade
from .rehearsal import rehearse, rehearse_standby
from .spec import UpgradeResult, UpgradeSpec

FAILURES = (*SERVER_FAILURES, Failed)
# These lead back to a cluster that serves clients, so they continue after the run has ended.
UNINTERRUPTED = ("roll_back", "roll_back_standby")


def run_phase(spec: UpgradeSpec, check_mode: bool, begin_changes: Callable[[], None]) -> UpgradeResult:
    """Run the requested phase. Check mode supports only the rehearsal."""
    if not (node := find_upgrade(spec)):
        return UpgradeResult()
    if check_mode:
        return run_rehearsal(node, check_mode)
    begin_changes()
    if spec.phase == "follow_up":
        # An interrupted run may wait for the same copy for hours, so this phase takes no lock.
        return apply_phase(node)
    # The module of an interrupted run may still wait for a program.
    node.runner.stop_all()
    with hold_machine_lock(f"citus-upgrade-{spec.node.cluster}"):
        node = find_upgrade(spec) or node
        return run_rehearsal(node, check_mode) if spec.phase == "rehearse" else apply_phase(node)


def apply_phase(node: Upgrade) -> UpgradeResult:
    phase, done, problems = node.spec.phase, [], []
    for step in plan.plan_phase(phase, node.journal, node.is_begun):
        if phase not in UNINTERRUPTED:
            require_active_run()
        done.append(str(step))
        try:
            with node.watch() if step.is_watched else contextlib.nullcontext():
                step.apply(node)
        except FAILURES as error:
            problems = [each.about(f"Failed to {step.describe()}") for each in _list_causes(error)]
            break
    notes = [*node.notes, *(_describe_kept_data(node) if phase == "end" else [])]
    return UpgradeResult(bool(done), done, format_all(notes), problems, node.journal.is_primary)


def run_rehearsal(node: Upgrade, check_mode: bool) -> UpgradeResult:
    """Return all problems of a node that serves clients, and otherwise the expected outage."""
    try:
        if node.journal.is_undo:
            found = [] if node.is_begun else [*undo.find_problems(node, check_mode)]
            return UpgradeResult(problems=found, is_primary=node.journal.is_primary)
        state = observe_upgrade(node)
    except FAILURES as error:
        return UpgradeResult(problems=_list_causes(error))
    problems, seconds = [*checks.find_problems(node.spec, state, time.time())], None
    if not check_mode and {each.code for each in problems}.isdisjoint(checks.PREVENT_REHEARSAL):
        try:
            with node.watch(is_serving=True):
                if state.is_primary:
                    seconds = rehearse(node)
                else:
                    rehearse_standby(node)
        except FAILURES as error:
            problem = f"the rehearsal with PostgreSQL {node.spec.node.version} failed: {errors.format_error(error)}"
            remedy = "Correct the object or the setting that the error names, or install a later minor release"
            problems.append(Finding("CITUS_UPGRADE_REHEARSAL_FAILED", problem, remedy))
    if not state.is_primary:
        return UpgradeResult(problems=problems, is_primary=False)
    if node.backups and not check_mode:
        try:
            # Otherwise, the restore point would fail during the outage.
            node.backups.run_backup_operation("check", JobResult)
        except FAILURES as error:
            problems += _list_causes(error)
    steps = [f"[CITUS_UPGRADE_REHEARSE] upgrade a copy of the schema to PostgreSQL {node.spec.node.version}"]
    notes = format_all(checks.describe_outlook(node.spec, state, seconds))
    return UpgradeResult(True, steps, notes, problems, is_primary=True)


def _list_causes(error: Exception) -> list[Finding]:
    return [*error.args] if isinstance(error, Refused) and errors.has_finding(error) else [errors.describe_error(error)]


def _describe_kept_data(node: Upgrade) -> list[Finding]:
    prefix, version = glob.escape(node.journal.old_data_dir), node.journal.old_version
    of_restores = [*fs.glob(f"{prefix}.before-[0-9]*T*Z"), *fs.glob(f"{prefix}.restore")]
    copies = [path for path in of_restores if fs.read_text_or_empty(f"{path}/PG_VERSION").strip() == version]
    undone = [*fs.glob(f"{prefix}.undone-*"), *fs.glob(f"{glob.escape(node.old_config_dir)}.undone-*")]
    paths = quote_shell(*(undone if node.journal.is_undo else [node.kept_data_dir, node.old_config_dir]), *copies)
    state = "can no longer be used" if node.journal.uses_links else "is kept"
    remedy = (
        f"To delete it, run `rm -r {paths}`. Unless another cluster needs it, remove the package postgresql-{version}"
    )
    text = f"the data of PostgreSQL {version} {state}"
    return [Finding("CITUS_UPGRADE_OLD_DATA", text, remedy, severity=Severity.NOTE)]
