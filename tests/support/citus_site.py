"""A Citus cluster on loopback, behind the role's PgBouncer configuration, as a Site for the table of incidents.

The doctor's queries and checks are real. Its evidence about systemd and packages is that of healthy hosts.
"""

import contextlib
import dataclasses
import functools
import itertools
import os
import re
import shlex
import socket
import subprocess
from unittest import mock

import citus_load
import citus_specs
import doctor_evidence
import local_role
import psycopg2
from ansible_collections.cistern.core.plugins.module_utils.citus.access import POOLER
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus as probe
from ansible_collections.cistern.core.plugins.module_utils.doctor import postgres, service
from ansible_collections.cistern.core.plugins.module_utils.host import records, sandbox
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import checks, report
from certificates import Authority
from doctor_run import DoctorReport
from incidents import Site
from local_citus import APPLICATION, DATABASE, LOCAL_DDL
from local_host import ModuleFailed
from local_postgres import AS_OS_USER, OS_USER
from waiting import wait_for

PASSWORD = "password-of-the-application"
# Every query of the application contains this text, and no report may.
QUERY_SECRET = "secret-in-a-query"
POOL_SIZE = 6


class CitusSite(Site):
    def __init__(self, cluster):
        self.cluster, self.coordinator, self.numbers = cluster, cluster.coordinator, itertools.count(10**6)
        self.nodes, self.pooler = {node.name: node for node in cluster.nodes}, None
        with socket.create_server((self.coordinator.address, 0)) as unused:
            self.port = unused.getsockname()[1]
        self.url = f"postgresql://{APPLICATION}:{PASSWORD}@{self.coordinator.address}:{self.port}/{DATABASE}"
        common = {
            **citus_specs.VARIABLES,
            "citus_max_client_connections": 20,
            "citus_pgbouncer": True,
            "citus_pgbouncer_port": self.port,
            "citus_pgbouncer_pool_mode": "transaction",
            "citus_pgbouncer_pool_size": POOL_SIZE,
        }
        hosts = {
            name: {**common, "ansible_host": node.address, "citus_bind": [node.address], "citus_port": node.port}
            for name, node in self.nodes.items()
        }
        groups = {"citus": list(hosts), "citus_coordinator": ["coordinator"], "app": ["app1"]}
        self.want = {"hosts": {**hosts, "app1": {"ansible_host": "192.0.2.1"}}, "groups": groups}
        models = {name: doctor_evidence.build_model(self.want, name) for name in hosts}
        self.servers = {name: model.describe_probe().citus for name, model in models.items()}
        self.coordinator.sql(f"ALTER ROLE {APPLICATION} PASSWORD '{PASSWORD}'")
        self._configure_pooler(models["coordinator"].read_services("coordinator").citus.pgbouncer)

    def _configure_pooler(self, pgbouncer):
        node = self.coordinator
        node.sql(f'CREATE ROLE "{POOLER}" LOGIN', options=LOCAL_DDL)
        node.repair_access()
        tls = Authority.unknown().certificate_for(node.directory / "tls", address=node.address)
        os.chown(tls["sslkey"], OS_USER.pw_uid, -1)
        (node.directory / "hba").write_text("hostssl all all 127.0.0.0/8 scram-sha-256\n")
        values = {
            "citus_database": DATABASE,
            "citus_port": node.port,
            "citus_pgbouncer_port": self.port,
            "citus_pgbouncer_pool_mode": self.want["hosts"]["coordinator"]["citus_pgbouncer_pool_mode"],
            "pool_size": pgbouncer.pool_size,
            "hba_path": str(node.directory / "hba"),
            "settings": pgbouncer.settings,
            "socket_dir": str(node.socket_dir),
            "runtime_dir": str(node.directory),
            "auth_user": POOLER,
            "addresses": node.address,
            "tls": {"certificate": tls["sslcert"], "key": tls["sslkey"]},
        }
        file = {"path": "cistern.ini", "template": "etc/pgbouncer/cistern.ini.j2", "vars": values}
        (node.directory / "cistern.ini").write_text(local_role.render_file("citus", {}, file)["content"])

    def restart_pooler(self):
        self.stop_pooler()
        command = ["/usr/sbin/pgbouncer", "--quiet", self.coordinator.directory / "cistern.ini"]
        self.pooler = subprocess.Popen(command, cwd="/", **AS_OS_USER)
        wait_for(self._is_pooler_listening, 60)

    def _is_pooler_listening(self):
        with socket.socket() as client:
            return client.connect_ex((self.coordinator.address, self.port)) == 0

    def stop_pooler(self):
        if self.pooler:
            self.pooler.kill()
            self.pooler.wait()

    def open_session(self, statement, application, node=None):
        """Run a statement as the application, through the pooler or directly on `node`, and leave the session open."""
        target = {"host": node.address, "port": node.port} if node else {}
        connection = psycopg2.connect(self.url, application_name=application, **target)
        self.undo.callback(connection.close)
        connection.autocommit = True
        connection.cursor().execute(f"{statement} /* {QUERY_SECRET} */")

    def write(self, number):
        insert = (
            "SET statement_timeout = '1s'; INSERT INTO messages (conversation_id, message_id, sender_id, body) "
            f"SELECT n, {number}, 1, '{QUERY_SECRET}' FROM generate_series(1, {citus_load.CONVERSATIONS}, 4) n;"
            "SELECT FROM conversations WHERE conversation_id = 1 FOR UPDATE"
        )
        command = [self.coordinator.bin_dir / "psql", "-Xq", self.url, "-c", insert]
        done = subprocess.run(command, capture_output=True, text=True, timeout=2, cwd="/", check=False)
        if done.returncode:
            raise ConnectionError(done.stderr)

    def find_missing(self, numbers):
        return sorted({*numbers} - {row[0] for row in self.cluster.sql("SELECT DISTINCT message_id FROM messages")})

    def wait_until_healthy(self):
        wait_for(lambda: postgres.probe_postgres_url(self.url).serves, 60)

    def _inspect(self, node, unit):
        server = dataclasses.replace(self.servers[node.name], data_dir=str(node.data_dir), certificates=[], packages=[])
        local = functools.partial(Connection, socket_dir=str(node.socket_dir), user=node.user)
        ports = [node.port, *([self.port] if self.pooler.poll() is None else [])]
        sockets = [records.load(service.Socket, {"address": node.address, "port": port}) for port in ports]
        with (
            mock.patch.object(probe, "Connection", local),
            mock.patch.object(sandbox, "USES_SYSTEMD", False),
            mock.patch.object(service, "collect_unit_state_and_logs", return_value=records.load(service.Unit, unit)),
            mock.patch.object(probe.packages, "query_package_updates", return_value={}),
            mock.patch.dict(os.environ, self._get_environment(node)),
        ):
            return records.dump(probe.collect_node_state(server, sockets, probe.check_cluster(server)))

    def _get_environment(self, node):
        return {"PGHOST": str(node.socket_dir), "PATH": f"{node.bin_dir}:{os.environ['PATH']}"}

    def diagnose(self, limits=(("blocked_seconds", 1),)):
        application = {"exists": True, "mode": "0600", "database": records.dump(postgres.probe_postgres_url(self.url))}
        evidence = {"app1": {"app": application}}
        for name, node in self.nodes.items():
            evidence[name] = {"citus": self._inspect(node, doctor_evidence.make_unit_state())}
        case = doctor_evidence.build_diagnosis({**self.want, "limits": dict(limits)}, evidence)
        findings = checks.collect_findings(case)
        output = "\n".join(report.format_report(findings, case.evidence))
        assert not re.search(f"{PASSWORD}|{QUERY_SECRET}", f"{output} {evidence}")
        return DoctorReport(None, output, records.dump(report.build_json_report(findings, case.evidence, "")))

    def run_playbook(self, is_patient=True):
        """Run the modules that a routine run applies to the cluster as a whole."""
        try:
            self.cluster.run("citus_node")
            self.cluster.run("citus_table")
        except ModuleFailed as error:
            return str(error)
        return ""

    def run_fix(self, command, host):
        command, restart, _instance = command.partition("systemctl restart cistern-pgbouncer")
        # Only root may use runuser, and the servers trust the Unix socket.
        self._run(command.removesuffix(" && ").replace("runuser --pty -u postgres -- ", ""), self.nodes[host])
        if restart:
            self.restart_pooler()

    def check_runbook_command(self, command, server):
        if command.startswith("psql "):
            self._run(command.replace("<database>", shlex.quote(DATABASE)), server or self.coordinator)

    def _run(self, command, node):
        environment = {**self._get_environment(node), "PGPORT": str(node.port), "PGUSER": node.user}
        done = subprocess.run(["bash", "-c", command], env=environment, capture_output=True, text=True, timeout=60)
        assert done.returncode == 0 and "ERROR" not in done.stderr, f"{command}: {done.stderr}"


@contextlib.contextmanager
def run_site(cluster):
    site = CitusSite(cluster)
    site.restart_pooler()
    try:
        yield site
    finally:
        site.stop_pooler()
