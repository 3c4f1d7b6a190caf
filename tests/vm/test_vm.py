"""Behaviour that containers cannot show, because they share the kernel and its page cache with the machine."""

import shlex
from pathlib import Path

import pytest
import sandbox_probe
from waiting import wait_for

TUNED = ["1", "8192", "madvise"]
EXPORTER_PORTS = (9100, 9121)
PROMETHEUS, UNKNOWN_CLIENT = "10.0.2.31", "10.0.2.32"


def can_connect(vm, source, port):
    """Return whether the guest accepts a TCP connection from an address, which it adds to its loopback interface."""
    vm.run(f"ip address replace {source}/32 dev lo")
    code = f"import socket; socket.create_connection(('10.0.2.15', {port}), 5, ('{source}', 0))"
    return vm.host.run("python3 -Sc %s", code).succeeded


def write_keys(vm, prefix):
    """Write keys one at a time, and return them once Redis has acknowledged all."""
    client, written = vm.redis(), {f"{prefix}:{number}": str(number) for number in range(100)}
    for key, value in written.items():
        assert client.set(key, value)
    return written


def test_playbook_tunes_the_running_kernel(vm):
    assert vm.untuned == ["0", "4096", "always"]
    assert vm.read_kernel_settings() == TUNED


def test_redis_sandbox_allows_only_writes_to_the_data_directory(vm):
    """ExecReload= runs in the unit's sandbox, which allows programs in /usr/lib."""
    probe = "/usr/lib/probe/python3 -S /usr/lib/probe/probe.py"
    drop_in = f"/run/systemd/system/{vm.unit}.d"
    vm.run(
        f"""set -e
        install -D /usr/bin/python3 /usr/lib/probe/python3
        echo {shlex.quote(Path(sandbox_probe.__file__).read_text())} > /usr/lib/probe/probe.py
        install -d -o redis /srv/other
        mkdir -p {drop_in}
        printf '%s\\n' '[Service]' 'ExecReload={probe} /srv/redis/inside' > {drop_in}/probe.conf
        systemctl daemon-reload
        systemctl reload {vm.unit}
        runuser -u redis -- {probe} /srv/redis/outside"""
    )
    assert vm.run("cat /srv/redis/outside").split() == list(sandbox_probe.ACTIONS)
    assert vm.run("cat /srv/redis/inside").split() == ["write-data"]


@pytest.mark.parametrize("port", EXPORTER_PORTS)
def test_exporter_accepts_connections_only_from_prometheus(vm, port):
    assert can_connect(vm, PROMETHEUS, port)
    assert can_connect(vm, UNKNOWN_CLIENT, 22), "only the exporters filter addresses"
    assert not can_connect(vm, UNKNOWN_CLIENT, port)


def test_reboot_keeps_data_kernel_settings_and_exporters(vm):
    written = write_keys(vm, "reboot")
    # The exporters' address arrives late, as it does from a slow DHCP server.
    vm.run(
        "mkdir -p /etc/systemd/system/systemd-networkd.service.d && cd /etc/systemd/system/systemd-networkd.service.d"
        " && printf '[Service]\\nExecStartPre=+sleep 20\\n' > late.conf"
    )
    vm.reboot()
    assert vm.redis().mget(list(written)) == list(written.values())
    assert vm.read_kernel_settings() == TUNED
    assert vm.run("systemctl --failed --no-legend") == ""
    for port in EXPORTER_PORTS:
        wait_for(lambda port=port: can_connect(vm, PROMETHEUS, port), 300)


def test_power_off_keeps_acknowledged_writes(vm):
    # Postpone writeback by an hour, so that only synced data reaches the disk. ext4 would flush a truncated file.
    vm.run("sysctl vm.dirty_writeback_centisecs=360000 && touch /srv/unsynced && sync && echo text >> /srv/unsynced")
    written = write_keys(vm, "power-off")
    vm.power_off()
    vm.power_on()
    assert vm.run("cat /srv/unsynced") != "text", "the page cache survived, so this test proves nothing"
    assert vm.redis().mget(list(written)) == list(written.values())
