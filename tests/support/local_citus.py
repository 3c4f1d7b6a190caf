"""Citus clusters on loopback, for integration tests. Nothing is installed into the system."""

import contextlib
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import chat_tables
import citus_load
import citus_packages
import citus_specs
import psycopg
from ansible_collections.cistern.core.plugins.module_utils.citus import access, catalog, session
from ansible_collections.cistern.core.plugins.module_utils.citus.access import DATA_ROLES
from ansible_collections.cistern.core.plugins.module_utils.citus.server import settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import read_installed_version
from ansible_collections.cistern.core.plugins.plugin_utils.citus.check import Request, validate
from citus_servers import build_spec
from local_host import PLUGINS, run_module
from local_postgres import LocalPostgres, find_system_bin_dir, make_directory
from waiting import wait_for

DATABASE, APPLICATION = "chat", "chat_app"
TIMEOUT_SECONDS = 120
DATA_LOGIN = DATA_ROLES[0]
MEMBERSHIPS = {APPLICATION: [], f"{APPLICATION}_b": [APPLICATION], DATA_LOGIN: [], DATA_ROLES[1]: [DATA_LOGIN]}
LOCAL_DDL = session.format_options(session.LOCAL_DDL_SETTINGS)
TABLES = {
    "countries": {"type": "reference"},
    "users": {"column": "user_id", "shard_count": 4},
    "unread_counters": {"column": "user_id", "colocate_with": "users"},
    "conversations": {"column": "conversation_id", "colocate_with": "conversation", "shard_count": 4},
    "conversation_members": {"column": "conversation_id", "colocate_with": "conversation"},
    "messages": {"column": "conversation_id", "colocate_with": "conversation"},
}


@contextlib.contextmanager
def create_private_installation():
    """Yield the program directory of a copy of this machine's PostgreSQL with the Citus package unpacked into it.

    PostgreSQL locates its libraries and extensions relative to its executable.
    """
    system, root = find_system_bin_dir(), make_directory()
    major = system.parent.name
    try:
        for source in (system.parent, Path("/usr/share/postgresql", major)):
            unused = shutil.ignore_patterns("bitcode", "man", "citus*")
            shutil.copytree(source, root / source.relative_to("/"), ignore=unused, ignore_dangling_symlinks=True)
        subprocess.run(["dpkg-deb", "--extract", citus_packages.fetch_local_package(), root], check=True)
        subprocess.run(["chmod", "-R", "a+rX", root], check=True)
        yield root / system.relative_to("/")
    finally:
        shutil.rmtree(root)


class CitusNode(LocalPostgres):
    """A server with the settings that the role computes, except for TLS, memory and polling intervals."""

    def __init__(self, name, bin_dir, template=None):
        super().__init__(bin_dir=bin_dir, host_auth="trust", template=template)
        self.name, self.endpoint = name, (self.address, self.port)
        tls = dict.fromkeys(("ca", "certificate", "key"), "")
        spec = build_spec(nodes=4, clients=20, address=self.address, addresses=[self.address], port=self.port, tls=tls)
        machine = settings.Machine(256, 1, read_installed_version(self.major))
        self._settings = settings.compute_settings(spec, machine) | {
            "ssl": "off",
            "citus.node_conninfo": "sslmode=disable",
            "shared_buffers": "16MB",
            "autovacuum": "off",  # It would change shard sizes between a preview and the run.
            "citus.background_task_queue_interval": "100ms",
            "wal_retrieve_retry_interval": "100ms",
        }

    def sql(self, statement, parameters=None, **options):
        # The superuser's stored search_path lacks the tests' tables.
        options["options"] = f"-c search_path=public {options.get('options', '')}"
        return super().sql(statement, parameters, **{"database": DATABASE, **options})

    def repair_access(self, memberships=MEMBERSHIPS):
        """Apply the role's corrections to the database roles."""
        self.sql(access.build_repair(access.build_query(memberships, 30000)), options=LOCAL_DDL)

    def grant_access(self):
        """Grant the data login its privileges, as the role does."""
        spec = catalog.CatalogSpec(owner=APPLICATION, database=DATABASE, port=self.port)
        self.sql(";".join(catalog.build_grant_statements(spec)), options=LOCAL_DDL)

    def inventory_entry(self):
        return {"host": self.name, "address": self.address, "port": self.port}

    def application_options(self):
        return {"host": self.address, "port": self.port, "dbname": DATABASE, "user": APPLICATION, "autocommit": True}

    def read_messages(self):
        return self.sql("SELECT conversation_id, message_id, body FROM messages ORDER BY 1, 2", user=APPLICATION)


@contextlib.contextmanager
def create_node_template(keeps_templates=False):
    """Yield a stopped node with the application's role and database and the extension. Clusters start from copies."""
    with create_private_installation() as bin_dir, CitusNode("template", bin_dir) as node:
        node.sql(f"CREATE ROLE {APPLICATION} LOGIN", database="postgres")
        node.sql(f"CREATE DATABASE {DATABASE} OWNER {APPLICATION}", database="postgres")
        node.sql(f'CREATE ROLE "{DATA_LOGIN}" LOGIN', database="postgres")
        node.sql("CREATE EXTENSION citus")
        node.repair_access()
        node.grant_access()
        # This halves the number of files to copy.
        for unused in () if keeps_templates else ("template0", "template1"):
            node.sql(f"ALTER DATABASE {unused} IS_TEMPLATE false", database="postgres")
            node.sql(f"DROP DATABASE {unused}", database="postgres")
        node.stop()
        yield node


class LocalCitus(contextlib.ExitStack):
    """A coordinator and its workers. The nodes are unconnected until the citus_node module runs."""

    def __init__(self, template):
        super().__init__()
        self._template, self.workers = template, []
        self.coordinator = self._start_node("coordinator")
        self.sql, self.value = self.coordinator.sql, self.coordinator.value

    def _start_node(self, name):
        node = self.enter_context(CitusNode(name, self._template.bin_dir, self._template.data_dir))
        # Citus treats nodes with the same server ID as one node.
        node.sql(
            "UPDATE pg_dist_node_metadata SET metadata = metadata || jsonb_build_object('server_id', random()::text)"
        )
        return node

    def start_worker(self):
        self.workers.append(self._start_node(f"worker{len(self.workers) + 1}"))
        return self.workers[-1]

    @property
    def nodes(self):
        return [self.coordinator, *self.workers]

    def validate(self, absent=None):
        """Run the role's validation, as citus_remove.yml does if `absent` is a worker, and return its result."""
        # It rejects loopback addresses, which other machines could not reach.
        hosts = {
            node.name: {"ansible_host": f"192.0.2.{number}", "citus_port": node.port}
            for number, node in enumerate(self.nodes, 1)
        }
        inventory = citus_specs.build_inventory(hosts, citus_tables=TABLES, citus_shard_move_timeout=TIMEOUT_SECONDS)
        request = Request("citus_remove", absent.name) if absent else Request()
        findings, result = validate(inventory[self.coordinator.name], request)
        assert result, findings
        return result

    def _arguments(self, module, absent=None, **options):
        states = {node.host: node.state for node in self.validate(absent).nodes}
        workers = [{**node.inventory_entry(), "state": states[node.name]} for node in self.workers]
        moves = {"nodes": workers, "timeout": TIMEOUT_SECONDS, "poll": TIMEOUT_SECONDS}
        defaults = {
            "citus_node": {**moves, "coordinator": self.coordinator.inventory_entry()},
            "citus_rebalance": {**moves, "nodes": [node.inventory_entry() for node in self.nodes]},
            "citus_table": {"tables": TABLES},
        }
        return {**self.coordinator.module_params(DATABASE), **defaults[module], **options}

    def run(self, module, check=False, **options):
        """Run citus_node, citus_rebalance or citus_table on the coordinator. `absent` is a worker to remove."""
        return run_module(module, self._arguments(module, **options), check)

    @contextlib.contextmanager
    def locked(self, table):
        """Block writes to a table on the coordinator."""
        with contextlib.closing(self.coordinator.connect(DATABASE, options="-c search_path=public")) as connection:
            connection.cursor().execute(f"BEGIN; LOCK TABLE {table} IN SHARE MODE")
            yield

    def has_blocked_session(self):
        return bool(self.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'relation'"))

    def kill_when_blocked(self, module, **options):
        """Run a module in a child process and kill it once a session waits for a table lock."""
        arguments = self.coordinator.directory / "arguments.json"
        arguments.write_text(json.dumps({"ANSIBLE_MODULE_ARGS": self._arguments(module, **options)}))
        command = [sys.executable, "-m", f"{PLUGINS}.modules.{module}", arguments]
        environment = {**os.environ, "PYTHONPATH": str(citus_packages.ROOT / "collections")}
        with subprocess.Popen(command, env=environment) as process:
            try:
                wait_for(lambda: self.has_blocked_session() or process.poll() is not None, TIMEOUT_SECONDS)
                assert process.poll() is None, "the module finished before it could be killed"
            finally:
                process.kill()

    def create_tables(self):
        """Create the chat schema as the application, with 1,000 messages. The tables are not yet distributed."""
        with psycopg.connect(**self.coordinator.application_options()) as connection:
            connection.execute(chat_tables.SCHEMA.read_text(encoding="utf-8"))
            citus_load.create_conversations(connection)
            connection.execute(
                "INSERT INTO messages (conversation_id, sender_id, body) "
                f"SELECT n % {citus_load.CONVERSATIONS} + 1, n, md5(n::text) FROM generate_series(1, 1000) n"
            )

    def uninterrupted_writes(self):
        return citus_load.assert_uninterrupted_writes(self.coordinator.application_options())

    def colocation_ids(self):
        """Return {table: colocation ID} of the distributed and reference tables."""
        return dict(self.sql("SELECT logicalrelid::text, colocationid FROM pg_dist_partition"))

    def by_node(self, query):
        """Return {node: value} for a query that returns addresses and values."""
        nodes = {node.address: node for node in self.nodes}
        return {nodes[address]: value for address, value in self.sql(query)}

    def shard_counts(self):
        """Return {node: number of shards of distributed tables}, omitting nodes without shards."""
        return self.by_node(
            "SELECT nodename, count(*) FROM pg_dist_placement JOIN pg_dist_shard USING (shardid) "
            "JOIN pg_dist_partition USING (logicalrelid) JOIN pg_dist_node USING (groupid) "
            "WHERE partmethod = 'h' GROUP BY 1"
        )

    def should_have_shards(self):
        return self.by_node("SELECT nodename, shouldhaveshards FROM pg_dist_node WHERE groupid <> 0")

    def is_fully_connected(self):
        return self.sql("SELECT result FROM citus_check_cluster_node_health()") == [(True,)] * len(self.nodes) ** 2
