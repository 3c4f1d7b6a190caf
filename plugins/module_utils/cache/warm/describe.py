"""Messages about cache warming."""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

from ...host.findings import Finding
from .spec import Estimate, Job, Report

OUTCOMES = {"full": "stopped", "warm": "skipped", "interrupted": "interrupted", "failed": "failed"}


def describe_progress(reports: Sequence[Report]) -> str:
    """Return a one-line progress message."""
    if not reports:
        return "[CACHE_WARM_START] starting cache warming"
    ended = sum(report.state not in ("filling", "waiting") for report in reports)
    text = f"[CACHE_WARM_PROGRESS] {ended} of {len(reports)} key families done"
    if current := next((report for report in reports if report.state == "filling"), None):
        text += f"; now warming {current.family}: {_format_counts(current, current.resumed_at)}"
    return text


def _format_counts(report: Report, earlier_rows: int = 0) -> str:
    written = f"{report.written} keys written" + (f", {report.renewed} renewed" if report.renewed else "")
    return f"{earlier_rows + report.read} rows read, {written}, {report.kept} already present"


def describe_plan(job: Job, estimates: Iterable[Estimate]) -> list[str]:
    """Return a check mode message for each cache key family that would be warmed."""
    return [_describe_planned_warming(job, each) for each in estimates if not each.error]


def would_replace_keys(job: Job, estimate: Estimate) -> bool:
    """Return whether warming would overwrite existing keys of a cache key family."""
    return job.families[estimate.family].replaces_existing_keys and estimate.missing < estimate.probed


def _describe_source(job: Job, name: str) -> str:
    warm, database = job.families[name].warm, job.database
    if warm and warm.sql and database:
        return f"{database.host} port {database.port}, database {database.name}: {' '.join(warm.sql.split())}"
    return warm.file if warm and warm.file else job.get_data_file(name)


def _describe_planned_warming(job: Job, estimate: Estimate) -> str:
    family, source = job.families[estimate.family], _describe_source(job, estimate.family)
    rows = f"{'' if estimate.certain else 'about '}{estimate.rows} rows"
    shortest = math.ceil(family.shortest_ttl)
    ttl_range = f"{family.ttl} s" if shortest == family.ttl else f"{shortest} to {family.ttl} s"
    pace = f"at most {job.rate} keys/s" if job.rate else "no rate limit"
    missing = f"{estimate.missing} of the first {estimate.probed} keys are missing"
    missing += ", existing keys are replaced" if would_replace_keys(job, estimate) else ""
    code = "[CACHE_WARM_REPLACE_FAMILY]" if would_replace_keys(job, estimate) else "[CACHE_WARM_FAMILY]"
    return f"{code} warm {estimate.family} with {rows} ({missing}), TTL {ttl_range}, {pace}, from {source}"


def describe_result(report: Report) -> str:
    """Return a one-line summary of the warming result for a cache key family."""
    unwritten = {
        "belong to other nodes": report.others,
        "skipped in migrating slots (warm again after the migration)": report.moved,
        "deleted during the run and not written again": report.invalidated,
        "without a value": report.empty,
        "failed": report.failed,
    }
    text = _format_counts(report) + "".join(f", {count} {label}" for label, count in unwritten.items() if count)
    if report.seconds:
        text += f", in {report.seconds:.1f} s"
        text += f" ({report.processed / report.seconds:.0f} keys/s)" if report.processed else ""
    if report.resumed_at:
        text += f", resumed at row {report.resumed_at + 1}"
    if report.errors:
        text += f"; examples: {'; '.join(error.text for error in report.errors)}"
    if not report.reason:
        return f"[CACHE_WARM_FAMILY] {report.family}: {text}"
    # A family that ended early is reported under the code of the cause.
    return f"[{report.reason.code}] {report.family}: {text}; {OUTCOMES[report.state]}: {report.reason.text}"


def describe_evictions(count: int) -> str:
    return str(
        Finding(
            "CACHE_WARM_KEYS_EVICTED",
            f"the server evicted {count} keys during warming",
            "Raise maxmemory, or warm fewer keys",
        )
    )
