"""Messages about cache warming."""

from ...host.codes import extract_error_code, strip_error_code

# Labels for the counters of rows that were not written.
UNWRITTEN_LABELS = {
    "others": "belong to other nodes",
    "moved": "skipped in migrating slots (warm again after the migration)",
    "empty": "without a value",
    "failed": "failed",
}


def describe_progress(reports):
    """Return a one-line progress message."""
    current = next((report for report in reports if report["state"] == "filling"), None)
    ended = sum(report["state"] not in ("filling", "waiting") for report in reports)
    if not current:
        return (
            f"[CACHE_WARM_PROGRESS] {ended} of {len(reports)} key families done"
            if reports
            else "[CACHE_WARM_START] starting cache warming"
        )
    counts = (
        f"{current['from'] + current['read']} rows read, {current['written']} keys written, "
        f"{current['kept']} already present"
    )
    return (
        f"[CACHE_WARM_PROGRESS] {ended} of {len(reports)} key families done; now warming {current['family']}: {counts}"
    )


def describe_plan(job, counts, files):
    """Return a check mode message for each cache key family that would be warmed."""
    return [
        _describe_planned_warming(job, job["families"][each["family"]], each, files)
        for each in counts
        if not each["why"]
    ]


def would_replace_keys(job, counts):
    """Return whether warming would overwrite existing keys of a cache key family."""
    warm = job["families"][counts["family"]]["warm"]
    return warm.get("existing") == "replace" and counts["missing"] < counts["probed"]


def _describe_planned_warming(job, family, counts, files):
    warm = family["warm"]
    if warm.get("sql"):
        database = job["database"]
        source = (
            f"{database['host']} port {database['port']}, database {database['name']}: {' '.join(warm['sql'].split())}"
        )
    else:
        source = files.get(counts["family"], warm["path"])
    rows = f"{'' if counts['certain'] else 'about '}{counts['rows']} rows"
    shortest = family["ttl"] - family["ttl"] * family["jitter"] // 100
    ttl_range = f"{family['ttl']} s" if shortest == family["ttl"] else f"{shortest} to {family['ttl']} s"
    pace = f"at most {job['rate']} keys/s" if job["rate"] else "no rate limit"
    missing = f"{counts['missing']} of the first {counts['probed']} keys are missing"
    missing += ", existing keys are replaced" if would_replace_keys(job, counts) else ""
    code = "[CACHE_WARM_REPLACE_FAMILY]" if would_replace_keys(job, counts) else "[CACHE_WARM_FAMILY]"
    return f"{code} warm {counts['family']} with {rows} ({missing}), TTL {ttl_range}, {pace}, from {source}"


def describe_result(report):
    """Return a one-line summary of the warming result for a cache key family."""
    counts = f"{report['read']} rows read, {report['written']} keys written, {report['kept']} already present"
    for key, text in UNWRITTEN_LABELS.items():
        counts += f", {report[key]} {text}" if report[key] else ""
    # A family that ended early is reported under the code of the cause.
    cause = extract_error_code(report["why"])
    code = f"[{cause}]" if cause else "[CACHE_WARM_FAMILY]"
    text = f"{code} {report['family']}: {counts}"
    if report["seconds"]:
        text += f", in {report['seconds']:.1f} s"
        done = report["written"] + report["kept"]
        text += f" ({done / report['seconds']:.0f} keys/s)" if done else ""
    if report["from"]:
        text += f", resumed at row {report['from'] + 1}"
    if report["wrong"]:
        text += f"; examples: {'; '.join(map(strip_error_code, report['wrong']))}"
    outcomes = {"full": "stopped", "warm": "skipped", "interrupted": "interrupted", "failed": "failed"}
    if report["state"] in outcomes:
        text += f"; {outcomes[report['state']]}: {strip_error_code(report['why'])}"
    return text
