"""The commands of docs/citus/load-dump.md, run as the application's user on a dump that has another owner."""

import os
import re
import subprocess

import chat_tables
import citus_packages
import pytest
from local_citus import APPLICATION, DATABASE, TABLES
from local_postgres import LocalPostgres

PAGE = citus_packages.ROOT / "docs/citus/load-dump.md"
CUSTOM, PLAIN, _PLAYBOOK, ANALYZE, VERIFY = re.findall(r"```sh\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.DOTALL)
CONTENT = """
CREATE TYPE mood AS ENUM ('calm', 'busy');
CREATE INDEX ON messages USING gin (body gin_trgm_ops);
CREATE FUNCTION shout(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN upper($1); END';
CREATE VIEW long_messages AS SELECT * FROM messages WHERE length(body) > 10;
CREATE SCHEMA audit;
CREATE TABLE audit.statements (statement text);
INSERT INTO audit.statements VALUES ('GRANT ALL ON messages TO former_reader;');
GRANT SELECT ON messages TO former_reader;
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO former_reader;
INSERT INTO countries VALUES ('de', 'Germany');
INSERT INTO users (username, email, country) VALUES ('adam', 'adam@example.com', 'de');
INSERT INTO conversations (title) SELECT n FROM generate_series(1, 20) n;
INSERT INTO messages (conversation_id, sender_id, body)
    SELECT n % 20 + 1, 1, md5(n::text) FROM generate_series(1, 200) n;
"""
QUERIES = (
    "SELECT * FROM long_messages WHERE shout(body) <> body AND similarity(body, body) > 0 ORDER BY message_id",
    "SELECT users.*, name FROM users JOIN countries ON code = country",
    "SELECT * FROM audit.statements",
    "INSERT INTO conversations DEFAULT VALUES RETURNING conversation_id > 20",
)


@pytest.fixture(scope="module")
def source(tmp_path_factory):
    """The directory with app.dump and app.sql, and the results of QUERIES on the source database."""
    directory = tmp_path_factory.mktemp("dumps")
    with LocalPostgres() as server:
        server.sql("CREATE USER former_owner; CREATE USER former_reader; CREATE EXTENSION pg_trgm")
        server.sql("ALTER DATABASE postgres OWNER TO former_owner")
        for statements in (chat_tables.SCHEMA.read_text(encoding="utf-8"), CONTENT):
            server.sql(statements, user="former_owner")
        # The stand-in does not create types on the workers.
        if citus_packages.get_source().is_real:
            server.sql("ALTER TABLE users ADD mood mood DEFAULT 'calm'")
        place = f"host={server.socket_dir} port={server.port} user={server.user} dbname=postgres"
        for form, name in (("custom", "app.dump"), ("plain", "app.sql")):
            subprocess.run([server.bin_dir / "pg_dump", "-F", form, "-f", directory / name, place], check=True)
        return directory, [server.sql(query) for query in QUERIES]


@pytest.mark.parametrize("commands", [CUSTOM, PLAIN], ids=["custom", "plain"])
def test_application_user_loads_a_dump_whose_tables_can_then_be_distributed(empty_cluster, source, commands):
    directory, expected = source
    node = empty_cluster.coordinator
    for each in empty_cluster.nodes:
        each.sql("CREATE EXTENSION pg_trgm", options="-c citus.enable_ddl_propagation=off")

    def run(script):
        url = f"postgresql://{APPLICATION}@{node.address}:{node.port}/{DATABASE}"
        environment = {"PATH": f"{node.bin_dir}:{os.environ['PATH']}", "DATABASE_URL": url}
        done = subprocess.run(["sh", "-ec", script], cwd=directory, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        return done.stdout

    run(commands)
    empty_cluster.run("citus_table")
    run(ANALYZE)
    assert empty_cluster.colocation_ids().keys() == TABLES.keys()
    assert [node.sql(query, user=APPLICATION) for query in QUERIES] == expected
    owners = "SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname IN ('public', 'audit')"
    assert node.sql(owners) == [(APPLICATION,)]
    # The stand-in lacks some columns of citus_tables.
    if citus_packages.get_source().is_real:
        assert run(VERIFY).count(APPLICATION) == len(TABLES)
