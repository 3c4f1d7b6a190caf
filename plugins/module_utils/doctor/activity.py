"""The sessions, locks, limits and retained WAL of one PostgreSQL server, and the query that reads them.

The query reads only catalogs and statistics, so it needs no other node and no lock on an application's table. It
returns no query text, which can contain secrets. Durations are in seconds.
"""

from __future__ import annotations

from dataclasses import dataclass, field

# A shorter pause within a transaction is normal.
IDLE_SECONDS = 1


@dataclass(frozen=True)
class Transaction:
    """A session that is in a transaction."""

    pid: int
    user: str = ""
    application: str = ""
    # "" for the Unix socket, which PgBouncer uses.
    address: str = ""
    state: str = ""
    seconds: float = 0
    state_seconds: float = 0
    # pg_stat_activity's wait_event.
    event: str = ""
    # The processes whose locks it waits for. A prepared transaction has the ID 0.
    blockers: list[int] = field(default_factory=list)
    lock_seconds: float = 0
    # A table that other sessions cannot write because of this transaction.
    locked_table: str = ""


@dataclass(frozen=True)
class Prepared:
    name: str
    user: str
    database: str
    seconds: float
    # The processes that wait for its locks.
    waiters: list[int] = field(default_factory=list)


@dataclass(frozen=True)
class Clients:
    """The connections that have these properties in common."""

    count: int
    user: str = ""
    database: str = ""
    application: str = ""
    address: str = ""
    state: str = ""
    # Whether Citus opened them for a session on another node.
    is_internal: bool = False
    is_replication: bool = False
    # The longest and the shortest time in this state.
    most_seconds: float = 0
    least_seconds: float = 0


@dataclass(frozen=True)
class Scoped:
    """A role, a database, or a role in a database. An empty name stands for all."""

    user: str = ""
    database: str = ""
    # Only for a connection limit.
    limit: int = 0


@dataclass(frozen=True)
class Slot:
    name: str
    retained_bytes: int
    # The consumer's process, or 0.
    pid: int = 0


@dataclass(frozen=True)
class Archive:
    """The WAL files that wait for the archiver."""

    files: int = 0
    bytes: int = 0
    seconds: float = 0
    is_failing: bool = False


@dataclass(frozen=True)
class SequenceUsage:
    name: str
    value: int
    # The maximum of the sequence or of its column's type.
    limit: int


@dataclass(frozen=True)
class Activity:
    is_standby: bool = False
    # The oldest ones.
    transactions: list[Transaction] = field(default_factory=list)
    prepared: list[Prepared] = field(default_factory=list)
    # Without the doctor's own session.
    clients: list[Clients] = field(default_factory=list)
    # max_connections without the reserved ones, and citus.max_client_connections. -1 is unlimited.
    server_limit: int = -1
    client_limit: int = -1
    limits: list[Scoped] = field(default_factory=list)
    # The roles and databases that have default_transaction_read_only.
    read_only: list[Scoped] = field(default_factory=list)
    # The names of the settings from ALTER SYSTEM.
    overrides: list[str] = field(default_factory=list)
    # Whether commits need a synchronous standby, and none is connected.
    lacks_standby: bool = False
    # The application names of the connected synchronous standbys. Patroni uses the names of its members.
    synchronous: list[str] = field(default_factory=list)
    slots: list[Slot] = field(default_factory=list)
    archive: Archive = Archive()
    # The age of the oldest unfrozen transaction ID or multixact ID.
    xid_age: int = 0
    # The reads of pages with an invalid checksum, since the last crash or pg_stat_reset().
    checksum_failures: int = 0

    def may_hide_lock_queue(self) -> bool:
        """Whether a primary has idle or prepared transactions, and no session waits for any of them at this instant."""
        idle = {
            each.pid
            for each in self.transactions
            if each.state == "idle in transaction" and each.state_seconds >= IDLE_SECONDS
        }
        prepared = [each for each in self.prepared if each.seconds >= IDLE_SECONDS]
        blockers = {pid for each in self.transactions for pid in each.blockers}
        has_queue = idle & blockers or any(each.waiters for each in prepared)
        return bool(idle or prepared) and not has_queue and not self.is_standby


def _age(column: str) -> str:
    return f"coalesce(round(extract(epoch FROM clock_timestamp() - {column}), 1), 0)"


def _rows(query: str) -> str:
    return f"(SELECT coalesce(json_agg(found), '[]') FROM ({query}) found)"


# A wait for a virtual transaction ID, as in CREATE INDEX CONCURRENTLY, holds up no reads or writes.
_TRANSACTIONS = f"""
SELECT pid, coalesce(usename, '') AS user, coalesce(nullif(application_name, ''), backend_type) AS application,
    coalesce(host(client_addr), '') AS address, coalesce(state, '') AS state, {_age("xact_start")} AS seconds,
    {_age("state_change")} AS state_seconds, coalesce(wait_event, '') AS event,
    CASE WHEN wait_event_type = 'Lock' AND wait_event <> 'virtualxid' AND backend_type = 'client backend'
        THEN pg_blocking_pids(pid) ELSE '{{}}' END AS blockers,
    {_age("waitstart")} AS lock_seconds, coalesce(locked_table, '') AS locked_table
FROM pg_stat_activity
LEFT JOIN (SELECT pid, min(waitstart) AS waitstart FROM locks WHERE NOT granted GROUP BY pid) waits USING (pid)
LEFT JOIN (
    SELECT pid, min(relname::text) AS locked_table FROM locks JOIN pg_class c ON c.oid = relation
    WHERE granted AND mode ~ '^(Share|ShareRowExclusive|Exclusive|AccessExclusive)Lock' AND relkind IN ('r', 'p')
        AND relpersistence <> 't' AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
    GROUP BY pid) held USING (pid)
WHERE xact_start IS NOT NULL AND pid <> pg_backend_pid() AND backend_type <> 'walsender'
ORDER BY xact_start LIMIT 1000"""
_LOCK_TAG = "ROW(locktype, database, relation, page, tuple, transactionid, classid, objid, objsubid)::text"
_PREPARED = f"""
SELECT gid AS name, coalesce(owner, '') AS user, p.database, {_age("prepared")} AS seconds, ARRAY(
    SELECT DISTINCT waiting.pid FROM locks own JOIN locks held USING (virtualtransaction)
    JOIN locks waiting ON waiting.tag = held.tag AND NOT waiting.granted
    WHERE own.transactionid = p.transaction AND own.pid IS NULL AND held.pid IS NULL) AS waiters
FROM pg_prepared_xacts p ORDER BY prepared LIMIT 20"""
_CLIENTS = f"""
SELECT count(*) AS count, coalesce(usename, '') AS user, coalesce(datname, '') AS database,
    regexp_replace(application_name, ' gpid=[0-9]+', '') AS application, coalesce(host(client_addr), '') AS address,
    coalesce(state, '') AS state, application_name ~ '^citus_[a-z_]+ gpid=' AS is_internal,
    backend_type = 'walsender' AS is_replication,
    {_age("min(state_change)")} AS most_seconds, {_age("max(state_change)")} AS least_seconds
FROM pg_stat_activity WHERE backend_type IN ('client backend', 'walsender') AND pid <> pg_backend_pid()
GROUP BY 2, 3, 4, 5, 6, 7, 8 ORDER BY 1 DESC LIMIT 1000"""
_LIMITS = """
SELECT rolname AS user, ''::name AS database, rolconnlimit AS limit FROM pg_roles
WHERE rolconnlimit >= 0 AND rolcanlogin AND NOT rolsuper
UNION ALL SELECT '', datname, datconnlimit FROM pg_database WHERE datconnlimit >= 0 AND datname = current_database()"""
_READ_ONLY = """
SELECT coalesce(rolname, '') AS user, coalesce(datname, '') AS database FROM pg_db_role_setting
LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
WHERE setting ~* '^default_transaction_read_only=(on|t|y|1)' AND (setdatabase = 0 OR datname = current_database())"""
_SLOTS = """
SELECT slot_name AS name, coalesce(active_pid, 0) AS pid,
    coalesce(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - restart_lsn,
        0)::bigint AS retained_bytes
FROM pg_replication_slots"""
_ARCHIVE = f"""
SELECT json_build_object('files', count(*), 'seconds', {_age("min(modification)")},
    'bytes', count(*) * pg_size_bytes(current_setting('wal_segment_size')),
    'is_failing', (SELECT coalesce(last_failed_time > coalesce(last_archived_time, '-infinity'), false)
        FROM pg_stat_archiver))
FROM pg_ls_archive_statusdir() WHERE right(name, 6) = '.ready' AND current_setting('archive_mode') <> 'off'"""

# Returns an Activity. PostgreSQL 16 added reserved_connections.
QUERY = f"""
WITH locks AS MATERIALIZED (SELECT *, {_LOCK_TAG} AS tag FROM pg_locks WHERE NOT fastpath)
SELECT json_build_object(
    'is_standby', pg_is_in_recovery(),
    'transactions', {_rows(_TRANSACTIONS)},
    'prepared', {_rows(_PREPARED)},
    'clients', {_rows(_CLIENTS)},
    'server_limit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
        - coalesce(current_setting('reserved_connections', true)::int, 0),
    'client_limit', coalesce(current_setting('citus.max_client_connections', true)::int, -1),
    'limits', {_rows(_LIMITS)},
    'read_only', {_rows(_READ_ONLY)},
    'overrides', ARRAY(
        SELECT name FROM pg_file_settings WHERE sourcefile ~ '/postgresql.auto.conf' AND name IS NOT NULL),
    'lacks_standby', current_setting('synchronous_standby_names') <> ''
        AND current_setting('synchronous_commit') NOT IN ('off', 'local')
        AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')),
    'synchronous', ARRAY(SELECT application_name FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')),
    'slots', {_rows(_SLOTS)},
    'archive', ({_ARCHIVE}),
    'checksum_failures', (SELECT coalesce(sum(checksum_failures), 0) FROM pg_stat_database),
    'xid_age', (SELECT max(greatest(age(datfrozenxid), mxid_age(datminmxid))) FROM pg_database))"""

# Returns a list of SequenceUsage, for the ascending sequences that are more than half used. It is a separate query,
# because it briefly locks each sequence.
SEQUENCES_QUERY = "SELECT " + _rows("""
SELECT * FROM (
    SELECT seqrelid::regclass::text AS name, pg_sequence_last_value(seqrelid) AS value,
        least(seqmax, CASE atttypid WHEN 'int2'::regtype THEN 32767 WHEN 'int4'::regtype THEN 2147483647 END) AS limit
    FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
    LEFT JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid AND deptype IN ('a', 'i')
    LEFT JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
    WHERE seqincrement > 0 AND seqmax > 0 AND NOT seqcycle AND relpersistence = 'p') used
WHERE value > used.limit / 2 ORDER BY value::numeric / used.limit DESC LIMIT 10""")
