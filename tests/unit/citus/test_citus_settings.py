"""Computing, overriding and rendering a node's PostgreSQL settings."""

import re
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import settings as citus_settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.settings import Machine
from ansible_collections.cistern.core.plugins.plugin_utils.citus import settings as citus_inventory
from citus_servers import build_spec

MACHINE = Machine(4096, 2, (15, 20))


def compute_defaults(nodes=3, clients=100, **machine):
    return citus_settings.compute_default_settings(replace(MACHINE, **machine), nodes, clients)


def compute_mandatory(version=MACHINE.version, **spec):
    return citus_settings.compute_mandatory_settings(build_spec(**spec), replace(MACHINE, version=version))


def compute_all(layers=(), **spec):
    return citus_settings.compute_settings(replace(build_spec(**spec), layers=list(layers)), MACHINE)


def megabytes(text):
    return int(re.fullmatch(r"(\d+)MB", text)[1])


# -- Connections


@pytest.mark.parametrize("clients", [1, 100, 1000])
@pytest.mark.parametrize("nodes", range(1, 61))
def test_max_connections_covers_clients_plus_the_connections_from_all_citus_nodes(nodes, clients):
    found = citus_settings.compute_connection_limits(nodes, clients)
    pools, reserved = nodes * found["citus.max_shared_pool_size"], found["superuser_reserved_connections"]
    assert found["max_connections"] >= pools + clients + reserved
    assert found["citus.max_client_connections"] == clients
    assert found["max_prepared_transactions"] >= pools + clients
    assert found["citus.max_shared_pool_size"] >= citus_settings.MIN_POOL_SIZE
    # A pool larger than one node's client limit would only waste memory.
    assert found["citus.max_shared_pool_size"] <= max(clients, citus_settings.MIN_POOL_SIZE)


@pytest.mark.parametrize(
    ("nodes", "clients", "pool", "most"),
    [(3, 100, 100, 910), (3, 10, 20, 180), (16, 100, 62, 1102), (60, 100, 20, 1390)],
)
def test_connection_pool_sizes_decrease_as_the_number_of_nodes_grows(nodes, clients, pool, most):
    found = citus_settings.compute_connection_limits(nodes, clients)
    assert (found["citus.max_shared_pool_size"], found["max_connections"]) == (pool, most)


def test_work_mem_is_larger_when_there_are_fewer_clients():
    """work_mem assumes that one in four connections sorts at a time."""
    few = compute_defaults(memory_mb=1024, cores=2, nodes=1, clients=1)
    assert (few["max_connections"], few["work_mem"]) == (171, "6MB")


@pytest.mark.parametrize(("nodes", "more"), [(1, 8), (9, 16), (17, 32)])
def test_default_postgresql_settings_change_only_when_the_node_count_exceeds_8_16_or_32(nodes, more):
    few, many, next_one = (compute_defaults(nodes=each) for each in (nodes, more, more + 1))
    assert few == many != next_one


# -- Memory


@pytest.mark.parametrize("memory", [256, 1024, 4096, 65536, 262144])
@pytest.mark.parametrize("nodes", [1, 3, 60])
def test_memory_settings_fit_in_host_memory(memory, nodes):
    found = compute_defaults(memory_mb=memory, cores=2, nodes=nodes)
    shared, once = megabytes(found["shared_buffers"]), megabytes(found["maintenance_work_mem"])
    # Memory used if one in four connections sorts at a time.
    sorting = megabytes(found["work_mem"]) * found["max_connections"] // 4
    assert shared <= memory // 2 and once <= memory // 4
    assert shared + once < memory
    assert memory <= 1024 or shared + once + sorting < memory + 4 * found["max_connections"]
    assert 4 <= megabytes(found["work_mem"]) <= 64 <= once <= 2048


@pytest.mark.parametrize(
    ("memory", "sizes"),
    [
        (80, (128, 64, 64, 4)),
        (256, (128, 192, 64, 4)),
        (520, (130, 390, 64, 4)),
        (1040, (260, 780, 65, 4)),
        (4096, (1024, 3072, 256, 4)),
        (8000, (2000, 6000, 500, 8)),
        (32768, (8192, 24576, 2048, 36)),
        (65536, (16384, 49152, 2048, 64)),
        (262144, (65536, 196608, 2048, 64)),
    ],
)
def test_memory_settings_scale_with_host_memory(memory, sizes):
    found = compute_defaults(memory_mb=memory, cores=2)
    names = ("shared_buffers", "effective_cache_size", "maintenance_work_mem", "work_mem")
    assert tuple(megabytes(found[name]) for name in names) == sizes


# -- Background workers


@pytest.mark.parametrize("cores", [1, 2, 16, 128])
@pytest.mark.parametrize("nodes", [1, 3, 60])
def test_worker_processes_suffice_for_parallel_queries_and_shard_moves(cores, nodes):
    found = compute_defaults(memory_mb=4096, cores=cores, nodes=nodes)
    moves = found["citus.max_background_task_executors"]
    assert 1 <= found["max_parallel_workers_per_gather"] <= found["max_parallel_workers"]
    assert (
        found["max_worker_processes"]
        >= found["max_parallel_workers"] + found["max_logical_replication_workers"] + moves + 1
    )
    # The target of a move needs an apply worker and a table sync worker.
    assert found["max_logical_replication_workers"] >= 2 * moves
    # All moves may have the same source node.
    assert min(found["max_wal_senders"], found["max_replication_slots"]) >= moves * nodes


@pytest.mark.parametrize(
    ("cores", "nodes", "queries", "of_one", "processes", "slots"),
    [
        (1, 3, 2, 1, 34, 42),
        (2, 3, 2, 1, 34, 42),
        (4, 8, 4, 2, 36, 42),
        (6, 9, 6, 3, 38, 74),
        (8, 17, 8, 4, 40, 138),
        (64, 60, 64, 4, 96, 266),
    ],
)
def test_worker_process_settings_scale_with_cores_and_nodes(cores, nodes, queries, of_one, processes, slots):
    found = compute_defaults(memory_mb=4096, cores=cores, nodes=nodes)
    assert (found["max_parallel_workers"], found["max_parallel_workers_per_gather"]) == (queries, of_one)
    assert (found["max_worker_processes"], found["max_logical_replication_workers"]) == (processes, 12)
    assert found["max_replication_slots"] == found["max_wal_senders"] == slots
    assert found["citus.max_background_task_executors"] == 4


def test_renders_all_settings_for_a_host_with_4_gb_of_memory_and_2_cores():
    found = compute_all()
    assert citus_settings.render_settings(found).splitlines() == [
        "autovacuum_work_mem = '64MB'",
        "checkpoint_completion_target = 0.9",
        "citus.local_hostname = '10.0.0.1'",
        "citus.max_background_task_executors = 4",
        "citus.max_client_connections = 100",
        "citus.max_shared_pool_size = 100",
        f"citus.node_conninfo = '{found['citus.node_conninfo']}'",
        "citus.propagate_set_commands = local",
        "client_connection_check_interval = '2s'",
        "effective_cache_size = '3072MB'",
        "effective_io_concurrency = 200",
        "listen_addresses = '127.0.0.1, 10.0.0.1'",
        "log_autovacuum_min_duration = '10s'",
        "log_checkpoints = on",
        "log_lock_waits = on",
        "log_min_duration_statement = '1s'",
        "log_temp_files = '64MB'",
        "maintenance_work_mem = '256MB'",
        "max_connections = 910",
        "max_locks_per_transaction = 128",
        "max_logical_replication_workers = 12",
        "max_parallel_workers = 2",
        "max_parallel_workers_per_gather = 1",
        "max_prepared_transactions = 910",
        "max_replication_slots = 42",
        "max_slot_wal_keep_size = '16384MB'",
        "max_wal_senders = 42",
        "max_wal_size = '4096MB'",
        "max_worker_processes = 34",
        "min_wal_size = '512MB'",
        "output_plugin_libraries = 'pgoutput, test_decoding, citus'",
        "password_encryption = 'scram-sha-256'",
        "port = 5432",
        "random_page_cost = 1.1",
        "shared_buffers = '1024MB'",
        "shared_preload_libraries = citus",
        "ssl = on",
        "ssl_ca_file = '/tls/ca.crt'",
        "ssl_cert_file = '/tls/node.crt'",
        "ssl_key_file = '/tls/node.key'",
        "superuser_reserved_connections = 10",
        "wal_level = logical",
        "work_mem = '4MB'",
    ]


# -- Managed settings


@pytest.mark.parametrize(
    ("version", "has"),
    [
        ((14, 23), False),
        ((14, 24), True),
        ((15, 18), False),
        ((15, 19), True),
        ((15, 20), True),
        ((16, 14), False),
        ((16, 15), True),
        ((17, 10), False),
        ((17, 11), True),
        ((18, 5), False),
        ((18, 6), True),
        ((19, 0), True),
        ((13, 99), False),
    ],
)
def test_output_plugin_libraries_setting_is_used_only_if_postgresql_supports_it(version, has):
    found = compute_mandatory(version=version)
    assert found.get("output_plugin_libraries") == ("pgoutput, test_decoding, citus" if has else None)


def test_postgresql_listen_and_node_connection_settings_use_the_node_address_and_certificate():
    found = compute_mandatory(port=6432)
    assert found["port"] == 6432 and found["listen_addresses"] == "127.0.0.1, 10.0.0.1"
    assert found["citus.local_hostname"] == "10.0.0.1"
    assert found["citus.node_conninfo"] == (
        "sslmode=verify-full sslrootcert=/tls/ca.crt sslcert=/tls/node.crt sslkey=/tls/node.key"
    )


def test_enables_archiving_only_with_archive_command():
    assert not {"archive_mode", "archive_command"} & set(compute_mandatory())
    found = compute_mandatory(archive_command="pgbackrest archive-push %p")
    assert (found["archive_mode"], found["archive_command"]) == (True, "pgbackrest archive-push %p")
    assert {"archive_mode", "archive_command"} <= set(citus_inventory.ARCHIVE_SETTINGS)


def test_inventory_may_override_default_settings_but_not_those_controlled_by_the_role():
    computed, baseline = (compute_mandatory(), compute_defaults())
    assert set(computed) <= set(citus_inventory.MANAGED_SETTINGS)
    assert not set(baseline) & set(citus_inventory.MANAGED_SETTINGS)
    of_citus = {name for name in {*baseline, *citus_inventory.MANAGED_SETTINGS} if "." in name}
    assert of_citus <= set(citus_inventory.KNOWN_SETTINGS)
    # These settings must exist in every supported Citus series.
    assert all(citus_inventory.KNOWN_SETTINGS[name] == citus_inventory.Availability() for name in of_citus)


# -- Layers


def test_inventory_config_variables_override_defaults_in_order_of_precedence():
    layers = [
        {"work_mem": "1MB", "max_wal_size": "1GB", "log_temp_files": 0},
        {"work_mem": "2MB", "max_wal_size": "2GB"},
        {"work_mem": "3MB", "search_path": ["chat", "public"]},
    ]
    found = compute_all(layers)
    assert (found["work_mem"], found["max_wal_size"], found["log_temp_files"]) == ("3MB", "2GB", 0)
    assert found["search_path"] == ["chat", "public"]
    assert found["random_page_cost"] == 1.1


def test_setting_removed_with_null_can_be_set_again_by_a_higher_precedence_variable():
    assert "log_temp_files" not in compute_all([{"log_temp_files": None}])
    found = compute_all([{"log_temp_files": None}, {"log_temp_files": "1MB"}])
    assert found["log_temp_files"] == "1MB"


def test_inventory_config_variables_cannot_override_settings_controlled_by_the_role():
    found = compute_all([{"port": 1, "wal_level": None, "ssl": False}])
    assert (found["port"], found["wal_level"], found["ssl"]) == (5432, "logical", True)


def test_merging_config_variables_does_not_modify_the_inputs():
    layer = {"work_mem": "1MB", "log_temp_files": None}
    compute_all([layer])
    assert layer == {"work_mem": "1MB", "log_temp_files": None}


# -- File syntax


@pytest.mark.parametrize(
    ("value", "spelled"),
    [
        (True, "on"),
        (False, "off"),
        (0, "0"),
        (-1, "-1"),
        (1.1, "1.1"),
        ("on", "on"),
        ("logical", "logical"),
        ("16", "16"),
        ("-1.5", "-1.5"),
        ("4GB", "'4GB'"),
        ("1e3", "'1e3'"),
        ("", "''"),
        ("scram-sha-256", "'scram-sha-256'"),
        ("it's", "'it''s'"),
        ("''", "''''''"),
        (r"C:\temp", r"'C:\\temp'"),
        (r"\'", r"'\\'''"),
        ("# no comment", "'# no comment'"),
        ("%m [%p] ", "'%m [%p] '"),
        ("für dich", "'für dich'"),
        ('"$user", public', "'\"$user\", public'"),
        (["citus", "pg_stat_statements"], "'citus, pg_stat_statements'"),
        (["citus"], "citus"),
        ((1, 2), "'1, 2'"),
        ([], "''"),
    ],
)
def test_quotes_values_for_postgresql_conf(value, spelled):
    assert citus_settings.quote_value(value) == spelled


def test_postgresql_conf_has_one_setting_per_line_sorted_by_name():
    assert citus_settings.render_settings({"work_mem": "4MB", "log_checkpoints": True, "citus.shard_count": 32}) == (
        "citus.shard_count = 32\nlog_checkpoints = on\nwork_mem = '4MB'\n"
    )


def test_generated_postgresql_conf_contains_the_port_as_an_unquoted_number():
    """Server.connect() parses this line to reach a server whose port is changing."""
    lines = citus_settings.render_settings(compute_all(port=6432)).splitlines()
    assert "port = 6432" in lines


def test_default_settings_log_slow_queries_and_lock_waits():
    found = compute_defaults(nodes=3)
    assert found["log_checkpoints"] is found["log_lock_waits"] is True
    assert all(found[name] not in (-1, "0", 0) for name in found if name.startswith("log_"))


@pytest.mark.parametrize(
    ("volume_mb", "slots", "wal"),
    [(1950, "256MB", "256MB"), (2000, "256MB", "256MB"), (100_000, "10240MB", "4096MB"), (2**20, "131072MB", "4096MB")],
)
@pytest.mark.parametrize("has_patroni", [False, True])
def test_wal_limits_fit_the_volume(volume_mb, slots, wal, has_patroni):
    found = citus_settings.compute_default_settings(Machine(4096, 2, (15, 20), volume_mb), 3, 100, has_patroni)
    assert (found["max_slot_wal_keep_size"], found["max_wal_size"]) == (slots, wal)
