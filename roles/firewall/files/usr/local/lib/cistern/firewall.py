"""Let exactly the peers reach the ports of a machine's servers. cistern-firewall.service runs it.

firewall.py check refuse RULES   whether rules are sound, and refuse nobody who is connected now; with drop they may
firewall.py load                 load them; those that nobody has confirmed after a minute are undone
firewall.py confirm              keep them: who loaded them still reaches the machine
firewall.py undo                 go back to those that were confirmed last
firewall.py clear                take them away
firewall.py intact               whether they are there as they were loaded, and confirmed
"""

import ipaddress
import os
import re
import shutil
import subprocess
import sys

RULES, CONFIRMED = "/etc/cistern/firewall.nft", "/var/lib/cistern/firewall.nft"
# The table as nft showed it when it was loaded; a reboot takes both away.
LOADED = "/run/cistern/firewall.loaded"
TABLE = ("table", "inet", "cistern")
UNIT, TRIAL, SECONDS = "cistern-firewall.service", "cistern-firewall-trial", 60
DOOR, CLOSED = r"tcp dport (\d+) ip6? saddr \{ (.*) \} accept", r"tcp dport (\d+) counter reject"


def run(*command, check=False, **options):
    """Run a command, which says itself what is wrong."""
    return subprocess.run(command, text=True, check=check, **options)


def read(path):
    try:
        with open(path, encoding="utf-8") as file:
            return file.read()
    except FileNotFoundError:
        return None


def write(path, text):
    """Replace a file at once: a machine may lose its power here."""
    os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
    with open(f"{path}.new", "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)


def shown():
    """Return the table that is loaded, without its counters; '' where there is none."""
    return run("nft", "--stateless", "list", *TABLE, capture_output=True).stdout


def check(strangers, path):
    # a check run has installed nothing
    if shutil.which("nft") and run("nft", "--check", "--file", path).returncode:
        return 1
    lines = run("ss", "-Htn", "state", "established", capture_output=True, check=True).stdout.splitlines()
    found = refused(read(path), lines) if strangers == "refuse" else []
    for address, port in found:
        print(f"[FIREWALL_WOULD_BLOCK_CLIENT] {address} is connected to port {port} now and would be refused;", end=" ")
    if found:
        print("write it into firewall_allow, its host into the inventory, or firewall_strangers: drop")
    return bool(found)


def refused(rules, lines):
    """Return [(address, port)] of those who are connected, by the lines of ss, to a port that has no door for them."""
    doors = {int(port): [] for port in re.findall(CLOSED, rules)}
    for port, networks in re.findall(DOOR, rules):
        doors[int(port)] += map(ipaddress.ip_network, networks.split(", "))
    links = [[end(each) for each in line.split()[2:4]] for line in lines]
    own = {address for (address, _port), _there in links}
    return sorted(
        {
            (address, port)
            for (_here, port), (address, _port) in links
            if port in doors and address not in own
            if not any(ipaddress.ip_address(address) in network for network in doors[port])
        }
    )


def end(text):
    """Return (address, port) of 192.0.2.1:6379, [::ffff:192.0.2.1]:6379 or [fe80::1]%eth0:6379."""
    address, port = text.rsplit(":", 1)
    return address.partition("%")[0].strip("[]").replace("::ffff:", ""), int(port)


def load():
    end_trial()
    if read(RULES) != read(CONFIRMED):
        # at boot too, where a timer would wait for what waits for the network, which waits for this
        later = ("systemd-run", "--quiet", "--collect", "--no-block", f"--unit={TRIAL}", f"--on-active={SECONDS}")
        later += (
            "--timer-property=DefaultDependencies=no",
            "--timer-property=AccuracySec=1s",
            "--property=Type=oneshot",
        )
        run(*later, sys.executable, os.path.abspath(__file__), "undo", check=True)
    run("nft", "--file", RULES, check=True)
    write(LOADED, shown())


def end_trial():
    run("systemctl", "--quiet", "stop", f"{TRIAL}.timer", stderr=subprocess.DEVNULL)


def confirm():
    if not is_loaded():
        print(
            f"[FIREWALL_RULES_NOT_LOADED] The rules are not there any more: nobody confirmed them within {SECONDS} "
            "seconds, or they were changed"
        )
        return 1
    end_trial()
    write(CONFIRMED, read(RULES))
    return 0


def undo():
    before = read(CONFIRMED)
    if before is None:
        # the next run starts anew
        run("systemctl", "disable", "--now", UNIT, check=True)
        os.unlink(RULES)
    else:
        write(RULES, before)
        # or the next run would take it for one that nobody has read
        os.utime(RULES, (0, 0))
        load()


def clear():
    end_trial()
    if shown():
        run("nft", "delete", *TABLE, check=True)
    if os.path.exists(LOADED):
        os.unlink(LOADED)


def is_loaded():
    table = shown()
    return table != "" and table == read(LOADED)


def intact():
    return 0 if is_loaded() and read(RULES) == read(CONFIRMED) else 1


if __name__ == "__main__":
    os.umask(0o022)  # the session's may keep others from folders that are made here
    verbs = {each.__name__: each for each in (check, load, confirm, undo, clear, intact)}
    sys.exit(verbs[sys.argv[1]](*sys.argv[2:]))
