import gc
import os
import pwd

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors


@pytest.fixture(autouse=True)
def run_redis_as_current_user(monkeypatch):
    """Root reads Redis's files as the service user, who may exist on this machine and cannot enter `tmp_path`."""
    monkeypatch.setattr(flavors, "USER", pwd.getpwuid(os.getuid()).pw_name)


def pytest_collection_finish():
    """Keep the garbage collector from scanning the 11,000 collected tests again and again."""
    gc.freeze()
