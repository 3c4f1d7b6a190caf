"""What an operator is told of a filling. Pure."""

from ...host.codes import code_of, text_of

# What became of rows that are no key here now.
LEFT = {
    "others": "are keys of other nodes",
    "moved": "left, whose slots are on their way to another node (fill them again when they are there)",
    "empty": "without a value",
    "failed": "failed",
}


def line(reports):
    """Return how far a filling is, on one line."""
    now = next((report for report in reports if report["state"] == "filling"), None)
    ended = sum(report["state"] not in ("filling", "waiting") for report in reports)
    if not now:
        return (
            f"[CACHE_WARM_PROGRESS] {ended} of {len(reports)} families done" if reports else "[CACHE_WARM_START] begins"
        )
    counts = f"{now['from'] + now['read']} rows read, {now['written']} keys written, {now['kept']} were there"
    return f"[CACHE_WARM_PROGRESS] {ended} of {len(reports)} families done; {now['family']}: {counts}"


def planned(job, counts, files):
    """Return what a run would fill, a line a family."""
    return [_planned(job, job["families"][each["family"]], each, files) for each in counts if not each["why"]]


def replaced(job, counts):
    """Whether a run would write keys of a family that are there already."""
    warm = job["families"][counts["family"]]["warm"]
    return warm.get("existing") == "replace" and counts["missing"] < counts["probed"]


def _planned(job, family, counts, files):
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
    lives = f"{family['ttl']} s" if shortest == family["ttl"] else f"{shortest} to {family['ttl']} s"
    pace = f"at most {job['rate']} a second" if job["rate"] else "without a limit of their rate"
    missing = f"{counts['missing']} of the first {counts['probed']} keys are not there"
    missing += ", the others are replaced" if replaced(job, counts) else ""
    code = "[CACHE_WARM_REPLACE_FAMILY]" if replaced(job, counts) else "[CACHE_WARM_FAMILY]"
    return f"{code} fill {counts['family']} with {rows} ({missing}), which live {lives}, {pace}, from {source}"


def sentence(report):
    """Return what a family's filling came to, on one line."""
    counts = f"{report['read']} rows read, {report['written']} keys written, {report['kept']} were there"
    for key, text in LEFT.items():
        counts += f", {report[key]} {text}" if report[key] else ""
    # A family that ended early is reported under the code of the cause.
    cause = code_of(report["why"])
    code = f"[{cause}]" if cause else "[CACHE_WARM_FAMILY]"
    text = f"{code} {report['family']}: {counts}"
    if report["seconds"]:
        text += f", in {report['seconds']:.1f} s"
        done = report["written"] + report["kept"]
        text += f" ({done / report['seconds']:.0f} keys/s)" if done else ""
    if report["from"]:
        text += f", from row {report['from'] + 1} on"
    if report["wrong"]:
        text += f"; such as: {'; '.join(map(text_of, report['wrong']))}"
    words = {"full": "stopped", "warm": "left", "interrupted": "interrupted", "failed": "failed"}
    if report["state"] in words:
        text += f"; {words[report['state']]}: {text_of(report['why'])}"
    return text
