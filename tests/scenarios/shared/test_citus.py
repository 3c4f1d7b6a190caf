"""The Citus nodes match the inventory, checked on each node and through the application's connection."""

import psycopg
import pytest
from leaks import LEAK_SOURCES, count_occurrences

# Settings that the role computes, with their expected values.
COMPUTED = {"ssl": "on", "password_encryption": "scram-sha-256", "wal_level": "logical", "data_checksums": "on"}


# CIS benchmark settings that the role leaves at their defaults, as documented in docs/concepts/security.md.
BENCHMARK = {
    **dict.fromkeys(["debug_print_parse", "debug_print_rewritten", "debug_print_plan", "log_hostname"], "off"),
    **dict.fromkeys(["debug_pretty_print", "syslog_sequence_numbers", "syslog_split_messages", "fsync"], "on"),
    **dict.fromkeys(["allow_system_table_mods", "ignore_checksum_failure", "zero_damaged_pages"], "off"),
    "log_destination": "stderr",
    "log_min_messages": "warning",
    "log_min_error_statement": "error",
    "syslog_facility": "local0",
    "syslog_ident": "postgres",
    "authentication_timeout": "60",
    "ssl_min_protocol_version": "TLSv1.2",
    "data_directory_mode": "0700",
    "row_security": "on",
}


def format_setting(value):
    """Return an inventory value in the format of current_setting()."""
    if isinstance(value, bool):
        return "on" if value else "off"
    return ", ".join(map(str, value)) if isinstance(value, list) else str(value)


def read_settings(node, *names):
    """Return {name: current_setting(name)}, without the settings of the application's database."""
    rows = node.rows(f"SELECT name, current_setting(name) AS value FROM unnest(ARRAY{list(names)}) name", "postgres")
    return {row["name"]: row["value"] for row in rows}


def test_postgresql_runs_on_declared_addresses_and_starts_at_boot(node):
    assert node.host.file(f"{node.directory}/start.conf").content_string.split("\n")[-2] == "auto"
    listening = node.run(f"ss --listening --tcp --numeric --no-header 'sport = :{node.vars['citus_port']}'")
    addresses = {line.split()[3].rsplit(":", 1)[0].strip("[]") for line in listening.splitlines()}
    assert addresses == set(node.vars["citus_bind"])


def test_package_install_created_no_default_postgresql_cluster(node, cluster):
    clusters = [line.split()[1] for line in node.run("pg_lsclusters --no-header").splitlines()]
    assert set(clusters) == {each.vars["citus_instance"] for each in cluster.values() if each.address == node.address}


@pytest.mark.smoke
def test_postgresql_settings_match_the_inventory(node):
    wanted = dict(COMPUTED)
    for layer in ("citus_config", "citus_group_config", "citus_host_config"):
        wanted.update({name: value for name, value in node.vars[layer].items() if value is not None})
    found = read_settings(node, *wanted, "shared_preload_libraries", "citus.local_hostname", "citus.node_conninfo")
    # The superuser has its own values for these.
    hidden = node.rows(
        "SELECT name, f.setting FROM pg_file_settings f JOIN pg_settings USING (name) WHERE source = 'user'"
    )
    found |= {row["name"]: row["setting"] for row in hidden}
    for name, value in wanted.items():
        # Patroni removes the spaces from shared_preload_libraries.
        assert found[name].replace(", ", ",") == format_setting(value).replace(", ", ","), name
    assert found["shared_preload_libraries"].split(",")[0].strip() == "citus"
    assert found["citus.local_hostname"] == node.vars["citus_address"]
    assert "sslmode=verify-full" in found["citus.node_conninfo"]


def test_postgresql_settings_match_the_documented_cis_benchmark_values(node):
    layers = [node.vars[layer] for layer in ("citus_config", "citus_group_config", "citus_host_config")]
    wanted = {name: value for name, value in BENCHMARK.items() if not any(name in layer for layer in layers)}
    found = {row["name"]: row["setting"] for row in node.rows("SELECT name, setting FROM pg_settings", "postgres")}
    assert {name: found[name] for name in wanted} == wanted
    assert node.rows("SELECT rolname FROM pg_roles WHERE rolsuper OR rolbypassrls") == [{"rolname": "postgres"}]


def test_server_files_have_expected_owners_and_modes(node):
    version, cluster = node.vars["postgresql_version"], node.vars["citus_instance"]
    modes = {
        f"/usr/share/postgresql/{version}/extension": "root 755",
        f"/usr/lib/postgresql/{version}/lib": "root 755",
        node.value("SELECT current_setting('data_directory') AS v"): "postgres 700",
        f"{node.directory}/pg_hba.conf": "postgres 640",
    }
    if not node.has_ha:  # Under Patroni, PostgreSQL logs to the journal.
        modes[f"/var/log/postgresql/postgresql-{version}-{cluster}.log"] = "postgres 640"
    assert node.run(f"stat --format '%U %a' {' '.join(modes)}").splitlines() == list(modes.values())


def test_no_pending_restart_or_configuration_errors(node):
    assert node.rows("SELECT name FROM pg_settings WHERE pending_restart") == []
    assert node.rows("SELECT name, error FROM pg_file_settings WHERE error IS NOT NULL") == []
    assert node.rows("SELECT line_number, error FROM pg_hba_file_rules WHERE error IS NOT NULL") == []


def test_max_connections_covers_clients_plus_the_connections_from_all_citus_nodes(node, primaries):
    found = read_settings(node, "max_connections", "citus.max_shared_pool_size", "max_prepared_transactions")
    settings = {name: int(value) for name, value in found.items()}
    clients = node.vars["citus_max_client_connections"]
    assert settings["max_connections"] >= len(primaries) * settings["citus.max_shared_pool_size"] + clients
    assert settings["max_prepared_transactions"] >= settings["max_connections"]


def test_packages_have_the_declared_version_and_apt_hold_state(node):
    version = node.vars["citus_version"] or node.value("SELECT citus_version() AS v").split()[1]
    series = ".".join(version.split(".")[:2])
    package = node.vars["citus_package"].format(postgresql=node.vars["postgresql_version"], citus=series)
    installed = node.host.package(package)
    assert installed.is_installed and installed.version.startswith(version)
    held = node.run("apt-mark showhold").split()
    wanted = {f"postgresql-{node.vars['postgresql_version']}", package} if node.vars["citus_package_hold"] else set()
    assert {name for name in held if name.startswith("postgresql-")} == wanted
    # Evaluate the file as needrestart does.
    perl_script = "our %nrconf; do $ARGV[0]; print grep { $ARGV[1] =~ /$_/ } keys %{$nrconf{override_rc}}"
    file = f"/etc/needrestart/conf.d/cistern-citus-{node.vars['citus_instance']}.conf"
    assert node.run(f"perl -e '{perl_script}' {file} {node.unit}")
    library = node.value("SELECT citus_version() AS v")
    assert library.startswith(f"Citus {version}")
    assert (
        node.rows(
            "SELECT name FROM pg_available_extensions WHERE name LIKE 'citus%' AND installed_version <> default_version"
        )
        == []
    )


@pytest.mark.smoke
def test_node_metadata_lists_all_inventory_nodes(node, primaries):
    registered = {
        (row["nodename"], row["nodeport"]): row
        for row in node.rows("SELECT nodename, nodeport, groupid, isactive, metadatasynced FROM pg_dist_node")
    }
    wanted = {(each.vars["citus_address"], each.vars["citus_port"]): each for each in primaries}
    assert set(registered) == set(wanted)
    for endpoint, each in wanted.items():
        assert (registered[endpoint]["groupid"] == 0) == each.coordinates
        assert registered[endpoint]["isactive"] and registered[endpoint]["metadatasynced"]


def test_all_nodes_can_connect_to_each_other(coordinator, primaries):
    health = coordinator.rows("SELECT * FROM citus_check_cluster_node_health()")
    assert len(health) == len(primaries) ** 2 and all(row["result"] is True for row in health), health


def test_nodes_authenticate_with_client_certificates(coordinator, primaries):
    seen = coordinator.rows(
        "SELECT result FROM run_command_on_all_nodes($q$SELECT ssl::text || ' ' || coalesce(client_dn, '') "
        "FROM pg_stat_ssl WHERE pid = pg_backend_pid()$q$)"
    )
    assert [row["result"] for row in seen] == ["true /CN=citus-node"] * len(primaries)


@pytest.mark.smoke
def test_application_login_requires_tls_and_its_own_credentials(node):
    with node.connect() as connection:
        assert connection.execute("SELECT current_user").fetchone() == (node.vars["citus_user"],)
        assert connection.execute("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()").fetchone() == (True,)
    for wrong in ({"sslmode": "disable"}, {"password": "not the one"}, {"user": "postgres"}, {"dbname": "postgres"}):
        with pytest.raises(psycopg.OperationalError):
            node.connect(**wrong)


def test_node_key_is_private_and_certificate_is_not_expiring(node):
    """libpq has already verified the host name and the CA in the connections of the previous tests."""
    key = node.host.file("/etc/ssl/cistern-citus/node.key")
    assert (key.user, key.group, key.mode) == ("postgres", "postgres", 0o600)
    for path in ("node.crt", "ca.crt"):
        assert node.host.file(f"/etc/ssl/cistern-citus/{path}").mode == 0o644
    expiry_check = node.host.run("openssl x509 -noout -checkend 2592000 -in /etc/ssl/cistern-citus/node.crt")
    assert expiry_check.rc == 0, "the certificate expires within 30 days"


def test_password_is_stored_only_as_a_scram_hash(node):
    password = node.vars["citus_password"]
    assert node.value(
        f"SELECT rolpassword LIKE 'SCRAM-SHA-256$%' AS v FROM pg_authid WHERE rolname = '{node.vars['citus_user']}'"
    )
    # Not even a private file may contain the password.
    places = "/etc/postgresql /var/log/postgresql /etc/systemd/system /tmp /root /etc/profile.d"
    sources = {**LEAK_SOURCES, "files": f"find {places} -type f -exec cat {{}} +"}
    leaks = [place for place, command in sources.items() if count_occurrences(node, password, command)]
    assert leaks == []


@pytest.mark.smoke
def test_citus_tables_are_distributed_as_declared(coordinator):
    exists = {row["name"] for row in coordinator.rows("SELECT oid::regclass::text AS name FROM pg_class")}
    actual = {
        row["name"]: row
        for row in coordinator.rows(
            # Use the colocation group's shard count: isolating a tenant adds shards to the table.
            "SELECT table_name::text AS name, citus_table_type AS type, distribution_column AS col, colocation_id AS "
            "together, shardcount AS shards FROM citus_tables "
            "LEFT JOIN pg_dist_colocation ON colocationid = colocation_id"
        )
    }
    tables = {name: spec for name, spec in coordinator.vars["citus_tables"].items() if name in exists}
    groups = {}
    for name, spec in tables.items():
        kind = spec.get("type", "distributed")
        if kind == "local":
            assert name not in actual
            continue
        assert actual[name]["type"] == kind, name
        if kind == "distributed":
            assert actual[name]["col"] == spec["column"]
            assert actual[name]["shards"] == spec.get("shard_count", actual[name]["shards"])
            groups.setdefault(spec.get("colocate_with", name), set()).add(actual[name]["together"])
    for group, colocation_ids in groups.items():
        colocation_ids |= {actual[group]["together"]} if group in actual else set()
        assert len(colocation_ids) == 1, group


def test_postgresql_unit_is_sandboxed_and_never_runs_as_root(node):
    """As root, pg_ctlcluster would act on configuration files that postgres can replace."""
    assert node.run(f"systemctl show --value --property User {node.unit}") == "postgres"
    assert "network-online.target" in node.run(f"systemctl show --value --property After {node.unit}").split()
    score = node.run(f"systemd-analyze security --no-pager {node.unit} | tail -n 1 | grep -o ': [0-9.]*'")
    assert float(score.removeprefix(": ")) < 3
    status = node.value("SELECT pg_read_file('/proc/self/status')", "postgres").splitlines()
    assert {"NoNewPrivs:\t1", "CapBnd:\t0000000000000000"} <= set(status)
