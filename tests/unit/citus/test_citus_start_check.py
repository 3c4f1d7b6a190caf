"""How the plan of a Citus node uses the check of what its next start needs."""

from dataclasses import replace

from ansible_collections.cistern.core.plugins.module_utils.citus.server import plan, startup
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.safety import refuse_unconfirmed_risks
from ansible_collections.cistern.core.plugins.module_utils.host.startup import Need, RepairAccess, StartCheck
from citus_servers import build_server
from messages import Message, extract_codes, raises


def test_repair_of_the_log_precedes_a_requested_restart():
    spec, state = build_server({})
    repair = RepairAccess("postgres", Need(spec.log_path, "write"), startup.describe_log(spec.log_path)[1])
    spec, state = replace(spec, phase="restart", force=True), replace(state, start=StartCheck([repair]))
    steps = plan.select_restart_steps(plan.plan_server_changes(spec, state), check_mode=False)
    assert extract_codes([*map(str, steps)]) == ["FILE_REPAIR_ACCESS", "UNIT_RESTART"]


def test_obstacle_is_a_warning_until_a_restart_is_due():
    spec, state = build_server({})
    state = replace(state, start=StartCheck(obstacles=[Finding("UNIT_MASKED", "the unit is masked", "Unmask it")]))
    assert plan.plan_server_changes(spec, state) == []
    assert plan.list_warnings(spec, state) == [Message("UNIT_MASKED")]
    spec = replace(spec, phase="restart", force=True)
    with raises(LosesData, "UNIT_MASKED"):
        refuse_unconfirmed_risks(plan.plan_server_changes(spec, state), spec, state, [spec.host])
