"""Set-up only adds packages to a machine that resembles a GitHub runner. The tests run in order."""

import base64
import subprocess

import apt_archive
import pytest
from inventory import ROOT

# Docker's containerd.io ships /usr/bin/runc; its relations are those of debian/control in docker/containerd-packaging.
INSTALL_DOCKER = r"""
set -eu
cd $(mktemp -d)
build() {
    mkdir -p $1/DEBIAN
    printf "Package: $1\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n$2\n" > $1/DEBIAN/control
    dpkg-deb --build $1
}
install -D /usr/bin/true containerd.io/usr/bin/runc
build containerd.io 'Provides: containerd, runc\nConflicts: containerd, runc\nReplaces: containerd, runc'
build docker-ce 'Depends: containerd.io'
dpkg --install containerd.io.deb docker-ce.deb
"""
USE_MIRROR_LIST = r"""
set -eu
printf '# A comment\n%s\tpriority:1\nhttp://unused.invalid/\tpriority:2\n' "$1" > /etc/apt/apt-mirrors.txt
sed -i "s#${1%/}/\? #mirror+file:/etc/apt/apt-mirrors.txt #" /etc/apt/sources.list
apt-get update
"""
LIST_PACKAGES = "dpkg-query --show --showformat '${db:Status-Status} ${Package}\\n' | grep ^installed"
LIST_SERVICES = """
systemctl list-unit-files --state=enabled --no-legend | cut -d' ' -f1
systemctl list-units --type=service,socket,timer --state=running,listening,waiting --plain --no-legend | cut -d' ' -f1
ls /etc/postgresql/* || true
"""


@pytest.fixture(scope="module")
def host(inventory):
    [machine] = apt_archive.read_hosts(inventory, "workstation")
    archive = subprocess.check_output(["tar", "-cz", "--exclude=.state", "--exclude=__pycache__", "lab"], cwd=ROOT)
    machine.run(
        f"mkdir /srv/checkout && echo {base64.b64encode(archive).decode()} | base64 -d | tar -xzC /srv/checkout"
    )
    machine.run("touch /srv/checkout/requirements.lock")  # Python packages stay inside the checkout.
    machine.run("apt-get update && apt-get install --yes --no-install-recommends python3-venv")
    machine.run("py3versions --default --version > /srv/checkout/.python-version")
    # Unlike a runner, a lab host cannot run containers, so set-up would omit the packages that conflict with Docker's.
    machine.run("echo '#!/bin/sh' > /srv/checkout/lab/probe")
    machine.run(INSTALL_DOCKER)
    return machine.host


def read_lines(host, command):
    return set(host.check_output(command).splitlines())


def test_setup_keeps_docker_and_adds_no_service(host):
    packages, services = read_lines(host, LIST_PACKAGES), read_lines(host, LIST_SERVICES)
    host.check_output("/srv/checkout/lab/bootstrap test")
    added = {f"installed {name}" for name in ("podman", "postgresql", "pgbouncer")}
    assert packages | added <= read_lines(host, LIST_PACKAGES)
    assert read_lines(host, LIST_SERVICES) - services == set()
    assert not host.run("pgrep 'postgres|pgbouncer|redis|podman'").stdout
    assert not host.run("grep -r ^create_main_cluster /etc/postgresql-common").stdout


def test_refuses_a_package_that_conflicts_with_an_installed_one(host):
    packages = read_lines(host, LIST_PACKAGES)
    assert host.run("/srv/checkout/lab/packages runc").failed
    assert read_lines(host, LIST_PACKAGES) == packages


def test_image_sources_use_the_first_url_of_a_mirror_list(host):
    suite = host.check_output(". /etc/os-release; echo $VERSION_CODENAME")
    before = host.check_output("/srv/checkout/lab/sources %s", suite)
    mirror = before.split()[2]
    host.check_output("sh -c %s sh %s", USE_MIRROR_LIST, mirror)
    assert "mirror+file:" in host.check_output("apt-get indextargets")
    assert host.check_output("/srv/checkout/lab/sources %s", suite) == before
