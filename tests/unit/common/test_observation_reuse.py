"""The option `reuse` of the action observe."""

from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.action import observe
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register

REPORTS = {"steps": ["step"], "notes": ["note"], "warnings": ["warning"]}
EARLIER = {"changed": True, "facts": {"cores": 2}, "needs_changes": {"cache": True, "firewall": False}, **REPORTS}
FRESH = {"changed": False}


def run_action(reuse=True, active=("a", "b"), components=("cache",), earlier=EARLIER):
    """Return the action's result and the number of module calls."""
    action = observe.ActionModule(*[mock.Mock()] * 6)
    variables = {"ansible_play_hosts": active, "ansible_play_hosts_all": ["a", "b"], Register.OBSERVED.value: earlier}
    args = {"reuse": reuse, "requests": [{"needs_changes": {name: None}} for name in components]}
    with mock.patch.object(action, "_execute_module", return_value=FRESH) as execute:
        return action.execute(args, variables), execute.call_count


def test_reuses_the_requested_components_without_repeating_reports():
    expected = {"changed": False, "facts": {"cores": 2}, "needs_changes": {"cache": True}}
    assert run_action() == (expected | {name: [] for name in REPORTS}, 0)


@pytest.mark.parametrize(
    "options",
    [{"reuse": False}, {"active": ["a"]}, {"components": ["cache", "exporters"]}, {"earlier": None}],
    ids=["not requested", "failed host", "missing component", "no earlier inspection"],
)
def test_inspects_again_if_the_earlier_result_does_not_apply(options):
    assert run_action(**options) == (FRESH, 1)
