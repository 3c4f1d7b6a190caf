"""Time Cistern, a shell script, pyinfra and third-party roles: first run, unchanged run, and one changed setting.

    make bench                            everything: 4 hosts, and all the setups listed below
    BENCH_HOSTS="1 4" make bench          only these host counts (up to 8) or setups
    BENCH_REPEAT=3 make bench             rounds (default 5); first runs have at most 3
    BENCH_PEERS=~/roles make bench        also time each role in ~/roles
    BENCH_HOSTS="4 defaults site ha" BENCH_PEERS=~/roles python bench/run.py      only the runs that have limits

Setups: sentinel, tls and citus (3 hosts each), site (the lab), ha (Citus with and without high availability, on 4
hosts) and defaults (the roles with Ansible's default configuration, on 4 hosts).

Ansible runs with its default callback. The limits are in report.py; six need geerlingguy.redis in BENCH_PEERS.
The tools alternate within each round, so background load affects all of them; the table shows medians. Each tool has
its own hosts, which are recreated before every first run. After each run, the servers' configuration is verified
(not timed), and a tool that fails is excluded. `ping` is `ansible all -m ping -b` on Cistern's hosts.

A run of "4 defaults" with that role updates the first table of docs/concepts/performance.md. A run that includes tls
updates the TLS table there.
"""

import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import provisioners
import redis
import report
import tls

HOSTS_PY = provisioners.ROOT / "lab" / "hosts.py"
ALL_HOSTS = provisioners.INVENTORY / "all.yml"
KINDS = ["sentinel", "tls", "citus"]
LARGE_SETUPS = ["defaults", "site", "ha"]
EVERYTHING = [str(report.LIMITED_HOSTS), *KINDS, *LARGE_SETUPS]
# The maxmemory setting alternates between these values.
SMALL, BIG = "128mb", "192mb"
BYTES = {SMALL: 128 << 20, BIG: 192 << 20}


def install_pyinfra():
    """Create bench/.venv if it is missing or does not match bench/requirements.lock."""
    lock = provisioners.BENCH / "requirements.lock"
    venv = provisioners.BENCH / ".venv"
    stamp = venv / ".made-from"
    wanted = lock.read_text() + sys.version
    if stamp.exists() and stamp.read_text() == wanted:
        return
    print("Installing pyinfra in bench/.venv", flush=True)
    subprocess.run([sys.executable, "-m", "venv", "--clear", venv], check=True)
    subprocess.run([venv / "bin" / "pip", "install", "-qq", "--require-hashes", "--no-deps", "-r", lock], check=True)
    stamp.write_text(wanted)


def manage_hosts(operation, hosts):
    """Run `lab/hosts.py up` or `down` for {name: address}."""
    provisioners.write_json(
        ALL_HOSTS,
        {
            "all": {
                "vars": {"lab_network": "bench", "lab_subnet": f"{provisioners.SUBNET}.0/24"},
                "hosts": {name: {"ansible_host": address} for name, address in hosts.items()},
            }
        },
    )
    subprocess.run([sys.executable, HOSTS_PY, operation, "-i", ALL_HOSTS], check=True, stdout=subprocess.DEVNULL)


def recreate_hosts(participants, count):
    """Recreate the hosts. Their apt lists are marked as fresh, so that no first run waits for a mirror."""
    hosts = {name: address for each in participants for name, address in each.hosts(count).items()}
    manage_hosts("down", hosts)
    manage_hosts("up", hosts)

    def touch(name):
        podman = [provisioners.ROOT / "lab" / "podman", "exec", f"cistern-bench-{name}"]
        subprocess.run([*podman, "touch", "/var/lib/apt/lists"], check=True)

    with ThreadPoolExecutor() as pool:
        list(pool.map(touch, hosts))


def verify_servers(provisioner, count, maxmemory):
    """Verify maxmemory on each server and return the run_id values, which change on restart.

    Return None if the provisioner cannot be configured. Raise RunFailed if a server is unreachable or has another
    value.
    """
    if not provisioner.can_change:
        return None
    identities = []
    for name, address in provisioner.hosts(count).items():
        with redis.Redis(address, password=provisioners.PASSWORD, socket_timeout=5) as server:
            try:
                actual = int(server.config_get("maxmemory")["maxmemory"])
                identities.append(server.info("server")["run_id"])
            except redis.RedisError as error:
                raise provisioners.RunFailed(
                    f"{name} is unreachable after a run of {provisioner.name}: {error}"
                ) from error
        if actual != BYTES[maxmemory]:
            raise provisioners.RunFailed(
                f"{name} has maxmemory {actual} after a run of {provisioner.name}; expected {BYTES[maxmemory]}"
            )
    return identities


class Bench:
    """Runs a set of provisioners, and records their times, failures and server restarts."""

    def __init__(self, participants):
        self.participants = participants
        self.seconds = {}
        self.restarted = set()
        self.failed = {}
        self.identities = {}
        self.answers = []

    def run_round(self, case, count, maxmemory, label):
        """Run each provisioner once."""
        print(f"{label:<44}", end="", flush=True)
        for each in self.participants:
            if each.name in self.failed or case not in each.cases or (case == "change" and not each.can_change):
                continue
            try:
                seconds = each.run(count, maxmemory)
                now = verify_servers(each, count, maxmemory)
            except provisioners.RunFailed as error:
                self.failed[each.name] = str(error)
                print(f"  {each.name} FAILED", end="", flush=True)
                continue
            if case != "first" and now != self.identities.get(each.name, now):
                self.restarted.add((each.name, case))
            self.identities[each.name] = now
            self.seconds.setdefault((each.name, count, case), []).append(seconds)
            print(f"  {each.name} {seconds:.2f}", end="", flush=True)
        print(flush=True)

    def run_three_host_setups(self, repeat):
        """Time unchanged runs of each three-host setup, and compare throughput with and without TLS."""
        print("3 hosts: creating hosts", flush=True)
        recreate_hosts(self.participants, 3)
        self.run_round("first", 3, SMALL, "3 hosts of each kind, first run")
        for round_index in range(repeat):
            self.run_round("unchanged", 3, SMALL, f"3 hosts of each kind, unchanged {round_index + 1} of {repeat}")
        sentinel_setups = [each for each in self.participants if isinstance(each, provisioners.CisternSentinel)]
        if len(sentinel_setups) == 2 and not self.failed:
            try:
                self.answers = tls.measure_tls_overhead(sentinel_setups, repeat)
            except (AssertionError, ValueError, KeyError) as error:
                self.failed["answers"] = f"redis-benchmark could not be run: {error}"

    def run_high_availability(self, repeat):
        """Time unchanged runs of Citus on 4 hosts."""
        print("Citus on 4 hosts: creating hosts", flush=True)
        recreate_hosts(self.participants, 4)
        self.run_round("first", 4, SMALL, "Citus on 4 hosts, first run")
        for round_index in range(repeat):
            self.run_round("unchanged", 4, SMALL, f"Citus on 4 hosts, unchanged {round_index + 1} of {repeat}")

    def run_lab(self, repeat):
        """Time unchanged runs of site.yml and pings on the lab."""
        print("Lab: running make up-all", flush=True)
        with (provisioners.STATE / "up.log").open("wb") as log:
            subprocess.run(["make", "up-all"], cwd=provisioners.ROOT, check=True, stdout=log, stderr=subprocess.STDOUT)
        for round_index in range(repeat):
            self.run_round("unchanged", 8, SMALL, f"Lab, unchanged {round_index + 1} of {repeat}")

    def run_host_count(self, count, repeat):
        """Time first, unchanged and changed runs on `count` hosts."""
        hosts = f"{count} host{'s' if count > 1 else ''}"
        firsts = min(repeat, report.FIRST_RUNS)
        for round_index in range(firsts):
            print(f"{hosts}: creating hosts", flush=True)
            recreate_hosts(self.participants, count)
            self.run_round("first", count, SMALL, f"{hosts}, first run {round_index + 1} of {firsts}")
        now, other = SMALL, BIG
        for round_index in range(repeat):
            self.run_round("unchanged", count, now, f"{hosts}, unchanged {round_index + 1} of {repeat}")
            now, other = other, now
            self.run_round("change", count, now, f"{hosts}, maxmemory {now} {round_index + 1} of {repeat}")


def main():
    provisioners.compile_ansible()
    selection = os.environ.get("BENCH_HOSTS", " ".join(EVERYTHING)).split()
    sizes = [int(word) for word in selection if word.isdigit()]
    repeat = int(os.environ.get("BENCH_REPEAT", "5"))
    peers = os.environ.get("BENCH_PEERS", "")
    if not selection or {*selection} - {*map(str, range(1, 9)), *KINDS, *LARGE_SETUPS} or repeat < 1:
        sys.exit(f"bench: BENCH_HOSTS accepts 1 to 8, {', '.join(KINDS + LARGE_SETUPS)}. BENCH_REPEAT must be above 0.")
    if peers and not Path(peers).is_dir():
        sys.exit(f"bench: BENCH_PEERS ({peers}) is not a directory.")
    provisioners.STATE.mkdir(exist_ok=True)
    participants = provisioners.create_provisioners(peers)
    bench, three = Bench(participants), Bench(provisioners.create_three_host_setups(selection))
    site = Bench(provisioners.create_lab_setups())
    ha = Bench(provisioners.create_high_availability_setups())
    defaults = Bench(provisioners.create_default_configuration_setups(participants))
    start = time.monotonic()
    try:
        install_pyinfra()
        for count in sizes:
            bench.run_host_count(count, repeat)
        if "defaults" in selection:
            print("With Ansible's default configuration:", flush=True)
            defaults.run_host_count(report.LIMITED_HOSTS, repeat)
        if {*selection} & {*KINDS}:
            three.run_three_host_setups(repeat)
        if "site" in selection:
            site.run_lab(repeat)
        if "ha" in selection:
            ha.run_high_availability(repeat)
    except subprocess.CalledProcessError as error:
        sys.exit(f"bench: `{' '.join(map(str, error.cmd))}` failed")
    finally:
        manage_hosts(
            "down",
            {
                name: address
                for each in [*participants, *three.participants, *ha.participants]
                for name, address in each.hosts(8).items()
            },
        )
    bench.failed |= three.failed | site.failed | ha.failed | defaults.failed
    bench.restarted |= defaults.restarted
    benches = {"runs": bench, "defaults": defaults, "three": three, "site": site, "ha": ha}
    results = report.collect_results(benches, sizes, repeat, time.monotonic() - start)
    is_complete = (
        {*selection} >= {str(report.LIMITED_HOSTS), "defaults"}
        and report.PEER in results["contenders"]
        and not bench.failed
    )
    report.save_and_print_results(results, provisioners.STATE / "results.json", is_complete)
    for message in bench.failed.values():
        print(message, file=sys.stderr)
    # Print the comparison with the limits last, where it is easiest to see.
    missed = not report.check_limits(results)
    sys.exit(1 if missed or bench.failed else 0)


if __name__ == "__main__":
    main()
