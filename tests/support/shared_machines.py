"""The machines of molecule/shared_machines: control their boots, and write to Redis and Citus."""

import contextlib
import shlex

import citus_groups
import citus_transfers
import faults
import instances
from load import Load

INVENTORY = str(instances.ROOT / "molecule/shared_machines/inventory.yml")
# A machine does not finish booting while this file exists.
HANG_FILE = "/etc/hang-at-boot"
# A container boots within a second. A real machine is away for longer than Sentinel's and Patroni's timeouts.
BOOT_SECONDS = 25
SLOW_BOOT_UNIT = f"""[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -c 'sleep {BOOT_SECONDS}; while test -e {HANG_FILE}; do sleep 1; done'
[Install]
WantedBy=sysinit.target
"""


class Machines:
    """`redis` is {name: Instance}, with one entry per machine."""

    def __init__(self):
        self.redis = instances.read_instances(INVENTORY)
        self.citus = citus_groups.Cluster(inventories=[INVENTORY])
        for name in self.redis:
            self.run(name, f"echo {shlex.quote(SLOW_BOOT_UNIT)} > /etc/systemd/system/slow-boot.service")
            self.run(name, "systemctl enable slow-boot")
        coordinator = self.citus.wait_until_redundant()[citus_groups.COORDINATORS]
        if not coordinator.value("SELECT count(*) AS n FROM pg_tables WHERE tablename = 'transfers'"):
            citus_transfers.main(INVENTORY)

    def run(self, name, command):
        return faults.run_on_host(self.redis[name], command)

    def read_boots(self):
        """Return the start time of each machine's process 1, in clock ticks of the shared kernel."""
        return {name: int(self.run(name, "cut -d ' ' -f 22 /proc/1/stat")) for name in self.redis}

    def list_rebooted(self, before):
        """Return the machines that have booted since read_boots() returned `before`, in order."""
        now = self.read_boots()
        return sorted((name for name in now if now[name] != before[name]), key=now.get)

    @contextlib.contextmanager
    def write(self):
        """Yield the running (Load, Transfers)."""
        first = self.redis["node1"]
        load = Load(
            sentinels=[(each.address, each.sentinel_port) for each in self.redis.values()],
            name=first.vars["redis_deployment"],
            password=first.vars["redis_password"],
            sentinel_password=first.vars["redis_sentinel_password"],
            rate=80,
            ca=first.ca,
            shown=first.shown(),
        )
        with load, self.citus.create_load() as transfers:
            load.wait_steady()
            yield load, transfers
            load.wait_steady()
