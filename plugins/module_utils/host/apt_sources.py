"""Read the repositories that a host lists, and write Cistern's entries without a conflict.

Every APT command fails if one repository and suite is listed with two values of Signed-By. APT identifies a repository
without its scheme and credentials (URItoFileName in apt-pkg/contrib/strutl.cc). sources.list(5) describes the formats.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Annotated

from . import fs
from .files import HEADER_MARKER
from .findings import Finding
from .records import NOT_SECRET

DIRECTORY = "/etc/apt"
_FALSE = ("no", "false", "without", "off", "disable", "0")


@dataclass(frozen=True)
class Source:
    """A repository. The module apt_candidates documents the fields."""

    name: str
    uri: str
    suite: str
    components: list[str]
    key_path: Annotated[str, NOT_SECRET]
    key: Annotated[str, NOT_SECRET] = ""
    key_content: Annotated[str, NOT_SECRET] = ""
    key_url: Annotated[str, NOT_SECRET] = ""
    fingerprints: list[str] = field(default_factory=list)
    variable: str = ""
    only_packages: str = ""


@dataclass(frozen=True)
class Entry:
    """A repository and suite that the file `path` lists. An entry only for source packages has no components."""

    path: str
    # The URI without its scheme, credentials and final slash.
    location: str
    suite: str
    components: list[str]


def locate(uri: str) -> str:
    """Return the `location` of an Entry with this URI."""
    return re.sub(r"^[\w+.-]+:(//([^/]*@)?)?", "", uri).rstrip("/")


def list_entries() -> list[Entry]:
    """Return the host's enabled entries. APT's own listing would fail if two of them conflict."""
    paths = [f"{DIRECTORY}/sources.list", *sorted(fs.glob(f"{DIRECTORY}/sources.list.d/*"))]
    entries: list[Entry] = []
    for path in paths:
        if re.search(r"/[\w-][\w.:-]*\.(list|sources)$", path):
            entries += (_parse_lines if path.endswith(".list") else _parse_stanzas)(path, fs.read_text_or_empty(path))
    return entries


def _parse_lines(path: str, text: str) -> Iterator[Entry]:
    for line in text.splitlines():
        words = re.sub(r"\[.*?\]", " ", line.partition("#")[0]).replace('"', "").split()
        if len(words) >= 3:
            yield Entry(path, locate(words[1]), words[2], words[3:] if words[0] == "deb" else [])


def _parse_stanzas(path: str, text: str) -> Iterator[Entry]:
    for stanza in re.split(r"\n\n+", re.sub(r"(?m)^#.*\n?", "", text)):
        found = re.findall(r"(?m)^([\w-]+):(.*(?:\n[ \t].*)*)", stanza)
        fields = {name.lower(): value.split() for name, value in found}
        if "".join(fields.get("enabled", [])).lower() not in _FALSE:
            components = fields.get("components", []) if "deb" in fields.get("types", []) else []
            for uri in fields.get("uris", []):
                yield from (Entry(path, locate(uri), suite, components) for suite in fields.get("suites", []))


def find_other_entries(sources: Sequence[Source], path: str, listed: Sequence[Entry]) -> Iterator[list[Entry]]:
    """Yield the other entries for the repository of each source: those of other files, and of earlier sources."""
    others = [entry for entry in listed if entry.path != path]
    for source in sources:
        own = Entry(path, locate(source.uri), source.suite, source.components)
        same = [entry for entry in others if (entry.location, entry.suite) == (own.location, own.suite)]
        yield same
        others += [] if same else [own]


def find_conflicts(sources: Sequence[Source], path: str, listed: Sequence[Entry]) -> Iterator[Finding]:
    """Yield an error for each source that the file `path` can neither list nor leave to another entry."""
    for source, entries in zip(sources, find_other_entries(sources, path, listed)):
        missing = [name for name in source.components if not any(name in entry.components for entry in entries)]
        if entries and missing:
            yield Finding(
                "APT_SOURCE_DUPLICATE",
                f"{entries[0].path} lists {entries[0].location} {source.suite} without the binary packages of "
                f"{', '.join(missing)}, and APT rejects a second entry with another key",
                "Add those components to that entry, or remove the entry",
                source.variable,
            )


def format_file(sources: Sequence[Source], path: str, listed: Sequence[Entry] = ()) -> str:
    """Return the deb822 file `path`. A source that is listed already is disabled, so that APT uses the other entry."""
    lines = [f"# {HEADER_MARKER} ({', '.join(source.variable for source in sources)})."]
    for source, entries in zip(sources, find_other_entries(sources, path, listed)):
        lines += [
            "",
            "Types: deb",
            f"URIs: {source.uri}",
            f"Suites: {source.suite}",
            f"Components: {' '.join(source.components)}",
            f"Signed-By: {' '.join([source.key_path, *source.fingerprints])}",
            *([f"# {entries[0].path} lists this repository already.", "Enabled: no"] if entries else []),
        ]
    return "\n".join(lines) + "\n"
