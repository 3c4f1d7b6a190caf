"""Which health problems fail cistern.core.verify without health_strict."""

from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.model.verify import Verification


@pytest.mark.parametrize(("code", "fails"), [("UNIT_NOT_RUNNING", True), ("REDIS_SOURCE_LINK_DOWN", False)])
def test_stopped_server_is_not_healthy(code, fails):
    model = mock.Mock(is_enabled=lambda _name: False)
    component = Verification._build_component(model, "redis", False, [], [], [Finding(code, "problem").as_warning()])
    assert bool(component.problems) is fails
