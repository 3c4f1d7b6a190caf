"""What a change does to a live deployment: the shipped playbook, run against the booted hosts of --ansible-inventory.

These tests change, break and reboot the hosts, which is why they ask for hosts of the lab.
"""

import json
import os
import re
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import faults
import instances
import plays
import pytest
from messages import messages_in

# What makes the hosts of a scenario what its inventory says; all of site.yml takes twice the controller's time for it,
# and is what molecule converges and asks in the end.
PARTS = {
    "app": "app",
    "backup": "site",
    "cache": "site",
    "citus": "citus",
    "citus_backup": "citus",
    "monitoring": "site",
}
# of a whole session; a run that is killed reads its file no more
MORE = tempfile.TemporaryDirectory(prefix="cistern-more-")
# For each connection by TLS, redis-py reads the file with all CAs of this machine: 70 ms in which a client of the tests
# asks nothing. Who needs one of them finds it in their folder.
os.environ["SSL_CERT_FILE"] = ""


class Run:
    """A finished run of a playbook."""

    def __init__(self, code, output):
        self.code = code
        self.output = output
        self.messages = messages_in(output)
        self.changed = sum(map(int, re.findall(r"changed=(\d+)", output)))

    def steps(self, name):
        """Return the steps that were told of an instance; a note of what is not ours is none."""
        return re.findall(rf"^  {re.escape(name)}: (?!note: )(.*)$", self.output, re.MULTILINE)


class Playbook:
    """The shipped playbooks on the scenario's inventory; `more` are variables laid over it.

    Without a name it is `all`, which makes everything what the inventory says; `settled` says that it ran last, or
    before a check run that had nothing to say.
    """

    def __init__(self, inventory):
        self.inventory = inventory
        self.all = PARTS.get(Path(inventory).parent.name, "redis")
        self.settled = False

    def start(self, more=None, options=(), name=None):
        self.settled = False
        words = [f"playbooks/{name or self.all}.yml", "--inventory", self.inventory, *options]
        if more:
            with tempfile.NamedTemporaryFile("w", dir=MORE.name, suffix=".json", delete=False) as file:
                json.dump(more, file)
            words += ["--extra-vars", f"@{file.name}"]
        return plays.Play(words)

    def run(self, more=None, options=(), fails=False, name=None):
        was_settled = self.settled
        process = self.start(more, options, name)
        output = process.communicate(timeout=300)[0]
        assert (process.returncode != 0) == fails, output
        run = Run(process.returncode, output)
        is_all = (name, more, list(options), fails) == (None, None, [], False)
        self.settled = is_all or (was_settled and "--check" in options and not run.changed)
        return run

    def check(self, more=None, options=(), name=None):
        """Return what a run would do."""
        return self.run(more, ["--check", "--diff", *options], name=name)

    def kill_when(self, condition, more=None, options=(), name=None):
        """Start a run and kill it as soon as `condition()` is true. Fail if the run finishes first."""
        process = self.start(more, options, name)
        with ThreadPoolExecutor() as pool:
            finished = pool.submit(process.communicate, timeout=300)
            try:
                while not condition():
                    assert not finished.done(), f"the run finished before it could be killed:\n{finished.result()[0]}"
                    time.sleep(0.05)
            finally:
                if not finished.done():
                    faults.kill_run(process)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    """Let a fixture know whether its test has failed, by `request.node.failed`."""
    report = yield
    if report.when == "call":
        item.failed = report.failed
    return report


@pytest.fixture(scope="session")
def inventory(pytestconfig):
    path = pytestconfig.getoption("ansible_inventory")
    assert path, "which inventory? --ansible-inventory=molecule/<scenario>/inventory.yml"
    return str(Path(path).resolve())


@pytest.fixture(scope="session", autouse=True)
def everyone(inventory):
    """All instances, by name."""
    found = instances.read(inventory)
    assert all("lab_network" in instance.vars for instance in found.values()), (
        "these tests break hosts: they run on a lab only"
    )
    yield found
    instances.close(found)


@pytest.fixture(scope="session")
def playbook(inventory):
    return Playbook(inventory)
