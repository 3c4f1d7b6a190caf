"""Random sequences of writes, faults and inventory changes on real Redis servers.

After every converge without a confirmation, all keys that were recoverable before it must still be recoverable.
After every successful converge, the deployment must accept a write. Keys that were deleted from a deployment without
persistence must never return.

By default, a few fixed sequences run. CISTERN_TEST_SEQUENCES=500 runs that many random ones; use it with `pytest -n 8`.
"""

import contextlib
import itertools
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path
from unittest import mock

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from hypothesis import HealthCheck, Phase, event, given, note, settings, stateful
from hypothesis import strategies as st
from local_deployment import Deployment
from local_host import LocalNetwork, ModuleFailed
from local_services import Service, find_program
from messages import extract_error_code

SEQUENCES = int(os.environ.get("CISTERN_TEST_SEQUENCES") or 0)
BATCHES = ["cluster", "sentinel", "replication", "standalone"]
if SEQUENCES:
    BATCHES = ["sentinel"] * 3 + ["cluster"] * 3 + ["replication"] * 10 + ["standalone"] * 4
SETTINGS = settings(
    max_examples=-(-SEQUENCES // len(BATCHES)) or 5,
    stateful_step_count=10,
    derandomize=not SEQUENCES,
    database=None,
    deadline=None,
    phases=[Phase.generate],  # shrinking would replay hundreds of sequences
    report_multiple_bugs=False,
    suppress_health_check=list(HealthCheck),
)
MEMBERS = st.integers(0, 5)
CHANGES = [
    {"maxmemory": "2mb"},
    {"maxmemory": "2mb", "maxmemory-policy": "noeviction"},
    {"appendonly": True},
    {"appendonly": False},
    {"appendonly": False, "save": []},
    {"dbfilename": "other.rdb"},
    {"databases": 1},
    {"databases": 20},
    {"min-replicas-to-write": 3},
    {"hz": 50},
]
DATABASES = (0, 3)
KEYS_PER_WRITE, VALUE = 120, "x" * 12000
SETTLE_SECONDS = 10


class KeysLost(AssertionError):
    """A converge without a confirmation made keys unrecoverable."""


class KeysReturned(AssertionError):
    """A server has loaded deleted keys from a leftover file."""


def read_keys(connect):
    keys = set()
    for database in DATABASES:
        # The server may have fewer databases.
        with contextlib.suppress(redis.ResponseError), connect(db=database) as client:
            keys.update(client.keys("key:*"))
    return keys


def load_keys(directory):
    """Return the keys in a directory's RDB and AOF files, as loaded by a plain server without the collection's code."""
    keys = set()
    for source in [*directory.glob("[!t]*.rdb"), *directory.glob("appendonly*")]:  # not temp-*.rdb
        with tempfile.TemporaryDirectory(prefix="cistern-test-") as scratch:
            (shutil.copytree if source.is_dir() else shutil.copy)(source, Path(scratch, source.name))
            options = ["--dbfilename", source.name] if source.suffix == ".rdb" else ["--appendonly", "yes"]
            options += ["--port", 0, "--unixsocket", "socket", "--supervised", "systemd"]
            server = Service([find_program("redis-server"), *options], Path(scratch, "log"))
            try:
                server.start()
                path = f"{scratch}/socket"
                keys |= read_keys(
                    lambda db, path=path: redis.Redis(unix_socket_path=path, db=db, decode_responses=True)
                )
            finally:
                server.kill()
    return keys


class DeploymentMachine(stateful.RuleBasedStateMachine):
    """Rules that do not apply do nothing. Preconditions would make the generated sequences depend on timing."""

    def __init__(self, network, mode):
        super().__init__()
        self.network, self.mode, self.numbers, self.removed = network, mode, itertools.count(), []
        self.is_provisioned = False

    @stateful.initialize(appendonly=st.booleans())
    def provision(self, appendonly):
        size = {"standalone": 1, "replication": 2, "sentinel": 3, "cluster": 6}[self.mode]
        self.deployment = Deployment(self.network, size, redis_mode=self.mode, redis_config={"appendonly": appendonly})
        self.deployment.variables["redis_sentinel_config"] = {"down-after-milliseconds": 2000, "failover-timeout": 5000}
        self.deployment.variables["redis_start_guard_timeout"] = 5 if self.mode == "sentinel" else 1
        if self.mode == "cluster":
            self.deployment.variables["redis_group_config"] |= {"cluster-node-timeout": 1500}
        self.deployment.converge()
        self.accepted_config = self.deployment.variables["redis_config"]
        self.write(0)
        for member in self.members:
            self.save(self.members.index(member))
            shutil.copytree(member.data_directory, member.host.path("stale"))
        self.write(0)
        self.is_provisioned = True

    def teardown(self):
        """End every sequence with a converge, so that no fault goes unchecked."""
        with contextlib.closing(self.network):
            if self.is_provisioned and not sys.exception():
                self.converge()

    @property
    def members(self):
        return self.deployment.instances

    @property
    def running(self):
        return [member for member in self.members if member.service.pid]

    def get_member(self, index):
        return self.members[index % len(self.members)]

    def settle(self):
        """Let the servers finish synchronizing, so that their own actions are not attributed to the next converge."""
        deadline = time.monotonic() + SETTLE_SECONDS
        while time.monotonic() < deadline:
            with contextlib.suppress(redis.ConnectionError):
                infos = {member.address: member.call("INFO") for member in self.running}
                is_busy = any(
                    info[field]
                    for info in infos.values()
                    for field in (
                        "loading",
                        "rdb_bgsave_in_progress",
                        "aof_rewrite_in_progress",
                        "aof_rewrite_scheduled",
                    )
                )
                if not is_busy and all(
                    info["master_link_status"] == "up" and info["master_repl_offset"] >= primary["master_repl_offset"]
                    for info in infos.values()
                    if (primary := infos.get(info.get("master_host")))
                ):
                    return
            time.sleep(0.05)

    def find_keys(self):
        """Return the keys in the memory of running members and in the data files of stopped ones."""
        self.settle()
        members = self.members + self.removed
        return set().union(*(read_keys(m.client) if m.service.pid else load_keys(m.data_directory) for m in members))

    def find_hash_tag(self, member):
        """Return a hash tag whose keys this primary serves, or "" if there is none or keys need none."""
        for number in range(30 if self.mode == "cluster" else 0):
            with contextlib.suppress(redis.ResponseError):
                member.call("EXISTS", f"{{{number}}}")
                return f"{{{number}}}"
        return ""

    @stateful.rule(database=st.sampled_from(DATABASES))
    def write(self, database):
        for member in self.running:
            with contextlib.suppress(redis.RedisError), member.client(db=database) as client:
                if member.is_primary():
                    tag = self.find_hash_tag(member)
                    client.mset({f"key:{tag}{next(self.numbers)}": VALUE for _ in range(KEYS_PER_WRITE)})
        self.settle()

    @stateful.rule(index=MEMBERS)
    def save(self, index):
        with contextlib.suppress(redis.RedisError):
            self.get_member(index).call("SAVE")

    @stateful.rule(
        index=MEMBERS,
        how=st.sampled_from(["stop", "kill", "power loss"]),
        files=st.sampled_from(["intact", "lost", "stale"]),
    )
    def take_down(self, index, how, files):
        member = self.get_member(index)
        if how == "stop":
            member.service.stop()
        else:
            member.service.kill(power_loss=how == "power loss")
        if files != "intact":
            shutil.rmtree(member.data_directory)
            member.data_directory.mkdir()
        if files == "stale" and member.host.path("stale").exists():
            shutil.copytree(member.host.path("stale"), member.data_directory, dirs_exist_ok=True)

    @stateful.rule(index=MEMBERS)
    def start_outside_a_run(self, index):
        member = self.get_member(index)
        if member.config_file.exists() and not member.service.pid:
            with self.preserving_keys(), contextlib.suppress(RuntimeError):  # the start guard may block it
                member.service.start()

    @stateful.rule(change=st.sampled_from(CHANGES))
    def change_settings(self, change):
        self.deployment.variables["redis_config"] = self.accepted_config | change
        self.converge()
        self.deployment.variables["redis_config"] = self.accepted_config

    @stateful.rule(state=st.sampled_from(["new", "running with data", "stopped with data"]))
    def add_member(self, state):
        if self.mode != "replication" or len(self.members) == 3:
            return
        member = self.deployment.add_instance(f"added{next(self.numbers)}")
        if state != "new":
            directives = {"bind": member.address, "port": member.port, "dir": member.data_directory}
            directives |= {"requirepass": member.password, "save": "900 1", "supervised": "auto"}
            member.config_file.write_text("".join(f"{name} {value}\n" for name, value in directives.items()))
            member.service.start()
            member.call("SET", f"key:{next(self.numbers)}", "foreign")
        if state == "stopped with data":
            member.service.stop()

    @stateful.rule(index=MEMBERS)
    def drop_member_from_inventory(self, index):
        if self.mode == "replication" and len(self.members) == 3:
            self.removed.append(self.members.pop(index % 3))
            self.removed[-1].service.stop()

    @stateful.rule(index=MEMBERS)
    def replace_dead_machine(self, index):
        """The machine and its disk are lost. An empty one takes its name and address."""
        member = self.get_member(index)
        self.take_down(index, "power loss", "lost")
        member.config_file.unlink(missing_ok=True)
        self.converge()

    @stateful.rule(index=MEMBERS)
    def turn_persistence_off_and_delete_keys(self, index):
        variables = self.deployment.variables
        variables["redis_config"] = self.accepted_config | {"appendonly": False, "save": []}
        variables["cistern_confirm"] = [self.deployment.name]
        failure = self.run_role()
        del variables["cistern_confirm"]
        if failure:
            variables["redis_config"] = self.accepted_config
            return
        self.accepted_config = variables["redis_config"]
        for member in self.members:
            if member.is_primary():
                member.call("FLUSHALL")
        self.settle()
        for member in self.members:
            if returned := load_keys(member.data_directory):
                raise KeysReturned(f"{member.name} would load {len(returned)} deleted keys")
        self.take_down(index, "kill", "intact")
        self.converge()
        assert not any(read_keys(member.client) for member in self.running)

    @contextlib.contextmanager
    def preserving_keys(self):
        before = self.find_keys()
        yield
        lost = before - self.find_keys()
        for member in self.members if lost else ():
            event("keys remain only in files")
            for directory in [member.data_directory, *member.data_directory.glob("cistern-kept-*")]:
                lost -= load_keys(directory)
        if lost:
            raise KeysLost(f"{len(lost)} of {len(before)} keys were lost")

    @stateful.rule()
    def converge(self):
        with self.preserving_keys():
            failure = self.run_role()
            note(f"# {failure or 'converged'}")
        event(f"converge: {extract_error_code(failure) if failure else 'success'}")
        if not failure:
            self.accepted_config = self.deployment.variables["redis_config"]
            primaries = [member for member in self.members if member.is_primary()]
            assert len(primaries) == (3 if self.mode == "cluster" else 1)
            assert all(each.call("SET", f"probe{self.find_hash_tag(each)}", 1) for each in primaries)

    def run_role(self):
        """Apply the inventory, including restarts. Return the message of a failure, or None."""
        try:
            self.deployment.converge()
            for member in sorted(self.members, key=lambda member: member.is_primary()):
                member.configure("restart")
        except ModuleFailed as error:
            return str(error)
        verdict = self.deployment.health(timeout=5)
        return verdict.format_failure() if verdict.failures else None


@pytest.mark.parametrize("mode", BATCHES)
def test_random_sequences_of_faults_and_playbook_runs_lose_no_keys(mode):
    stateful.run_state_machine_as_test(lambda: DeploymentMachine(LocalNetwork(), mode), settings=SETTINGS)


@SETTINGS
@given(appendonly=st.booleans())
def test_fault_injection_harness_detects_lost_keys_when_data_loss_checks_are_disabled(appendonly):
    with (
        contextlib.closing(LocalNetwork()) as network,
        mock.patch.object(safety, "refuse_unconfirmed_risks", return_value=[]),
    ):
        machine = DeploymentMachine(network, "standalone")
        machine.provision(appendonly=appendonly)
        with pytest.raises(KeysLost):
            machine.change_settings({"maxmemory": "2mb"})


@pytest.mark.parametrize("mode", ["standalone", "replication"])
@SETTINGS
@given(appendonly=st.booleans())
def test_deleted_keys_do_not_return_after_persistence_is_turned_off(mode, appendonly):
    with contextlib.closing(LocalNetwork()) as network:
        machine = DeploymentMachine(network, mode)
        machine.provision(appendonly=appendonly)
        machine.turn_persistence_off_and_delete_keys(0)
        assert machine.accepted_config["save"] == []
