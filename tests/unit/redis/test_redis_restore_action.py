"""The action redis_restore explains the interruptions that its module cannot report."""

from unittest import mock

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.cistern.core.plugins.action.redis_restore import ActionModule

CODE = "RESTORE_OUTCOME_UNKNOWN"


def execute(outcome, host="a", backup="latest", check=False):
    """Return the result, and whether a notice was printed."""
    action = ActionModule.__new__(ActionModule)
    action._task = mock.Mock(check_mode=check)
    action._execute_module = mock.Mock(side_effect=[outcome])
    action.announce = mock.Mock()
    args = {"backup": backup, "deployment": {"nodes": [{"host": name} for name in ("dead", "a", "b")]}}
    result = action.execute(args, {"inventory_hostname": host, "ansible_play_batch": ["other", "a", "b"]})
    return result, action.announce.called


@pytest.mark.parametrize(("options", "is_restore"), [({}, True), ({"backup": ""}, False), ({"check": True}, False)])
def test_only_a_restore_explains_interruptions(options, is_restore):
    result, has_notice = execute({"failed": True, "rc": 137, "msg": "killed"}, **options)
    assert (CODE in result["msg"]) == has_notice == is_restore


def test_lost_connection_is_explained():
    with pytest.raises(AnsibleConnectionFailure, match=CODE):
        execute(AnsibleConnectionFailure("closed"))


def test_error_of_the_module_is_unchanged():
    assert execute({"failed": True, "msg": "refused", "steps": []})[0]["msg"] == "refused"


def test_only_one_member_prints_the_notice():
    assert not execute({}, host="b")[1]
