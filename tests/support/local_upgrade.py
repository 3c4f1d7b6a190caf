"""A major upgrade of a Citus cluster on loopback, with the real steps and programs.

This machine has one version of PostgreSQL, so pg_upgrade copies the cluster to the same version. The servers' services
are child processes. run() has the order of roles/citus/tasks/operations/upgrade_phases.yml.
"""

import contextlib
import dataclasses
from unittest import mock

from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection, Node
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade import apply, plan, services
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.node import Upgrade
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.programs import Instance, Runner
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.spec import Journal, UpgradeSpec, read_journal
from ansible_collections.cistern.core.plugins.module_utils.host import records, sandbox
from citus_servers import build_spec
from local_citus import DATABASE, MEMBERSHIPS
from local_postgres import run_as_os_user

OLD, NEW = "old", "new"
CLOSED_HBA = "local all postgres trust\nhost all postgres 127.0.0.0/8 trust\n"


class LocalUpgrade(contextlib.ExitStack):
    def __init__(self, cluster, link=False):
        super().__init__()
        self.cluster, self.link, self.confirm = cluster, link, [DATABASE]
        self.series, self.problems = (
            cluster.value("SELECT extversion FROM pg_extension WHERE extname = 'citus'").partition("-")[0],
            [],
        )
        # The settings that the new version gets when it admits clients.
        self.new_settings = {}
        self.notes = []
        self._servers = {node.name: node for node in cluster.nodes}
        self.enter_context(mock.patch.object(sandbox, "USES_SYSTEMD", False))
        self.enter_context(mock.patch("os.sync"))
        self.enter_context(mock.patch.object(apply, "require_active_run"))
        replacements = {
            "stop_old": lambda node: self._get_server(node).stop(),
            "start_old": lambda node: self._get_server(node).start(),
            "retire_old": lambda node: None,
            "start_new": self._start_new,
        }
        for name, function in replacements.items():
            self.enter_context(mock.patch.object(services, name, function))
        for server in cluster.nodes:
            run_as_os_user("mkdir", "-p", server.directory / "etc/conf.d")
            run_as_os_user("cp", server.data_dir / "postgresql.conf", server.directory / "etc")
        self.callback(self.power_off)

    def _get_server(self, node):
        return self._servers[node.spec.node.host]

    def _start_new(self, node):
        server = self._get_server(node)
        for name in ("postgresql.conf", "pg_hba.conf"):
            run_as_os_user("cp", f"{node.kept_data_dir}/{name}", server.data_dir)
        server.configure(self.new_settings)
        server.start()

    def load(self, server, phase):
        """Return the target of the steps, as a new call of the module would find it."""
        work, data, path = f"{server.data_dir}.upgrade", str(server.data_dir), str(server.directory / "journal")
        desired = build_spec(host=server.name, version=NEW, data_dir=data, confirm=self.confirm)
        desired = dataclasses.replace(
            desired, database=dataclasses.replace(desired.database, name=DATABASE, memberships=MEMBERSHIPS)
        )
        nodes = [records.load(Node, each.inventory_entry()) for each in self.cluster.nodes]
        runner = Runner("test", work, [], str(server.directory / "output"))
        where = records.load(Connection, server.module_params(DATABASE))

        def describe(data_dir, directory):
            files = {"config_file": f"{directory}/postgresql.conf", "hba_file": f"{work}/pg_hba.conf"}
            return Instance(runner, str(server.bin_dir), data_dir, where, files)

        saved = read_journal(path)
        return Upgrade(
            spec=UpgradeSpec(phase, desired, self.series, nodes, str(server.directory / "restore"), self.link),
            journal=saved or Journal("stopping", OLD, NEW, data, is_primary=True, uses_links=self.link),
            journal_path=path,
            is_begun=saved is not None,
            runner=runner,
            old=describe(data, server.directory / "etc"),
            new=describe(f"{work}/data", work),
            old_config_dir=str(server.directory / "etc"),
            share_dir=str(server.bin_dir.parents[3] / "share/postgresql" / server.major),
            closed_hba=CLOSED_HBA,
            settings=(server.directory / "etc/postgresql.conf").read_text(),
        )

    def rehearse(self, check_mode=False):
        """Return the problems of all nodes."""
        results = [apply.run_rehearsal(self.load(node, "rehearse"), check_mode) for node in self.cluster.nodes]
        return [problem for result in results for problem in result.problems]

    def _apply(self, *phases):
        """Run phases until a node has a problem, and return the problems."""
        for phase in phases:
            for server in self.cluster.nodes:
                result = apply.apply_phase(self.load(server, phase))
                self.notes += result.notes
                if result.problems:
                    return result.problems
        return []

    def run(self):
        """Begin or continue the upgrade. Return "finished", "rolled back" or "incomplete"."""
        journals = [self.load(server, "end") for server in self.cluster.nodes]
        stage = plan.select_stage([each.journal.progress for each in journals if each.is_begun])
        self.problems = self._apply("stop", "settle", "upgrade") if stage == "begin" else []
        must_roll_back = stage == "roll_back" or self.problems
        if not must_roll_back and stage in ("begin", "verify"):
            self.problems = self._apply("start", "verify")
            must_roll_back = self.problems and not self.link
        if must_roll_back:
            self.problems += (failures := self._apply("roll_back"))
            return "incomplete" if failures else "rolled back"
        self.problems = self.problems or self._apply("activate", "follow_up", "analyze", "end")
        return "incomplete" if self.problems else "finished"

    def power_off(self):
        """Kill all servers, also those of the upgrade."""
        for server in self.cluster.nodes:
            server.stop(immediate=True)
            closed = self.load(server, "end").old
            closed = dataclasses.replace(closed, runner=dataclasses.replace(closed.runner, work="/"))
            for path in server.directory.glob("**/postmaster.pid"):
                dataclasses.replace(closed, data_dir=str(path.parent)).stop("immediate")

    def boot(self):
        """Start the servers whose units systemd would start."""
        for server in self.cluster.nodes:
            if self.load(server, "end").journal.progress in ("stopping", "active"):
                server.start()

    def is_upgraded(self):
        """Return whether all nodes run the new cluster. Fail if only some do."""
        [found] = {(server.directory / f"data.postgresql-{OLD}").exists() for server in self.cluster.nodes}
        return found
