"""The applications of the production scenario: their data, and their writers."""

import contextlib
import io

import chat_tables
import citus_transfers
import dotenv
import instances
import psycopg
import workload
from load import Load
from waiting import wait_for

ROWS = """
INSERT INTO countries VALUES ('de', 'Germany'), ('pt', 'Portugal');
INSERT INTO users (username, email, country) SELECT 'u' || n, n || '@example.com', 'de' FROM generate_series(1, 500) n;
INSERT INTO conversations (title) SELECT md5(n::text) FROM generate_series(1, 200) n;
INSERT INTO conversation_members SELECT conversation_id, n FROM conversations, generate_series(1, 5) n;
INSERT INTO messages (conversation_id, sender_id, body)
    SELECT conversation_id, n % 5, md5(title || n) FROM conversations, generate_series(1, 100) n;
INSERT INTO unread_counters SELECT user_id, conversation_id, 3 FROM conversation_members;
"""
# The keys of Load.
CHANGING_KEYS = "load:"


def find_primary(members):
    def find():
        primaries = instances.list_primaries(members)
        return primaries[0] if len(primaries) == 1 else None

    return wait_for(find, 300)


def get_login(instance):
    [user] = instance.vars["redis_users"]
    return {"username": user["name"], "password": user["password"]}


def read_database_options(site):
    """Return psycopg's options for the DATABASE_URL of the first application host."""
    url = dotenv.dotenv_values(stream=io.StringIO(site.machines["app1.example.com"].run("cat /srv/app/.env")))
    found = psycopg.conninfo.conninfo_to_dict(url["DATABASE_URL"])
    return site.citus.connection_options | {name: found[name] for name in ("host", "port", "user", "password")}


def create_schema(site):
    """Create the tables as the owner. The next run distributes those of citus_tables."""
    with psycopg.connect(**site.citus.connection_options) as connection:
        for statement in (chat_tables.SCHEMA.read_text(encoding="utf-8"), *citus_transfers.SCHEMA, ROWS):
            connection.execute(statement)


def write(site, prefix):
    """Add data to each deployment as its application, and return the whole content."""
    for members in site.redis.values():
        primary = find_primary(members)
        workload.write(primary, 2000, prefix=prefix, login=get_login(primary))
    with psycopg.connect(**read_database_options(site)) as connection:
        connection.execute("INSERT INTO messages (conversation_id, sender_id, body) VALUES (1, 1, %s)", [prefix])
    found = {name: workload.read(find_primary(members)).without(CHANGING_KEYS) for name, members in site.redis.items()}
    return found | {"chat": read_tables(site)}


def read_tables(site):
    with psycopg.connect(**read_database_options(site)) as connection:
        tables = site.citus.nodes["db1"].vars["citus_tables"]
        return {name: sorted(map(str, connection.execute(f"TABLE {name}"))) for name in tables}


def assert_content(site, expected):
    """Wait until everything is redundant, and compare all Redis servers and the tables."""
    site.citus.wait_until_redundant()
    for name, members in site.redis.items():
        find_primary(members)
        workload.wait_for_content(list(members.values()), expected[name], 180, ignore=(CHANGING_KEYS,))
    assert wait_for(lambda: read_tables(site), 60) == expected["chat"]
    assert citus_transfers.read_totals(read_database_options(site)) == (citus_transfers.ACCOUNTS, citus_transfers.TOTAL)


@contextlib.contextmanager
def keep_writing(site):
    """Yield (Transfers, [Load for each Redis deployment]). All writers must succeed before and after the block."""
    with contextlib.ExitStack() as stack:
        loads = [stack.enter_context(_create_load(name, [*members.values()])) for name, members in site.redis.items()]
        yield stack.enter_context(citus_transfers.Transfers(read_database_options(site))), loads
        for load in loads:
            load.wait_steady()


def _create_load(name, members):
    first, login = members[0], get_login(members[0])
    sentinels = [(each.address, each.sentinel_port) for each in members]
    passwords = (login["password"], first.vars["redis_sentinel_password"])
    return Load(sentinels, name, *passwords, writers=2, rate=10, ca=first.ca, user=login["username"])
