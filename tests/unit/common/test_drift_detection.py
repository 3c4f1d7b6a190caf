"""Whether a host needs changes, given its observed state and the requirements of the roles."""

import copy

import pytest
from ansible_collections.cistern.core.plugins.action.observe import decide_changes
from deep_merge import deep_merge

INSTALLED = {"version": "5:7.0.15-1", "hold": False}
FINGERPRINT = {"owner": "root", "group": "root", "mode": "0644", "sha256": ""}
OBSERVED = {
    "facts": {
        "programs": ["/etc/systemd/system/cistern-redis-backup-cache-2@take.timer"],
        "packages": dict.fromkeys(("redis-server", "redis-tools", "redis-sentinel"), INSTALLED),
    },
    "citus_facts": {
        "packages": {"postgresql-15": INSTALLED, "citus": INSTALLED},
        "files": {"/start.conf": FINGERPRINT},
    },
    "node": {
        "differs": False,
        "database": {
            "exists": True,
            "owner": "app",
            "role": {"active": "app", "next": "app_b", "is_converged": True},
            "extensions": {"citus": {"name": "citus", "installed_version": "13.0", "default_version": "13.0"}},
            "observers": ["exporter"],
        },
    },
    **{
        name: {"differs": False}
        for name in ("instance", "sentinel", "cache", "backup", "exporters", "firewall", "cluster", "tables", "etcd")
    },
}
SERVER = {"packages": ["redis-server", "redis-tools"], "version": "", "hold": False}
REQUIREMENTS = {
    "packages": SERVER,
    "instance": SERVER,
    "sentinel": {**SERVER, "packages": ["redis-sentinel"]},
    "node": {
        "is_present": True,
        "start_file": "/start.conf",
        "packages": {"required": ["postgresql-15", "citus"], "held": ["citus"], "hold": False},
        "owner": "app",
        "observers": ["exporter"],
    },
    "cache": {},
    "backup": {},
    "backup_left": {"unit": "cistern-redis-backup-cache"},
    "etcd": {},
    "exporters": {},
    "firewall": {},
    "firewall_left": {},
}
SERVER_MISSING, SERVER_HELD = {"redis-server": None}, {"redis-server": {"version": "5:7.0.15-1", "hold": True}}


def needs_changes(name, observed=None, requirements=None):
    found = deep_merge(copy.deepcopy(OBSERVED), observed or {})
    for facts in (found["facts"], found["citus_facts"]):
        facts["packages"] = {name: each for name, each in facts["packages"].items() if each}
    required = deep_merge(copy.deepcopy(REQUIREMENTS.get(name, {})), requirements or {})
    return decide_changes(found, {name: required})[name]


@pytest.mark.parametrize("name", REQUIREMENTS)
def test_host_without_drift_needs_no_changes(name):
    assert needs_changes(name) is False


@pytest.mark.parametrize(
    ("name", "observed", "requirements"),
    [
        ("packages", {"facts": {"packages": SERVER_MISSING}}, {}),
        ("packages", {"facts": {"packages": SERVER_HELD}}, {}),
        ("packages", {"differing_files": ["/etc/apt/x"]}, {}),
        ("packages", {}, {"version": "7.2"}),
        ("packages", {}, {"hold": True}),
        ("instance", {"instance": {"differs": True}}, {}),
        ("instance", {"facts": {"packages": SERVER_MISSING}}, {}),
        ("instance", {"facts": {"packages": SERVER_HELD}}, {}),
        ("instance", {"differing_files": ["/etc/apt/x"]}, {}),
        ("instance", {}, {"version": "7.2"}),
        ("instance", {}, {"hold": True}),
        ("sentinel", {"sentinel": {"differs": True}}, {}),
        ("sentinel", {"facts": {"packages": {"redis-sentinel": None}}}, {}),
        ("sentinel", {}, {"version": "7.2"}),
        ("cache", {"cache": {"differs": True}}, {}),
        ("cache_files", {}, {}),
        ("backup", {"backup": {"differs": True}}, {}),
        # Units remain from a backup that is no longer declared.
        ("backup_left", {"facts": {"programs": ["/etc/systemd/system/cistern-redis-backup-cache@verify.timer"]}}, {}),
        ("exporters", {"exporters": {"differs": True}}, {}),
        ("node", {"node": {"differs": True}}, {}),
        ("node", {"node": {"tls": {"renewal": {"code": "TLS_CERT_MISSING", "problem": ""}}}}, {}),
        ("node", {"citus_facts": {"packages": {"citus": None}}}, {}),
        ("node", {}, {"packages": {"hold": True}}),
        ("node", {"node": {"database": {"exists": False, "owner": None, "role": None, "extensions": {}}}}, {}),
        ("node", {"node": {"database": {"owner": "other"}}}, {}),
        ("node", {"node": {"database": {"role": {"is_converged": False}}}}, {}),
        ("node", {"node": {"database": {"extensions": {"citus": {"installed_version": None}}}}}, {}),
        ("node", {"node": {"database": {"observers": []}}}, {}),
        ("node", {"cluster": {"differs": True}}, {}),
        ("node", {"tables": {"differs": True}}, {}),
        # The server of an absent node is running, or would start at the next boot.
        ("node", {}, {"is_present": False}),
    ],
)
def test_host_with_drift_needs_changes(name, observed, requirements):
    assert needs_changes(name, observed, requirements) is True


def test_removed_citus_node_needs_no_changes_despite_drift():
    observed = {"node": {"differs": True}, "citus_facts": {"files": None}}
    assert needs_changes("node", observed, {"is_present": False}) is False


def test_configuration_drift_does_not_trigger_package_tasks():
    assert needs_changes("packages", {"instance": {"differs": True}}) is False
