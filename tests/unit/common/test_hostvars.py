"""What is told of a variable that cannot be evaluated."""

import types

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.cistern.core.plugins.plugin_utils.common import hostvars
from messages import Message


class Vars(dict):
    raw_get = dict.get


@pytest.mark.parametrize(
    ("text", "wrong"),
    [
        # a password that somebody has made up
        ("a{{b-long-enough", "!unsafe"),
        ("long-enough{%-for-all", "!unsafe"),
        ("{{ [] | nofilter }}", "nofilter"),
        ("{{ nowhere }}", "nowhere"),
    ],
)
def test_a_text_that_is_taken_for_a_template_says_what_to_write(text, wrong):
    loader = DataLoader()
    action = types.SimpleNamespace(_loader=loader, _templar=Templar(loader=loader))
    task_vars = {"hostvars": Vars(redis1={"redis_password": trust_as_template(text)})}
    found = hostvars.read(action, task_vars, "redis1", "redis", ("redis_",), ())
    why = found["broken"]["redis_password"]
    assert why == Message("VAR_TEMPLATE_ERROR", wrong) and ("!unsafe" in why) == (wrong == "!unsafe")
