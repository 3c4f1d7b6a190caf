"""Fixtures of the scenario `ubuntu`. Its files run in order, and each test relies on the earlier ones."""

from collections.abc import Callable

import faults
import instances
import pytest

UPDATE_OPENSSL = """
apt-get install --yes --quiet --reinstall $(dpkg-query --search '*/libssl.so.*' | cut -d: -f1) 2>&1
"""


@pytest.fixture(scope="session")
def app(inventory):
    return instances.read_instances(inventory, "app")["app1"]


@pytest.fixture(scope="session")
def update_openssl() -> Callable[..., str]:
    """Return a function that replaces a host's OpenSSL libraries as an unattended upgrade does, with needrestart."""

    def update(host, *variables: str) -> str:
        options = [f"--env={each}" for each in ("DEBIAN_FRONTEND=noninteractive", *variables)]
        # Without --privileged, root lacks CAP_SYS_PTRACE, and needrestart would overlook the processes of other users.
        return faults.run_podman(
            "exec", "--privileged", *options, host.vars["lab_container"], "sh", "-c", UPDATE_OPENSSL
        )

    return update
