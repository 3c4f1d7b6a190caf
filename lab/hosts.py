#!/usr/bin/env python3
"""Manage the test hosts of an inventory. Each host is a podman container that runs systemd and sshd.

    lab/hosts.py up    -i inventories/lab               start missing hosts and wait until all are ready
    lab/hosts.py show  -i inventories/lab               list the hosts and show how to use them
    lab/hosts.py down  -i inventories/lab               remove the hosts and the network of this inventory
    lab/hosts.py down  --all [--images]                 remove those of all inventories, and optionally the images

Required inventory variables: lab_network, lab_subnet and ansible_host. Optional host variables:

    lab_suite            release codename, such as bookworm or noble; the default is this machine's release.
                         With LAB_DEBIAN_TESTING=1, Debian testing replaces resolute (Ubuntu 26.04)
    lab_os_release       a file in lab/os-release that replaces the host's os-release, to simulate another system
    lab_memory           memory limit, such as 512m
    lab_keeps_bytecode   cache the bytecode of Ansible modules; see lab/bytecode.py
    lab_shared_dir       a directory that all hosts with this variable share, like a network mount

Inventory hosts with the same address share one container, named cistern-<lab_network>-<first host name>.
"""

import argparse
import hashlib
import json
import os
import shlex
import shutil
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

LAB = Path(__file__).resolve().parent
READY_SECONDS = 60
REMOVE_ATTEMPTS = 3
BYTECODE = "/var/cache/lab-bytecode"  # as in lab/bytecode.py
INOTIFY_INSTANCES = 1024  # each host uses five or six; the kernel default is 128
# The systemd of these releases requires cgroup v2. On a machine with v1, the host mounts v2 itself, and then drops the
# capability that it needed for that.
CGROUP_V2_SUITES = ("resolute", "forky")
INIT_WITH_CGROUP_V2 = """
umount --recursive --lazy /sys/fs/cgroup
mount -t cgroup2 none /sys/fs/cgroup
exec setpriv --bounding-set=-sys_admin --inh-caps=-sys_admin /sbin/init
"""


class LabError(Exception):
    """An error that is printed without a traceback."""


def run(*command, check=True):
    """Return a command's stdout. On failure, raise LabError, or return "" if `check` is false."""
    done = subprocess.run([str(part) for part in command], capture_output=True, text=True)
    if check and done.returncode != 0:
        raise LabError(f"`{' '.join(map(str, command))}` failed: {(done.stderr or done.stdout).strip()}")
    return done.stdout.strip() if done.returncode == 0 else ""


def run_podman(*command, check=True):
    return run(LAB / "podman", *command, check=check)


def remove_containers(*names):
    """Kill and remove containers. Retry, because on a busy machine podman gives up before a killed one has exited."""
    for attempts_left in reversed(range(REMOVE_ATTEMPTS)):
        try:
            run_podman("rm", "--force", "--ignore", "--time", "0", *names)
            return
        except LabError:
            if not attempts_left:
                raise


def select_suite(host_vars):
    """Return a host's release codename, or "" for this machine's. LAB_SUITE replaces Debian 12 and the default."""
    suite = host_vars.get("lab_suite", "")
    is_replaceable = suite in ("", "bookworm") and not host_vars.get("lab_os_release")
    suite = (os.environ.get("LAB_SUITE") or suite) if is_replaceable else suite
    return "forky" if suite == "resolute" and os.environ.get("LAB_DEBIAN_TESTING") else suite


def read_inventory(path):
    """Return (network, subnet, [{name, names, address, suite, os_release, memory, keeps_bytecode, ...}])."""
    tool = shutil.which("ansible-inventory", path=f"{sys.prefix}/bin:{LAB.parent}/.venv/bin:{os.environ['PATH']}")
    if not tool:
        raise LabError("ansible-inventory is not installed. Run `make setup-lab`.")
    hostvars = json.loads(run(tool, "-i", path, "--list"))["_meta"]["hostvars"]
    if not hostvars:
        raise LabError(f"{path} has no hosts")
    by_address = {}
    for name in sorted(hostvars):
        variables = hostvars[name]
        missing = [key for key in ("lab_network", "lab_subnet", "ansible_host") if key not in variables]
        if missing:
            raise LabError(f"{name} in {path} is not a lab host: {missing[0]} is not set")
        by_address.setdefault(variables["ansible_host"], []).append(name)
    machines = []
    for address, names in by_address.items():
        variables = hostvars[names[0]]
        machines.append(
            {
                "name": f"cistern-{variables['lab_network']}-{names[0]}",
                "names": names,
                "address": address,
                "suite": select_suite(variables),
                "os_release": variables.get("lab_os_release", ""),
                "memory": variables.get("lab_memory", ""),
                "keeps_bytecode": variables.get("lab_keeps_bytecode", False),
                "shared_dir": variables.get("lab_shared_dir", ""),
            }
        )
    return variables["lab_network"], variables["lab_subnet"], machines


def list_containers(network=None):
    """Return {name: {recipe, state}} for the lab containers of one network, or of all networks."""
    label = f"cistern.network={network}" if network else "cistern.network"
    found = json.loads(run_podman("ps", "--all", "--filter", f"label={label}", "--format", "json") or "[]")
    return {each["Names"][0]: {"recipe": each["Labels"]["cistern.recipe"], "state": each["State"]} for each in found}


def start_container(machine, network, existing):
    """Start a machine's container, recreating it if its definition has changed. Return the action taken."""
    recipe = hashlib.sha256(json.dumps(machine, sort_keys=True).encode()).hexdigest()[:12]
    container = existing.get(machine["name"], {"recipe": None, "state": None})
    if container["recipe"] == recipe:
        if container["state"] == "running":
            return "already up"
        # A container in the `created` state was left incomplete by an interrupted run, and is recreated.
        command = {"exited": "start", "stopped": "start", "paused": "unpause"}.get(container["state"])
        if command:
            run_podman(command, machine["name"])
            return "started"
    if container["state"]:
        remove_containers(machine["name"])
    options = ["--systemd=always", "--name", machine["name"], "--hostname", machine["names"][0]]
    # Use a fixed MAC address. With a new one, a rebooted host would be unreachable until ARP entries expire.
    mac_address = "02:00:" + ":".join(f"{int(part):02x}" for part in machine["address"].split("."))
    # Allow the host to manage the firewall in its network namespace.
    options += ["--cap-add", "NET_ADMIN"]
    # A reboot ends the container. `podman kill` and `podman stop` still leave it stopped.
    options += ["--restart", "unless-stopped"]
    options += ["--network", f"cistern-{network}", "--ip", machine["address"], "--mac-address", mac_address]
    options += [word for name in machine["names"] for word in ("--network-alias", name)]
    options += ["--label", f"cistern.network={network}", "--label", f"cistern.recipe={recipe}"]
    if machine["memory"]:
        options += ["--memory", machine["memory"]]
    if machine["shared_dir"]:
        options += ["--volume", f"cistern-{network}:{machine['shared_dir']}"]
    # Ubuntu's installer and cloud images resolve the host's own name like this.
    options += ["--add-host", f"{machine['names'][0]}:127.0.1.1"]
    init = ["/sbin/init"]
    if machine["suite"] in CGROUP_V2_SUITES and not Path("/sys/fs/cgroup/cgroup.controllers").exists():
        options += ["--cap-add", "SYS_ADMIN"]
        init = ["unshare", "--cgroup", "sh", "-ec", INIT_WITH_CGROUP_V2]
    run_podman("create", *options, machine["image"], *init)
    if machine["os_release"]:
        run_podman("cp", LAB / "os-release" / machine["os_release"], f"{machine['name']}:/usr/lib/os-release")
    run_podman("start", machine["name"])
    if machine["os_release"]:
        run_podman("exec", machine["name"], "chmod", "644", "/usr/lib/os-release")  # the checkout's may be 600
    if machine["keeps_bytecode"]:
        run_podman("exec", machine["name"], "mkdir", BYTECODE)
    return "created"


def wait_until_ready(machine):
    """Wait for systemd to finish booting and for sshd to respond. Return "running" or "degraded"."""
    # Poll, because --wait has no timeout.
    command = [LAB / "podman", "exec", machine["name"], "systemctl", "is-system-running"]
    deadline = time.monotonic() + READY_SECONDS
    state = ""
    while time.monotonic() < deadline:
        state = subprocess.run(command, capture_output=True, text=True).stdout.strip()
        if state in ("running", "degraded") and is_ssh_ready(machine["address"]):
            return state
        time.sleep(0.2)
    raise LabError(
        f"{machine['name']} was not ready after {READY_SECONDS} s (systemd: {state or 'no response'}). "
        f"For details, run `lab/podman exec {machine['name']} journalctl --priority warning`."
    )


def is_ssh_ready(address):
    try:
        with socket.create_connection((address, 22), timeout=2) as connection:
            return connection.recv(64).startswith(b"SSH-")
    except OSError:
        return False


def raise_inotify_limit():
    """Raise the inotify instance limit. All hosts share root's quota, and systemd hangs at boot if it runs out."""
    limit = Path("/proc/sys/fs/inotify/max_user_instances")
    if int(limit.read_text()) < INOTIFY_INSTANCES:
        run(LAB / "root", "sh", "-c", f"echo {INOTIFY_INSTANCES} > {limit}")
        print(f"Raised fs.inotify.max_user_instances to {INOTIFY_INSTANCES} until the next reboot")


def build_image(suite):
    """Return the image name for a release. Building a missing image takes about a minute."""
    done = subprocess.run([LAB / "image", *([suite] if suite else [])], stdout=subprocess.PIPE, text=True)
    if done.returncode:
        raise LabError(f"could not build the host image for {suite or 'the default release'}")
    return done.stdout.strip()


def start_hosts(path):
    network, subnet, machines = read_inventory(path)
    suites = {machine["suite"] for machine in machines}
    with ThreadPoolExecutor() as pool:
        images = dict(zip(suites, pool.map(build_image, suites), strict=True))
    for machine in machines:
        machine["image"] = images[machine["suite"]]
    raise_inotify_limit()
    existing = list_containers(network)
    obsolete = set(existing) - {machine["name"] for machine in machines}
    if obsolete:
        remove_containers(*obsolete)
    if subprocess.run([LAB / "podman", "network", "exists", f"cistern-{network}"]).returncode:
        run_podman("network", "create", "--subnet", subnet, "--label", "cistern.lab=network", f"cistern-{network}")
    # podman creates a missing volume with its first container, but fails if two containers are created at once.
    if subprocess.run([LAB / "podman", "volume", "exists", f"cistern-{network}"]).returncode:
        run_podman("volume", "create", f"cistern-{network}")
    with ThreadPoolExecutor() as pool:
        actions = list(pool.map(lambda machine: start_container(machine, network, existing), machines))
        states = list(pool.map(wait_until_ready, machines))
    for machine, action, state in zip(machines, actions, states, strict=True):
        print(f"{machine['name']:<32} {machine['address']:<16} {action}, {state}  {machine['suite']}".rstrip())


def show_hosts(path):
    existing = list_containers()
    _, _, machines = read_inventory(path)
    for machine in machines:
        state = existing.get(machine["name"], {"state": "not created"})["state"]
        print(f"  {', '.join(machine['names']):<26} {machine['address']:<15} {machine['name']:<30} {state}")
    first = machines[0]
    path = shlex.quote(os.path.relpath(path))
    print(f"""
  SSH         ssh -i lab/.state/id_ed25519 -o UserKnownHostsFile=lab/.state/known_hosts ops@{first["address"]}
  Root shell  lab/podman exec -it {first["name"]} bash
  Reboot      lab/podman restart {first["name"]}
  Next steps  Run `. .venv/bin/activate`, edit {path}/group_vars, then:
              ansible-playbook -i {path} playbooks/site.yml --check --diff     # preview the change
              ansible-playbook -i {path} playbooks/site.yml                    # apply it
              make verify INVENTORY={path}                                     # verify the result
  Clean up    make down""")


def remove_hosts(path, images):
    if not shutil.which("podman"):
        print("Podman is not installed, so there are no hosts to remove")
        return
    network = read_inventory(path)[0] if path else None
    names = list(list_containers(network))
    if names:
        remove_containers(*names)
    networks = run_podman("network", "ls", "--quiet", "--filter", "label=cistern.lab=network").split()
    for name in networks:
        if network in (None, name.removeprefix("cistern-")):
            run_podman("network", "rm", name)
            run_podman("volume", "rm", "--force", name)
    if images:
        listed = run_podman("images", "--quiet", "--filter", "reference=localhost/cistern-lab").split()
        if listed:
            run_podman("rmi", "--force", *sorted(set(listed)))
    print(f"Removed {len(names)} hosts" + (" and the host images" if images else ""))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["up", "show", "down"])
    parser.add_argument("-i", "--inventory", type=lambda path: Path(path).absolute())
    parser.add_argument("--all", action="store_true", help="with down: remove the hosts of all inventories")
    parser.add_argument("--images", action="store_true", help="with down --all: also remove the host images")
    args = parser.parse_args()
    if args.images and not args.all:
        parser.error("--images requires --all, because all inventories share the images")
    if not args.inventory and not (args.command == "down" and args.all):
        parser.error("specify an inventory with -i PATH")
    os.chdir(LAB.parent)
    if args.command == "up":
        start_hosts(args.inventory)
    elif args.command == "show":
        show_hosts(args.inventory)
    else:
        remove_hosts(args.inventory, args.images)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"lab: {error}")
