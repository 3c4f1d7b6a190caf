#!/usr/bin/env python3
"""Verify that the example application recovers from each light event of citus_ha.py without a restart.

Runs on the hosts of molecule/citus_ha/application.yml. Exits with status 1 if the application does not recover.
"""

import subprocess
import sys
import uuid
from pathlib import Path

import citus_ha  # sets sys.path for the imports below

sys.path.append(str(Path(__file__).resolve().parents[2] / "examples/chat/tests"))

import citus_groups
import httpx
from apt_archive import read_hosts
from background import Background
from chat_load import Chatting
from waiting import wait_for

INVENTORY = str(citus_ha.ROOT / "molecule/citus_ha/application.yml")
# The events under load bring their own SQL clients, which these hosts do not admit.
EVENTS = {name: event for name, event in citus_ha.LIGHT_EVENTS.items() if name != "conversion"}


class Registrations(Background):
    """Registers users during a `with` block. Leaving the block waits until the application works again."""

    def __init__(self, url):
        super().__init__()
        self.url, self.succeeded, self.failed = url, 0, 0

    def __exit__(self, *error):
        before = self.succeeded
        try:
            wait_for(lambda: self.succeeded > before + 10, 120)
        finally:
            super().__exit__(*error)

    def _run(self):
        with httpx.Client(base_url=self.url, timeout=15, trust_env=False) as client:
            while not self._stop.wait(0.2):
                name = f"u{uuid.uuid4().hex[:12]}"
                try:
                    client.post("/users", json={"username": name, "email": f"{name}@example.com"}).raise_for_status()
                    self.succeeded += 1
                except httpx.HTTPError:
                    self.failed += 1


class Platform(citus_groups.Cluster):
    """The cluster, with the example application as its only client."""

    def __init__(self):
        super().__init__(inventories=[INVENTORY])
        [self.app] = read_hosts(INVENTORY, "app")
        self.url = f"http://{self.app.address}:8000"

    def create_load(self):
        return Registrations(self.url)

    def read_application_pid(self):
        return self.app.run("systemctl show --property MainPID --value chat.service")


def run_program(path, *arguments):
    subprocess.run([sys.executable, citus_ha.ROOT / path, *arguments], check=True)


def provision():
    for operation in ("down", "up"):
        run_program("lab/hosts.py", operation, "--inventory", INVENTORY)
    for name in ("citus", "patroni"):
        run_program(f"tests/support/{name}_archive.py", INVENTORY)
    for name in ("site", "app"):
        citus_ha.Playbook(INVENTORY).run(name=name)


def run_events(names):
    platform = Platform()
    pid = platform.read_application_pid()
    for event in map(EVENTS.get, names):
        platform.wait_until_redundant()
        load = event.run(platform)
        # These users fail on any error or wrong response.
        with Chatting([platform.url], pairs=2, health_interval=1) as users:
            users.wait_for_reads()
        assert not users.lost and platform.read_application_pid() == pid, event.title
        print(f"{event.title}: recovered; {load.failed} of {load.failed + load.succeeded} requests failed", flush=True)


def main():
    args = citus_ha.parse_arguments(__doc__, EVENTS)
    try:
        if not args.provisioned:
            provision()
        run_events(args.events or list(EVENTS))
    finally:
        if not (args.keep or args.provisioned):
            run_program("lab/hosts.py", "down", "--inventory", INVENTORY)


if __name__ == "__main__":
    main()
