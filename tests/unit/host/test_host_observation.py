"""Observing a machine: sockets, processes, directories, addresses, DNS names, PostgreSQL clusters and unit files."""

import dataclasses
import os
import socket
import subprocess
import sys
import threading

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import endpoint, network
from ansible_collections.cistern.core.plugins.module_utils.host.claims import observe, processes, units
from ansible_collections.cistern.core.plugins.module_utils.host.claims.spec import (
    BindClaim,
    Claims,
    DirectoryClaim,
    PortClaim,
    UnitClaim,
)
from ansible_collections.cistern.core.plugins.module_utils.host.claims.units import Assignment, EnabledServer, Overrides
from ansible_collections.cistern.core.plugins.module_utils.host.network import Resolution
from ansible_collections.cistern.core.plugins.module_utils.redis import topology

LISTENER = (
    "import socket, sys; s = socket.create_server(('127.0.0.1', 0)); print(s.getsockname()[1], flush=True); input()"
)


@pytest.fixture
def server(tmp_path):
    """Yield (process, port) of a process that listens on loopback, with tmp_path as its working directory."""
    words = [sys.executable, "-c", LISTENER]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=tmp_path, text=True) as process:
        yield process, int(process.stdout.readline())
        process.stdin.close()


def test_listening_port_is_reported_with_its_process(server, tmp_path):
    process, port = server
    [found] = processes.list_listening_sockets([port])
    assert (found.port, found.address) == (port, "127.0.0.1")
    assert found.process.pid == process.pid
    assert found.process.program == os.path.realpath(sys.executable)
    assert found.process.directory == str(tmp_path)
    # Servers rewrite their command lines, so the name ends at the first space.
    assert found.process.name == sys.executable.split()[0]
    assert "create_server" not in str(found), "command-line arguments may contain secrets"


def test_free_port_has_no_listener():
    with socket.create_server(("127.0.0.1", 0)) as taken:
        free = taken.getsockname()[1]
    assert processes.list_listening_sockets([free]) == []


def test_lists_the_peers_connected_to_a_port():
    for family, address in ((socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::1")):
        with socket.create_server((address, 0), family=family) as listening:
            port = listening.getsockname()[1]
            assert processes.list_connected_clients(port) == set()
            with socket.create_connection((address, port)) as client:
                assert processes.list_connected_clients(port) == {client.getsockname()[:2]}


def test_owner_of_a_listening_socket_is_reported_even_if_its_process_cannot_be_inspected(server, monkeypatch):
    def refused(*_):
        raise PermissionError

    monkeypatch.setattr(processes, "_find_open_sockets", refused)
    [found] = processes.list_listening_sockets([server[1]])
    assert found.process is None and found.user


@pytest.mark.root
def test_process_on_a_port_is_found_even_if_root_is_denied_access_to_its_proc_entry(server, monkeypatch):
    us, look = os.getpid(), processes._find_open_sockets

    def refused(pid, sockets):
        if os.getpid() == us:
            raise PermissionError
        return look(pid, sockets)

    monkeypatch.setattr(processes, "_find_open_sockets", refused)
    [found] = processes.list_listening_sockets([server[1]])
    assert found.process.pid == server[0].pid


def test_finds_running_servers_by_their_working_directory(server, tmp_path):
    with open(f"/proc/{server[0].pid}/comm", encoding="utf-8") as comm:
        name = comm.read()[:6]
    link = tmp_path.parent / "link"
    link.symlink_to(tmp_path)
    [found] = processes.find_by_working_directory([f"{link}/"], (name,))
    assert found.pid == server[0].pid
    assert processes.find_by_working_directory([str(tmp_path)], ("other",)) == []
    assert processes.find_by_working_directory([], (name,)) == []


@pytest.mark.parametrize(
    ("text", "unit"),
    [
        ("0::/system.slice/redis.service\n", "redis.service"),
        ("9:name=systemd:/a/system.slice/system-redis.slice/redis@b.service/x\n1:cpu:/no.service\n", "redis@b.service"),
        ("0::/user.slice/user@0.service/app.slice/run-1.scope\n", "run-1.scope"),
        ("0::/\n", ""),
    ],
)
def test_reads_the_unit_of_a_process_from_its_cgroup(text, unit, tmp_path, monkeypatch):
    (tmp_path / "5").mkdir()
    (tmp_path / "5/cgroup").write_text(text, encoding="utf-8")
    monkeypatch.setattr(processes, "PROC", str(tmp_path))
    assert processes.read_unit_name(5) == unit


@pytest.mark.skipif(sys.byteorder != "little", reason="the test data is little-endian")
@pytest.mark.parametrize(
    ("text", "address"),
    [
        ("0100007F", "127.0.0.1"),
        ("00000000000000000000000001000000", "::1"),
        ("0000000000000000FFFF00000500000A", "10.0.0.5"),
        ("00000000000000000000000000000000", "::"),
    ],
)
def test_parses_addresses_from_proc_net_tcp(text, address):
    assert processes.decode_proc_net_address(text) == address


def test_finds_bind_addresses_that_are_not_assigned_to_the_machine():
    wanted = ["127.0.0.1", "203.0.113.11", "a.example.net", "0.0.0.0"]
    assert network.find_unbindable_addresses(wanted) == ["203.0.113.11"]
    assert "127.0.0.1" not in network.list_local_addresses() and "203.0.113.11" not in network.list_local_addresses()


@pytest.mark.parametrize(("error", "names"), [(0, ["b.net"]), (socket.EAI_NONAME, []), (socket.EAI_AGAIN, None)])
def test_reverse_lookup_tells_a_missing_record_from_a_failed_query(
    monkeypatch: pytest.MonkeyPatch, error: int, names: list[str] | None
) -> None:
    def getnameinfo(_address: tuple[str, int], _flags: int) -> tuple[str, str]:
        if error:
            raise socket.gaierror(error, "failed")
        return "b.net", "0"

    monkeypatch.setattr(socket, "getaddrinfo", lambda *_args, **_options: [(0, 0, 0, "", ("10.0.0.1", 0))])
    monkeypatch.setattr(socket, "getnameinfo", getnameinfo)
    assert network.resolve_host_names(["a.net"], reverse=True)["a.net"].reverse_names == names
    assert network.resolve_host_names(["a.net"])["a.net"].reverse_names is None


def test_resolves_names_concurrently_with_a_timeout(monkeypatch, tmp_path):
    released = threading.Event()

    def slowly(name, *_args, **_more):
        if name == "slow.example.net":
            released.wait(60)
            finished.append(name)
        if name == "none.example.net":
            raise socket.gaierror(-2, "Name or service not known")
        return [(0, 0, 0, "", ("fd00::1", 0)), (0, 0, 0, "", ("10.0.0.1", 0)), (0, 0, 0, "", ("fd00::1", 0))]

    hosts = tmp_path / "hosts"
    hosts.write_text("127.0.1.1 A.Example.NET. a # none.example.net\n", encoding="utf-8")
    monkeypatch.setattr(network, "HOSTS", str(hosts))
    monkeypatch.setattr(socket, "getaddrinfo", slowly)
    finished = []
    found = network.resolve_host_names(["a.example.net", "slow.example.net", "none.example.net"], seconds=1)
    assert finished == []
    released.set()
    assert found == {
        "a.example.net": Resolution(["fd00::1", "10.0.0.1"], "", True),
        "slow.example.net": Resolution([], network.TIMED_OUT, False),
        "none.example.net": Resolution([], "Name or service not known", False),
    }


def test_endpoint_comparison_ignores_case_and_a_trailing_dot_in_the_host_name():
    assert topology.normalize_endpoint("Redis-1.Example.NET.", 6379) == topology.normalize_endpoint(
        "redis-1.example.net", "6379"
    )


@pytest.mark.usefixtures("stopped_systemd")
def test_bind_name_that_resolves_to_no_local_address_is_unusable(monkeypatch):
    dns = {"here.net": ["203.0.113.9", "127.0.0.1"], "nat.net": ["203.0.113.9"], "gone.net": [], "slow.net": []}
    answers = {name: Resolution(each, network.TIMED_OUT if name == "slow.net" else "") for name, each in dns.items()}
    monkeypatch.setattr(network, "resolve_host_names", lambda _names, **_options: answers)
    found = observe.observe_usage(Claims("a", binds=[BindClaim("bind", "bind", [*dns, "127.0.0.1"])]))
    assert found.unbindable_addresses == ["nat.net", "gone.net"]


def test_finds_postgresql_clusters_by_reading_their_configuration_files(tmp_path):
    directory = tmp_path / "15/main"
    (directory / "conf.d").mkdir(parents=True)
    (directory / "postgresql.conf").write_text(
        "data_directory = '/srv/data'\t# use\n#port = 1\nport = 5432  # (change)\nport_of_something = 3\n",
        encoding="utf-8",
    )
    pattern = f"{tmp_path}/*/*/postgresql.conf"
    cluster = observe.PostgresCluster("15/main", 5432, "/srv/data", "auto")
    assert observe.list_postgres_clusters(pattern) == [cluster]
    (directory / "conf.d/own.conf").write_text("port 5433\n", encoding="utf-8")
    (directory / "start.conf").write_text("# automatic\nmanual\n", encoding="utf-8")
    assert observe.list_postgres_clusters(pattern) == [dataclasses.replace(cluster, port=5433, start="manual")]


def test_detects_unmanaged_unit_file_that_replaces_the_packaged_one(tmp_path):
    assert units.find_custom_unit_overrides("redis-server@a.service", [str(tmp_path)]).unit_file is None
    file = tmp_path / "redis-server@.service"
    file.write_text("[Service]\nExecStartPre=/bin/true\nExecStart=-/opt/redis-server /x\n", encoding="utf-8")
    found = units.find_custom_unit_overrides("redis-server@a.service", [str(tmp_path)]).unit_file
    assert found == Assignment(str(file), "/opt/redis-server")
    # A unit file written by the collection.
    file.write_text("# Written by Cistern\n" + file.read_text(encoding="utf-8"), encoding="utf-8")
    assert units.find_custom_unit_overrides("redis-server@a.service", [str(tmp_path)]).unit_file is None
    assert units.find_custom_unit_overrides("redis-server@a.service", [str(tmp_path)]) == Overrides()
    file.unlink()
    # An enabled unit links to the packaged file, and a masked unit links to /dev/null.
    file.symlink_to("/dev/null")
    assert units.find_custom_unit_overrides("redis-server@a.service", [str(tmp_path)]).unit_file is None


def test_systemd_unit_overrides_are_read_in_systemd_order_of_precedence(tmp_path):
    directories = [str(tmp_path / "etc"), str(tmp_path / "run")]

    def write(path, *lines):
        path = tmp_path / path
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("[Service]\n" + "\n".join(lines) + "\n", encoding="utf-8")
        return str(path)

    unit = "redis-server@a.service"
    assert units.find_custom_unit_overrides(unit, directories) == Overrides()
    write(f"etc/{unit}.d/limits.conf", "LimitNOFILE=5", "Restart=no", "# ExecStart=/x", "Environment=User=x")
    assert units.find_custom_unit_overrides(unit, directories) == Overrides()
    second = write("etc/redis-server@.service.d/second.conf", "ExecStart=/y \\", "  --z 1")
    package = Assignment()
    found = units.find_custom_unit_overrides(unit, directories).exec_start
    assert found == [package, Assignment(second, "/y    --z 1")]
    # An empty assignment in a later drop-in resets the list.
    other = write(f"run/{unit}.d/zz.conf", "ExecStart=", "ExecStart=/z", "[Unit]", "User=nobody")
    write("etc/redis-.service.d/user.conf", "User=bob", "User=eve")
    found = units.find_custom_unit_overrides(unit, directories)
    assert found.exec_start == [Assignment(other, "/z")]
    assert [each.value for each in found.user] == ["eve"]
    # A drop-in with the same name in /etc hides the one in /run.
    write(f"etc/{unit}.d/zz.conf", "User=")
    (tmp_path / "etc/redis-server@.service.d/second.conf").unlink()
    assert units.find_custom_unit_overrides(unit, directories) == Overrides()


def test_custom_systemd_drop_in_is_reported_only_if_it_overrides_the_drop_in_of_the_role(tmp_path):
    directory = tmp_path / "prometheus.service.d"
    directory.mkdir()
    for name in ("a.conf", "cistern.conf"):
        (directory / name).write_text(f"[Service]\nExecStart=\nExecStart=/{name}\n", encoding="utf-8")
    assert units.find_custom_unit_overrides("prometheus.service", [str(tmp_path)]) == Overrides()
    (directory / "override.conf").write_text("[Service]\nExecStart=\nExecStart=/o\n", encoding="utf-8")
    [found] = units.find_custom_unit_overrides("prometheus.service", [str(tmp_path)]).exec_start
    assert found == Assignment(f"{directory}/override.conf", "/o")


def test_custom_systemd_unit_file_is_reported_as_an_execstart_override(tmp_path):
    path = tmp_path / "redis-server.service"
    path.write_text("[Service]\nExecStart=/usr/bin/redis-server /etc/redis/redis.conf --hz 9\n", encoding="utf-8")
    [found] = units.find_custom_unit_overrides("redis-server.service", [str(tmp_path)]).exec_start
    assert found.path == str(path)


@pytest.mark.parametrize(
    ("wanted", "listening", "overlaps"),
    [
        (["127.0.0.1"], "127.0.0.1", True),
        (["127.0.0.1"], "10.0.0.5", False),
        (["127.0.0.1"], "0.0.0.0", True),
        (["::1"], "0.0.0.0", False),
        (["10.0.0.5"], "::", True),
        (["*"], "10.0.0.5", True),
        (["*"], "fd00::1", False),
        (["::*"], "fd00::1", True),
        (["::"], "fd00::1", True),
        (["::"], "10.0.0.5", False),
        (["0.0.0.0"], "10.0.0.5", True),
        (["0.0.0.0"], "fd00::1", False),
        (["-::1"], "0:0:0:0:0:0:0:1", True),
        (["a.example.net"], "10.0.0.5", True),
    ],
)
def test_detects_overlapping_bind_addresses(wanted, listening, overlaps):
    assert endpoint.has_address_overlap(wanted, listening) is overlaps


@pytest.mark.usefixtures("stopped_systemd")
def test_full_host_inspection_finds_the_process_listening_on_a_requested_port(server):
    required = Claims(
        "a",
        ports=[PortClaim("port", "port", server[1], ["127.0.0.1"])],
        directories=[DirectoryClaim("dir", "dir", "/var/lib/redis")],
        units=[UnitClaim("unit", "redis-server.service", "/usr/bin/redis-server")],
        binds=[BindClaim("bind", "bind", ["127.0.0.1"])],
    )
    assert observe.observe_usage(required).listeners


def test_host_inspection_ignores_a_process_that_exits_while_being_inspected(monkeypatch):
    """A child of a server that has just exited has no unit, and must not be reported as an unmanaged server."""
    monkeypatch.setattr(processes, "_read_link", lambda path: "" if path.endswith("/exe") else os.readlink(path))
    with open(f"/proc/{os.getpid()}/comm", encoding="utf-8") as file:
        name = file.read().strip()
    assert processes.find_by_working_directory([os.getcwd()], (name,)) == []


def test_host_inspection_finds_the_port_and_directory_of_servers_enabled_at_boot(tmp_path):
    wants = tmp_path / "multi-user.target.wants"
    wants.mkdir()
    conf = tmp_path / "6379.conf"
    conf.write_text('# port 1\nport 6390\nbind 127.0.0.1 -::1\ndir "/srv/redis"\n', encoding="utf-8")
    (tmp_path / "odd.conf").write_text("port ${PORT}\n", encoding="utf-8")
    (tmp_path / "sentinel.conf").write_text("dir /srv/redis/\n", encoding="utf-8")
    lines = {
        "redis.service": f"ExecStart=/usr/local/bin/redis-server {conf} --port 6391",
        "redis-server@6379.service": f"ExecStart=/usr/bin/redis-server {tmp_path}/%i.conf",
        "gone.service": "ExecStart=/usr/bin/redis-server /nowhere/redis.conf",
        "ours.service": f"ExecStart=/usr/bin/redis-server {conf}",
        "redis-server@a\\x2db.service": "ExecStart=/usr/bin/redis-server /etc/redis/%i.conf",
        "odd.service": f"ExecStart=/usr/bin/redis-server {tmp_path}/odd.conf",
        "redis-sentinel.service": f"ExecStart=/usr/bin/redis-sentinel {tmp_path}/sentinel.conf",
        "ssh.service": "ExecStart=/usr/sbin/sshd -D",
    }
    for name, line in lines.items():
        (wants / name).write_text(f"[Service]\n{line}\n", encoding="utf-8")
    (tmp_path / "data").symlink_to("/srv/redis")
    claimed = [f"{tmp_path}/data"]
    servers = units.list_unmanaged_redis_units_enabled_at_boot(
        ["ours.service"], claimed, f"{tmp_path}/*.wants/*.service"
    )
    found = {each.unit: each for each in servers}
    assert sorted(found) == ["redis-sentinel.service", "redis-server@6379.service", "redis.service"]
    # Sentinel shares the server's working directory, but stores no data there.
    assert (found["redis-sentinel.service"].port, found["redis-sentinel.service"].directory) == (26379, "")
    assert found["redis.service"] == EnabledServer(
        "redis.service", "/usr/local/bin/redis-server", str(conf), 6391, ["127.0.0.1", "::1"], claimed[0]
    )
    assert found["redis-server@6379.service"].port == 6390
