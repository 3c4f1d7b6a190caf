"""The selection, refusals, restarts and order of a patch run."""

from dataclasses import replace
from datetime import datetime

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import packages
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.services import SYSTEMD, Service
from ansible_collections.cistern.core.plugins.module_utils.patch.apt import Transaction
from ansible_collections.cistern.core.plugins.module_utils.patch.plan import (
    find_refusals,
    plan_restarts,
    select_targets,
)
from ansible_collections.cistern.core.plugins.module_utils.patch.spec import PatchState, Restarts, Selection, Update
from ansible_collections.cistern.core.plugins.module_utils.reboot.plan import plan_run
from ansible_collections.cistern.core.plugins.module_utils.reboot.spec import (
    Boot,
    Group,
    Machine,
    MachineState,
    RedisService,
)
from ansible_collections.cistern.core.plugins.plugin_utils.patch import report, schedule

CITUS = "postgresql-17-citus-14.4"
SELECTION = Selection(servers=["redis-server", "postgresql-17", CITUS, "etcd-server", "patroni"])
UPGRADE = [Update("curl", "7.88-1", "7.88-2"), Update("libssl3", "3.0.1", "3.0.2"), Update("linux-image-6", "", "6")]
OFFERS = {
    "curl": packages.Update("7.88-1", False, "7.88-2", security=False),
    "libssl3": packages.Update("3.0.1", False, "3.0.2", security=True),
    "docker-ce": packages.Update("27.0.1", True, "27.0.2", security=True),
    "redis-server": packages.Update("6:7.4.1", True, "6:8.0.1", security=False, patch="6:7.4.2"),
}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, {"curl": "7.88-2", "libssl3": "3.0.2", "redis-server": "6:8.0.1"}),
        ({"security_only": True}, {"libssl3": "3.0.2", "redis-server": "6:7.4.2"}),
        ({"pinned": ["redis-server"]}, {"curl": "7.88-2", "libssl3": "3.0.2"}),
    ],
)
def test_only_the_holds_of_the_servers_are_overridden(changes, expected):
    assert select_targets(replace(SELECTION, **changes), UPGRADE, OFFERS, {"docker-ce", "redis-server"}) == expected


@pytest.mark.parametrize("name", ["etcd-server", "patroni"])
def test_operators_hold_on_a_server_that_cistern_does_not_hold_is_kept(name):
    offers = {name: packages.Update("3.4.1", True, "3.5.1", security=True)}
    assert select_targets(SELECTION, [], offers, {name}) == {}
    [error, *_others] = find_refusals(Transaction([Update(name, "3.4.1", "3.5.1")], []), SELECTION, {name}, {})
    assert error.code == "PATCH_CHANGES_HELD_PACKAGE"


@pytest.mark.parametrize(
    ("update", "code"),
    [
        (("redis-server", "5:7.0.15-1", "5:7.0.16-1"), None),
        (("redis-server", "5:7.0.15-1", "6:7.2.0-1"), "PATCH_NEW_SERIES"),
        (("valkey-server", "8.0.1", "8.1.0"), None),
        (("postgresql-17", "17.6-1", "17.7-1"), None),
        (("postgresql-18", "", "18.1-1"), "PATCH_NEW_SERIES"),
        (("postgresql-client-18", "", "18.1-1"), None),
        ((CITUS, "14.4.0.citus-1", "14.4.1.citus-1"), "PATCH_NEW_SERIES"),
        (("etcd-server", "3.4.23-4", "3.5.16-1"), "PATCH_NEW_SERIES"),
        (("patroni", "4.0.7-1", "4.1.0-1"), None),
        (("patroni", "4.1.5-1", "5.0.0-1"), "PATCH_NEW_SERIES"),
        (("libc6", "2.36-9", "2.36-10"), "PATCH_CHANGES_HELD_PACKAGE"),
    ],
    ids=str,
)
def test_new_series_of_a_server_and_held_dependencies_are_refused(update, code):
    found = find_refusals(Transaction([Update(*update)], []), SELECTION, {"libc6", "redis-server"}, {CITUS: "14.3-1"})
    assert [each.code for each in found] == ([code] if code else [])


MACHINE = Machine(
    hosts=["a"],
    units=["redis-server.service", "redis-sentinel.service", "cistern-etcd.service", "patroni@17-main.service"],
    redis_services=[RedisService("redis-server.service", ""), RedisService("redis-sentinel.service", "", True)],
)
LIBRARY = "/lib/x86_64-linux-gnu/libssl.so.3"


@pytest.mark.parametrize(
    ("unit", "stops"),
    [
        ("redis-server.service", ["redis"]),
        ("redis-sentinel.service", ["sentinel"]),
        ("cistern-etcd.service", ["etcd"]),
        ("patroni@17-main.service", ["citus"]),
        ("chat.service", ["application"]),
        ("cistern-redis-proxy.service", []),
    ],
)
def test_only_the_services_that_use_a_replaced_file_restart(unit, stops):
    running = [
        Service(unit, frozenset([LIBRARY]), False, is_packaged=False),
        Service("cron.service", frozenset(), False),
    ]
    assert plan_restarts(MACHINE, running, "", files=[f"/usr{LIBRARY}"]) == Restarts([unit], stops=stops)


def test_systemd_and_etcd_restart_first():
    units = [SYSTEMD, "cistern-etcd.service", "patroni@17-main.service", "cron.service"]
    assert plan_restarts(MACHINE, [Service(each, frozenset(), True) for each in reversed(units)], "").units == units


@pytest.mark.parametrize(
    "arguments",
    [([Service("dbus.service", frozenset(), True, needs_reboot=True)], ""), ([], "a flag"), ([], "", UPGRADE)],
)
def test_reboot_replaces_the_restarts(arguments):
    restarts = plan_restarts(MACHINE, *arguments)
    assert restarts.reboot and (restarts.units, restarts.stops) == ([], ["machine"])


def plan(groups, **machines):
    states = {name: MachineState(Boot(name, ""), reason="updates", groups=groups) for name in machines}
    return plan_run([Machine(hosts=[name], **values) for name, values in machines.items()], states)


def test_standalone_server_needs_a_confirmation_only_if_it_restarts():
    groups = [Group("Redis", "a", ["a"]), Group("Citus", "a", ["a", "b"], "citus", candidates=["b"])]
    assert [len(steps) for steps in plan(groups, a={"stops": ["citus"]}).values()] == [2]
    with pytest.raises(Refused, match="REBOOT_STOPS_PRIMARY"):
        plan(groups, a={"stops": ["redis"]})


def test_machine_with_a_primary_is_last_even_if_nothing_restarts():
    assert [*plan([Group("Redis", "a", ["a", "b"], candidates=["b"])], a={"stops": []}, b={"stops": []})] == ["b", "a"]


def test_only_application_machine_needs_a_confirmation_if_the_application_restarts():
    assert plan([], a={"stops": [], "is_only_application": True})
    with pytest.raises(Refused, match="REBOOT_STOPS_APPLICATION"):
        plan([], a={"is_only_application": True})


@pytest.mark.parametrize(
    ("size", "expected"),
    [(1, "a2 a3 b2 b3 c2 a1 b1 c1"), (2, "a2 a3+b2 b3+c2 a1+b1 c1"), (9, "a2 a3+b2+c2 b3 a1+b1+c1")],
)
def test_batches_have_one_machine_of_a_deployment_and_the_primaries_last(size, expected):
    order = ["a2", "a3", "b2", "b3", "c2", "a1", "b1", "c1"]
    batches = schedule.group_into_batches(order, {name: [name[0]] for name in order}, order[-3:], size)
    assert " ".join(map("+".join, batches)) == expected


@pytest.mark.parametrize(
    ("text", "now", "expected"),
    [
        ("02:00", "2027-01-08 23:00", "2027-01-09 02:00"),
        ("5:00", "2027-01-08 05:01", "2027-01-08 05:00"),
        ("23:30", "2027-01-09 00:10", "2027-01-08 23:30"),
        ("2027-01-10T05:00Z", "2027-01-08 05:01", "2027-01-10 05:00+00:00"),
    ],
)
def test_deadline_is_the_nearest_such_time(text, now, expected):
    assert schedule.parse_deadline(text, datetime.fromisoformat(now)) == datetime.fromisoformat(expected)


@pytest.mark.parametrize("text", ["1350", "25:00", "5am", "2027-01-10", "20270110"])
def test_other_deadlines_are_rejected(text):
    with pytest.raises(ValueError, match=r"."):
        schedule.parse_deadline(text, datetime.now())


def test_versions_are_compared_within_the_deployments_that_use_the_package():
    versions = {"a": {"redis-server": "1"}, "b": {"redis-server": "2"}, "c": {"redis-server": "3"}}
    deployments = {"a": ["Redis x", "Citus"], "b": ["Redis x"], "c": ["Redis y", "Citus"]}
    assert [*report.compare_versions(versions, deployments)] == [("Redis x", "redis-server")]


def test_proof_fails_for_a_service_on_replaced_code():
    assert [*report.find_leftovers("a", PatchState(kept=["docker-ce"]))] == []
    [error] = report.find_leftovers("a", PatchState(restarts=Restarts(["ssh.service"])))
    assert error.code == "PATCH_PENDING" and "ssh.service" in error.problem
