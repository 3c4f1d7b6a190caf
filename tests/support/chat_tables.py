"""Create and inspect the chat application's tables on a Citus cluster."""

import instances

SCHEMA = instances.ROOT / "inventories/lab/chat.sql"


def list_distributed_tables(coordinator):
    if coordinator.value("SELECT count(*) AS n FROM pg_extension WHERE extname = 'citus'") == 0:
        return set()
    return {row["name"] for row in coordinator.rows("SELECT logicalrelid::text AS name FROM pg_dist_partition")}


def checksum_messages(coordinator):
    """Return count and checksum of the application's rows."""
    with coordinator.connect() as connection:
        return connection.execute(
            "SELECT count(*), sum(message_id), "
            "md5(string_agg(conversation_id || ' ' || body, ',' ORDER BY message_id)) FROM messages"
        ).fetchone()


def is_stand_in(coordinator):
    return "stand-in" in coordinator.value("SELECT citus_version() AS v")


def create_tables(coordinator):
    """Create the application's tables from its schema file."""
    with coordinator.connect() as connection:
        connection.execute(SCHEMA.read_text(encoding="utf-8"))
