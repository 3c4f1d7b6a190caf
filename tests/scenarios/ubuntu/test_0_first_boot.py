"""A run on a machine where cloud-init and another APT are still at work, beside a service of the operator."""

import subprocess
import sys
from pathlib import Path

import faults
import instances
import plays
import pytest

# The real cloud-init, which runs the user's commands last. The lab owns the network and the SSH keys.
INSTALL_CLOUD_INIT = """
DEBIAN_FRONTEND=noninteractive apt-get install --yes --quiet --no-install-recommends cloud-init
mkdir -p /var/lib/cloud/seed/nocloud
cd /var/lib/cloud/seed/nocloud
echo 'instance-id: new1' > meta-data
printf '%s\\n' '#cloud-config' 'runcmd: ["until [ -e /run/proceed ]; do sleep 0.2; done"]' > user-data
printf '%s\\n' 'datasource_list: [NoCloud, None]' 'network: {config: disabled}' 'cloud_init_modules: []' \\
    'cloud_config_modules: [runcmd]' 'cloud_final_modules: [scripts_user]' > /etc/cloud/cloud.cfg.d/99-lab.cfg
systemctl mask systemd-networkd-wait-online.service
"""
LOCK = (
    "import fcntl, signal; f = open('/var/lib/dpkg/lock-frontend', 'w'); fcntl.lockf(f, fcntl.LOCK_EX); signal.pause()"
)
# With its own user namespace, needrestart can inspect the service although root lacks CAP_SYS_PTRACE.
SHOP = "systemd-run --unit shop --property PrivateUsers=yes python3 -c 'import signal, ssl; signal.pause()'"
SHOP_PID = "systemctl show --property MainPID --value shop"


@pytest.fixture(scope="module")
def new_inventory(inventory):
    path = str(Path(inventory).with_name("new_host.yml"))
    hosts = [sys.executable, instances.ROOT / "lab/hosts.py"]
    subprocess.run([*hosts, "down", "--inventory", path], check=True)
    subprocess.run([*hosts, "up", "--inventory", path], check=True)
    yield path
    subprocess.run([*hosts, "down", "--inventory", path], check=True)


@pytest.fixture(scope="module")
def host(new_inventory):
    return instances.read_instances(new_inventory)["new1"]


def read_until(run, word):
    """Consume a run's output up to a line that contains the word. Fail if the run ends first."""
    seen = []
    for line in run.stdout:
        seen.append(line)
        if line.startswith("new1: ") and word in line:
            return
    raise AssertionError("".join(seen))


def lock_dpkg(host):
    host.run(f'systemd-run --unit other-apt python3 -c "{LOCK}"; until lslocks | grep -q python3; do sleep 0.1; done')


def finish(run):
    output = run.communicate(timeout=600)[0]
    assert run.returncode == 0, output


def test_installation_waits_for_cloud_init_and_dpkg_and_restarts_no_other_service(host, new_inventory, update_openssl):
    faults.run_on_host(host, INSTALL_CLOUD_INIT)
    faults.reboot_host(host)
    host.run(SHOP)
    update_openssl(host, "NEEDRESTART_SUSPEND=1")
    pid = host.run(SHOP_PID)
    assert "shop.service" in host.run("needrestart -b -r l")

    run = plays.Play(["playbooks/redis.yml", "--inventory", new_inventory])
    read_until(run, "cloud-init")
    assert not host.host.package("redis-server").is_installed
    lock_dpkg(host)
    host.run("touch /run/proceed")
    read_until(run, "APT")
    host.run("systemctl stop other-apt")
    finish(run)
    assert host.redis().ping() and "redis-server" in host.run("apt-mark showhold")
    assert host.run(SHOP_PID) == pid


def test_hold_waits_for_dpkg(host, new_inventory):
    host.run("apt-mark unhold redis-server")
    lock_dpkg(host)
    run = plays.Play(["playbooks/redis.yml", "--inventory", new_inventory])
    read_until(run, "APT")
    host.run("systemctl stop other-apt")
    finish(run)
    assert "redis-server" in host.run("apt-mark showhold")
