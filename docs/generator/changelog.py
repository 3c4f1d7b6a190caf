"""Generate CHANGELOG.md from the unreleased fragments and the past releases."""

import textwrap

from generator.markdown import HEADER
from generator.sources import ROOT, load_yaml

ABOUT = """# Changelog

The format follows [Keep a Changelog](https://keepachangelog.com/en/1.1.0/).
Each entry describes one change that affects operators.
"""


def render_changelog():
    text = HEADER.format("changelogs/") + ABOUT + render_unreleased()
    # antsibull-changelog creates this file at the first release.
    releases = ROOT / "changelogs/releases.md"
    written = releases.read_text(encoding="utf-8") if releases.exists() else ""
    return text + ("\n<a id=" + written.partition("\n<a id=")[2] if written else "")


def render_unreleased():
    fragments = [load_yaml(path) for path in sorted(ROOT.glob("changelogs/fragments/*.yml"))]
    text = "\n## [Unreleased]\n" if fragments else ""
    for name, title in load_yaml("changelogs/config.yaml")["sections"]:
        entries = [entry for fragment in fragments for entry in fragment.get(name, [])]
        if entries:
            text += f"\n### {title}\n\n" + "".join(map(_format_entry, entries))
    return text


def _format_entry(entry):
    words = entry.replace("``", "`")
    return textwrap.fill(words, 140, subsequent_indent="  ", initial_indent="* ", break_on_hyphens=False) + "\n"
