"""Validation of the Redis inventory. The cases are in cases/redis/inventory.

`hosts` gives each instance its variables (`says`, and `templates` for those to evaluate), its `machine` and, if it was
observed, its `facts` and the other fields of its RedisObservation (`observed`). `origins` lists the variables with
a file and line. `common` has the variables of all instances. `sentinel_hosts` lists the group redis_sentinel, with
variables for hosts that are not instances. `errors` and `warnings` are [CODE, value, ...], in order; a last value such
as '[a, b]' lists the affected hosts.
"""

import re
from pathlib import Path

import pytest
from ansible._internal._datatag._tags import Origin
from ansible.template import trust_as_template
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Node
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.redis import backup, check, target_checks
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments as redis_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import Deployment, Leaving, SentinelNode
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import OPTIONS, Spec
from case_files import Cases
from local_role import resolve_host_variables
from messages import Message, parse_expected_messages, sort_as_expected
from redis_specs import USUAL, build_observation, validate
from sampling import each_combination

HOST = ("says", "machine", "origins", "templates", "facts", "observed")
CASES = Cases("redis/inventory", "common", "errors", "warnings", hosts=HOST, sentinel_hosts=HOST)
ROOT = Path(__file__).resolve().parents[3]
DERIVED = role_files.load_vars("redis")


def read_variables(case, group="hosts", usual=USUAL):
    found = {}
    for name, host in (case.get(group) or {}).items():
        host = host or {}
        values = {**usual, "ansible_host": host.get("machine", name), **case.get("common", {}), **host.get("says", {})}
        values |= {variable: trust_as_template(text) for variable, text in host.get("templates", {}).items()}
        values |= {each: Origin(path="/hosts.yml", line_num=1).tag(values[each]) for each in host.get("origins", [])}
        found[name] = {variable: value for variable, value in values.items() if value != "absent"}
    return found


def build_spec(case):
    instances = read_variables(case)
    sentinels = read_variables(case, "sentinel_hosts", {"redis_password": USUAL["redis_password"]})
    hosts, groups = sentinels | instances, {"redis": list(instances), "redis_sentinel": list(sentinels)}
    return Spec.read(resolve_host_variables("redis", next(iter(hosts)), hosts, groups).inventory)


def validate_case(case):
    hosts = {**(case.get("sentinel_hosts") or {}), **case["hosts"]}
    observed = {
        name: build_observation(facts=host.get("facts"), **host.get("observed", {}))
        for name, host in hosts.items()
        if host and {"facts", "observed"} & {*host}
    }
    return validate(build_spec(case), observed)


@each_combination(
    name=OPTIONS, value=[5, "word", ["word"], {"word": 5}, None, True], mode=["standalone", "sentinel", "cluster"]
)
def test_inventory_check_handles_any_value_type_without_crashing(name, value, mode):
    spec = build_spec({"hosts": {"a": {"says": {name: value}}, "b": {}, "c": {}}, "common": {"redis_mode": mode}})
    errors, _warnings = validate(spec)
    assert [error for error in errors if error.subject == name] or not spec.instances["a"].declared.broken
    check.Check(spec.instances["a"].variables.inventory, check.Request()).build_result()


def passwords_in(value, key=""):
    """Return the passwords in nested variables, except those short enough to occur in a message by chance."""
    if isinstance(value, dict):
        return [secret for name, item in value.items() for secret in passwords_in(item, str(name))]
    if isinstance(value, list):
        return [secret for item in value for secret in passwords_in(item, key)]
    return [str(value)] if key.endswith("password") and len(str(value)) > 5 else []


@CASES.each
def test_redis_inventory_validation_reports_the_expected_errors_and_warnings(case_name):
    case = CASES.read(case_name)
    errors, warnings = validate_case(case)
    errors = sort_as_expected(errors, case.get("errors"))
    warnings = sort_as_expected(warnings, case.get("warnings"))
    assert errors == parse_expected_messages(case.get("errors"))
    assert warnings == parse_expected_messages(case.get("warnings"))
    for message, entry in zip(
        map(str, errors + warnings), case.get("errors", []) + case.get("warnings", []), strict=True
    ):
        # A message that applies to all hosts has no host list.
        assert not message.endswith("]") or message.endswith(str(entry[-1]))
        assert not [secret for secret in passwords_in(read_variables(case)) if secret in message]


BACKUPS = [case_name for case_name in CASES.names if case_name.startswith("backup_")]


def secrets_of(declared):
    """Return the secrets in a redis_backup value. A value that is not a mapping is secret as a whole."""
    if not isinstance(declared, dict):
        return {str(declared)}
    environment = declared.get("environment") or {}
    values = environment.values() if isinstance(environment, dict) else [environment]
    login = re.findall(r"(?:^(?!sftp:)|[/:])[^/:@]+:([^/]+)@", str(declared.get("repository")))
    found = {declared.get("password"), declared.get("ssh_key"), *values, *login}
    return {str(value) for value in found if value not in (None, "", True)}


@pytest.mark.parametrize("case_name", BACKUPS)
def test_backup_messages_contain_no_secrets(case_name):
    case = CASES.read(case_name)
    texts = [str(each) for findings in validate_case(case) for each in findings]
    secrets = {secret for each in read_variables(case).values() for secret in secrets_of(each.get("redis_backup", {}))}
    assert [(text, secret) for text in texts for secret in secrets if secret in text] == []
    assert "geheim" not in "".join(texts)


def test_every_backup_secret_is_found_for_masking():
    declared = read_variables(CASES.read("backup_accepts_complete_configuration"))["a"]["redis_backup"]
    assert secrets_of(declared) == {"geheim", "geheim-geheim-geheim", "geheim-id", "geheim-2"}
    assert secrets_of("s3:https://a:b@c") == {"s3:https://a:b@c"}
    assert len(BACKUPS) >= 40


@pytest.mark.parametrize(
    ("repository", "shown"),
    [
        ("rest:https://cistern:geheim@vault/cache/", "rest:https://vault/cache/"),
        ("rest:https://cistern:ge@heim@vault:8000/cache", "rest:https://vault:8000/cache"),
        ("rest:https://cistern:ge/heim@vault/cache", "rest:https://vault/cache"),
        ("unknown:https://cistern:geheim@vault/cache", "unknown:https://vault/cache"),
        ("sftp://vault:2222//srv/of@alice", "sftp://vault:2222//srv/of@alice"),
        ("rest:http://vault/of@alice", "rest:http://vault/of@alice"),
        ("sftp:backup@vault:/srv/of@alice", "sftp:backup@vault:/srv/of@alice"),
        ("sftp://backup@vault:2222//srv/cache", "sftp://vault:2222//srv/cache"),
        ("sftp:backup:geheim@vault:/srv", "sftp:vault:/srv"),
        ("cistern:geheim@vault/cache", "vault/cache"),
        ("s3:https://s3.example.net/cistern", "s3:https://s3.example.net/cistern"),
        ("/srv/of@alice", "/srv/of@alice"),
        ("/of@alice", "/of@alice"),
        ("", ""),
    ],
)
def test_repository_url_is_shown_without_credentials(repository, shown):
    assert backup.redact_repository_credentials(repository) == shown


def test_only_one_instance_on_a_shared_machine_applies_the_machine_wide_settings():
    case = {
        "hosts": {
            "a": {"machine": "m"},
            "b": {"machine": "m", "says": {"redis_instance": "two", "redis_config": {"tcp-backlog": 9000}}},
            "c": {"says": {"redis_instance": "three"}},
        }
    }
    declared = check.describe_machines(build_spec(case), ["a", "b", "c"])
    assert {name: entry.is_owner for name, entry in declared.items()} == {"a": True, "b": False, "c": True}
    assert {name: entry.is_first for name, entry in declared.items()} == {"a": True, "b": False, "c": True}
    assert {name: entry.tcp_backlog for name, entry in declared.items()} == {"a": 9000, "b": 9000, "c": 511}
    # With --limit b, b manages the machine, and the other instance on it still counts.
    declared = check.describe_machines(build_spec(case), ["b"])
    assert {name: entry.is_owner for name, entry in declared.items()} == {"a": False, "b": True, "c": False}
    assert declared["a"].tcp_backlog == 9000


def deployments(case):
    return redis_deployments.build_deployments(build_spec(case))


SENTINEL = {"redis_mode": "sentinel"}
THREE_HOSTS = {name: {"machine": f"10.0.0.{number}"} for number, name in enumerate(("a", "b", "c"), start=1)}


def test_sentinels_run_on_the_machines_of_the_redis_instances_by_default():
    declared = deployments({"common": SENTINEL, "hosts": THREE_HOSTS})
    assert declared["cache"].quorum == 2 and declared["cache"].initial == "10.0.0.1 6379"
    assert [each.endpoint for each in declared["cache"].sentinels] == [f"10.0.0.{n} 26379" for n in (1, 2, 3)]


def test_one_sentinel_per_machine_monitors_all_its_deployments():
    other = {"redis_deployment": "sessions", "redis_instance": "sessions", "redis_port": 6380}
    hosts = {**THREE_HOSTS, **{f"{name}2": {**host, "says": other} for name, host in THREE_HOSTS.items()}}
    declared = deployments({"common": SENTINEL, "hosts": hosts})
    assert redis_deployments.list_sentinels(declared) == {
        name: SentinelNode(f"10.0.0.{n}", 26379, ["cache", "sessions"]) for n, name in enumerate("abc", start=1)
    }


def test_sentinel_monitors_local_deployments_and_a_dedicated_sentinel_host_monitors_all():
    hosts = {**THREE_HOSTS, "d": {"machine": "10.0.0.4", "says": {"redis_deployment": "other"}}}
    sentinel_hosts = {"a": None, "arbiter": {"machine": "10.0.0.9"}}
    declared = deployments({"common": SENTINEL, "hosts": hosts, "sentinel_hosts": sentinel_hosts})
    assert [each.host for each in declared["cache"].sentinels] == ["a", "arbiter"]
    assert [each.host for each in declared["other"].sentinels] == ["arbiter"]


def split_removed(name, **more):
    alone = {"machine": "10.0.0.4", "says": {"redis_mode": "standalone", "redis_deployment": "other"}}
    return remove({"common": {**more, **SENTINEL}, "hosts": {**THREE_HOSTS, "d": alone}}, name)


def test_removing_a_host_keeps_the_rest_of_its_deployment():
    remaining, removed = split_removed("a")
    assert list(remaining.spec.instances) == ["b", "c", "d"]
    assert remaining.deployments["cache"].initial_primary == "b"
    assert {host: each.deployment for host, each in removed.instances.items()} == {"a": "cache"}
    assert removed.sentinels == ["a"]


@pytest.mark.parametrize(("initial", "new_initial"), [("a", "b"), ("c", "c")])
def test_initial_primary_changes_only_if_its_host_is_removed(initial, new_initial):
    remaining, _removed = split_removed("a", redis_initial_primary=initial)
    assert remaining.deployments["cache"].initial_primary == new_initial


def test_removing_a_deployment_removes_all_its_instances_and_sentinels():
    remaining, removed = split_removed("cache")
    assert list(remaining.deployments) == ["other"]
    assert set(removed.instances) == {"a", "b", "c"} == set(removed.sentinels)


def test_redis_remove_without_a_target_removes_nothing():
    remaining, removed = split_removed(None)
    assert list(remaining.spec.instances) == ["a", "b", "c", "d"]
    assert remaining.deployments["cache"].initial_primary == "a"
    assert removed == Leaving()


def split_replaced(names=(), **replaces):
    """Return (remaining, removed) for the cluster a to g and a host h. `replaces` sets redis_cluster_replaces."""
    hosts = {name: {"machine": f"10.0.0.{number}"} for number, name in enumerate("abcdefgh", 1)}
    for name, gone in replaces.items():
        hosts[name]["says"] = {"redis_cluster_replaces": gone}
    hosts["h"].setdefault("says", {})["redis_deployment"] = "other"
    return remove({"common": {"redis_mode": "cluster"}, "hosts": hosts}, *names)


def test_replaced_host_is_removed_from_the_redis_cluster_but_is_not_uninstalled():
    remaining, removed = split_replaced(["h"], g="a")
    assert [node.host for node in remaining.deployments["cache"].nodes] == list("bcdefg")
    assert [node.host for node in remaining.deployments["cache"].leaving] == ["a"]
    assert list(removed.instances) == ["h"]


@pytest.mark.parametrize("replaces", [{"g": "g"}, {"f": "g", "g": "f"}, {"h": "a"}, {"g": "nobody"}])
def test_invalid_redis_cluster_replaces_value_removes_no_cluster_node(replaces):
    remaining, _removed = split_replaced(**replaces)
    assert [node.host for node in remaining.deployments["cache"].nodes] == list("abcdefg")


def split_two_deployments(name, sentinel_hosts):
    """Remove `name` from two deployments, on a, b and c and on a2 and d, monitored by the group redis_sentinel."""
    other = {"redis_deployment": "other", "redis_instance": "other", "redis_port": 6380}
    hosts = {**THREE_HOSTS, "a2": {"machine": "10.0.0.1", "says": other}, "d": {"machine": "10.0.0.4", "says": other}}
    return remove({"common": SENTINEL, "hosts": hosts, "sentinel_hosts": sentinel_hosts}, name)


def test_removed_sentinel_host_monitors_no_deployment():
    sentinels = {"a": None, "b": None, "w": {"machine": "10.0.0.9"}}
    remaining, removed = split_two_deployments("b", sentinels)
    assert list(remaining.spec.sentinel_group) == ["a", "w"] and removed.sentinels == ["b"]
    assert [each.host for each in remaining.deployments["cache"].sentinels] == ["a", "w"]
    assert removed.instances["b"].endpoint == "10.0.0.2 6379"
    remaining, removed = split_two_deployments("w", sentinels)
    assert removed == Leaving(sentinels=["w"]) and len(remaining.spec.instances) == 5


def test_removing_a_deployment_keeps_the_sentinels_that_other_deployments_use():
    cache_only = {"machine": "10.0.0.9", "says": {"redis_sentinel_deployments": ["cache"]}}
    remaining, removed = split_two_deployments("cache", {"a": None, "w": cache_only})
    assert list(remaining.spec.sentinel_group) == ["a"]
    assert [each.host for each in remaining.deployments["other"].sentinels] == ["a"]
    assert removed.sentinels == ["w"] and set(removed.instances) == {"a", "b", "c"}


def test_removal_keeps_a_sentinel_that_another_deployment_on_the_machine_needs():
    remaining, removed = split_two_deployments("a", {})
    assert [each.host for each in remaining.deployments["other"].sentinels] == ["a2", "d"]
    assert removed.sentinels == [] and list(removed.instances) == ["a"]


def test_only_one_inventory_host_configures_the_sentinel_on_a_shared_machine():
    alone = {"redis_deployment": "alone", "redis_instance": "alone", "redis_mode": "standalone"}
    second = {"machine": "10.0.0.1", "says": {"redis_instance": "second", "redis_port": 6380}}
    declared = deployments(
        {"common": SENTINEL, "hosts": {"x": {"machine": "10.0.0.1", "says": alone}, **THREE_HOSTS, "a2": second}}
    )
    assert [each.host for each in declared["cache"].sentinels] == ["a", "b", "c"]
    assert declared["alone"].sentinels == [] and declared["alone"].quorum == 0
    assert list(redis_deployments.select_linked(declared)) == ["cache"]


def test_endpoints_use_the_announced_address_and_port():
    announced = {"redis_announce_port": 16379, "redis_sentinel_announce_port": 36379, "redis_sentinel_quorum": 3}
    more = {"b": {"machine": "10.0.0.2", "says": {"redis_address": "Redis2.Example.COM.", "redis_port": "6380"}}}
    declared = deployments({"common": SENTINEL, "hosts": {**THREE_HOSTS, **more}})["cache"]
    assert [each.endpoint for each in declared.nodes][1] == "redis2.example.com 6380"
    declared = deployments({"common": {**SENTINEL, **announced}, "hosts": {**THREE_HOSTS, **more}})["cache"]
    assert [each.port for each in declared.nodes] == [16379, 16379, 16379]
    assert [each.port for each in declared.sentinels] == [36379, 36379, 36379]
    assert declared.quorum == 3


def test_redis_initial_primary_resolves_to_an_address_only_for_a_host_in_the_deployment():
    declared = deployments({"common": {**SENTINEL, "redis_initial_primary": "c"}, "hosts": THREE_HOSTS})["cache"]
    assert (declared.initial_primary, declared.initial) == ("c", "10.0.0.3 6379")
    declared = deployments({"common": {**SENTINEL, "redis_initial_primary": "z"}, "hosts": THREE_HOSTS})["cache"]
    assert (declared.initial_primary, declared.initial) == ("z", None)


def test_invalid_deployment_name_creates_no_deployment():
    declared = deployments({"common": {}, "hosts": {**THREE_HOSTS, "d": {"says": {"redis_deployment": 5}}}})
    assert list(declared) == ["cache"]


@pytest.mark.parametrize(
    ("value", "hosts", "modes", "found"),
    [
        ("cache", False, None, []),
        ("a", True, None, []),
        ("a", False, None, [Message("REDIS_TARGET_UNKNOWN", "a", "-e cistern_target=cache", "(cache, single)")]),
        (
            "single",
            False,
            ["sentinel"],
            [Message("REDIS_TARGET_UNKNOWN", "single", "-e cistern_target=cache", "(cache)")],
        ),
        ("", False, None, [Message("VAR_MISSING", "-e cistern_target=cache", "(cache, single)")]),
        (
            "z",
            True,
            None,
            [Message("REDIS_TARGET_UNKNOWN", "z", "-e cistern_target=cache", "(cache, single, a, b, c, d)")],
        ),
    ],
)
def test_operation_target_must_be_a_known_deployment_in_a_supported_mode(value, hosts, modes, found):
    single = {"machine": "10.0.0.4", "says": {"redis_mode": "standalone", "redis_deployment": "single"}}
    declared = deployments({"common": SENTINEL, "hosts": {**THREE_HOSTS, "d": single}})
    target_errors = target_checks.validate_target_deployment(value, declared, hosts=hosts, modes=modes)
    assert list(target_errors) == found
    assert list(target_checks.validate_target_deployment("a", {})) == [
        Message("REDIS_TARGET_UNKNOWN", "a", "-e cistern_target=cache")
    ]


@pytest.mark.parametrize(
    ("playing", "missing"),
    [
        ("abcdwxy", ""),
        # The play excludes the target deployment, for example with --limit on the application host.
        ("", "xabw"),
        ("x", "abw"),
        ("abcx", "w"),
        ("abcw", "x"),
        # Other deployments can be left out, even if they share a Sentinel.
        ("abwx", ""),
        ("abcwxy", ""),
    ],
)
def test_password_rotation_requires_all_hosts_of_its_target(playing, missing):
    declared = {
        each.name: each for each in (describe("cache", "ab", "w"), describe("other", "c", "w"), describe("single", "d"))
    }
    target_errors = list(
        target_checks.check_password_rotation_includes_all_hosts(
            ["cache"], declared, {"x": ["cache"], "y": ["single"]}, [*playing]
        )
    )
    assert target_errors == ([Message("REDIS_ROTATION_PARTIAL", "--limit", ", ".join(missing))] if missing else [])
    assert {*re.findall(r"\b[bcdwxy]\b", " ".join(map(str, target_errors)))} <= {*missing}


@pytest.mark.parametrize(("count", "found"), [(1, []), (2, [Message("REDIS_TARGET_AMBIGUOUS", "cistern_target", "a")])])
def test_rejects_an_ambiguous_target_that_names_both_a_host_and_a_multi_host_deployment(count, found):
    declared = {"a": describe("a", "ab"[:count], mode="cluster")}
    target_errors = target_checks.validate_target_deployment("a", declared, hosts=True)
    assert list(target_errors) == found


@pytest.mark.parametrize("page", ["redis/replication", "concepts/reliability"])
def test_docs_state_the_default_min_replicas_settings(page):
    baseline, text = DERIVED["__redis_mode_baseline"]["sentinel"], (ROOT / f"docs/{page}.md").read_text("utf-8")
    [(replicas, lag)] = re.findall(r"`min-replicas-to-write: (\d+)` and `min-replicas-max-lag: (\d+)`", text)
    assert (int(replicas), int(lag)) == (baseline["min-replicas-to-write"], baseline["min-replicas-max-lag"])


def remove(case, *names):
    removal = redis_deployments.plan_removal(build_spec(case), [name for name in names if name])
    return removal, removal.leaving


def describe(name, nodes, sentinels="", mode="sentinel"):
    nodes, sentinels = ([Node(host, host, 1) for host in hosts] for hosts in (nodes, sentinels))
    return Deployment(name, mode, nodes, sentinels, initial_primary=nodes[0].host)
