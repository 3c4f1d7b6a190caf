"""Cistern's sources beside the host's own. The real apt checks whether the result is usable."""

import subprocess
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import apt_sources
from messages import Message

URI = "https://apt.example.org/repos/apt"
SOURCE = apt_sources.Source("postgresql", URI, "noble-pgdg", ["main"], "/etc/cistern.asc", variable="pg_repository")
STANZA = f"Types: deb\nURIs: {URI}\nSuites: noble-pgdg\nComponents: main\nSigned-By: /etc/other.asc\n"
# {case: (file, content)}
LISTED = {
    "one line": ("sources.list", f"deb [arch=amd64 signed-by=/etc/other.asc] {URI} noble-pgdg main 17 # ours\n"),
    "http and a slash": ("sources.list.d/pgdg.list", f"deb [signed-by=/k] http{URI[5:]}/ noble-pgdg main\n"),
    "credentials": ("sources.list.d/pgdg.list", f"deb [signed-by=/k] https://me:secret@{URI[8:]} noble-pgdg main\n"),
    "deb822": ("sources.list.d/pgdg.sources", f"# Ours\n\n{STANZA}"),
    "several values": (
        "sources.list.d/pgdg.sources",
        STANZA.replace("Types: deb", "types: deb deb-src").replace("Suites:", "Suites: jammy-pgdg\n# both\n"),
    ),
}
UNLISTED = {
    "comment": ("sources.list", f"# deb [signed-by=/k] {URI} noble-pgdg main\n"),
    "disabled": ("sources.list.d/pgdg.sources", f"{STANZA}Enabled: no\n"),
    "ignored name": ("sources.list.d/pgdg.sources.save", STANZA),
    "other suite": ("sources.list.d/pgdg.sources", STANZA.replace("noble", "jammy")),
    "longer path": ("sources.list.d/pgdg.sources", STANZA.replace(URI, f"{URI}-archive")),
}


@pytest.fixture
def own(tmp_path, monkeypatch):
    """The path of Cistern's file in an empty /etc/apt."""
    monkeypatch.setattr(apt_sources, "DIRECTORY", str(tmp_path))
    (tmp_path / "sources.list.d").mkdir()
    return tmp_path / "sources.list.d/cistern.sources"


def write_and_list_files_in_use(own, *sources):
    """Return the files from which apt takes the repository. Fail if apt rejects the sources."""
    listed = apt_sources.list_entries()
    assert not [*apt_sources.find_conflicts(sources, str(own), listed)] and "secret" not in repr(listed)
    own.write_text(apt_sources.format_file(sources, str(own), listed))
    options = [
        "-o",
        f"Dir::Etc={own.parents[1]}",
        "-o",
        f"Dir::Cache={own.parents[1]}",
        "-o",
        "Dir::State::status=/dev/null",
    ]
    command = ["apt-get", *options, "indextargets", "--no-release-info", "--format", "$(SOURCESENTRY) $(REPO_URI)"]
    lines = subprocess.check_output([*command, "Release: noble-pgdg"], text=True).splitlines()
    return {line.rpartition(" ")[0].rpartition(":")[0] for line in lines if line.endswith("/apt/")}


@pytest.mark.parametrize("case", [*LISTED, *UNLISTED])
def test_apt_gets_the_repository_from_exactly_one_file(own, case):
    name, content = {**LISTED, **UNLISTED}[case]
    other = own.parents[1] / name
    other.write_text(content)
    for _run in range(2):
        assert write_and_list_files_in_use(own, SOURCE) == {str(other if case in LISTED else own)}
    other.unlink()
    assert write_and_list_files_in_use(own, SOURCE) == {str(own)}


def test_two_variables_may_name_the_same_repository(own):
    assert write_and_list_files_in_use(own, SOURCE, replace(SOURCE, key_path="/etc/citus.asc")) == {str(own)}


@pytest.mark.parametrize("line", [f"deb {URI} noble-pgdg 17", f"deb-src {URI} noble-pgdg main"])
def test_refuses_an_entry_that_lacks_the_packages(own, line):
    other = own.with_name("pgdg.list")
    other.write_text(line)
    conflicts = apt_sources.find_conflicts([SOURCE], str(own), apt_sources.list_entries())
    assert [*conflicts] == [Message("APT_SOURCE_DUPLICATE", "pg_repository", str(other), "main")]
