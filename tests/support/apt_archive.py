"""Create, sign and serve an APT repository on a lab host: /srv/archive, at http://ADDRESS:8099/archive.

redis_archive.py and citus_archive.py add the Redis and Citus packages to its pool.
"""

import shlex
import subprocess

import instances
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.manager import VariableManager

POOL = "/srv/archive/pool"

INSTALL_SCRIPT = """
set -eu
export DEBIAN_FRONTEND=noninteractive
install='apt-get install -qy --no-install-recommends apt-utils gpg gpg-agent'
$install || { apt-get update -q && $install; }
mkdir -p /srv/archive/pool
# Create the signing key once.
[ -e /root/archive.gpg ] || {
    gpg --batch --passphrase '' --quick-generate-key archive@example.com ed25519 sign never
    gpg --armor --export archive@example.com > /root/archive.gpg
}
"""

SERVE_SCRIPT = """
set -eu
systemctl is-active --quiet archive ||
    systemd-run --unit archive --working-directory /srv python3 -m http.server --bind BIND 8099
"""

INDEX_SCRIPT = """
set -eu
cd /srv
lists=archive/dists/SUITE/main/binary-amd64
mkdir -p $lists
apt-ftparchive packages archive/pool | sed 's#^Filename: archive/#Filename: #' > $lists/Packages
cd archive/dists/SUITE
apt-ftparchive -o APT::FTPArchive::Release::Suite=SUITE -o APT::FTPArchive::Release::Components=main \
    -o APT::FTPArchive::Release::Architectures=amd64 release . > /root/Release
mv /root/Release Release
gpg --batch --yes --clearsign --output InRelease Release
"""


def read_hosts(inventory, group):
    """Return a group's hosts as Instance objects for running commands. They need no Redis server or variables."""
    loader = DataLoader()
    manager = InventoryManager(loader, sources=[str(inventory)])
    variables = VariableManager(loader, manager)
    result = []
    for host in manager.get_hosts(group) if group in manager.groups else []:
        host_vars = variables.get_vars(host=host)
        templar = Templar(loader, variables=host_vars)
        prefixes = ("ansible_host", "ansible_user", "ansible_ssh", "ansible_port", "lab_network")
        wanted = [name for name in host_vars if name.startswith(prefixes)]
        connection_vars = {name: templar.template(host_vars[name]) for name in wanted}
        result.append(instances.Instance(host.name, {**connection_vars, "redis_instance": ""}))
    return result


def prepare_repository(instance):
    """Install the tools and create the pool directory and the signing key."""
    instance.run(INSTALL_SCRIPT)


def serve_repository(instance, bind="127.0.0.1"):
    """Serve /srv/archive over HTTP. Bind to 0.0.0.0 to allow access from other hosts."""
    instance.run(SERVE_SCRIPT.replace("BIND", bind))


def publish_index(instance, suite):
    """Generate and sign the package index."""
    instance.run(INDEX_SCRIPT.replace("SUITE", suite))


def fetch_key(instance, name):
    """Save the ASCII-armored public key as lab/.state/`name`, which the inventories refer to. Return its path."""
    key = instances.ROOT / "lab/.state" / name
    key.write_text(instance.run("cat /root/archive.gpg") + "\n", encoding="utf-8")
    return key


def run_with_input(instance, command, data=b""):
    """Run a command as root with `data` on stdin and return stdout as bytes. Raise RuntimeError if it fails."""
    host_vars = instance.vars
    ssh = [
        "ssh",
        *shlex.split(host_vars.get("ansible_ssh_common_args", "")),
        "-p",
        str(host_vars.get("ansible_port", 22)),
    ]
    if "ansible_ssh_private_key_file" in host_vars:
        ssh += ["-i", host_vars["ansible_ssh_private_key_file"]]
    ssh += [f"{host_vars.get('ansible_user', 'root')}@{instance.address}", f"sudo sh -c {shlex.quote(command)}"]
    done = subprocess.run(ssh, input=data, capture_output=True)
    if done.returncode:
        raise RuntimeError(f"{instance}: `{command}` failed: {done.stderr.decode(errors='replace').strip()}")
    return done.stdout
