"""Which known holes a package has, by its version and its own changelog."""

import gzip
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import changelog
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories, inventory, schema
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance

TLS, SCRIPTS, OLD, BUS = "CVE-2026-81934", "CVE-2025-49844", "CVE-2025-21605", "CVE-2026-92925"
ALL = [each["id"] for each in advisories.load()["advisories"]]
BEFORE = [name for name in ALL if name != TLS]
BEFORE_8_2 = ["CVE-2025-48367", "CVE-2025-32023"]


@pytest.mark.parametrize(
    ("version", "closed", "has"),
    [
        ("5:7.0.15-1~deb12u10", ALL, []),
        ("5:7.0.15-1~deb12u9", BEFORE, [TLS]),
        # a series that is newer than the hole was never without its end
        ("5:8.0.2-3+deb13u3", [name for name in ALL if name not in (OLD, BUS)], [BUS]),
        ("5:8.0.2-1", [], [name for name in ALL if name != OLD]),
        # one that is older than the hole never had it
        ("5:7.0.15-1~deb12u10", [name for name in ALL if name != "CVE-2026-23479"], []),
        # as released: the changelog of that vendor names none
        ("6:8.2.9-1rl1~noble1", None, []),
        ("6:8.2.1-1rl1~noble1", None, [name for name in ALL if name not in (OLD, BUS, *BEFORE_8_2)]),
        # what a distribution has done nobody can tell
        ("5:7.0.15-1~deb12u1", None, []),
        ("", None, []),
    ],
)
def test_holes_of_a_package(version, closed, has):
    assert [each["id"] for each in advisories.open_in(version, closed)] == has


def test_a_hole_of_the_bus_matters_where_others_reach_it():
    package = ("5:8.0.2-3+deb13u3", [name for name in ALL if name not in (OLD, BUS)])
    assert advisories.open_in(*package, bus=False) == []
    nodes = [{"host": "a", "guarded": False}, {"host": "b", "guarded": True}]
    cluster = {"mode": "cluster", "tls": "off", "nodes": nodes}
    assert advisories.open_buses({"cache": cluster, "other": {"mode": "standalone"}}) == ["a"]
    # beside plain text, clients alone speak TLS
    found = {tls: advisories.open_buses({"cache": {**cluster, "tls": tls}}) for tls in ("both", "linked", "required")}
    assert found == {"both": ["a"], "linked": [], "required": []}
    facts = {"packages": {"redis-server": {"version": package[0]}}, "closed": package[1]}
    node = Instance("a", ("a", 22), {}, {}, {}, {}, facts=facts)
    assert not list(advisories.problems(node))
    [(refuse, text, _names)] = advisories.problems(node, ["a"])
    assert not refuse and BUS in text and "cistern_firewall" in text


def instance(tls, found):
    facts = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u9", "hold": False}}, "closed": BEFORE}
    values = {"redis_tls": tls}
    return Instance("a", ("a", 22), values, {}, {}, {}, facts=facts, tls_found=found)


@pytest.mark.parametrize(
    ("tls", "found", "refused"),
    [("off", "off", False), ("both", "off", True), ("required", "", True), ("required", "both", False)],
)
def test_tls_is_not_introduced_where_it_lets_everybody_in(tls, found, refused):
    [(refuse, text, names)] = advisories.problems(instance(tls, found))
    assert (refuse, names) == (refused, ["a"]) and TLS in text and "--only-upgrade" in text
    assert refused or str(advisories.load()["date"]) in text


FRESH = {"packages": {}, "offered": "5:7.0.15-1~deb12u9", "closed": BEFORE}


@pytest.mark.parametrize(
    ("tls", "facts", "refused"),
    [
        ("required", FRESH, True),
        ("off", FRESH, False),
        ("required", {**FRESH, "offered": "5:7.0.15-1~deb12u10", "closed": ALL}, False),
        # nobody has seen its changelog
        ("required", {**FRESH, "closed": None}, False),
        # what comes is of a source or a version that the run writes first
        ("required", {**FRESH, "differing_files": ["/etc/apt/sources.list.d/cistern-redis.sources"]}, False),
    ],
)
def test_a_first_run_brings_no_tls_with_a_package_that_would_open_it(tls, facts, refused):
    fresh = Instance("a", ("a", 22), {"redis_tls": tls}, {}, {}, {}, facts=facts)
    found = list(advisories.problems(fresh))
    assert [(refuse, names) for refuse, _text, names in found] == [(True, ["a"])] * refused
    assert all(TLS in text and "apt-get update" in text for _refuse, text, _names in found)
    assert advisories.is_unjudged(fresh) == ("differing_files" in facts or facts["closed"] is None)


def test_a_package_that_nobody_knows_is_judged_when_it_has_come():
    facts = {"packages": {}, "offered": "", "closed": None}
    fresh = Instance("a", ("a", 22), {"redis_tls": "required"}, {}, {}, {}, facts=facts)
    assert advisories.is_unjudged(fresh) and not advisories.is_unjudged(fresh._replace(facts=None))
    assert not advisories.is_unjudged(fresh._replace(values={}))
    came = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u9"}}, "closed": BEFORE}
    assert TLS in advisories.opened_by_tls(came) and advisories.opened_by_tls({**came, "closed": ALL}) == ""


def test_the_changelog_of_a_package_that_is_not_installed_is_read(tmp_path):
    """Of a package made here, which apt takes from a folder."""
    folder = tmp_path / "redis-server"
    (folder / "DEBIAN").mkdir(parents=True)
    control = "Package: redis-server\nVersion: 1\nArchitecture: all\nMaintainer: a <a@example.com>\nDescription: a\n"
    (folder / "DEBIAN/control").write_text(control, encoding="utf-8")
    log = folder / "usr/share/doc/redis-server/changelog.Debian.gz"
    log.parent.mkdir(parents=True)
    with gzip.open(log, "wt", encoding="utf-8") as file:
        file.write(f"  * {SCRIPTS}: x\n")
    subprocess.run(["dpkg-deb", "--build", folder, tmp_path / "a.deb"], check=True, capture_output=True)
    assert changelog.closed_by(tmp_path / "a.deb", "redis-server") == [SCRIPTS]


def test_a_changelog_is_read_as_packages_have_it(tmp_path, monkeypatch):
    monkeypatch.setattr(changelog, "PATH", f"{tmp_path}/{{}}.gz")
    assert changelog.closed(["redis-server"]) is None
    with gzip.open(tmp_path / "redis-tools.gz", "wt", encoding="utf-8") as file:
        file.write(f"redis (5:7.0.15-1~deb12u9)\n\n  * {SCRIPTS} / CVE-2025-46817: x\n  * CVE-2019-1, CVE-2022-0543\n")
    assert changelog.closed(["redis-server", "redis-tools"]) == ["CVE-2025-46817", SCRIPTS]


@pytest.mark.parametrize(
    ("facts", "found", "errors", "warnings"),
    [
        ({"packages": {"redis-sentinel": {"version": "5:7.0.15-1~deb12u9"}}}, {"tls": False}, 1, 0),
        # it speaks TLS already
        ({"packages": {"redis-sentinel": {"version": "5:7.0.15-1~deb12u9"}}}, {"tls": True}, 0, 1),
        ({"packages": {}, "offered": "5:7.0.15-1~deb12u9"}, {}, 1, 0),
        ({"packages": {"redis-sentinel": {"version": "5:7.0.15-1~deb12u10"}}, "closed": ALL}, {"tls": False}, 0, 0),
    ],
)
def test_a_machine_with_a_sentinel_alone_is_judged_too(facts, found, errors, warnings):
    common = {"redis_password": "long enough for all"}
    deployment = {**common, "redis_deployment": "cache", "redis_mode": "sentinel", "redis_tls": "required"}
    instances = [Instance(name, (name, 22), deployment, {}, {}, {}) for name in "ab"]
    facts = {"memory_mb": 4096, "closed": BEFORE, **facts}
    alone = [Instance(name, (name, 22), common, {}, {}, {}, facts=facts, sentinel=found) for name in "st"]
    checked = inventory.check(instances, schema.options(), schema.load(), alone)
    told = [[text for text in texts if TLS in text] for texts in checked]
    assert [len(texts) for texts in told] == [errors, warnings], checked
    assert all("[s, t]" in text for texts in told for text in texts)
