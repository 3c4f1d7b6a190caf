"""Create missing database tables. Run `migrate.py chat.sql` with the owner's DATABASE_URL in the environment."""

import os
import re
import sys
from pathlib import Path

import psycopg

MISSING = "SELECT count(*) FROM unnest(%s::text[]) AS name WHERE to_regclass(name) IS NULL"
INACCESSIBLE = """SELECT format('ALTER TABLE %%s OWNER TO %%I', name, current_user)
            FROM unnest(%s::text[]) AS name JOIN pg_class ON oid = to_regclass(name)
            WHERE NOT has_table_privilege(oid, 'SELECT') OR NOT has_table_privilege(oid, 'UPDATE')"""

text = Path(sys.argv[1]).read_text(encoding="utf-8")
tables = re.findall(r"CREATE TABLE IF NOT EXISTS (\w+)", text)
try:
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
        # Another host may be migrating too. The lock is held until the connection closes.
        connection.execute("SELECT pg_advisory_lock(hashtext('migrate'))")
        if closed := connection.execute(INACCESSIBLE, [tables]).fetchall():
            sys.exit(
                "[APP_TABLES_WRONG_OWNER] The application cannot access tables owned by another role. Run: "
                f"{'; '.join(row[0] for row in closed)}"
            )
        if connection.execute(MISSING, [tables]).fetchone()[0]:
            connection.execute(text)
            print("[APP_CREATE_TABLES] created the chat tables")
except psycopg.Error as error:
    sys.exit(f"[APP_MIGRATION_FAILED] Cannot create the chat tables: {error}")
