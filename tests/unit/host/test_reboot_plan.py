"""The order, switchovers and refusals of a rolling reboot."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.reboot.plan import plan_return, plan_run
from ansible_collections.cistern.core.plugins.module_utils.reboot.spec import Boot, Group, Machine, MachineState
from case_files import Cases
from messages import parse_expected_messages

MACHINE_FIELDS = ("hosts", "quorums", "reason", "boot", "problems", "former_primaries")
CASES = Cases("reboot", "groups", "confirm", "plan", "errors", machines=MACHINE_FIELDS)
CONTROLLER = Boot(kernel="controller", pid_namespace="pid:[1]")


@CASES.each
def test_plan(case_name):
    case = CASES.read(case_name)
    # The first member of a group is its primary.
    groups = [
        {"name": "group", "primary": each["members"][0], "candidates": each["members"][1:], **each}
        for each in case.get("groups", [])
    ]
    machines = []
    states = {}
    for name, values in case["machines"].items():
        given = {"hosts": [name], "reason": "update", "boot": {"kernel": name, "pid_namespace": ""}, **(values or {})}
        given["groups"] = [each for each in groups if {*each["members"]} & {*given["hosts"]}]
        machines.append(records.load(Machine, given, ignore_unknown=True))
        states[name] = records.load(MachineState, given, ignore_unknown=True)
    arguments = (machines, states, CONTROLLER, case.get("confirm", []))
    if "errors" in case:
        with pytest.raises(Refused) as raised:
            plan_run(*arguments)
        assert parse_expected_messages(case["errors"]) == [*raised.value.args]
    else:
        found = [(name, [step.successor for step in steps[:-1]]) for name, steps in plan_run(*arguments).items()]
        assert found == [*case["plan"].items()]


@pytest.mark.parametrize(
    ("before", "now", "promoted"),
    [
        pytest.param(["a1"], ["b1", "b2"], ["a1"], id="moved"),
        pytest.param(["a1", "a2"], ["b1", "a2"], ["a1"], id="interrupted between two switchovers"),
        pytest.param(["a1"], ["b1", "a2"], [], id="another node was promoted instead"),
        pytest.param([], ["b1", "b2"], [], id="only replicas"),
    ],
)
def test_machine_regains_as_many_cluster_primaries_as_it_had(before, now, promoted):
    shards = [
        Group(name="shard", primary=primary, members=members, candidates=[*{*members} - {primary}], switches_back=True)
        for primary, members in zip(now, (["a1", "b1"], ["a2", "b2"]))
    ]
    state = MachineState(boot=CONTROLLER, groups=shards, former_primaries=before)
    assert [step.successor for step in plan_return(Machine(hosts=["a1", "a2"]), state)] == promoted
