"""The Redis role's model: values that the integration tests do not cover, and the conditions of tasks."""

import dataclasses

import chat_policy
import pytest
import redis_specs
from ansible.errors import AnsibleError
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import EXPIRED
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.model import site, summary
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis import SPECS
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import RedisInstance
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_sentinel import Sentinel
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema, settings, target_checks, tls
from ansible_collections.cistern.core.plugins.plugin_utils.redis.result import Selection
from local_role import resolve_host_variables
from messages import Message

PASSWORD = "a password of the tests"


def resolve_checked(hosts, host=None, registers=None, groups=None, **play):
    """Return the variables of a host after redis_check. `hosts` is {name: variables}."""
    hosts = {
        name: {"ansible_host": f"192.0.2.{number}", "redis_password": PASSWORD, **variables}
        for number, (name, variables) in enumerate(hosts.items(), 1)
    }
    host, groups = host or next(iter(hosts)), groups or {"redis": list(hosts)}
    known = resolve_host_variables("redis", host, hosts, groups, **play).inventory
    check = redis_specs.check(known)
    registers = {name: {"__redis_check": check, **(registers or {}).get(name, {})} for name in hosts}
    return resolve_host_variables("redis", host, hosts, groups, registers, **play)


def replicated(names, deployment="cache", mode="replication"):
    return dict.fromkeys(names, {"redis_deployment": deployment, "redis_mode": mode})


@pytest.mark.parametrize("variables", [{}, {"redis_instance": "b", "redis_port": 7000, "redis_mode": "sentinel"}])
def test_inventory_validation_computes_the_same_default_addresses_ports_and_paths_as_the_role(variables):
    model = RedisInstance(resolve_checked({"a": variables}))
    spec, sentinel = model.spec, Sentinel(model.variables).spec
    expected = {
        "redis_address": spec.address,
        "redis_bind": spec.bind,
        "redis_data_dir": spec.data_dir,
        "redis_log_file": spec.log_file,
        "redis_ca_dir": spec.authority.dir,
        "redis_tls_port": spec.tls_port,
        "redis_sentinel_bind": sentinel.bind,
        "redis_sentinel_tls_port": sentinel.tls_port,
        "redis_sentinel_password": sentinel.password,
    }
    assert expected == {name: model[name] for name in expected}


@pytest.mark.parametrize("mode", ["standalone", "sentinel", "cluster"])
def test_inventory_cannot_set_any_directive_that_the_role_controls(mode):
    variables = {"redis_mode": mode, "redis_tls": "required"}
    model = RedisInstance(resolve_checked({"a": variables}))
    assert settings.build_managed_directives(model.spec, model.deployment, model.certificate).keys() <= {
        *schema.MANAGED_DIRECTIVES,
        *tls.MANAGED_DIRECTIVES,
    }


@pytest.mark.parametrize(
    ("variables", "seconds"),
    [
        ({"redis_mode": "standalone"}, 1),
        ({"redis_mode": "replication"}, 1),
        ({"redis_mode": "cluster"}, 10),
        ({"redis_mode": "sentinel"}, 10),
        ({"redis_mode": "sentinel", "redis_sentinel_config": {"down-after-milliseconds": 1501}}, 4),
        ({"redis_mode": "sentinel", "redis_sentinel_config": {"down-after-milliseconds": "30000"}}, 60),
    ],
)
def test_restart_delay_after_a_crash_is_twice_the_failure_detection_time(variables, seconds):
    assert settings.compute_restart_seconds(RedisInstance(resolve_checked({"a": variables})).spec) == seconds


def test_acl_users_for_local_services_exist_only_if_the_service_is_enabled():
    def list_users(variables, groups=None):
        model = RedisInstance(resolve_checked({"a": variables}, groups=groups))
        return [user.name for user in model.users]

    groups = {"redis": ["a"], "monitoring": ["a"]}
    assert list_users({}) == list_users({}, groups) == []
    assert list_users({"cistern_monitoring": True}, groups) == ["cistern-exporter"]
    cache = {"cistern_monitoring": True, "cache_families": {"a": {"key": "a", "ttl": 1}}}
    assert list_users(cache, groups) == ["cistern-exporter", "cistern-report"]
    assert list_users({"redis_backup": {"repository": "/srv/backup", "password": "x"}}) == ["cistern-backup"]


@pytest.mark.parametrize(("cache", "expected"), [(True, True), ("yes", True), (False, False), ("no", False)])
def test_cache_option_of_an_acl_user_accepts_boolean_strings(cache, expected):
    users = [{"name": "chat", "password": "x", "cache": cache, "rules": "+ping"}]
    [user] = RedisInstance(resolve_checked({"a": {"redis_users": users, **chat_policy.VARIABLES}})).users
    assert (user.rules != "+ping") == expected


def test_restarts_one_instance_per_deployment_at_a_time_and_primaries_last():
    hosts = {**replicated("abc"), "d": {"redis_deployment": "single"}, **replicated("ef", "other")}
    # (role after the change, role before it). The role of e is unknown.
    roles = {"a": ("primary", "replica"), "b": (None, "replica"), "c": ("replica", "primary"), "f": ("replica", None)}
    registers = {}
    for host in hosts:
        configured, observed = ({"role": role} if role else {} for role in roles.get(host, (None, None)))
        registers[host] = {
            "__redis_configured": {"pending": ["restart"], **configured},
            "__redis_observed": {"instance": observed},
        }

    def plan(**play):
        return {host: SPECS["restart"](resolve_checked(hosts, host, registers, **play)).batch for host in hosts}

    assert plan() == {"b": 0, "c": 1, "a": 2, "d": 0, "f": 0, "e": 1}
    assert plan(ansible_play_hosts=[*"acdef"]) == {"a": -1, "b": -1, "c": -1, "d": 0, "f": 0, "e": 1}
    assert {*plan(redis_restart_policy="report").values()} == {-1}


@pytest.mark.parametrize("register", ["__redis_configured", "__redis_restarted"])
@pytest.mark.parametrize(
    ("start_failed", "play", "expected"),
    [
        (True, {}, "b"),
        (True, {"redis_restart_policy": "report"}, "b"),
        (True, {"__redis_forces_restart": True, "cistern_target": "cache"}, "bc"),
        (False, {}, ""),
    ],
)
def test_pending_config_changes_are_rolled_back_if_a_peer_fails_to_start(register, start_failed, play, expected):
    hosts = {**replicated("abc"), **replicated("ef", "other")}
    registers = {host: {"__redis_configured": {"pending": ["restart"]}} for host in "bef"}
    registers["a"] = {register: {"failed": True, "start_failed": start_failed}}
    play = {**play, "ansible_play_hosts": [*"bcef"]}
    reverts = [host for host in "bcef" if SPECS["restart"](resolve_checked(hosts, host, registers, **play)).reverts]
    assert reverts == [*expected]


@pytest.mark.parametrize("policy", ["rolling", "report"])
@pytest.mark.parametrize("changed", [True, False])
def test_replica_does_not_wait_to_sync_with_a_primary_that_failed_to_start(policy, changed):
    observed = {"instance": {"differs": True}, "facts": {"packages": {}}}
    registers = {
        "a": {"__redis_configured": {"failed": True, "start_failed": True}},
        "b": {"__redis_observed": observed, "__redis_configured": {"changed": changed, "pending": ["restart"]}},
    }
    variables = resolve_checked(replicated("ab"), "b", registers, ansible_play_hosts=["b"], redis_restart_policy=policy)
    model = RedisInstance(variables)
    model.plan = dataclasses.replace(model.check, selected=Selection(instances=["a", "b"]))
    rollout = model.plan_reconfiguration_and_restart()
    assert rollout.settles and not rollout.waits_for_sync


@pytest.mark.parametrize("awaits_replicas", [True, False])
@pytest.mark.parametrize("host", "ab")
def test_postponed_min_replicas_is_raised_after_the_sync_even_if_nothing_else_changed(host, awaits_replicas):
    observed = {"__redis_observed": {"instance": {"differs": True}, "facts": {"packages": {}}}}
    registers = {"a": {**observed, "__redis_configured": {"awaits_replicas": awaits_replicas}}, "b": observed}
    model = RedisInstance(resolve_checked(replicated("ab"), host, registers))
    model.plan = dataclasses.replace(model.check, selected=Selection(instances=["a", "b"]))
    rollout = model.plan_reconfiguration_and_restart()
    assert rollout.settles == rollout.waits_for_sync == awaits_replicas
    assert rollout.raises_min_replicas == (awaits_replicas and host == "a")


def test_expired_certificate_is_not_renewed_after_another_host_has_failed():
    hosts = dict.fromkeys("ab", {"redis_mode": "replication", "redis_tls": "required"})
    registers = {"a": {"__redis_observed": {"facts": {}, "instance": {"certificate": {"renewal": EXPIRED}}}}}
    issuing = SPECS["certificates"](resolve_checked(hosts, registers=registers, ansible_play_hosts=["a"]))
    assert (issuing.is_needed, issuing.reason) == (False, "the certificate has expired")


def test_redis_role_ignores_the_deployment_list_left_over_from_an_earlier_play():
    earlier = {"__redis_plan": {"id": "earlier", "deployments": {"sessions": {}}}}
    assert [*RedisInstance(resolve_checked(replicated("a"), registers={"a": earlier})).deployments] == ["cache"]


def test_rejects_a_host_outside_the_redis_group():
    with pytest.raises(AnsibleError, match="REDIS_HOST_NOT_IN_GROUP"):
        SPECS["observation"](resolve_checked({"a": {}, "b": {}}, "b", groups={"redis": ["a"]}))


@pytest.mark.parametrize(
    ("mode", "batch", "playing", "is_refused"),
    [("replication", "a", "ab", True), ("replication", "a", "a", False), ("standalone", "a", "ab", False)],
)
def test_refuses_serial_if_it_splits_a_deployment(mode, batch, playing, is_refused):
    declared = RedisInstance(resolve_checked(replicated("ab", mode=mode))).deployments
    errors = list(target_checks.find_deployments_split_across_serial_batches(declared, batch, playing))
    assert errors == ([Message("PLAY_SERIAL_UNSUPPORTED", "cache")] if is_refused else [])


# a and b replicate, c shares the machine of b, d is alone, and x and y are Citus nodes.
SITE = {
    **replicated("ab"),
    "c": {"redis_deployment": "sessions", "ansible_host": "192.0.2.2"},
    "d": {"redis_deployment": "queue"},
    "x": {},
    "y": {},
}
UNREACHABLE = {"unreachable": True}


@pytest.mark.parametrize(
    ("results", "expected"),
    [
        ({}, {}),
        ({"a": {"needs_changes": {"instance": True}}}, {"redis": [*"abc"], "cache": [*"abc"]}),
        ({"c": {"needs_changes": {"cache": True}}}, {"redis": [*"abc"], "cache": [*"abc"]}),
        ({"d": {"needs_changes": {"firewall": True}}}, {"firewall": ["d"], "redis": ["d"], "cache": ["d"]}),
        ({"d": UNREACHABLE}, {"redis": ["d"], "cache": ["d"]}),
        ({"y": {"needs_changes": {"node": True}}}, {"citus": [*"xy"]}),
        ({"x": {"needs_changes": {"node": True}}, "y": UNREACHABLE}, {}),
        ({"x": {"needs_changes": {"node": True}}, "y": {}}, {"citus": ["x"]}),  # --limit excludes y
    ],
)
def test_site_playbook_runs_on_a_drifted_host_and_on_all_hosts_of_its_machine_and_deployment(results, expected):
    registers = {host: {"__observed": results.get(host, {"needs_changes": {"instance": False}})} for host in SITE}
    for each in registers.values():
        if "needs_changes" in each["__observed"]:
            each["__observed"] = {"facts": {}, **each["__observed"]}
    variables = resolve_checked(SITE, registers=registers, groups={"redis": [*"abcd"], "citus": [*"xy"]})
    assert site.select_hosts_needing_changes(variables) == expected


def test_site_playbook_applies_a_change_that_only_the_comparison_of_all_hosts_detects():
    own = {"__observed": {"facts": {}, "needs_changes": {"instance": False}}}
    registers = {host: own | {"__site_redis_plan": {"selected": {"hosts": ["d"]}}} for host in SITE}
    variables = resolve_checked(SITE, registers=registers, groups={"redis": [*"abcd"], "citus": [*"xy"]})
    assert site.select_hosts_needing_changes(variables) == {"redis": ["d"], "cache": ["d"]}


def test_run_summary_shows_the_primary_and_replicas_after_a_switchover():
    facts = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u1"}}}
    registers = {
        host: {"__redis_observed": {"facts": facts, "instance": {"role": role}}}
        for host, role in {"a": "primary", "b": "replica"}.items()
    }

    def describe(problems=()):
        lines = summary.format_run_summary(resolve_checked(replicated("ab"), registers=registers).inventory, problems)
        return [" ".join(line.split()) for line in lines]

    assert {"Primary a", "Replicas b", "Version 7.0.15"} <= {*describe()} and describe()[0].endswith("healthy")
    assert describe([Finding("X", "problem", subject=f"deployment {name}") for name in ("cache", "other")])[0].endswith(
        "1 warning"
    )
    members = {"a": {"role": "replica", "version": "7.0.15"}, "b": {"role": "primary", "version": "7.0.15"}}
    registers["b"]["__redis_verified"] = {"scope": "deployment cache", "members": members}
    assert {"Primary b", "Replicas a"} <= {*describe()} and "-h 192.0.2.2 -p 6379" in describe()[-1]
    assert PASSWORD not in "".join(describe())


@pytest.mark.parametrize("register", ["__redis_configured", "__redis_restarted"])
def test_summary_names_the_host_on_which_a_change_failed(register):
    facts = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u1"}}}
    registers = {host: {"__redis_observed": {"facts": facts, "instance": {"role": "primary"}}} for host in "ab"}
    registers["b"][register] = {"failed": True}
    heading = summary.format_run_summary(resolve_checked(replicated("ab"), registers=registers).inventory, [])[0]
    assert heading.endswith("failed on b")


def resolve_healthy_pair(final=None, **variables):
    """Both hosts were healthy at the start of the run. `final` is the replica's state in the final health check."""
    facts = {"packages": {"redis-server": {"version": "5:7.0.15-1~deb12u1"}}}
    registers = {host: {"__redis_observed": {"facts": facts, "instance": {"role": "primary"}}} for host in "ab"}
    if final is not None:
        members = {"a": {"role": "primary"}, "b": final}
        registers["a"]["__redis_verified"] = {"scope": "deployment cache", "members": members}
    return resolve_checked(replicated("ab"), registers=registers, **variables).inventory


def test_summary_is_not_healthy_after_any_task_has_failed_on_a_member():
    assert summary.format_run_summary(resolve_healthy_pair(ansible_play_hosts=["a"]), [])[0].endswith("failed on b")


def test_summary_is_not_healthy_if_the_final_check_misses_a_member():
    assert summary.format_run_summary(resolve_healthy_pair({}), [])[0].endswith(": b unavailable")


def test_run_warns_of_a_replica_that_has_become_unable_to_write():
    inventory = resolve_healthy_pair({"role": "replica", "disk_error": "aof_last_write_status"})
    [warning] = summary.list_disk_warnings(inventory)
    assert (warning.code, warning.subject, warning.is_critical) == ("REDIS_PERSISTENCE_FAILED", "b", False)
    assert summary.format_run_summary(inventory, [warning])[0].endswith("1 warning")
    assert summary.list_disk_warnings(resolve_healthy_pair({"role": "replica"})) == []


def test_summary_shows_a_standalone_instance_that_the_run_installed():
    registers = {"a": {"__redis_configured": {"available": True, "version": "7.0.15"}}}
    lines = summary.format_run_summary(resolve_checked({"a": {}}, registers=registers).inventory, [])
    assert {"Primary a", "Version 7.0.15"} <= {" ".join(line.split()) for line in lines}


def test_ca_can_be_supplied_in_variables_instead_of_a_directory():
    ca = {"redis_tls": "required", "redis_ca_certificate": "CERTIFICATE", "redis_ca_key": "SECRET"}
    model = RedisInstance(resolve_checked({"a": ca}))
    assert model.certificate.ca_content == "CERTIFICATE\n" and model.authority.key == "SECRET"
    assert "SECRET" not in str(model.describe_desired_instance_state())


@pytest.mark.parametrize(("differs", "status"), [(True, "changes pending"), (False, "healthy")])
def test_run_summary_omits_health_in_check_mode_if_changes_are_pending(differs, status):
    # The inspection does not compare the data files of cache warming.
    needs = {"instance": differs, "cache_files": True}
    facts = {"packages": {"redis-server": {"version": "5:7.0.15-1"}}}
    registers = {"a": {"__redis_observed": {"facts": facts, "instance": {}, "needs_changes": needs}}}
    inventory = resolve_checked({"a": {}}, registers=registers, ansible_check_mode=True).inventory
    assert summary.format_run_summary(inventory, [])[0].endswith(status)


@pytest.mark.parametrize(("value", "users"), [(None, 1), (True, 1), (False, 0), ("false", 0)])
def test_sentinel_has_an_exporter_user_only_if_it_is_scraped(value, users):
    hosts, groups = replicated("abc", mode="sentinel"), {"redis": list("abc"), "monitoring": ["a"]}
    play = {} if value is None else {"monitoring_scrape_sentinels": value}
    variables = resolve_checked(hosts, groups=groups, cistern_monitoring=True, **play)
    assert len(Sentinel(variables).describe_desired_sentinel_state().users) == users


@pytest.mark.parametrize(("machine", "is_needed"), [("192.0.2.1", True), ("192.0.2.2", False)])
def test_first_instance_installs_the_tls_library_for_another_on_its_machine(machine, is_needed):
    other = {"ansible_host": machine, "redis_deployment": "other", "redis_instance": "two", "redis_tls": "required"}
    names = RedisInstance(resolve_checked({"a": {}, "b": other})).package_names
    assert ("python3-cryptography" in names) == is_needed


@pytest.mark.parametrize("model", [RedisInstance, Sentinel])
def test_servers_require_logrotate(model):
    variables = resolve_checked(replicated("abc", mode="sentinel"), groups={"redis": list("abc")})
    assert "logrotate" in model(variables).package_names


@pytest.mark.parametrize("more", [{}, {"redis_switchover_to": "c"}])
def test_switchover_runs_and_checks_the_health_on_a_host_within_the_limit(more):
    play = {"ansible_play_hosts": ["b"], "ansible_play_hosts_all": ["b"], "cistern_target": "b", **more}
    assert SPECS["switchover"](resolve_checked(replicated("abc"), "b", **play)).host == "b"


@pytest.mark.parametrize(
    ("declared", "planned", "expected"),
    [("off", "linked", True), ("off", "both", True), ("off", "off", False), ("required", "both", False)],
)
def test_preparation_inspects_the_certificate_only_while_tls_is_being_disabled(declared, planned, expected):
    hosts = {"a": {"redis_deployment": "cache", "redis_tls": declared}}
    check = redis_specs.check(resolve_checked(hosts).inventory)
    plan = {
        **check,
        "deployments": {"cache": {**check["deployments"]["cache"], "tls": planned}},
        "selected": {**check["selected"], "instances": ["a"]},
    }
    observed = {"facts": {}, "instance": {}, "needs_changes": {"packages": False}}
    registers = {"a": {"__redis_check": check, "__redis_plan": plan, "__redis_observed": observed}}
    preparation = SPECS["preparation"](resolve_checked(hosts, registers=registers))
    assert preparation.inspects_certificate is expected
    assert preparation.is_needed or not expected


@pytest.mark.parametrize(
    ("version", "is_check_mode", "holds_on_install"), [("", False, True), ("7.0", False, False), ("", True, False)]
)
def test_installation_holds_the_packages_unless_it_is_pinned_or_simulated(version, is_check_mode, holds_on_install):
    registers = {"a": {"__redis_observed": {"facts": {}, "needs_changes": {"packages": True}}}}
    variables = resolve_checked({"a": {"redis_version": version}}, None, registers, ansible_check_mode=is_check_mode)
    tasks = SPECS["packages"](variables)
    assert sorted(tasks.held_on_install + tasks.wrongly_held) == ["redis-server", "redis-tools"]
    assert bool(tasks.held_on_install) == holds_on_install != tasks.needs_more_tasks


@pytest.mark.parametrize("is_check_mode", [True, False])
def test_pinned_version_is_checked_only_after_a_real_installation(is_check_mode):
    registers = {"a": {"__redis_observed": {"facts": {}, "needs_changes": {"packages": True}}}}
    variables = resolve_checked({"a": {"redis_version": "7.0"}}, None, registers, ansible_check_mode=is_check_mode)
    assert SPECS["packages"](variables).checks_version != is_check_mode


@pytest.mark.parametrize(
    ("role", "is_check_mode", "waits"),
    [("replica", False, True), (None, False, True), ("primary", False, False), ("replica", True, False)],
)
def test_changed_instance_waits_for_its_sync_unless_it_is_a_primary(role, is_check_mode, waits):
    registers = {"a": {"__redis_observed": {"facts": {}}, "__redis_configured": {"changed": True, "role": role}}}
    variables = resolve_checked(replicated("ab"), "a", registers, ansible_check_mode=is_check_mode)
    assert SPECS["rollout"](variables).waits_for_sync == waits


def test_replica_that_stayed_synchronized_during_its_change_does_not_wait():
    result = {"changed": True, "role": "replica", "is_synchronized": True}
    registers = {"a": {"__redis_observed": {"facts": {}}, "__redis_configured": result}}
    assert not SPECS["rollout"](resolve_checked(replicated("ab"), "a", registers)).waits_for_sync


@pytest.mark.parametrize(
    ("drift", "planned_tls", "is_needed"),
    [
        ({"differs": False, "health": []}, "off", False),
        ({"differs": True, "health": []}, "off", True),
        ({"differs": False, "health": [{"code": "HOST_UNIT_FAILED", "problem": "the job has failed"}]}, "off", True),
        ({"differs": False, "health": None}, "off", True),
        (None, "off", True),
        ({"differs": False, "health": []}, "both", True),
    ],
)
def test_backup_jobs_are_skipped_only_if_the_inspection_found_them_current(drift, planned_tls, is_needed):
    hosts = {"a": {"redis_deployment": "cache", "redis_backup": {"repository": "/srv/backup", "password": PASSWORD}}}
    check = redis_specs.check(resolve_checked(hosts).inventory)
    plan = {**check, "deployments": {"cache": {**check["deployments"]["cache"], "tls": planned_tls}}}
    observed = {"facts": {}, "backup": drift}
    registers = {"a": {"__redis_check": check, "__redis_plan": plan, "__redis_observed": observed}}
    assert SPECS["backup"](resolve_checked(hosts, registers=registers)).is_needed == is_needed


@pytest.mark.parametrize("firewall", [{}, {"cistern_firewall": False}, {"cistern_firewall": True}])
def test_cluster_bus_is_restricted_with_any_value_of_cistern_firewall(firewall):
    cluster = {"redis_mode": "cluster", "redis_cluster_replicas": 0, **firewall}
    hosts = {name: {"ansible_host": f"192.0.2.{number}", **cluster} for number, name in enumerate("abc", 1)}
    bus = SPECS["bus"](resolve_checked(hosts))
    assert bus.bus_table and not bus.removals and "ip saddr 192.0.2.3" in str(bus.files)
