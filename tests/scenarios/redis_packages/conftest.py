"""The test files run in order: files 2 to 4 share the deployment `cache`, and files 4 and 5 publish newer packages."""

from pathlib import Path

import instances
import pytest


@pytest.fixture(scope="session")
def cache_playbook(playbook):
    """A playbook runner for the hand-built Sentinel deployment."""
    return type(playbook)(str(Path(playbook.inventory).with_name("hand_built.yml")))


@pytest.fixture(scope="session")
def cache(cache_playbook):
    """The instances of the hand-built Sentinel deployment, by name."""
    found = instances.read_instances(cache_playbook.inventory)
    yield found
    instances.close_tunnels(found)


@pytest.fixture(scope="session")
def vendor():
    """The variables that select the imitation of packages.redis.io, which has its own key."""
    fingerprint = (instances.ROOT / "lab/.state/packages-archive.fingerprint").read_text()
    return {"redis_package_source": "redis.io", "redis_apt_repository": {"fingerprints": [fingerprint]}}
