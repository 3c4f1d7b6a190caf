"""A note from the inspection of a host is printed once per run."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import results

KERNEL = "[HOST_KERNEL_PARAMETER_UNMANAGED] text"


@pytest.mark.parametrize("register", ["__observed", "__redis_observed"])
@pytest.mark.parametrize("printed", [[KERNEL], []], ids=["first inspection", "repeated inspection"])
def test_notice_already_printed_during_host_inspection_is_not_printed_again(register, printed):
    observed = {"changed": False, "notes": printed, "facts": {}, "instance": {"notes": [KERNEL]}}
    assert results.list_reported_notes({register: observed}) == {KERNEL}


def test_notices_are_printed_if_the_host_was_not_inspected_earlier():
    assert results.list_reported_notes({"__redis_observed": {"skipped": True}}) == set()
