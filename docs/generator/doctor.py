"""Generate the tables of the doctor's findings from their definitions."""

from generator.markdown import format_table
from generator.sources import load_yaml

SOURCE = "plugins/plugin_utils/doctor/data/findings.yml"


def load_findings():
    return load_yaml(SOURCE)["__doctor_findings"]


def render_findings():
    topics = {}
    for code, each in load_findings().items():
        severity = each["severity"] + "; warning on a replica" * each.get("warning_on_replica", False)
        row = (f"`{code}`", severity, "yes" * each.get("fails_run", False), each["means"])
        topics.setdefault(each["topic"], []).append(row)
    header = ("Code", "Severity", "Fails a run", "Meaning")
    return "\n# Findings\n" + "".join(
        f"\n## {topic}\n\n{format_table(header, *rows)}" for topic, rows in topics.items()
    )
