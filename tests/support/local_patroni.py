"""A Citus coordinator and one worker group under real Patroni, with one etcd member, on loopback.

Patroni has the role's configuration and launcher. The paths differ, and PostgreSQL has no TLS and no WAL archive.
"""

import contextlib
import os
import shutil
import subprocess
import sys
from pathlib import Path
from unittest import mock

import citus_specs
import local_role
import psutil
import psycopg2
import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus.ha import apply
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.spec import OperationSpec
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni.api import ApiError
from ansible_collections.cistern.core.plugins.module_utils.citus.server import settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import Server
from ansible_collections.cistern.core.plugins.module_utils.citus.server.patroni import Patroni
from certificates import Authority
from citus_servers import build_server
from local_citus import CitusNode
from local_postgres import AS_OS_USER, OS_USER, make_directory
from local_services import OTHER_PROGRAMS, find_program
from waiting import wait_for

GROUPS = {"c1": 0, "w1": 1, "w2": 1}
TIMEOUT_SECONDS = 180
PATRONI = Path(shutil.which("patroni", path=OTHER_PROGRAMS) or Path(sys.executable).with_name("patroni"))
PYTHON = PATRONI.with_name("python3")


def eventually(condition):
    """Wait until `condition()` is true. Errors of PostgreSQL and Patroni are retried."""

    def check():
        with contextlib.suppress(psycopg2.Error, ApiError):
            return condition()

    return wait_for(check, TIMEOUT_SECONDS)


class Member(CitusNode):
    """A node whose server Patroni runs. `sql()` and `value()` work as on any other node."""

    def prepare(self, authority):
        self.directory = self.socket_dir = make_directory()
        # The data directory is one level down, so that a test can mount a file system above it.
        self.volume, self.log = self.directory / "volume", self.directory / "patroni.log"
        self.volume.mkdir()
        self.data_dir = self.volume / "data"
        pair = authority.certificate_for(self.directory / "tls", address=self.address)
        self.tls = {"ca": str(self.directory / "ca.crt"), "certificate": pair["sslcert"], "key": pair["sslkey"]}
        Path(self.tls["ca"]).write_text(authority.pem())
        for path in (self.volume, *self.tls.values()):
            os.chown(path, OS_USER.pw_uid, -1)

    def create_data(self):
        self._create()
        # Patroni 5 registers no node until its CREATE DATABASE fails as a duplicate, which needs the default template.
        command = [
            self.bin_dir / "postgres",
            "--single",
            "-D",
            self.data_dir,
            "-c",
            "shared_preload_libraries=",
            "postgres",
        ]
        statement = b"CREATE DATABASE template1 TEMPLATE postgres"
        subprocess.run(command, input=statement, capture_output=True, check=True, cwd="/", **AS_OS_USER)
        with (self.data_dir / "pg_hba.conf").open("a") as file:
            file.write("host replication all 127.0.0.0/8 trust\n")
        self.configure({name: settings.format_value(value) for name, value in settings.FAILOVER_SETTINGS.items()})

    def write_configuration(self, variables):
        node = citus_specs.derive("server", variables)
        text = citus_specs.render(variables, node["files"], ".yml")
        for name, path in self.tls.items():
            text = text.replace(node["tls"][name], path)
        config = yaml.safe_load(text.replace("/var/run/postgresql", str(self.directory)))
        config["restapi"]["cafile"] = self.tls["ca"]
        config["restapi"]["allowlist"] = ["127.0.0.0/8"]
        del config["postgresql"]["callbacks"]["on_role_change"]
        config["postgresql"] |= {
            "bin_dir": str(self.bin_dir),
            **dict.fromkeys(("config_dir", "data_dir"), str(self.data_dir)),
            "recovery_conf": {"restore_command": "false"},
            "pgpass": str(self.directory / "pgpass"),
            "authentication": {purpose: {"username": self.user} for purpose in ("superuser", "replication")},
            "parameters": {"unix_socket_directories": str(self.directory)},
        }
        (self.directory / "patroni.yml").write_text(yaml.safe_dump(config))
        launcher = citus_specs.render(variables, node["files"], ".bin/patroni")
        (self.directory / "launcher").write_text(launcher.replace("/usr/bin/patroni", str(PATRONI)))
        own = {"host": self.name, "address": self.address, "data_dir": str(self.data_dir), "tls": self.tls}
        running = {"patroni": {"is_managed": True, "is_running": True}}
        self.patroni = Patroni(Server(*build_server({**own, "patroni": node["patroni"]}, running)))

    def start(self):
        command = [PYTHON, self.directory / "launcher", self.directory / "patroni.yml"]
        with self.log.open("a") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log, cwd="/", **AS_OS_USER)

    def stop(self, immediate=True):
        """Kill Patroni and PostgreSQL, as a power failure does."""
        if self.is_running():
            # A child that is about to start the postmaster does not name the data directory yet.
            patroni = psutil.Process(self.process.pid)
            patroni.suspend()
            for process in (*patroni.children(recursive=True), patroni):
                with contextlib.suppress(psutil.NoSuchProcess):
                    process.kill()
            self.process.wait()
        wait_for(lambda: not self._kill_server_processes())

    def _kill_server_processes(self) -> bool:
        """Return whether any process was left. The postmaster is not a child of Patroni, and may still be forking."""
        # The server's processes work in the data directory.
        processes = psutil.process_iter(["cwd", "cmdline"])
        found = [each for each in processes if str(self.directory) in f"{each.info['cwd']} {each.info['cmdline']}"]
        for process in found:
            with contextlib.suppress(psutil.NoSuchProcess):
                process.kill()
        return bool(found)

    def is_primary(self):
        return not self.value("SELECT pg_is_in_recovery()")

    def run(self, operation, check=False, **options):
        """Run an operation of the module citus_patroni here. The inspection of the host would need systemd."""
        with mock.patch.object(apply, "inspect_server", return_value=self.patroni.server):
            return apply.run_operation(OperationSpec(self.patroni.node, operation, **options), check, lambda: None)


class LocalPatroni(contextlib.ExitStack):
    """`coordinator`, `primary` and `standby` are Members with their initial roles. Nothing runs before start()."""

    def __init__(self, template):
        super().__init__()
        authority = Authority.unknown()
        self.members = [Member(name, template.bin_dir, template.data_dir) for name in GROUPS]
        self.coordinator, self.primary, self.standby = self.members
        for member in self.members:
            member.prepare(authority)
            self.callback(shutil.rmtree, member.directory)
        for member in self.members:
            member.write_configuration(self._resolve_variables(member.name))

    def _resolve_variables(self, host):
        nodes = [
            citus_specs.build_member(each.name, each is self.coordinator, GROUPS[each.name], "present", each.address)
            for each in self.members
        ]
        hosts = {
            each.name: {"citus_address": each.address, "citus_port": each.port, "citus_group": GROUPS[each.name]}
            for each in self.members
        }
        registers = {name: {"__citus_check": citus_specs.dump_check(nodes)} for name in GROUPS}
        return local_role.resolve_host_variables(
            "citus",
            host,
            hosts,
            {"citus": [*GROUPS], "citus_coordinator": ["c1"]},
            registers,
            **citus_specs.VARIABLES,
            citus_ha=True,
            citus_backup={"password": "backup password", "repository": {"type": "posix", "path": "/nonexistent"}},
            citus_ca_dir="/nonexistent",
            citus_etcd_endpoints=[f"{self.coordinator.address}:12379"],
        )

    def _start_etcd(self):
        host = self.coordinator
        client, peer = f"https://{host.address}:12379", f"http://{host.address}:12380"
        options = {
            "data-dir": host.directory / "etcd",
            "initial-cluster": f"default={peer}",
            **dict.fromkeys(("listen-client-urls", "advertise-client-urls"), client),
            **dict.fromkeys(("listen-peer-urls", "initial-advertise-peer-urls"), peer),
            "client-cert-auth": "true",
            "trusted-ca-file": host.tls["ca"],
            "cert-file": host.tls["certificate"],
            "key-file": host.tls["key"],
        }
        command = [find_program("etcd"), *(f"--{name}={value}" for name, value in options.items())]
        process = self.enter_context(subprocess.Popen(command, stderr=subprocess.DEVNULL))
        self.callback(process.kill)

    def start(self, with_standby=True):
        """Return when the coordinator lists the worker, and the standby is synchronous."""
        self._start_etcd()
        for member in self.members:
            self.callback(lambda member=member: member.log.exists() and print(member.log.read_text()[-6000:]))
            self.callback(member.stop)
        for member in (self.coordinator, self.primary):
            member.create_data()
            member.start()
        eventually(self.primary.is_primary)
        self.primary.sql('UPDATE pg_dist_node_metadata SET metadata = metadata || \'{"server_id": "w"}\'')
        if with_standby:
            self.standby.start()
            eventually(lambda: self.standby.patroni.read_group().candidates)
        self.wait_until_registered(self.primary)

    def wait_until_registered(self, worker):
        query = "SELECT nodename FROM pg_dist_node WHERE groupid = 1"
        eventually(lambda: self.coordinator.sql(query) == [(worker.address,)])
