"""The objects in pg_catalog that dumps omit are found, and their statements move them into the dumps."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.citus.catalog_objects import find_catalog_objects
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.host import records
from local_citus import DATABASE, LOCAL_DDL, LocalCitus, create_node_template
from local_postgres import run_as_os_user

IN_CATALOG = f"{LOCAL_DDL} -c search_path=pg_catalog"
OBJECTS = (
    "CREATE FUNCTION lost_function(int, int) RETURNS int LANGUAGE sql AS 'SELECT 1'",
    "CREATE PROCEDURE lost_procedure(int, OUT text) LANGUAGE sql AS 'SELECT 1::text'",
    "CREATE AGGREGATE lost_aggregate(*) (SFUNC = int8inc, STYPE = int8, INITCOND = 0)",
    "CREATE TYPE lost_enum AS ENUM ('a')",
    "CREATE TYPE lost_range AS RANGE (SUBTYPE = float8)",
    "CREATE DOMAIN lost_domain AS int CHECK (VALUE > 0)",
    "CREATE OPERATOR ### (FUNCTION = int4um, RIGHTARG = int)",
    "CREATE OPERATOR CLASS lost_class FOR TYPE int USING hash AS OPERATOR 1 =, FUNCTION 1 hashint4(int)",
    'CREATE COLLATION lost_collation FROM "C"',
    "CREATE CONVERSION lost_conversion FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8",
    "CREATE TEXT SEARCH CONFIGURATION lost_configuration (COPY = english)",
    "CREATE TEXT SEARCH DICTIONARY lost_dictionary (TEMPLATE = simple)",
    "CREATE TABLE public.lost_table (a serial UNIQUE, b text); ALTER TABLE public.lost_table SET SCHEMA pg_catalog",
    "CREATE STATISTICS lost_statistics ON a, b FROM lost_table",
)


@pytest.fixture
def node():
    with create_node_template() as template, LocalCitus(template) as cluster:
        yield cluster.coordinator


def find(node):
    with client.connect(records.load(Connection, node.module_params(DATABASE))) as session:
        return find_catalog_objects(session)


def test_statements_move_every_kind_of_object_into_the_dump(node):
    node.sql("CREATE EXTENSION pg_trgm SCHEMA pg_catalog", options=IN_CATALOG)
    node.sql("""CREATE COLLATION "C.UTF-8" (LOCALE = 'C.UTF-8')""", options=IN_CATALOG)
    assert find(node) == []
    for statement in OBJECTS:
        node.sql(statement, options=IN_CATALOG)
    found = find(node)
    # The operator class also has a family.
    assert len(found) == len(OBJECTS) + 1, found
    for each in found:
        node.sql(each.statement, options=IN_CATALOG)
    assert find(node) == []
    dump = run_as_os_user(node.bin_dir / "pg_dump", "-s", "-h", node.socket_dir, "-p", node.port, DATABASE)
    for each in found:
        assert each.name.replace("pg_catalog.", "public.").split("(")[0] in dump


def test_statement_keeps_a_hostile_name_as_text(node):
    name = '"a""; $(id) `id`\n\x1b\' \\ é"'
    node.sql(f"CREATE TYPE public.{name} AS ENUM ()", options=IN_CATALOG)
    node.sql(f"CREATE FUNCTION {name}(public.{name}) RETURNS int LANGUAGE sql AS 'SELECT 1'", options=IN_CATALOG)
    [found] = find(node)
    assert found.statement.isprintable() and {*";$`'"}.isdisjoint(found.statement)
    node.sql(found.statement, options=IN_CATALOG)
    assert find(node) == []
