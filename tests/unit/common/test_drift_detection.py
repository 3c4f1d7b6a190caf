"""Whether a host needs changes, given its observed state and the requirements of the roles."""

import copy

import pytest
from ansible_collections.cistern.core.plugins.action.observe import CHANGE_PREDICATES
from deep_merge import deep_merge

INSTALLED = {"version": "5:7.0.15-1", "hold": False}
OBSERVED = {
    "facts": {
        "programs": ["/etc/systemd/system/cistern-redis-backup-cache-2@take.timer"],
        "packages": dict.fromkeys(("redis-server", "redis-tools", "redis-sentinel"), INSTALLED),
        "differing_files": [],
    },
    "instance": {"differs": False},
    "sentinel": {"differs": False},
    "cache": {"differs": False},
    "backup": {"differs": False},
    "exporters": {"differs": False},
    "firewall": {"differs": False},
    "node": {
        "differs": False,
        "facts": {"packages": {"postgresql-15": INSTALLED, "citus": INSTALLED}, "files": ["/start.conf"]},
        "tls": {"why": ""},
        "database": {
            "exists": True,
            "owner": "app",
            "role": {"whole": True},
            "extensions": {"citus": {"has": "13.0"}},
            "observers": ["exporter"],
        },
    },
    "cluster": {"differs": False},
    "tables": {"differs": False},
    "etcd": {"differs": False},
}
APT = {"version": "", "hold": False}
SERVER = {"packages": ["redis-server", "redis-tools"], "apt": APT}
REQUIREMENTS = {
    "packages": SERVER,
    "instance": SERVER,
    "sentinel": {"packages": ["redis-sentinel"], "apt": APT},
    "node": {
        "state": "present",
        "start_file": "/start.conf",
        "apt": {"packages": ["postgresql-15", "citus"], "held": ["citus"], "hold": False},
        "role": "app",
        "observers": ["exporter"],
        "backup": "",
    },
    "cache": {"has_files": False},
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
    found["facts"]["packages"] = {name: each for name, each in found["facts"]["packages"].items() if each}
    found["node"]["facts"]["packages"] = {n: each for n, each in found["node"]["facts"]["packages"].items() if each}
    return bool(CHANGE_PREDICATES[name](found, deep_merge(copy.deepcopy(REQUIREMENTS[name]), requirements or {})))


@pytest.mark.parametrize("name", CHANGE_PREDICATES)
def test_host_without_drift_needs_no_changes(name):
    assert needs_changes(name) is False


@pytest.mark.parametrize(
    ("name", "observed", "requirements"),
    [
        ("packages", {"facts": {"packages": SERVER_MISSING}}, {}),
        ("packages", {"facts": {"packages": SERVER_HELD}}, {}),
        ("packages", {"facts": {"differing_files": ["/etc/apt/x"]}}, {}),
        ("packages", {}, {"apt": {"version": "7.2"}}),
        ("packages", {}, {"apt": {"hold": True}}),
        ("instance", {"instance": {"differs": True}}, {}),
        ("instance", {"facts": {"packages": SERVER_MISSING}}, {}),
        ("instance", {"facts": {"packages": SERVER_HELD}}, {}),
        ("instance", {"facts": {"differing_files": ["/etc/apt/x"]}}, {}),
        ("instance", {}, {"apt": {"version": "7.2"}}),
        ("instance", {}, {"apt": {"hold": True}}),
        ("sentinel", {"sentinel": {"differs": True}}, {}),
        ("sentinel", {"facts": {"packages": {"redis-sentinel": None}}}, {}),
        ("sentinel", {}, {"apt": {"version": "7.2"}}),
        ("cache", {"cache": {"differs": True}}, {}),
        ("cache", {}, {"has_files": True}),
        ("backup", {"backup": {"differs": True}}, {}),
        # Units remain from a backup that is no longer declared.
        ("backup_left", {"facts": {"programs": ["/etc/systemd/system/cistern-redis-backup-cache@verify.timer"]}}, {}),
        ("exporters", {"exporters": {"differs": True}}, {}),
        ("node", {"node": {"differs": True}}, {}),
        ("node", {"node": {"tls": {"why": "it has none"}}}, {}),
        ("node", {"node": {"facts": {"packages": {"citus": None}}}}, {}),
        ("node", {}, {"apt": {"hold": True}}),
        ("node", {"node": {"database": {"exists": False, "owner": None, "role": None, "extensions": {}}}}, {}),
        ("node", {"node": {"database": {"owner": "other"}}}, {}),
        ("node", {"node": {"database": {"role": {"whole": False}}}}, {}),
        ("node", {"node": {"database": {"extensions": {"citus": {"has": None}}}}}, {}),
        ("node", {"node": {"database": {"observers": []}}}, {}),
        ("node", {"cluster": {"differs": True}}, {}),
        ("node", {"tables": {"differs": True}}, {}),
        # The server of an absent node is running, or would start at the next boot.
        ("node", {}, {"state": "absent"}),
    ],
)
def test_host_with_drift_needs_changes(name, observed, requirements):
    assert needs_changes(name, observed, requirements) is True


def test_removed_citus_node_needs_no_changes_despite_drift():
    observed = {"node": {"differs": True, "facts": {"files": []}}}
    assert needs_changes("node", observed, {"state": "absent"}) is False


def test_configuration_drift_does_not_trigger_package_tasks():
    assert needs_changes("packages", {"instance": {"differs": True}}) is False
