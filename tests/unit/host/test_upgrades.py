"""Available package upgrades, and running processes that still use replaced files."""

import glob
import shutil
import subprocess
import sys

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import facts, packages, systemd

POLICY = """redis-server:
  Installed: 5:7.0.15-2
  Candidate: {candidate}
  Version table:
     5:7.2.1-1 -1
        500 http://deb.debian.org/debian-security bookworm-security/main amd64 Packages
     5:7.0.15-30 500
        500 http://deb.debian.org/debian bookworm-updates/main amd64 Packages
     5:7.0.15-3 500
        500 http://deb.debian.org/debian {suite}/main amd64 Packages
 *** 5:7.0.15-2 500
        500 http://deb.debian.org/debian-security bookworm-security/main amd64 Packages
        100 /var/lib/dpkg/status
     5:7.0.15-1 500
        500 http://deb.debian.org/debian bookworm/main amd64 Packages
"""
INSTALLED = packages.Package("5:7.0.15-2", hold=True)


def query_updates(monkeypatch, candidate, suite="bookworm-security"):
    monkeypatch.setattr(packages, "_run_apt_policy", lambda names: POLICY.format(candidate=candidate, suite=suite))
    monkeypatch.setattr(packages, "query_installed_packages", lambda names: {"redis-server": INSTALLED})
    return packages.query_package_updates(["redis-server", "unknown"])


@pytest.mark.parametrize("candidate", ["5:7.0.15-3", "5:7.0.15-30"])
@pytest.mark.parametrize(
    ("suite", "security"), [("bookworm-security", True), ("jammy-security", True), ("bookworm-updates", False)]
)
def test_only_versions_up_to_the_candidate_make_a_security_update(monkeypatch, candidate, suite, security):
    update = packages.Update(INSTALLED.version, INSTALLED.hold, candidate, security)
    assert query_updates(monkeypatch, candidate, suite) == {"redis-server": update}


@pytest.mark.parametrize("candidate", ["5:7.0.15-2", "5:7.0.15-1", "(none)"])
def test_candidate_that_is_not_newer_is_no_update(monkeypatch, candidate):
    assert query_updates(monkeypatch, candidate) == {}


@pytest.mark.usefixtures("stopped_systemd")
@pytest.mark.parametrize(
    ("names", "missing"),
    [(["redis-server", "redis-*"], []), (["redis-tools", "redis-*", "valkey-*"], ["redis-tools", "valkey-*"])],
)
def test_facts_ask_apt_only_for_missing_packages(monkeypatch, names, missing):
    asked = []
    monkeypatch.setattr(packages, "_run_apt_policy", lambda names: asked.extend(names) or "")
    monkeypatch.setattr(packages, "query_installed_packages", lambda names: {"redis-server": INSTALLED})
    assert bool(facts.gather_host_facts(names, []).versions_unknown_reason) == bool(missing)
    assert asked == missing


# A process that has loaded a library, and waits.
LOADS = "import ctypes, sys; ctypes.CDLL(sys.argv[1]); print(flush=True); sys.stdin.read()"


@pytest.mark.parametrize("replaced_file", ["program", "library"])
def test_detects_replaced_binary_or_library_of_a_running_process(tmp_path, replaced_file):
    library = tmp_path / "libz.so.1.2.13"
    [source, *_more] = glob.glob("/lib*/*/libz.so.1") + glob.glob("/lib*/*/libm.so.6")
    shutil.copy(source, library)
    program = tmp_path / "sleep"
    shutil.copy("/bin/sleep", program)
    command = [program, "60"] if replaced_file == "program" else [sys.executable, "-c", LOADS, library]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        try:
            if replaced_file == "library":
                process.stdout.readline()
            assert systemd.find_binary_replaced_since_process_start(process.pid) == ""
            (program if replaced_file == "program" else library).unlink()
            replaced = systemd.find_binary_replaced_since_process_start(process.pid)
            assert replaced and (library.name in replaced) == (replaced_file == "library")
        finally:
            process.kill()


@pytest.mark.parametrize(
    ("line", "found"),
    [
        ("7f00-7f01 r-xp 00000000 08:01 12  /usr/lib/libssl.so.3 (deleted)", "libssl.so.3"),
        ("7f00-7f01 r-xp 00000000 08:01 12  /usr/lib/libssl.so.3.dpkg-tmp (deleted)", "libssl.so.3"),
        ("7f00-7f01 r-xp 00000000 08:01 12  /usr/lib/postgresql/17/lib/citus.so (deleted)", "citus.so"),
        # Not executable, not deleted, or not a regular file.
        ("7f00-7f01 r--p 00000000 08:01 12  /usr/lib/libssl.so.3 (deleted)", None),
        ("7f00-7f01 rw-s 00000000 00:01 12  /dev/zero (deleted)", None),
        ("7f00-7f01 r-xp 00000000 08:01 12  /usr/lib/libssl.so.3", None),
        ("7f00-7f01 r-xp 00000000 00:01 12  /memfd:jit (deleted)", None),
    ],
)
def test_finds_deleted_libraries_in_proc_maps(line, found):
    match = systemd.LIBRARY.search(f"{line}\n")
    assert (match and match[1]) == found


SOURCES = """Package files:
 100 /var/lib/dpkg/status
     release a=now
 500 https://vendor.example/deb bookworm/main amd64 Packages
     release o=Vendor,a=bookworm,n=bookworm,l=Vendor,c=main,b=amd64
     origin vendor.example
 500 http://deb.debian.org/debian-security bookworm-security/main amd64 Packages
     release v=12,o=Debian,a=oldstable-security,n=bookworm-security,l=Debian-Security,c=main,b=amd64
     origin deb.debian.org
 500 http://deb.debian.org/debian bookworm/main amd64 Packages
     release v=12.12,o=Debian,a=oldstable,n=bookworm,l=Debian,c=main,b=amd64
     origin deb.debian.org
"""
VENDOR, DEBIAN = "https://vendor.example/deb", "http://deb.debian.org/debian"


def fake_apt(monkeypatch, installed: dict[str, str], offered: dict[str, list[str]], uri: str = VENDOR) -> None:
    """`offered` has the versions above the installed one, newest first. A pin excludes those that end with "!"."""

    def format_policy(name: str) -> str:
        rows = [(each.rstrip("!"), -1 if each.endswith("!") else 500) for each in offered.get(name, [])]
        current = installed.get(name, "(none)")
        candidate = next((version for version, priority in rows if priority > 0), current)
        table = "".join(f"     {v} {p}\n        500 {uri} bookworm/main amd64 Packages\n" for v, p in rows)
        table += f" *** {current} 100\n        100 /var/lib/dpkg/status\n" * (name in installed)
        return f"{name}:\n  Installed: {current}\n  Candidate: {candidate}\n  Version table:\n{table}"

    found = {name: packages.Package(version) for name, version in installed.items()}
    monkeypatch.setattr(packages, "query_installed_packages", lambda _names: found)
    monkeypatch.setattr(packages, "_run_apt_policy", lambda names: "".join(map(format_policy, names)) or SOURCES)
    monkeypatch.setattr(packages, "_list_package_names", lambda prefix: [n for n in offered if n.startswith(prefix)])


@pytest.mark.parametrize(
    ("name", "installed", "offered", "uri", "patch"),
    [
        ("postgresql-17", "17.6-1.pgdg12+1", ["17.7-1.pgdg12+1"], VENDOR, "17.7-1.pgdg12+1"),
        ("postgresql-17", "17.6-1.pgdg12+1", ["17.6-2.pgdg12+1"], VENDOR, ""),
        ("postgresql-17", "17.6-0+deb12u1", ["17.7-0+deb12u1"], DEBIAN, ""),
        ("redis-server", "6:8.2.1-1rl1", ["6:8.4.0-1rl1", "6:8.2.3-1rl1", "6:8.2.2-1rl1"], VENDOR, "6:8.2.3-1rl1"),
        ("redis-server", "6:8.2.1-1rl1", ["6:8.4.0-1rl1", "6:8.2.3-1rl1!"], VENDOR, ""),
        ("patroni", "4.0.7-1", ["4.1.0-1"], VENDOR, ""),
    ],
)
def test_finds_a_release_of_the_same_series_in_a_repository_without_a_security_suite(
    monkeypatch, name, installed, offered, uri, patch
):
    fake_apt(monkeypatch, {name: installed}, {name: offered}, uri)
    assert packages.query_package_updates([name])[name].patch == patch


def test_finds_newer_series_in_other_packages_and_behind_a_pin(monkeypatch):
    installed = {"postgresql-17": "17.6-1", "postgresql-17-citus-13.4": "13.4.0.citus-1"}
    installed |= {"redis-server": "6:8.2.1-1", "redis-tools": "6:8.2.1-1"}
    offered = {
        "postgresql-16": ["16.11-1"],
        "postgresql-18": ["18.1-1"],
        "postgresql-19": ["19~beta1-1"],
        "postgresql-17-citus-13.10": ["13.10.0.citus-1"],
        "postgresql-17-citus-13.6": ["13.6.0.citus-1"],
        "postgresql-17-citus-15.0-dbgsym": ["15.0.0.citus-1"],
        "postgresql-18-citus-15.0": ["15.0.0.citus-1"],
        "redis-server": ["6:8.10.1-1!", "6:8.2.2-1"],
        # This is the candidate, and therefore an update.
        "redis-tools": ["6:8.10.1-1"],
    }
    fake_apt(monkeypatch, installed, offered)
    assert {name: each.offered for name, each in packages.query_newer_series([*installed]).items()} == {
        "postgresql-17": "18.1-1",
        "postgresql-17-citus-13.4": "13.10.0.citus-1",
        "redis-server": "6:8.10.1-1",
    }
