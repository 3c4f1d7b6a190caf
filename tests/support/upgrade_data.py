"""A database with every kind of object that a major upgrade must keep, and the checksums of its contents."""

import json
from pathlib import Path

import citus_groups
import citus_transfers
import psycopg

SCHEMA = (
    *citus_transfers.SCHEMA,
    "CREATE TYPE mood AS ENUM ('good', 'bad')",
    "CREATE SCHEMA archive",
    "CREATE TABLE notes (id bigserial PRIMARY KEY, body text, mood mood DEFAULT 'good')",
    "SELECT create_distributed_table('notes', 'id', shard_count => 4)",
    "CREATE INDEX ON notes USING gin (body gin_trgm_ops)",
    "INSERT INTO notes (body) SELECT md5(n::text) FROM generate_series(1, 2000) n",
    "CREATE TABLE settings (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, value jsonb)",
    "INSERT INTO settings (value) SELECT to_jsonb(n) FROM generate_series(1, 50) n",
    "CREATE TABLE archive.events (id int, day date) PARTITION BY RANGE (day)",
    "CREATE TABLE archive.events_new PARTITION OF archive.events FOR VALUES FROM ('2027-01-01') TO (MAXVALUE)",
    "CREATE TABLE archive.events_old PARTITION OF archive.events DEFAULT USING columnar",
    "SELECT create_distributed_table('archive.events', 'id', shard_count => 2)",
    "INSERT INTO archive.events SELECT n, date '2026-12-01' + n % 60 FROM generate_series(1, 1000) n",
    "CREATE TABLE facts (id int, amount numeric) USING columnar",
    "SELECT create_distributed_table('facts', 'id', shard_count => 2)",
    "INSERT INTO facts SELECT n, n / 7.0 FROM generate_series(1, 5000) n",
    "CREATE VIEW moods AS SELECT mood, count(*) FROM notes GROUP BY 1",
    "CREATE MATERIALIZED VIEW totals AS SELECT sum(amount) FROM facts",
    "CREATE FUNCTION read_note(key bigint) RETURNS text LANGUAGE sql AS 'SELECT body FROM public.notes WHERE id = key'",
    "SELECT create_distributed_function('read_note(bigint)', 'key', colocate_with => 'notes')",
)
# Only the transfers change during a test.
QUERIES = (
    *(f"TABLE {name}" for name in ("currencies", "notes", "settings", "archive.events", "facts", "moods", "totals")),
    "SELECT read_note(7)",
    "SELECT id FROM notes WHERE body % md5('7')",
    "SELECT sequencename, last_value FROM pg_sequences WHERE schemaname = 'public'",
    # Citus drops these aggregates for the upgrade.
    "SELECT cardinality(array_agg(id)), any_value(1) FROM notes",
    "SELECT array_cat_agg(ARRAY[1])",
)


def create(connection: psycopg.Connection) -> None:
    for statement in SCHEMA:
        connection.execute(statement)


def compute_checksums(connection: psycopg.Connection) -> dict[str, list[str]]:
    """Return {query: its sorted rows as text}."""
    return {query: sorted(map(str, connection.execute(query))) for query in QUERIES}


def read_upgraded_cluster(inventory: str, version: str, directory: str) -> citus_groups.Cluster:
    """Return the nodes of an inventory as they are after an upgrade. `directory` gets a temporary inventory."""
    hosts = {name: {"postgresql_version": version} for name in citus_groups.Cluster(inventories=[inventory]).nodes}
    overlay = Path(directory, "hosts.json")
    overlay.write_text(json.dumps({"citus": {"hosts": hosts}}), encoding="utf-8")
    return citus_groups.Cluster(inventories=[inventory, str(overlay)])


def go_back(playbook) -> None:
    """Undo the upgrade. The inventory has the old version."""
    playbook.run(
        {"cistern_target": "chat", "cistern_confirm": "chat", "citus_upgrade_undo": True}, name="citus_upgrade"
    )
