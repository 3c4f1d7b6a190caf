"""Validation of key families, and the cache role's model. The cases are in cases/cache/policy.

`says` has the variables of a deployment, or `hosts` has them for each host. They extend the policy of the shipped
inventories. `errors` are message codes with their values, in order. `cluster` is the inventory's Citus cluster.
"""

import dataclasses
from pathlib import Path

import chat_policy
import citus_specs
import local_role
import pytest
import redis_specs
from ansible.errors import AnsibleError
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Family, Policy, Warming
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.spec import Job
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import format_all
from ansible_collections.cistern.core.plugins.plugin_utils.cache import spec, validation
from ansible_collections.cistern.core.plugins.plugin_utils.cache.spec import SourceDatabase
from ansible_collections.cistern.core.plugins.plugin_utils.model import cache as model
from case_files import Cases
from messages import extract_codes, parse_expected_messages, sort_as_expected

ROOT = Path(__file__).resolve().parents[3]
CASES = Cases("cache/policy", "says", "hosts", "origins", "cluster", "families", "errors")


def check(case):
    """Return the policy and the errors."""
    hosts = case.get("hosts") or {"a": case.get("says", {})}
    inventory = redis_specs.build_inventory({name: chat_policy.extend(own) for name, own in hosts.items()})
    deployments = spec.read_caches(inventory)
    origins = {tuple(key.split(" ")): place for key, place in case.get("origins", {}).items()}
    for cache in deployments["cache"]:
        vars(cache)["declared"] = dataclasses.replace(cache.declared, origins=origins)
    citus = records.load(SourceDatabase, case["cluster"]) if "cluster" in case else None
    return deployments["cache"][0].policy, format_all(validation.validate_caches(deployments, citus))


@CASES.each
def test_cache_policy_validation_reports_the_expected_errors(case_name):
    case = CASES.read(case_name)
    policy, errors = check(case)
    errors = sort_as_expected(errors, case.get("errors"))
    assert errors == parse_expected_messages(case.get("errors"))
    assert all(error.endswith(f"[{', '.join(case.get('hosts', ['a']))}]") for error in errors)
    for name, family in case.get("families", {}).items():
        found = policy.families[name]
        assert records.load(Family, {**vars(found), **family}) == found


def test_shipped_key_families_match_the_redis_setup_guide():
    policy, errors = check({})
    assert errors == []
    families = policy.families
    guide = {
        "user:{user_id}:{part}",
        "user_profile:{user_id}",
        "user_username:{username}",
        "user_email:{email}",
        "message:{message_id}",
        "conversation:{user1}:{user2}:messages:{limit}:{offset}",
        "user_messages:{user_id}:{limit}:{offset}",
        "conversation_partners:{user_id}",
        "unread_count:{user_id}",
        "online_users",
        "user_online:{user_id}",
    }
    assert {family.key for family in families.values()} == guide
    assert policy.ttls == {
        "CACHE_DEFAULT_TTL": 3600,
        "CACHE_USER_TTL": 1800,
        "CACHE_MESSAGE_TTL": 300,
        "CACHE_CONVERSATION_TTL": 600,
    }
    assert {family.ttl for family in families.values()} == set(policy.ttls.values())


@pytest.mark.parametrize("inventory", ["lab", "lab-all"])
def test_lab_inventories_share_one_policy(inventory):
    assert (
        ROOT / "inventories" / inventory / "group_vars/cache/cache.yml"
    ).read_bytes() == chat_policy.PATH.read_bytes()


@pytest.mark.parametrize("ttls", [{}, {"CACHE_TTL": 60}])
def test_deployment_has_only_the_policy_that_it_declares(ttls):
    deployments = spec.read_caches(redis_specs.build_inventory({"a": {"cache_ttls": ttls}}))
    found = spec.build_check(deployments, None)
    assert validation.validate_caches(deployments, None) == []
    assert (found.policies, found.caches) == ({"cache": Policy("cache", ttls=ttls)}, {})


CITUS = SourceDatabase("db1", "6432", "chat", sslmode="verify-full", sslrootcert="/srv/ca.crt")


@pytest.mark.parametrize(
    ("own", "cluster", "found"),
    [
        ({"host": "db9"}, None, SourceDatabase("db9", "5432", sslmode="require")),
        ({}, CITUS, CITUS),
        ({"host": "db1", "user": "reader"}, CITUS, dataclasses.replace(CITUS, user="reader")),
        # A server outside the inventory does not use the Citus CA.
        ({"host": "db9"}, CITUS, SourceDatabase("db9", "5432", sslmode="require")),
    ],
)
def test_cache_warming_reads_from_the_citus_cluster_by_default(own, cluster, found):
    assert spec.resolve_source_database(own, cluster) == found


def test_cache_warming_connects_to_the_coordinator_and_its_standbys():
    hosts = {"a": {}, "b": {"citus_port": 5433}, "c": {"citus_node_state": "absent"}}
    found = spec.read_citus_database(citus_specs.build_inventory(hosts, "abc", citus_ha=True, citus_ca_dir="/ca"))
    assert (found.host, found.port, found.sslmode, found.sslrootcert) == (
        "a,b",
        "5432,5433",
        "verify-full",
        "/ca/ca.crt",
    )


# -- The role's model

FILE, QUERY = {"file": "/srv/warm/a.jsonl"}, {"sql": "SELECT 1 AS id, 2 AS value"}
NODE = {"host": "a", "address": "192.0.2.1", "port": 6379, "other": None}
PRIMARY = {"role": "primary", "slots": ["0-16383"]}


def derive(part, *warms, ca=__file__, groups=None, **variables):
    """Return a part of the model for a host that has one family per value of `warm`."""
    families = {
        f"f{n}": {"key": f"f{n}:{{id}}", "type": "string", "ttl": 60, "warm": warm} for n, warm in enumerate(warms)
    }
    location = {"deployment": "cache", "addresses": ["127.0.0.1"], "port": 6379, "node": NODE}
    registers = {
        "__redis_observed": {"facts": {"programs": []}},
        "__cache_check": {
            "policies": {"cache": {"deployment": "cache", "families": families}},
            "members": {"cache": ["a"]},
            "instances": {"a": location},
            "databases": {"a": {"host": "db1", "sslrootcert": ca}},
        },
    }
    groups, hosts = {"redis": ["a"], **(groups or {})}, {"a": {"redis_deployment": "cache"}}
    variables = local_role.resolve_host_variables("cache", "a", hosts, groups, {"a": registers}, **variables)
    return records.dump(model.SPECS[part](variables))


def find_file(units, suffix):
    return next(file for file in units["files"] if file["path"].endswith(suffix))


def test_cache_warming_options_given_as_strings_are_converted_to_numbers():
    given = {"cache_warm_rate": "5000", "cache_warm_maxmemory_ratio": 0.8, "cache_warm_query_timeout": "60"}
    job = find_file(derive("units", {**QUERY, "every": "1h"}, **given), "cache-warm-redis.json")["vars"]["job"]
    assert (job["rate"], job["maxmemory_ratio"], job["database"]["query_timeout"]) == (5000, 0.8, 60)


def test_cache_metrics_job_file_contains_only_the_settings_needed_for_a_scan():
    units = derive("units", QUERY, groups={"monitoring": ["m"]}, cistern_monitoring=True, cache_metrics_rate="100")
    job = find_file(units, "cache-metrics-redis.json")["vars"]["job"]
    assert job["rate"] == 100 and job["nodes"] == [NODE]
    assert job["policy"] == records.dump(Policy("cache", {"f0": Family("f0:{id}", 60, "string")}))
    assert find_file(derive("units", QUERY), "cache-metrics-redis.json")["absent"]


@pytest.mark.parametrize("is_monitored", [True, False])
def test_exported_metrics_are_removed_only_without_monitoring(is_monitored):
    files = derive("units", QUERY, groups={"monitoring": ["m"]}, cistern_monitoring=is_monitored)["files"]
    removed = [file["path"] for file in files if file["absent"] and file["path"].endswith(".prom")]
    assert removed == ([] if is_monitored else ["/var/lib/prometheus/node-exporter/cistern-cache-redis.prom"])


def test_removing_the_metrics_timer_also_stops_a_running_job():
    stopped = {unit["name"] for unit in derive("units", QUERY)["units"] if unit["absent"]}
    assert {"cistern-cache-metrics-redis.timer", "cistern-cache-metrics-redis.service"} <= stopped


@pytest.mark.parametrize(("warms", "needed"), [((), False), ((None,), True), ((QUERY,), True), ((FILE,), True)])
def test_cache_role_runs_only_if_the_cache_policy_declares_keys(warms, needed):
    assert derive("is_needed", *warms) is needed


def test_rejects_an_unreadable_warming_data_file(monkeypatch):
    monkeypatch.setattr(validation.os, "access", lambda *_: False)
    policy = Policy("cache", {"a": Family("a:{id}", 60, "string", warm=Warming(file=__file__))})
    assert [error.code for error in validation.find_missing_data_files(policy)] == ["CACHE_WARM_FILE_UNREADABLE"]


def test_cache_role_copies_the_warming_data_files_of_all_key_families():
    files = derive("data_files", {**FILE, "every": "1h"}, FILE, QUERY)["files"]
    assert files == dict.fromkeys(["f0.jsonl", "f1.jsonl"], FILE["file"])
    assert any("jsonl" in path for path in derive("units", QUERY)["remove_unlisted"])
    assert not any("jsonl" in path for path in derive("units", QUERY, FILE)["remove_unlisted"])


@pytest.mark.parametrize(
    ("warm", "units", "has_database"),
    [
        (QUERY, [], True),
        ({**FILE, "every": "5min"}, ["cistern-cache-warm-redis@f0.timer"], False),
        ({**FILE, "after": ["restart"]}, ["cistern-cache-watch-redis.service"], False),
    ],
)
def test_systemd_units_are_installed_only_for_automatic_cache_warming(warm, units, has_database):
    found = derive("units", warm, None)
    assert [unit["name"] for unit in found["units"] if not unit.get("absent")] == units
    assert ("python3-psycopg2" in found["packages"]) is has_database
    job = find_file(found, "cache-warm-redis.json")
    assert job["absent"] is (not units)
    if units:
        loaded = records.load(Job, job["vars"]["job"])
        paths = [loaded.get_data_file(name) for name in loaded.families]
        assert paths == ["/var/lib/cistern/cache-warm-data/redis/f0.jsonl"]


def test_changed_credentials_restart_the_cache_warming_service():
    units = derive("units", {**QUERY, "after": ["restart"]})
    read = {file["path"] for file in units["files"] if "/etc/cistern/cache-warm" in file["path"]}
    assert len(read) == 3 and read <= set(units["units"][0]["files"])


def test_cache_warming_trusts_the_ca_from_the_citus_ca_certificate_variable():
    pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"
    citus = {"groups": {"citus_coordinator": ["a"]}, "citus_ca_dir": "/missing"}
    citus["citus_ca_certificate"] = f"{pem}\n-----BEGIN PRIVATE KEY-----\nBBBB\n-----END PRIVATE KEY-----\n"
    warm = {**QUERY, "every": "1h"}
    units = str(derive("units", warm, ca="/missing/ca.crt", **citus))
    assert "AAAA" in units and "BBBB" not in units
    assert "BEGIN CERTIFICATE-----\\nAAAA" not in str(derive("units", warm, ca=model.__file__, **citus))


def test_missing_database_ca_file_fails_a_real_run_but_not_check_mode():
    """The Citus CA does not exist until site.yml has applied the Citus role once."""
    warm, ca = {**QUERY, "every": "1h"}, "/missing/ca.crt"
    assert derive("observation", warm, ca=ca)["needs_changes"] == {"cache": {}}
    assert derive("units", warm, ca=ca, ansible_check_mode=True)
    with pytest.raises(AnsibleError, match="missing/ca.crt"):
        derive("units", warm, ca=ca)


@pytest.mark.parametrize(
    ("part", "register", "results", "codes"),
    [
        ("warm_problem", "__cache_warmed", [{"slots": ["0-16383"]}, {"slots": []}], []),
        ("warm_problem", "__cache_warmed", [{"failed": True}, {"slots": []}], []),
        ("warm_problem", "__cache_warmed", [{"skipped": True}, {"slots": ["0-99"]}], ["CACHE_NO_PRIMARY"]),
        ("invalidate_problem", "__cache_invalidated", [{"role": "replica"}, {"failed": True}], ["CACHE_NO_PRIMARY"]),
        ("invalidate_problem", "__cache_invalidated", [{**PRIMARY, "moved": False}], []),
        ("invalidate_problem", "__cache_invalidated", [{**PRIMARY, "moved": True}], ["CACHE_SLOTS_MOVED"]),
    ],
)
def test_cache_warming_and_invalidation_fail_if_a_cluster_slot_has_no_reachable_primary(part, register, results, codes):
    registers = {f"h{n}": {register: result} for n, result in enumerate(results)}
    variables = local_role.resolve_host_variables("cache", "h0", {host: {} for host in registers}, {}, registers)
    assert list(extract_codes(model.SPECS[part](variables))) == codes


@pytest.mark.parametrize(
    ("warms", "is_monitored", "removed"),
    [((), True, ["warm", "report"]), ((None,), True, ["warm"]), ((QUERY,), False, ["report"]), ((QUERY,), True, [])],
)
def test_removes_the_passwords_of_unused_cache_users(warms, is_monitored, removed):
    files = derive("units", *warms, groups={"monitoring": ["m"]}, cistern_monitoring=is_monitored)["files"]
    paths = [file["path"] for file in files if file["path"].endswith(".password") and file["absent"]]
    assert paths == [f"/etc/cistern/cistern-{name}.password" for name in removed]


@pytest.mark.parametrize(("address", "is_removed"), [("192.0.2.1", False), ("192.0.2.2", True)])
@pytest.mark.parametrize("playing", ["ab", "a"])
def test_keeps_the_warming_password_for_another_cache_on_the_machine(address, is_removed, playing):
    """The families of a host outside the play may be in the variables of another play."""
    families = {"f": {"key": "f:{id}", "type": "string", "ttl": 60, "warm": FILE}} if "b" in playing else {}
    other = {"ansible_host": address, "redis_deployment": "other", "redis_instance": "two", "cache_families": families}
    hosts, groups = {"a": {"ansible_host": "192.0.2.1", "redis_deployment": "cache"}, "b": other}, {"redis": ["a", "b"]}
    caches = spec.read_caches(local_role.resolve_host_variables("cache", "a", hosts, groups).inventory)
    registers = {"a": {"__cache_check": records.dump(spec.build_check(caches, None))}}
    play = {"ansible_play_hosts_all": list(playing)}
    units = model.SPECS["units"](local_role.resolve_host_variables("cache", "a", hosts, groups, registers, **play))
    assert any(file.path == "/etc/cistern/cistern-warm.password" for file in units.files) == is_removed
