"""Manage the nftables rules that restrict server ports to their peers. cistern-firewall.service runs this script.

firewall.py check POLICY RULES   validate RULES; with the policy "refuse", fail if they would block a connected client
firewall.py load                 load the rules; they are rolled back unless confirmed within a minute
firewall.py confirm              keep the rules, because the controller can still connect
firewall.py undo                 roll back to the last confirmed rules
firewall.py clear                remove the rules
firewall.py intact               exit with 0 if the rules are loaded, unmodified and confirmed
"""

import ipaddress
import os
import re
import shutil
import subprocess
import sys

RULES, CONFIRMED = "/etc/cistern/firewall.nft", "/var/lib/cistern/firewall.nft"
# The nft listing of the table when it was loaded. A reboot clears both this file and the table.
LOADED = "/run/cistern/firewall.loaded"
TABLE = ("table", "inet", "cistern")
UNIT, ROLLBACK_UNIT, CONFIRM_SECONDS = "cistern-firewall.service", "cistern-firewall-trial", 60
ACCEPT_RULE, REJECT_RULE = r"tcp dport (\d+) ip6? saddr \{ (.*) \} accept", r"tcp dport (\d+) counter reject"


def run(*command, check=False, **options):
    """Run a command. It prints its own error messages."""
    return subprocess.run(command, text=True, check=check, **options)


def read(path):
    try:
        with open(path, encoding="utf-8") as file:
            return file.read()
    except FileNotFoundError:
        return None


def write(path, text):
    """Replace a file atomically, so that it survives a power failure."""
    os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
    with open(f"{path}.new", "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)


def list_table():
    """Return the loaded table without its counters, or "" if there is none."""
    return run("nft", "--stateless", "list", *TABLE, capture_output=True).stdout


def check(policy, path):
    # In check mode, nftables and iproute2 may not be installed yet.
    if shutil.which("nft") and run("nft", "--check", "--file", path).returncode:
        return 1
    if not shutil.which("ss"):
        return 0
    lines = run("ss", "-Htn", "state", "established", capture_output=True, check=True).stdout.splitlines()
    found = find_blocked_clients(read(path), lines) if policy == "refuse" else []
    for address, port in found:
        print(f"[FIREWALL_WOULD_BLOCK_CLIENT] The new rules would block {address}, a client of port {port}.", end=" ")
    if found:
        print(
            "If you deleted a member from the inventory, put it back, and remove it with cistern.core.redis_remove or "
            "cistern.core.citus_remove, with -e cistern_target=<host>. For a client, add the address to "
            "firewall_allow, add its host to the inventory, or set firewall_on_blocked_clients: drop"
        )
    return bool(found)


def find_blocked_clients(rules, lines):
    """Return [(address, port)] of the connected clients that the rules would block. `lines` is the output of ss."""
    allowed = {int(port): [] for port in re.findall(REJECT_RULE, rules)}
    for port, networks in re.findall(ACCEPT_RULE, rules):
        allowed[int(port)] += map(ipaddress.ip_network, networks.split(", "))
    connections = [[parse_endpoint(each) for each in line.split()[2:4]] for line in lines]
    own = {address for (address, _port), _remote in connections}
    return sorted(
        {
            (address, port)
            for (_local, port), (address, _port) in connections
            if port in allowed and address not in own
            if not any(ipaddress.ip_address(address) in network for network in allowed[port])
        }
    )


def parse_endpoint(text):
    """Return (address, port) of 192.0.2.1:6379, [::ffff:192.0.2.1]:6379 or [fe80::1]%eth0:6379."""
    address, port = text.rsplit(":", 1)
    return address.partition("%")[0].strip("[]").replace("::ffff:", ""), int(port)


def load():
    cancel_rollback()
    if read(RULES) != read(CONFIRMED):
        # Disable the default dependencies: at boot, they would make the timer wait for the network, which waits for
        # this.
        timer = (
            "systemd-run",
            "--quiet",
            "--collect",
            "--no-block",
            f"--unit={ROLLBACK_UNIT}",
            f"--on-active={CONFIRM_SECONDS}",
        )
        timer += (
            "--timer-property=DefaultDependencies=no",
            "--timer-property=AccuracySec=1s",
            "--property=Type=oneshot",
        )
        run(*timer, sys.executable, os.path.abspath(__file__), "undo", check=True)
    run("nft", "--file", RULES, check=True)
    write(LOADED, list_table())


def cancel_rollback():
    run("systemctl", "--quiet", "stop", f"{ROLLBACK_UNIT}.timer", stderr=subprocess.DEVNULL)


def confirm():
    if not is_loaded():
        print(
            "[FIREWALL_RULES_NOT_LOADED] The new rules are no longer loaded: they were not confirmed within "
            f"{CONFIRM_SECONDS} seconds, or were modified. Rerun the playbook"
        )
        return 1
    cancel_rollback()
    write(CONFIRMED, read(RULES))
    return 0


def undo():
    before = read(CONFIRMED)
    if before is None:
        # No rules were ever confirmed, so the next run starts from scratch.
        run("systemctl", "disable", "--now", UNIT, check=True)
        os.unlink(RULES)
    else:
        write(RULES, before)
        # With a recent timestamp, the next run would assume that the unit has not loaded this file.
        os.utime(RULES, (0, 0))
        load()


def clear():
    cancel_rollback()
    if list_table():
        run("nft", "delete", *TABLE, check=True)
    if os.path.exists(LOADED):
        os.unlink(LOADED)


def is_loaded():
    table = list_table()
    return table != "" and table == read(LOADED)


def intact():
    return 0 if is_loaded() and read(RULES) == read(CONFIRMED) else 1


if __name__ == "__main__":
    os.umask(0o022)  # a stricter inherited umask would make new directories inaccessible to other users
    commands = {each.__name__: each for each in (check, load, confirm, undo, clear, intact)}
    sys.exit(commands[sys.argv[1]](*sys.argv[2:]))
