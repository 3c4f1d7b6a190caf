"""Detection of known vulnerabilities from a package's version and changelog."""

import gzip
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import changelog
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories, inventory, schema
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance

TLS_CVE, LUA_CVE, OLD_CVE, BUS_CVE = "CVE-2026-81934", "CVE-2025-49844", "CVE-2025-21605", "CVE-2026-92925"
ALL = [each["id"] for each in advisories.load_advisories()["advisories"]]
ALL_BUT_TLS = [name for name in ALL if name != TLS_CVE]
BEFORE_8_2 = ["CVE-2025-48367", "CVE-2025-32023"]


@pytest.mark.parametrize(
    ("version", "closed", "unfixed"),
    [
        ("5:7.0.15-1~deb12u10", ALL, []),
        ("5:7.0.15-1~deb12u9", ALL_BUT_TLS, [TLS_CVE]),
        # A series released after the fix was never vulnerable.
        ("5:8.0.2-3+deb13u3", [name for name in ALL if name not in (OLD_CVE, BUS_CVE)], [BUS_CVE]),
        ("5:8.0.2-1", [], [name for name in ALL if name != OLD_CVE]),
        # Neither was a series that predates the bug.
        ("5:7.0.15-1~deb12u10", [name for name in ALL if name != "CVE-2026-23479"], []),
        # Upstream packages are evaluated by version, because their changelog lists no CVEs.
        ("6:8.2.9-1rl1~noble1", None, []),
        ("6:8.2.1-1rl1~noble1", None, [name for name in ALL if name not in (OLD_CVE, BUS_CVE, *BEFORE_8_2)]),
        # Without a changelog, a distribution's backports are unknown.
        ("5:7.0.15-1~deb12u1", None, []),
        ("", None, []),
    ],
)
def test_lists_unfixed_vulnerabilities_of_a_package(version, closed, unfixed):
    assert [each["id"] for each in advisories.find_unfixed_vulnerabilities(version, closed)] == unfixed


def test_cluster_bus_vulnerability_is_reported_only_if_the_bus_is_exposed():
    package = ("5:8.0.2-3+deb13u3", [name for name in ALL if name not in (OLD_CVE, BUS_CVE)])
    assert advisories.find_unfixed_vulnerabilities(*package, bus=False) == []
    nodes = [{"host": "a", "guarded": False}, {"host": "b", "guarded": True}]
    cluster = {"mode": "cluster", "tls": "off", "nodes": nodes}
    assert advisories.list_hosts_with_exposed_cluster_bus({"cache": cluster, "other": {"mode": "standalone"}}) == ["a"]
    # With `both`, only clients use TLS; the bus is still plaintext.
    found = {
        tls: advisories.list_hosts_with_exposed_cluster_bus({"cache": {**cluster, "tls": tls}})
        for tls in ("both", "linked", "required")
    }
    assert found == {"both": ["a"], "linked": [], "required": []}
    facts = {"packages": {"redis-server": {"version": package[0]}}, "closed": package[1]}
    node = Instance("a", ("a", 22), {}, {}, {}, {}, facts=facts)
    assert not list(advisories.find_vulnerabilities(node))
    [(refuse, text, _names)] = advisories.find_vulnerabilities(node, ["a"])
    assert not refuse and BUS_CVE in text and "cistern_firewall" in text


def instance(tls, found):
    facts = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u9", "hold": False}}, "closed": ALL_BUT_TLS}
    values = {"redis_tls": tls}
    return Instance("a", ("a", 22), values, {}, {}, {}, facts=facts, observed_tls=found)


@pytest.mark.parametrize(
    ("tls", "found", "refused"),
    [("off", "off", False), ("both", "off", True), ("required", "", True), ("required", "both", False)],
)
def test_refuses_to_enable_tls_on_a_package_with_the_tls_vulnerability(tls, found, refused):
    [(refuse, text, names)] = advisories.find_vulnerabilities(instance(tls, found))
    assert (refuse, names) == (refused, ["a"]) and TLS_CVE in text and "--only-upgrade" in text
    assert refused or str(advisories.load_advisories()["date"]) in text


NOT_INSTALLED = {"packages": {}, "offered": "5:7.0.15-1~deb12u9", "closed": ALL_BUT_TLS}


@pytest.mark.parametrize(
    ("tls", "facts", "refused"),
    [
        ("required", NOT_INSTALLED, True),
        ("off", NOT_INSTALLED, False),
        ("required", {**NOT_INSTALLED, "offered": "5:7.0.15-1~deb12u10", "closed": ALL}, False),
        # The changelog is not available.
        ("required", {**NOT_INSTALLED, "closed": None}, False),
        # The run first changes the apt source or pin, so the candidate may change.
        ("required", {**NOT_INSTALLED, "differing_files": ["/etc/apt/sources.list.d/cistern-redis.sources"]}, False),
    ],
)
def test_refuses_first_install_with_tls_if_the_apt_candidate_is_vulnerable(tls, facts, refused):
    fresh = Instance("a", ("a", 22), {"redis_tls": tls}, {}, {}, {}, facts=facts)
    found = list(advisories.find_vulnerabilities(fresh))
    assert [(refuse, names) for refuse, _text, names in found] == [(True, ["a"])] * refused
    assert all(TLS_CVE in text and "apt-get update" in text for _refuse, text, _names in found)
    assert advisories.needs_vulnerability_check_after_install(fresh) == (
        "differing_files" in facts or facts["closed"] is None
    )


def test_package_of_unknown_version_is_checked_for_vulnerabilities_after_installation():
    facts = {"packages": {}, "offered": "", "closed": None}
    fresh = Instance("a", ("a", 22), {"redis_tls": "required"}, {}, {}, {}, facts=facts)
    assert advisories.needs_vulnerability_check_after_install(
        fresh
    ) and not advisories.needs_vulnerability_check_after_install(fresh._replace(facts=None))
    assert not advisories.needs_vulnerability_check_after_install(fresh._replace(values={}))
    installed = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u9"}}, "closed": ALL_BUT_TLS}
    assert (
        TLS_CVE in advisories.describe_tls_vulnerability(installed)
        and advisories.describe_tls_vulnerability({**installed, "closed": ALL}) == ""
    )


def test_reads_fixed_cves_from_a_deb_file(tmp_path):
    directory = tmp_path / "redis-server"
    (directory / "DEBIAN").mkdir(parents=True)
    control = "Package: redis-server\nVersion: 1\nArchitecture: all\nMaintainer: a <a@example.com>\nDescription: a\n"
    (directory / "DEBIAN/control").write_text(control, encoding="utf-8")
    log = directory / "usr/share/doc/redis-server/changelog.Debian.gz"
    log.parent.mkdir(parents=True)
    with gzip.open(log, "wt", encoding="utf-8") as file:
        file.write(f"  * {LUA_CVE}: x\n")
    subprocess.run(["dpkg-deb", "--build", directory, tmp_path / "a.deb"], check=True, capture_output=True)
    assert changelog.read_deb_fixed_cves(tmp_path / "a.deb", "redis-server") == [LUA_CVE]


def test_reads_fixed_cves_from_installed_changelogs(tmp_path, monkeypatch):
    monkeypatch.setattr(changelog, "PATH", f"{tmp_path}/{{}}.gz")
    assert changelog.read_fixed_cves(["redis-server"]) is None
    with gzip.open(tmp_path / "redis-tools.gz", "wt", encoding="utf-8") as file:
        file.write(f"redis (5:7.0.15-1~deb12u9)\n\n  * {LUA_CVE} / CVE-2025-46817: x\n  * CVE-2019-1, CVE-2022-0543\n")
    assert changelog.read_fixed_cves(["redis-server", "redis-tools"]) == ["CVE-2025-46817", LUA_CVE]


@pytest.mark.parametrize(
    ("facts", "found", "errors", "warnings"),
    [
        ({"packages": {"redis-sentinel": {"version": "5:7.0.15-1~deb12u9"}}}, {"tls": False}, 1, 0),
        # TLS is already enabled.
        ({"packages": {"redis-sentinel": {"version": "5:7.0.15-1~deb12u9"}}}, {"tls": True}, 0, 1),
        ({"packages": {}, "offered": "5:7.0.15-1~deb12u9"}, {}, 1, 0),
        ({"packages": {"redis-sentinel": {"version": "5:7.0.15-1~deb12u10"}}, "closed": ALL}, {"tls": False}, 0, 0),
    ],
)
def test_checks_sentinel_only_hosts_for_vulnerabilities(facts, found, errors, warnings):
    common = {"redis_password": "long enough for all"}
    deployment = {**common, "redis_deployment": "cache", "redis_mode": "sentinel", "redis_tls": "required"}
    instances = [Instance(name, (name, 22), deployment, {}, {}, {}) for name in "ab"]
    facts = {"memory_mb": 4096, "closed": ALL_BUT_TLS, **facts}
    alone = [Instance(name, (name, 22), common, {}, {}, {}, facts=facts, sentinel=found) for name in "st"]
    checked = inventory.validate_inventory(instances, schema.load_role_argument_spec(), schema.load_directives(), alone)
    reported = [[text for text in texts if TLS_CVE in text] for texts in checked]
    assert [len(texts) for texts in reported] == [errors, warnings], checked
    assert all("[s, t]" in text for texts in reported for text in texts)
