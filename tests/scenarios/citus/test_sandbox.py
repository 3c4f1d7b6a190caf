"""The effects of PostgreSQL's systemd sandbox, as seen by a superuser who runs programs."""

import pytest
from messages import Message
from waiting import wait_for

# The user postgres may write all of these, unless it is in the sandbox.
EXTRA = "/srv/table space%1"
OUTSIDE = (EXTRA, "/var/lib/postgresql", "/etc/postgresql", "/run/lock")


def succeeds(node, program):
    try:
        node.execute(f"COPY (SELECT WHERE false) TO PROGRAM $${program}$$", "postgres")
    except AssertionError:
        return False
    return True


def can_write(node, directory):
    return succeeds(node, f"touch '{directory}/marker' && rm '{directory}/marker'")


@pytest.fixture(scope="module")
def node(workers):
    """A worker whose unit has a mount namespace. An unprivileged container allows that only in a user namespace."""
    node = workers[0]
    drop_in = f"/run/systemd/system/{node.unit}.d/test.conf"
    restart = f"systemctl daemon-reload && systemctl restart {node.unit}"
    node.run(f"install -d -o postgres -m 0700 '{EXTRA}'")
    if node.host.run("unshare --mount true").failed:
        node.run(f"printf '[Service]\\nPrivateUsers=true\\n' | install -D /dev/stdin {drop_in} && {restart}")
    yield node
    node.run(f"rm -rf {drop_in} '{EXTRA}' && {restart}")


def test_postgresql_programs_write_only_the_allowed_directories(node):
    assert can_write(node, node.vars["citus_data_dir"])
    assert [path for path in (*OUTSIDE, node.directory) if can_write(node, path)] == []
    assert succeeds(node, "touch /tmp/sandbox-marker") and not node.host.file("/tmp/sandbox-marker").exists
    assert not succeeds(node, "unshare --user true")


def test_sandbox_allows_jit_parallel_queries_and_wal_archiving(node):
    settings = "SET jit = on; SET jit_above_cost = 0; SET force_parallel_mode = on"
    plan = node.execute(f"{settings}; EXPLAIN ANALYZE SELECT sum(oid::int + 1) FROM pg_class", "postgres")
    assert "JIT:" in plan and "Workers Launched: 1" in plan
    node.execute("SELECT pg_create_restore_point('sandbox')", "postgres")
    segment = node.value("SELECT pg_walfile_name(pg_switch_wal())", "postgres")
    wait_for(lambda: node.value(f"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver", "postgres"), 120)


def test_postgres_cannot_make_the_unit_act_as_another_user(node):
    """As root, pg_ctlcluster becomes the owner of `pgdata` if root owns postgresql.conf, and creates the file `log`."""
    plant = "mv postgresql.conf saved; ln -s /etc/postgresql-common/createcluster.d/cistern.conf postgresql.conf"
    plant += "; ln -s ~ops pgdata; ln -s ~ops/marker log"
    # The user namespace would hide ops.
    drop_ins = f"/run/systemd/system/{node.unit}.d"
    node.run(f"systemctl stop {node.unit} && mkdir -p {drop_ins} && mv {drop_ins} {drop_ins}.off")
    try:
        node.run(f"cd {node.directory} && runuser -u postgres -- sh -ec '{plant}' && systemctl daemon-reload")
        node.host.run(f"systemctl start {node.unit}")
        assert node.host.run("rm ~ops/marker").failed
    finally:
        node.run(f"cd {node.directory} && rm pgdata log && mv saved postgresql.conf && mv {drop_ins}.off {drop_ins}")
        node.run(f"systemctl daemon-reload && systemctl restart {node.unit}")


def test_tablespace_needs_a_declared_path_and_is_never_locked_out(playbook, node):
    run = playbook.run({"citus_writable_paths": [EXTRA]}, name="citus")
    assert Message("UNIT_RESTART", EXTRA) in run.steps(node.name)
    node.execute(f"CREATE TABLESPACE extra LOCATION '{EXTRA}'", "postgres")
    try:
        node.execute("CREATE TABLE extra TABLESPACE extra AS SELECT 1; CHECKPOINT; DROP TABLE extra", "postgres")
        refused = playbook.run(name="citus", fails=True)
        assert Message("CITUS_DATA_OUTSIDE_SANDBOX", EXTRA) in refused.messages and refused.changed == 0
    finally:
        node.execute("DROP TABLESPACE extra", "postgres")
    # A stricter sandbox waits for the next restart.
    started = node.started()
    playbook.run(name="citus")
    assert node.started() == started
