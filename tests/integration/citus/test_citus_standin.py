"""Behaviour that the stand-in must share with real Citus. The tests use one cluster and run in file order."""

import subprocess

import citus_packages
import pytest
from local_citus import DATABASE, LocalCitus
from waiting import wait_for

FINISHED = "SELECT state FROM citus_rebalance_status()"


class Node:
    """Runs statements with psql, so that results include notices."""

    def __init__(self, server):
        self.address, self.at = server.address, f"'{server.address}', {server.port}"
        conninfo = f"host={server.socket_dir} port={server.port} user={server.user} dbname={DATABASE}"
        conninfo += " options=--search_path=public"
        self._psql = [server.bin_dir / "psql", "-XqAt", "-d", conninfo, "-c"]

    def sql(self, statement, fails=False):
        done = subprocess.run([*self._psql, statement], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert bool(done.returncode) == fails, f"{statement}: {done.stdout}"
        return done.stdout.strip()

    def refused(self, statement):
        return self.sql(statement, fails=True)


class Cluster:
    def __init__(self, coordinator, workers):
        self.coordinator = coordinator
        self.workers = workers
        self.sql = coordinator.sql
        self.refused = coordinator.refused

    def shards(self):
        """Return how many shards of distributed tables each worker has."""
        counted = self.sql(
            "SELECT nodename, count(*) FROM citus_shards WHERE citus_table_type = 'distributed' GROUP BY 1"
        )
        found = dict(line.split("|") for line in counted.splitlines())
        return [int(found.get(worker.address, 0)) for worker in self.workers]


@pytest.fixture(scope="module")
def cluster(template):
    with LocalCitus(template) as local:
        yield Cluster(Node(local.coordinator), [Node(local.start_worker()) for _ in range(2)])


def test_citus_version_shows_whether_real_citus_or_the_test_stub_is_installed(cluster):
    for query in ("SELECT citus_version()", "SELECT comment FROM pg_available_extensions WHERE name = 'citus'"):
        assert ("stand-in" in cluster.sql(query)) != citus_packages.get_source().is_real


def test_citus_add_node_is_idempotent_and_connects_all_nodes(cluster):
    for _ in range(2):
        cluster.sql(f"SELECT citus_set_coordinator_host({cluster.coordinator.at})")
        added = [cluster.sql(f"SELECT citus_add_node({worker.at})") for worker in cluster.workers]
    nodes = len(cluster.workers) + 1
    assert len(set(added)) == len(cluster.workers)
    for node in (cluster, *cluster.workers):
        assert node.sql("SELECT count(*) FROM pg_dist_node WHERE isactive AND metadatasynced") == str(nodes)
    health = cluster.sql("SELECT result FROM citus_check_cluster_node_health()")
    assert health.splitlines() == ["t"] * nodes**2


@pytest.mark.parametrize("index", [0, 1], ids=["coordinator", "worker"])
def test_citus_update_node_accepts_a_temporarily_unreachable_address_within_a_transaction(cluster, index):
    """Patroni does this during a switchover. Afterwards, Citus syncs the metadata of all workers."""
    node = [cluster.coordinator, *cluster.workers][index]
    node_id = cluster.sql(f"SELECT nodeid FROM pg_dist_node WHERE (nodename, nodeport) = ({node.at})")
    demote = f"SELECT citus_update_node({node_id}, '{node.address}-demoted', 5432, true, 10000)"
    cluster.sql(f"BEGIN; {demote}; SELECT citus_update_node({node_id}, {node.at}, true, 10000); COMMIT")
    outdated = "SELECT count(*) FROM pg_dist_node WHERE NOT metadatasynced OR nodename LIKE '%-demoted'"
    wait_for(lambda: {each.sql(outdated) for each in (cluster, *cluster.workers)} == {"0"}, 60)


def test_citus_rejects_node_removal_if_run_on_a_worker_or_if_the_node_does_not_exist(cluster):
    worker = cluster.workers[0]
    assert "operation is not allowed on this node" in worker.refused(f"SELECT citus_remove_node({worker.at})")
    assert "does not exist" in cluster.refused("SELECT citus_remove_node('192.0.2.1', 5432)")
    assert "Connection refused" in cluster.refused(f"SELECT citus_add_node('{worker.address}', 1)")


def test_citus_refuses_to_add_a_node_that_lacks_the_citus_extension(cluster):
    worker = cluster.workers[-1]
    cluster.sql(f"SELECT citus_remove_node({worker.at})")
    series = cluster.sql("SELECT split_part(extversion, '-', 1) FROM pg_extension WHERE extname = 'citus'")
    keeps_metadata = not citus_packages.get_source().is_real or tuple(map(int, series.split("."))) < (13, 3)
    assert int(worker.sql("SELECT count(*) FROM pg_dist_node")) == (len(cluster.workers) + 1 if keeps_metadata else 0)
    worker.sql("DROP EXTENSION citus")
    assert "assign_distributed_transaction_id" in cluster.refused(f"SELECT citus_add_node({worker.at})")
    worker.sql("CREATE EXTENSION citus")
    cluster.sql(f"SELECT citus_add_node({worker.at})")


def test_database_role_changes_propagate_to_citus_workers(cluster):
    cluster.sql("CREATE ROLE standin_app LOGIN PASSWORD 'throw-away'")
    cluster.sql("ALTER ROLE standin_app PASSWORD 'another'")
    password = "SELECT rolpassword FROM pg_authid WHERE rolname = 'standin_app'"
    assert {worker.sql(password) for worker in cluster.workers} == {cluster.sql(password)}
    cluster.sql("DROP ROLE standin_app")
    assert not any(worker.sql(password) for worker in cluster.workers)


def test_citus_distributes_tables_and_rejects_invalid_or_repeated_distribution(cluster):
    cluster.sql("CREATE TABLE talks (id bigint PRIMARY KEY, topic text)")
    cluster.sql("CREATE TABLE words (talk bigint REFERENCES talks, id int, PRIMARY KEY (talk, id))")
    cluster.sql("CREATE TABLE lands (code text PRIMARY KEY)")
    assert "cannot create constraint" in cluster.refused("SELECT create_distributed_table('talks', 'topic')")
    cluster.sql("SELECT create_distributed_table('talks', 'id', shard_count => 8)")
    cluster.sql("SELECT create_distributed_table('words', 'talk', colocate_with => 'talks')")
    cluster.sql("SELECT create_reference_table('lands')")
    assert "already distributed" in cluster.refused("SELECT create_distributed_table('talks', 'id')")
    query = "SELECT table_name, citus_table_type, distribution_column, shard_count FROM citus_tables ORDER BY 1::text"
    want = ["lands|reference|<none>|1", "talks|distributed|id|8", "words|distributed|talk|8"]
    for node in (cluster, *cluster.workers):
        assert node.sql(query).splitlines() == want
    assert max(cluster.shards()) - min(cluster.shards()) <= 2


def test_drained_node_can_be_removed_and_added_again(cluster):
    worker = cluster.workers[0]
    assert "contains the only shard placement" in cluster.refused(f"SELECT citus_remove_node({worker.at})")
    cluster.sql(f"SELECT citus_drain_node({worker.at}, 'block_writes')")
    assert cluster.shards()[0] == 0
    cluster.sql(f"SELECT citus_remove_node({worker.at})")
    cluster.sql(f"SELECT citus_add_node({worker.at})")
    assert "moves as job" in cluster.sql("SELECT citus_rebalance_start(shard_transfer_mode => 'block_writes')")
    assert "already running as job" in cluster.refused("SELECT citus_rebalance_start()")
    cluster.sql("SELECT citus_rebalance_wait()")
    assert cluster.sql(FINISHED) == "finished"
    assert max(cluster.shards()) - min(cluster.shards()) <= 2
    assert "No moves available" in cluster.sql("SELECT citus_rebalance_start()")


def test_failed_drain_leaves_shouldhaveshards_false(cluster):
    worker = cluster.workers[0]
    cluster.sql("CREATE TABLE keyless (id int)")
    cluster.sql("SELECT create_distributed_table('keyless', 'id', shard_count => 4)")
    assert "REPLICA IDENTITY" in cluster.refused(f"SELECT citus_drain_node({worker.at})")
    assert cluster.sql(f"SELECT shouldhaveshards FROM pg_dist_node WHERE nodename = '{worker.address}'") == "f"
    cluster.sql(f"SELECT citus_set_node_property({worker.at}, 'shouldhaveshards', true)")
    cluster.sql("DROP TABLE keyless")


def test_citus_runs_a_command_on_all_nodes_and_reports_errors(cluster):
    nodes = len(cluster.workers) + 1
    assert cluster.sql("SELECT result FROM run_command_on_all_nodes('SELECT 1')").splitlines() == ["1"] * nodes
    failed = cluster.sql("SELECT success, result FROM run_command_on_workers('SELECT 1/0')").splitlines()
    assert failed == ["f|ERROR:  division by zero"] * (nodes - 1)
    assert "/" in cluster.sql("SELECT citus_create_restore_point('standin')")
