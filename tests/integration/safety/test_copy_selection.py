"""After damage, a run selects the snapshot or the AOF by the writes that each lacks. The operator can select the other.

The doctor must print the same comparison as the run. Sizes lie on both sides of data_files.LOAD_LIMIT_BYTES.
"""

import os
import re
import shutil
import subprocess
import time

import local_aof_check
import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files
from local_deployment import Deployment
from local_doctor import diagnose_deployment, run_suggested_command
from local_host import ModuleFailed
from local_services import find_program
from waiting import wait_for

CORRUPT, IGNORED = "REDIS_DATA_CORRUPT", "REDIS_DATA_IGNORED"
SNAPSHOT, AOF = "the snapshot", "the AOF"
HALF_COMMAND = b"*3\r\n$3\r\nSET\r\n$4\r\nhalf\r\n$20\r\nunfin"
HALF_TRANSACTION = b"*1\r\n$5\r\nMULTI\r\n*3\r\n$3\r\nSET\r\n$4\r\nhalf\r\n$1\r\n1\r\n"
ZEROS = bytes(10)
LARGE_VALUE_BYTES = data_files.LOAD_LIMIT_BYTES // 150
both_sizes = pytest.mark.parametrize("value_bytes", [16, LARGE_VALUE_BYTES], ids=["small", "large"])


class Case:
    """A standalone server with a snapshot and an AOF, whose base has the workload."""

    def __init__(self, network, value_bytes=16, keys=workload.KEYS, **config):
        config = {"appendonly": True, "appendfsync": "always", "save": ["3600 1"], **config}
        self.deployment = Deployment(network, redis_config=config)
        [self.server] = self.deployment.instances
        local_aof_check.enable(self.server)
        self.deployment.converge()
        self.directory = self.server.data_directory
        workload.write(self.server, keys, value_bytes=value_bytes)
        self.write("SET", "old", 0)
        self.rewrite()

    def write(self, command, prefix, *arguments):
        """Run the command on 100 keys, and return the server's content."""
        with self.server.client().pipeline(transaction=False) as pipeline:
            for number in range(100):
                pipeline.execute_command(command, f"{prefix}:{number}", *arguments)
            pipeline.execute()
        return workload.read(self.server)

    def change(self, kind):
        """Write so that the key count rises, stays or falls. Return the server's content."""
        if kind == "inserts":
            return workload.write(self.server, 60, prefix="new")
        command, *arguments = {"updates": ["INCR"], "deletions": ["DEL"], "expiry": ["EXPIRE", 200_000]}[kind]
        return self.write(command, "old", *arguments)

    def wait_until_idle(self):
        busy = ("aof_rewrite_in_progress", "aof_rewrite_scheduled")
        wait_for(lambda: not any(map(self.server.call("INFO").get, busy)), 60)

    def rewrite(self):
        self.wait_until_idle()
        self.server.call("BGREWRITEAOF")
        self.wait_until_idle()

    def save(self):
        self.server.call("SAVE")
        return workload.read(self.server)

    @property
    def last_file(self):
        """The file that the server appends to. Before Redis 7, it is the only one."""
        return next(self.directory.glob("appendonlydir/*.incr.aof"), self.directory / "appendonly.aof")

    def find_part(self, pattern):
        return next(self.directory.glob(f"appendonlydir/{pattern}"), None) or pytest.skip("needs Redis 7")

    @property
    def position(self):
        return self.last_file.stat().st_size

    def crash(self, position=None, data=b""):
        """Kill the server, and write `data` at a position of the AOF, or at its end."""
        self.server.service.kill()
        with self.last_file.open("r+b") as file:
            file.seek(self.position if position is None else position)
            file.write(data)

    def read_files(self):
        return {
            path.read_bytes() for path in self.directory.rglob("*") if path.is_file() and "manifest" not in path.name
        }

    def refuse(self, code, selected):
        """Assert that the run and the doctor select this copy. Return the refusal."""
        with pytest.raises(ModuleFailed) as raised:
            self.deployment.converge()
        text = str(raised.value)
        assert code in text and f"A confirmed run uses {selected}" in text, text
        comparison = re.search(r"\S+dump\.rdb lacks.*A confirmed run uses the \w+", text)[0]
        assert comparison in " ".join(diagnose_deployment(self.deployment).output.split())
        return text

    def recover(self, expected, is_confirmed=True):
        """Assert that a run brings back this content, and that it survives another crash."""
        before = self.read_files()
        self.deployment.variables["cistern_confirm"] = [self.server.name] * is_confirmed
        self.deployment.converge()
        assert not is_confirmed or before <= self.read_files() | {b""}
        workload.assert_content(self.server, expected)
        self.wait_until_idle()
        expected = self.write("SET", "after", 1)
        self.server.service.kill()
        self.server.service.start()
        workload.assert_content(self.server, expected)

    def select_other(self, refusal):
        before = self.read_files()
        run_suggested_command(re.search(r"instead, run `(.*?)`", refusal)[1], self.server)
        assert self.read_files() == before


def wait_for_next_second():
    """A snapshot's creation time has whole seconds."""
    now = int(time.time())
    wait_for(lambda: time.time() > now + 1.02)


def test_rewritten_aof_with_a_damaged_tail_beats_an_older_snapshot_of_90000_keys(network):
    case = Case(network, 1000, keys=90_000)
    case.save()
    expected = workload.write(case.server, 5000, prefix="new", value_bytes=1000)
    case.rewrite()
    case.crash(data=HALF_COMMAND[:-12] + ZEROS)
    assert "older than the AOF's last rewrite" in case.refuse(CORRUPT, AOF)
    case.recover(expected)


@pytest.mark.parametrize(
    ("kind", "value_bytes"),
    [*((kind, 16) for kind in ("inserts", "updates", "deletions", "expiry")), ("deletions", LARGE_VALUE_BYTES)],
    ids=["inserts", "updates", "deletions", "expiry", "deletions-large"],
)
class TestMisleadingKeyCounts:
    def test_aof_wins_if_the_damage_follows_the_snapshot(self, network, kind, value_bytes):
        case = Case(network, value_bytes)
        case.write("SET", "early", 1)
        case.save()
        expected, position = case.change(kind), case.position
        case.write("SET", "late", 1)
        case.crash(position, b"garbage")
        assert f"from byte {position} " in case.refuse(CORRUPT, AOF)
        case.recover(expected)

    def test_snapshot_wins_if_the_damage_precedes_it(self, network, kind, value_bytes):
        case = Case(network, value_bytes)
        case.write("SET", "early", 1)
        position = case.position
        case.change(kind)
        expected = case.save()
        case.write("SET", "late", 1)
        case.crash(position, b"garbage")
        case.refuse(CORRUPT, SNAPSHOT)
        case.recover(expected)

    def test_aof_that_was_cut_between_two_commands_does_not_replace_the_snapshot(self, network, kind, value_bytes):
        case = Case(network, value_bytes)
        case.write("SET", "early", 1)
        position = case.position
        case.change(kind)
        expected = case.save()
        case.crash()
        os.truncate(case.last_file, position)
        case.select_other(case.refuse(IGNORED, AOF))
        case.recover(expected, is_confirmed=False)

    def test_snapshot_from_after_the_last_write_to_the_aof_is_not_ignored(self, network, kind, value_bytes):
        case = Case(network, value_bytes)
        case.write("SET", "old", 5)
        case.server.call("CONFIG", "SET", "appendonly", "no")
        case.change(kind)
        expected = case.save()
        case.server.service.stop()
        case.select_other(case.refuse(IGNORED, AOF))
        case.recover(expected, is_confirmed=False)

    def test_crash_without_damage_needs_no_confirmation(self, network, kind, value_bytes):
        case = Case(network, value_bytes)
        workload.write(case.server, 60, prefix="early")
        case.save()
        expected = case.change(kind)
        case.crash()
        case.recover(expected, is_confirmed=False)
        assert not [*case.directory.glob("cistern-kept-*")]


@pytest.mark.parametrize("preamble", [True, False], ids=["rdb-base", "text-base"])
@pytest.mark.parametrize("ending", ["stop", "crash after the save", "crash after more writes"])
def test_expired_and_moved_keys_do_not_make_the_copies_differ(network, preamble, ending):
    case = Case(network, **{"aof-use-rdb-preamble": preamble})
    case.write("MOVE", "old", 5)
    case.write("SET", "brief", 1, "PX", 1500)
    case.server.client(db=3).flushdb()
    wait_for_next_second()
    expected = case.save() if ending != "crash after more writes" else case.save() and case.write("SET", "late", 1)
    (case.server.service.stop if ending == "stop" else case.server.service.kill)()
    wait_for_next_second()
    case.server.log_file.write_text("")
    wait_for_next_second()
    case.recover(expected.without("brief"), is_confirmed=False)


@pytest.mark.parametrize("tail", [HALF_COMMAND, HALF_TRANSACTION, HALF_TRANSACTION + HALF_COMMAND], ids=len)
def test_unfinished_last_write_needs_no_confirmation(network, tail):
    case = Case(network)
    snapshot = case.save() and (case.directory / "dump.rdb").read_bytes()
    expected = case.change("deletions")
    case.crash(data=tail)
    case.recover(expected, is_confirmed=False)
    assert snapshot in [path.read_bytes() for path in case.directory.glob("cistern-kept-*/dump.rdb")]


@pytest.mark.parametrize(
    "tail",
    [
        ZEROS,
        b"garbage",
        # The server would load this, with zero bytes in the value.
        HALF_COMMAND + bytes(17),
        HALF_TRANSACTION + ZEROS,
        HALF_TRANSACTION + HALF_COMMAND + ZEROS * 3,
        HALF_TRANSACTION + ZEROS + b"*1\r\n$4\r\nEXEC\r\n",
        ZEROS + HALF_TRANSACTION[15:] + b"*1\r\n$4\r\nEXEC\r\n",
        # The server would take this for an unfinished write, and truncate the file.
        HALF_COMMAND.replace(b"$20", b"$2000000") + HALF_TRANSACTION,
    ],
    ids=[
        "zeros",
        "garbage",
        "zeros in a value",
        "transaction",
        "command in a transaction",
        "zeros in a transaction",
        "zeros over MULTI",
        "length",
    ],
)
def test_rebuilt_aof_has_no_part_of_a_transaction(network, tail):
    case = Case(network)
    case.save()
    expected = case.change("inserts")
    case.crash(data=tail)
    case.refuse(CORRUPT, AOF)
    case.recover(expected)


def test_planned_restart_keeps_the_writes_that_a_server_has_appended_to_an_unfinished_transaction(network):
    case = Case(network)
    case.crash(data=HALF_TRANSACTION + HALF_COMMAND)
    case.server.service.start()
    expected = case.change("updates")
    case.deployment.variables["redis_config"] |= {"tcp-backlog": 600}
    case.deployment.converge().configure("restart")
    assert case.server.get_config("tcp-backlog") == "600"
    workload.assert_content(case.server, expected)


@pytest.mark.parametrize("is_snapshot_later", [True, False])
def test_operator_can_select_the_other_copy(network, is_snapshot_later):
    case = Case(network)
    in_snapshot = case.save()
    in_aof, position = case.change("inserts"), case.position
    case.change("updates")
    if is_snapshot_later:
        case.save()
    case.crash(position, b"garbage")
    case.select_other(case.refuse(CORRUPT, SNAPSHOT if is_snapshot_later else AOF))
    case.recover(in_aof if is_snapshot_later else in_snapshot, is_confirmed=is_snapshot_later)


def test_refusal_admits_that_writes_to_the_same_keys_cannot_be_ordered(network):
    case = Case(network)
    case.change("updates")
    position = case.position
    case.change("updates")
    expected = case.save()
    case.change("updates")
    case.crash(position, b"garbage")
    refusal = case.refuse(CORRUPT, AOF)
    assert "cannot know" in refusal
    case.select_other(refusal)
    case.recover(expected, is_confirmed=False)


def test_snapshot_of_a_clean_shutdown_beats_an_aof_that_was_cut_afterwards(network):
    case = Case(network)
    case.change("updates")
    position = case.position
    expected = case.change("updates")
    case.server.service.stop()
    os.truncate(case.last_file, position + 5)
    case.refuse(CORRUPT, SNAPSHOT)
    case.recover(expected)


@both_sizes
def test_snapshot_wins_if_the_base_is_damaged(network, value_bytes):
    case = Case(network, value_bytes)
    expected = case.save()
    workload.write(case.server, 500, prefix="new")
    case.crash()
    base = next(case.directory.glob("appendonlydir/*.base.rdb"), case.last_file)
    with base.open("r+b") as file:
        file.seek(5000)
        file.write(b"garbage")
    assert "all data from before its last rewrite" in case.refuse(CORRUPT, SNAPSHOT)
    case.recover(expected)


def test_empty_snapshot_does_not_beat_the_commands_behind_a_damaged_base(network):
    case = Case(network)
    case.server.call("FLUSHALL")
    expected = case.write("SET", "late", 1)
    case.crash()
    os.truncate(case.find_part("*.base.rdb"), 100)
    # The function library was in the base.
    case.recover(workload.Content(expected.items))


@pytest.mark.parametrize("preamble", [True, False], ids=["rdb-base", "text-base"])
def test_aof_that_was_rewritten_after_deletions_beats_the_larger_snapshot(network, preamble):
    case = Case(network, **{"aof-use-rdb-preamble": preamble})
    case.save()
    case.change("deletions")
    case.rewrite()
    expected = case.write("SET", "user_profile", 1)
    case.crash(data=ZEROS)
    case.refuse(CORRUPT, AOF)
    case.recover(expected)


@pytest.mark.parametrize("selected", [SNAPSHOT, AOF])
def test_missing_increment_leaves_the_later_of_snapshot_and_base(network, selected):
    case = Case(network)
    case.save()
    expected = case.change("deletions")
    (case.rewrite if selected == AOF else case.save)()
    case.change("inserts")
    case.crash()
    case.find_part("*.incr.aof").unlink()
    case.refuse(CORRUPT, selected)
    case.recover(expected)


def test_damage_in_a_large_increment_is_found_before_the_server_reports_it(network):
    case = Case(network, **{"auto-aof-rewrite-percentage": 0})
    case.save()
    expected, position = workload.write(case.server, prefix="new", value_bytes=LARGE_VALUE_BYTES), case.position
    assert position > data_files.LOAD_LIMIT_BYTES
    case.change("updates")
    case.crash(position, b"garbage")
    case.refuse(CORRUPT, AOF)
    case.recover(expected)


@pytest.mark.parametrize(
    ("config", "pattern"),
    [({}, "**/appendonly.aof*"), ({"save": []}, "*/*.manifest"), ({"dbfilename": "a$b%n.rdb"}, "**/appendonly.aof*")],
    ids=["aof", "manifest", "special characters"],
)
def test_boot_without_the_aof_fails_and_a_run_then_loads_the_remaining_files(network, config, pattern):
    case = Case(network, **config)
    expected = case.change("inserts")
    case.server.service.stop()
    for path in [*case.directory.glob(pattern)] or pytest.skip("needs Redis 7"):
        path.unlink()
    with pytest.raises(RuntimeError, match=IGNORED):
        case.server.service.start()
    case.recover(expected, is_confirmed=False)


def test_systemd_accepts_the_check_for_a_missing_aof(network, tmp_path):
    unit = tmp_path / "check.service"
    unit.write_text(local_aof_check.get_drop_in(Case(network).server).read_text() + "\nExecStart=/bin/true\n")
    done = subprocess.run([find_program("systemd-analyze"), "verify", unit], capture_output=True, text=True)
    assert not done.returncode and unit.name not in done.stdout + done.stderr, done


def test_snapshot_is_not_ignored_after_the_server_has_started_without_its_aof(network):
    case = Case(network)
    expected = case.save()
    case.server.service.stop()
    shutil.move(case.directory / case.last_file.relative_to(case.directory).parts[0], case.server.host.path("/lost"))
    wait_for_next_second()
    local_aof_check.get_drop_in(case.server).unlink()
    case.server.service.start()
    case.write("SET", "late", 1)
    case.crash()
    case.select_other(case.refuse(IGNORED, AOF))
    case.recover(expected, is_confirmed=False)


def test_refusal_admits_that_the_copies_could_not_be_compared(network):
    case = Case(network)
    expected = case.change("updates")
    wait_for_next_second()
    case.save()
    case.crash()
    case.server.host.overrides["module_utils.host.memory.read_available_bytes"] = lambda: 1 << 20
    assert "cannot know" in case.refuse(IGNORED, AOF)
    case.recover(expected)


def test_start_after_a_clean_shutdown_needs_no_temporary_server(network):
    case = Case(network)
    expected = case.change("updates")
    wait_for_next_second()
    case.server.service.stop()
    case.server.host.overrides["module_utils.host.memory.read_available_bytes"] = lambda: 1 << 20
    assert IGNORED not in diagnose_deployment(case.deployment).output
    case.recover(expected, is_confirmed=False)
