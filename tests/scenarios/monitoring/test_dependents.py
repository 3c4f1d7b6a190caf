"""A run of one role does not disconnect the exporters or the cache jobs."""

import pytest
from messages import Message


@pytest.mark.parametrize(
    ("name", "change", "roles"),
    [("redis", {"redis_port": 6390}, ["cache", "monitoring"]), ("citus", {"citus_port": 5440}, ["monitoring"])],
)
def test_role_refuses_a_port_that_its_dependents_would_not_follow(playbook, wait_for_targets, name, change, roles):
    run = playbook.run(change, name=name, fails=True)
    assert [role for role in roles if Message("DEPENDENT_WOULD_BREAK", f"cistern.core.{role}") in run.messages] == roles
    assert not run.changed
    wait_for_targets()
