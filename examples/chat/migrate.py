"""Makes the tables of the database that are missing: `migrate.py chat.sql`, started in the folder of the .env."""

import re
import sys
from pathlib import Path

import psycopg

from app.settings import Settings

MISSING = "SELECT count(*) FROM unnest(%s::text[]) AS name WHERE to_regclass(name) IS NULL"
CLOSED = """SELECT format('ALTER TABLE %%s OWNER TO %%I', name, current_user)
            FROM unnest(%s::text[]) AS name JOIN pg_class ON oid = to_regclass(name)
            WHERE NOT has_table_privilege(oid, 'SELECT') OR NOT has_table_privilege(oid, 'UPDATE')"""

text = Path(sys.argv[1]).read_text(encoding="utf-8")
tables = re.findall(r"CREATE TABLE IF NOT EXISTS (\w+)", text)
try:
    with psycopg.connect(Settings().database_url.get_secret_value(), autocommit=True) as connection:
        # until this connection ends: another host may be at it
        connection.execute("SELECT pg_advisory_lock(hashtext('migrate'))")
        if closed := connection.execute(CLOSED, [tables]).fetchall():
            sys.exit(
                "[APP_TABLES_WRONG_OWNER] Tables of another role are in its place: "
                f"{'; '.join(row[0] for row in closed)}"
            )
        if connection.execute(MISSING, [tables]).fetchone()[0]:
            connection.execute(text)
            print("[APP_CREATE_TABLES] made the tables of the chat")
except psycopg.Error as error:
    sys.exit(f"[APP_MIGRATION_FAILED] The database says: {error}")
