"""Format drill results for the terminal and for docs/concepts/reliability.md."""

import dataclasses
import datetime
import importlib.metadata
import os
import re

import instances
from event import NO_GAP, Event

PAGE = instances.ROOT / "docs/concepts/reliability.md"
BEGIN, END = "<!-- written by `make drill`: {} -->\n", "<!-- end of what `make drill` writes -->"
# Stalls of the test machine that are shorter than this are not reported.
MIN_STALL_SECONDS = 0.05


@dataclasses.dataclass
class EventResult:
    """The measurements of one event.

    `gap` is the longest write downtime in seconds, excluding stalls of the test machine. `timeout` is the failure
    detection time in seconds. `problems` are failures other than exceeded limits.
    """

    event: Event
    result: object
    gap: float
    timeout: float
    details: str = ""
    problems: list = dataclasses.field(default_factory=list)
    head = ("Event", "Acknowledged writes lost", "Longest write gap", "Longest read gap")

    def failures(self):
        """Return the reasons why the event failed; an empty list means that it passed."""
        reasons, limit = list(self.problems), self.event.gap_limit(self.timeout)
        lost = self.result.missing or []
        if self.event.lost is not None and len(lost) > self.event.lost:
            reasons.append(f"{len(lost)} acknowledged writes were lost")
        if limit is not None and self.gap > limit:
            reasons.append(f"writes were unavailable for {self.gap:.1f} s")
        # Writes after the gap were acknowledged by the new primary and must not be lost.
        recovered_at = self.result.began + self.result.gap_began + self.result.longest_write_gap
        late = [write for write in lost if write.at >= recovered_at]
        if self.gap > NO_GAP and late:
            reasons.append(f"{len(late)} lost writes were acknowledged after the fault")
        return reasons

    def limits(self):
        limit = self.event.gap_limit(self.timeout)
        lost = "loss not limited" if self.event.lost is None else f"{self.event.lost} lost"
        if limit is None:
            return f"{lost}, next run completes"
        return f"{lost}, gap up to {limit:g} s"

    def row(self):
        result = self.result
        lost = "unknown" if result.missing is None else len(result.missing)
        return [
            self.event.title,
            f"{lost} of {result.acknowledged}",
            f"{self.gap:.2f} s",
            f"{result.longest_read_gap:.2f} s",
            self.limits(),
            "**failed**" if self.failures() else "passed",
        ]

    def note(self):
        """Return one line of details that the table row omits, or an empty string."""
        parts = [self.details] if self.details else []
        seen = self.result.longest_write_gap
        if seen > self.gap + MIN_STALL_SECONDS:
            parts.append(f"the write gap was {seen:.2f} s including stalls of the test machine")
        if self.result.missing:
            # Measure from the last successful write, which is the clients' best estimate of when the fault began.
            stopped = self.result.began + self.result.gap_began
            ages = [stopped - write.at for write in self.result.missing]
            parts.append(
                f"the lost writes were acknowledged {max(ages):.2f} to {min(ages):.2f} s before writes stopped"
            )
        if self.result.reads_wrong:
            parts.append(f"{self.result.reads_wrong} of {self.result.reads} reads did not see an acknowledged write")
        parts += [f"failed: {first_line(reason)}" for reason in self.failures()]
        return "; ".join(parts)


class TransitionResult(EventResult):
    """The measurements of a change during which no request may fail. `details` is the number of playbook runs."""

    head = ("Change", "Playbook runs", "Failed requests", "Longest write gap")

    def failed(self):
        return sum(each["count"] for each in self.result.errors.values())

    def failures(self):
        times = [each[end] for each in self.result.errors.values() for end in ("first", "last")]
        if not times or max(times) - min(times) < self.event.error_seconds:
            return super().failures()
        errors = ", ".join(f"{kind} {each['count']}" for kind, each in self.result.errors.items())
        return [*super().failures(), f"{self.failed()} requests failed ({errors})"]

    def row(self):
        requests = self.result.acknowledged + self.result.reads + self.failed()
        title, *_others, verdict = super().row()
        return [title, self.details, f"{self.failed()} of {requests}", f"{self.gap:.2f} s", verdict]

    def note(self):
        return dataclasses.replace(self, details="").note() if self.details else super().note()


def first_line(text):
    """Return the first non-empty line of an error, shortened for the page."""
    return next((line.strip() for line in text.splitlines() if line.strip()), "")[:200]


def format_markdown(results, settings):
    """Return one generated section of docs/concepts/reliability.md."""
    with open("/proc/meminfo", encoding="utf-8") as file:
        memory = int(re.search(r"MemTotal:\s+(\d+)", file.read()).group(1)) / 1024**2
    head = results[0].head
    # A row ends with the limits and the result, which only the terminal shows. The notes list any failure.
    lines = ["| " + " | ".join(row[: len(head)]) + " |" for row in (head, *(each.row() for each in results))]
    lines.insert(1, "|---|" + "---:|" * (len(head) - 1))
    notes = [f"* {each.event.title}: {each.note()}." for each in results if each.note()]
    server = f"{settings.get('flavor', 'redis').title()} {settings['redis']}"
    in_effect = ", ".join(f"`{name} {value}`" for name, value in settings.items() if name not in ("redis", "flavor"))
    date = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%d")
    lines += [
        "",
        *([*notes, ""] if notes else []),
        f"Measured on {date}, with the controller, clients and hosts on one machine ({os.cpu_count()} cores, "
        f"{memory:.0f} GB); {server}, redis-py {importlib.metadata.version('redis')}, "
        f"ansible-core {importlib.metadata.version('ansible-core')}.",
        f"Settings: {in_effect}.",
    ]
    return "\n".join(lines) + "\n"


def write_page(name, results, settings):
    """Replace the table of the drill `name` in docs/concepts/reliability.md."""
    replace_section(name, format_markdown(results, settings))


def replace_section(name: str, text: str) -> None:
    before, begin, rest = PAGE.read_text(encoding="utf-8").partition(BEGIN.format(name))
    PAGE.write_text(before + begin + text + END + rest.partition(END)[2], encoding="utf-8")


def print_table(results):
    rows = [each.row() for each in results]
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
    print()
    for row in rows:
        print("  ".join(text.ljust(width) for text, width in zip(row, widths, strict=True)).rstrip())
