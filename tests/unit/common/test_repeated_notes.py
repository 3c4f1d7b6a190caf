"""A note from the inspection of a host is printed once per run."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import action

KERNEL, OTHER = "[HOST_KERNEL_PARAMETER_UNMANAGED] text", "[REDIS_DATA_KEPT] text"


@pytest.mark.parametrize("register", ["__observed", "__redis_observed"])
@pytest.mark.parametrize("printed", [[KERNEL], []], ids=["first inspection", "repeated inspection"])
def test_omits_notes_that_an_inspection_has_reported(register, printed):
    observed = {"changed": False, "notes": printed, "facts": {}, "instance": {"notes": [KERNEL]}}
    assert action.select_new_notes([KERNEL, OTHER], {register: observed}) == [OTHER]


def test_keeps_notes_without_an_earlier_inspection():
    assert action.select_new_notes([KERNEL], {"__redis_observed": {"skipped": True}}) == [KERNEL]
