"""Compare the files that Redis would load with all data files of its machine, and select the copy that loses least.

Runs, planned restarts and the doctor all use survey_files().
"""

from __future__ import annotations

import math
import os
import re
import time
from dataclasses import dataclass, field, replace

from ..host import fs, logs
from ..host.findings import Finding
from ..host.quoting import quote_shell
from ..host.startup import Need, advise_access
from . import aof, copies, data_files, flavors
from .aof import Aof
from .copies import Comparison, Verdict
from .data_files import DataFiles, Segment, Settings

LOG_BYTES = 32 << 10
# Log messages after which the files may not load. After a short write, Redis 7.0 to 8.0 leave zero bytes in the AOF.
_SUSPICIOUS = re.compile(
    "reading the append only file|writing to the AOF|AOF write error|Short read or OOM|Internal error in RDB reading"
    "|Wrong RDB checksum|Wrong signature"
)
_FAILED_WRITE = re.compile("writing to the AOF|AOF write error")
_SOUND = re.compile("eady to accept connections|AOF rewrite finished successfully")
_SNAPSHOT_HAS_MORE = (Verdict.NEWER, Verdict.HAS_OTHER_WRITES)
_VERDICTS = {
    Verdict.OLDER: "It is older than the AOF's last rewrite, so the AOF has all of its writes.",
    Verdict.SAME: "It has the same keys and values as the intact part of the AOF.",
    Verdict.NEWER: "It was saved or put in place after the last write to the remaining AOF.",
    Verdict.HAS_OTHER_WRITES: "It has writes that the intact part of the AOF lacks, and the AOF may have later ones.",
    Verdict.EXPLAINED: "No write was found that only the snapshot has, but Cistern cannot know whether it has later "
    "values of the keys that the AOF writes.",
    Verdict.UNKNOWN: "Cistern cannot know which copy lacks less, because no temporary server could load them. That "
    "needs twice their size in free memory and temporary disk space, and no custom module.",
}


@dataclass(frozen=True)
class Survey:
    """The result of survey_files(). Without a `problem`, a plain start loads the newest intact copy."""

    problem: Finding | None = None
    # What each copy lacks, as sentences, or "" if the selected one lacks nothing. A loss needs a confirmation.
    loss: str = ""
    # The other choice, as a sentence.
    alternative: str = ""
    # Whether only the operator can make the files usable.
    is_blocked: bool = False
    # Whether it is unknown which copy is better. A start then uses the AOF, and keeps a copy of all files.
    is_ambiguous: bool = False
    # The repair: the files to move aside, and the content of the AOF that replaces them.
    unusable: list[str] = field(default_factory=list)
    segments: list[Segment] = field(default_factory=list)
    # What the server loads after the repair, or None if the repair leaves that unchanged.
    data: DataFiles | None = None


def survey_files(settings: Settings, log: str = "", unit: str = "", limit: float = math.inf) -> Survey:
    """Survey the data files of a stopped server. `log` is the end of its log, and `unit` its systemd unit.

    Call check_mount() first. Files above `limit` bytes are read completely only if a quick check finds a problem.
    """
    try:
        found = _compare_copies(select_format(settings), log, unit, limit)
        if found.problem and any(
            each.st_size > limit for files in data_files.list_files(settings) for each in files.values()
        ):
            return survey_files(settings, log, unit)
        cluster_config = _find_damaged_cluster_config(settings)
    except PermissionError as error:
        attributes, remedy = advise_access(flavors.USER, Need(error.filename))
        problem = f"the user {flavors.USER} cannot use {error.filename}{attributes}"
        return Survey(
            Finding("REDIS_DATA_INACCESSIBLE", problem, remedy, values={"path": error.filename}), is_blocked=True
        )
    if cluster_config:
        problem = f"{cluster_config} is incomplete, so the node has lost its ID and must join the cluster again"
        damage = found.problem or Finding("REDIS_DATA_CORRUPT", problem)
        return replace(found, problem=damage, unusable=[*found.unusable, cluster_config])
    if not found.problem and (selected := select_format(settings)).get("appendonly") != settings.get("appendonly"):
        path = data_files.get_path(settings, "appenddirname" if data_files.uses_aof(selected) else "dbfilename")
        problem = f"the data is in {path}, which Redis ignores with appendonly {settings.get('appendonly')}"
        return Survey(Finding("REDIS_DATA_IGNORED", problem))
    return found


def select_format(settings: Settings) -> dict[str, str]:
    """Return the settings with the value of appendonly that loads the newer files.

    redis.conf can be wrong after CONFIG SET or a manual edit.
    """
    saved, appended = map(_get_last_write, data_files.list_files(settings))
    with_aof = {**settings, "appendonly": "yes"}
    if appended > saved and (
        settings == with_aof or data_files.inspect_rdb_and_aof_files(with_aof, count_keys=True).has_data
    ):
        return with_aof
    return {**settings, "appendonly": "no"} if saved and not appended else {**settings}


def read_log(path: str) -> str:
    return logs.read_file_tail(path, LOG_BYTES, flavors.USER) if path else ""


def is_suspicious(log: str) -> bool:
    """Whether a log reports a failed write or load since the last successful start or AOF rewrite."""
    return bool(_SUSPICIOUS.search(_SOUND.split(log)[-1]))


def _get_last_write(files: dict[str, os.stat_result]) -> float:
    return max((found.st_mtime for found in files.values()), default=0)


def _compare_copies(settings: Settings, log: str, unit: str, limit: float) -> Survey:
    rdb_files, aof_files = data_files.list_files(settings)
    dump = data_files.get_path(settings, "dbfilename")
    if not data_files.uses_aof(settings) and (not rdb_files or aof.find_rdb_end(settings, dump, limit)):
        # Redis parses the manifest even with appendonly off.
        if aof.read_manifest(settings) != []:
            return Survey()
        return Survey(Finding("REDIS_DATA_CORRUPT", "the manifest of an unused AOF is invalid"), unusable=[*aof_files])
    intact = aof.read(settings, limit)
    if not data_files.uses_aof(settings):
        intact = replace(
            intact, defects=[f"{dump} is damaged"], lacks=[*intact.lacks, "the writes since it was in use"]
        )
    elif intact.has_gaps and not _FAILED_WRITE.search(log):
        intact = replace(intact, lacks=[*intact.lacks, "any writes that the zero bytes have replaced"])
    if intact.ends_in_transaction:
        # Redis 7.0 removes only an unfinished command. Later writes then belong to the transaction, and never load.
        intact = replace(intact, defects=[*intact.defects, "the AOF ends within a transaction"])
    has_snapshot = rdb_files and data_files.uses_aof(settings) and aof.find_rdb_end(settings, dump, limit)
    # An empty snapshot matters only as the result of deletions behind the damage.
    is_relevant = has_snapshot and (intact.ends_early or not data_files.read_header(settings, dump).is_empty)
    found = copies.compare(settings, intact, log, limit) if is_relevant else None
    if found and intact.is_cut and not intact.lacks and found.verdict in _SNAPSHOT_HAS_MORE:
        intact = replace(intact, defects=intact.defects or ["the AOF is cut off"], lacks=["the writes after the cut"])
    if intact.defects:
        return _plan_repair(settings, intact, found, unit)
    if not found:
        return Survey()
    if found.verdict in _SNAPSHOT_HAS_MORE or (found.verdict is Verdict.UNKNOWN and found.may_be_later):
        return _describe_ignored_snapshot(settings, found, unit)
    # The next save would replace a snapshot that may have writes from behind the cut.
    return Survey(is_ambiguous=intact.is_cut and found.verdict in (Verdict.EXPLAINED, Verdict.UNKNOWN))


def _plan_repair(settings: Settings, intact: Aof, found: Comparison | None, unit: str) -> Survey:
    """Select the copy that replaces an AOF with defects. `found` is None without a usable snapshot."""
    rdb_files, aof_files = data_files.list_files(settings)
    dump = data_files.get_path(settings, "dbfilename")
    survey = Survey(
        Finding("REDIS_DATA_CORRUPT", f"Redis cannot load all of its data: {'; '.join(intact.defects)}"),
        alternative="To use other files, put them in place and rerun. See docs/recovery/redis-data-files.md.",
        unusable=[*aof_files, *([] if found else rdb_files)],
    )
    lacks = ["all data from before its last rewrite"] * intact.has_lost_base + intact.lacks
    of_aof = f"The AOF lacks {', and '.join(lacks)}." if lacks else "The AOF has no damaged command."
    if found and _prefers_snapshot(intact, found):
        segments = [Segment(dump, 0, rdb_files[dump].st_size)]
        loss = f"{of_aof} {_describe_snapshot(dump, found)} A confirmed run uses the snapshot."
        survey = replace(survey, loss=loss, segments=segments, data=data_files.inspect_segments(settings, segments))
        return _offer_other_copy(survey, "the AOF", dump, unit) if intact.segments else survey
    survey = replace(survey, segments=intact.segments, data=data_files.inspect_segments(settings, intact.segments))
    if not found:
        loss = f"{of_aof} There is no intact snapshot with data." if lacks else ""
        return replace(
            survey, loss=loss if intact.segments else "No intact copy remains, so the server would start empty."
        )
    if not lacks and found.verdict not in _SNAPSHOT_HAS_MORE:
        return survey
    survey = replace(survey, loss=f"{of_aof} {_describe_snapshot(dump, found)} A confirmed run uses the AOF.")
    return _offer_other_copy(survey, "the snapshot", _get_aof_entry(settings), unit)


def _prefers_snapshot(intact: Aof, found: Comparison) -> bool:
    if found.verdict is Verdict.HAS_OTHER_WRITES:
        # An AOF that continues to its last write has everything after the snapshot, apart from its gaps.
        return (
            intact.has_lost_base or intact.ends_early or (intact.is_cut and not intact.has_gaps) or not intact.commands
        )
    if found.verdict is Verdict.UNKNOWN:
        return found.is_later or not intact.commands
    return found.verdict is Verdict.NEWER


def _describe_snapshot(dump: str, found: Comparison) -> str:
    created = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(min(max(0, found.created), 1 << 33)))
    return f"{dump} lacks any write after {created}. {_VERDICTS[found.verdict]}"


def _describe_ignored_snapshot(settings: Settings, found: Comparison, unit: str) -> Survey:
    dump = data_files.get_path(settings, "dbfilename")
    claim = "may have" if found.verdict is Verdict.UNKNOWN else "has"
    survey = Survey(
        Finding("REDIS_DATA_IGNORED", f"{dump} {claim} other data than the AOF, but Redis would load only the AOF"),
        loss=f"{_describe_snapshot(dump, found)} A confirmed run uses the AOF, which gives up the snapshot's data.",
        is_ambiguous=True,
    )
    return _offer_other_copy(survey, "the snapshot", _get_aof_entry(settings), unit)


def _get_aof_entry(settings: Settings) -> str:
    """Return the path of a single-file AOF, or else of the AOF's directory."""
    single = data_files.get_path(settings, "appendfilename")
    return single if single in data_files.list_files(settings)[1] else data_files.get_path(settings, "appenddirname")


def _offer_other_copy(survey: Survey, name: str, selected: str, unit: str) -> Survey:
    """Add the command that makes the other copy the only one, by renaming the path `selected`."""
    move = quote_shell(
        "runuser", "-u", flavors.USER, "--", "mv", "--backup=numbered", "-T", selected, f"{selected}.unused"
    )
    # systemd keeps restarting a server that has failed.
    command = f"{quote_shell('systemctl', 'stop', unit)} && {move}" if unit else move
    return replace(survey, alternative=f"To use {name} instead, run `{command}` as root on that host, and rerun.")


def _find_damaged_cluster_config(settings: Settings) -> str:
    """Return the path of a nodes.conf that is incomplete, or "". Redis takes an empty one for a missing one."""
    path = os.path.join(data_files.get_path(settings), settings.get("cluster-config-file") or "nodes.conf")
    if settings.get("cluster-enabled") != "yes" or not fs.exists(path):
        return ""
    with data_files.open_file(settings, path, "r+b") as file:
        text = file.read(1 << 24)
    # clusterSaveConfig() in src/cluster.c writes the line `vars` last.
    is_complete = b"myself" in text and re.search(rb"\nvars currentEpoch \d+ lastVoteEpoch \d+\s*$", text)
    return path if text and not is_complete else ""
