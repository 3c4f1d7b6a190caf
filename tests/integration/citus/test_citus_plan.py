"""The commands and numbers of docs/citus/plan.md."""

import re
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server.settings import compute_connection_limits
from local_citus import APPLICATION
from page_commands import Terminal, read_blocks

LIST_SHARES, PRINT_HUGE_PAGES = read_blocks("plan.md", "sh")


@pytest.mark.real_citus
def test_shares_include_a_table_with_the_default_shard_count(empty_cluster, tmp_path):
    empty_cluster.sql("CREATE TABLE events (id int PRIMARY KEY); CREATE TABLE kinds (id int)", user=APPLICATION)
    empty_cluster.run("citus_table", tables={"events": {"column": "id"}, "kinds": {"type": "reference"}})
    output = Terminal(empty_cluster.coordinator, tmp_path).run(LIST_SHARES)
    shares = dict(re.findall(r"^ (\S+) +\| +(\d+) \| \d+ kB +\| \d+ \w+", output, re.MULTILINE))
    assert shares == {worker.address: "16" for worker in empty_cluster.workers}


def test_huge_pages_cover_the_shared_memory(empty_cluster, tmp_path):
    node = empty_cluster.coordinator
    terminal = Terminal(node, tmp_path, PGHOST=str(node.socket_dir), PGPORT=str(node.port), PGUSER=node.user)
    pages = int(terminal.run(PRINT_HUGE_PAGES).removeprefix("vm.nr_hugepages = "))
    [page_kb] = re.findall(r"Hugepagesize: +(\d+)", Path("/proc/meminfo").read_text())
    needed_mb = int(node.value("SELECT setting FROM pg_settings WHERE name = 'shared_memory_size'"))
    assert 0 <= pages * int(page_kb) // 1024 - needed_mb <= int(page_kb) // 1024


def test_eighth_worker_changes_the_connection_limits():
    one, seven, eight = (compute_connection_limits(workers + 1, clients=100) for workers in (1, 7, 8))
    assert one == seven != eight
