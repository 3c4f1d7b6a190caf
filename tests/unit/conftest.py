import gc
import os
import pwd

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from ansible_collections.cistern.core.plugins.plugin_utils.redis import addresses


@pytest.fixture(autouse=True)
def run_redis_as_current_user(monkeypatch):
    """Root reads Redis's files as the service user, who may exist on this machine and cannot enter `tmp_path`."""
    monkeypatch.setattr(flavors, "USER", pwd.getpwuid(os.getuid()).pw_name)


@pytest.fixture(autouse=True)
def dns(monkeypatch):
    """Keep the host names of test inventories away from this machine's resolver."""
    monkeypatch.setattr(addresses, "resolve_name", lambda name, results: [])


def pytest_configure():
    """Collect garbage less often: syntax trees have many objects, and little garbage."""
    gc.set_threshold(100_000)


def pytest_collection_finish():
    """Keep the garbage collector from scanning the 11,000 collected tests again and again."""
    gc.freeze()
