"""The application's user and a second user, which write to a stack through the address that applications use."""

from __future__ import annotations

import bisect
import collections
import contextlib
import dataclasses
import socket
import threading
import time
from collections.abc import Iterator

import citus_load
import psycopg
import redis
import workload
from cluster_load import ClusterLoad
from content import MIGRATION_DELAY_MS
from instances import start_forwarding
from load import Load, write_plainly
from redis.exceptions import RedisClusterException
from stack import Stack
from write_ledger import compute_gaps, find_missing

# At 15, the workloads take a quarter of two cores from the playbooks.
WRITES_PER_SECOND = 5
STEADY_WRITES = 5
# Long enough that a busy machine causes no errors.
TIMEOUT_SECONDS = 10
RECOVERY_SECONDS = 120
# The Redis user with the default rules. The other one may run neither transactions nor scripts.
APPLICATION = "shop"
CONTENT_PREFIX = "content"
CLIENT_ERRORS = (redis.RedisError, RedisClusterException, psycopg.Error, OSError)


@dataclasses.dataclass(frozen=True)
class Login:
    """An application's connection settings. `address` is on the application host if it is a loopback address."""

    user: str
    password: str = dataclasses.field(repr=False)
    address: str
    port: int
    database: str = ""


def list_logins(stack: Stack) -> list[Login]:
    """Return the settings that the inventory gives the two users."""
    if stack.name == "citus":
        users = [{"name": stack.get("citus_user"), "password": stack.get("citus_password")}, *stack.get("citus_users")]
        place = ("127.0.0.1", stack.get("citus_proxy_port"), stack.get("citus_database"))
    else:
        users = stack.get("redis_users")
        place = (f"{stack.network}.11", stack.get("redis_port"))
        if stack.name == "sentinel":
            place = (stack.get("redis_proxy_bind"), stack.get("redis_proxy_listeners")[0]["port"])
    return [Login(user["name"], user["password"], *place) for user in users[:2]]


@contextlib.contextmanager
def reach(stack: Stack, login: Login) -> Iterator[tuple[str, int]]:
    """Yield the address and port at which the controller reaches the login's server or proxy."""
    if not login.address.startswith("127."):
        yield login.address, login.port
        return
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    with start_forwarding(stack.app, [f"127.0.0.1:{port}:{login.address}:{login.port}"]) as tunnel:
        # ssh reports each refused connection, and would block on a full pipe.
        drain = threading.Thread(target=collections.deque, args=[tunnel.stderr, 0])
        drain.start()
        try:
            yield "127.0.0.1", port
        finally:
            tunnel.terminate()
            drain.join()


class RecordsFailures:
    """A mixin for the Redis workloads. `failures` is [(monotonic time, error)] of the writer."""

    def __init__(self, *arguments, **options) -> None:
        super().__init__(*arguments, writers=1, rate=WRITES_PER_SECOND, **options)
        self.failures: list[tuple[float, str]] = []

    def client(self, timeout: float = TIMEOUT_SECONDS):
        return super().client(timeout)

    def _failed(self, error: Exception, client) -> None:
        if threading.current_thread() is self._threads[0]:
            self.failures.append((time.monotonic(), repr(error)))
        super()._failed(error, client)


class SingleLoad(RecordsFailures, Load):
    def missing(self, run: str, writes: list, within: int = 0) -> list:
        return find_missing(self.client(), run, writes)


class ShardedLoad(RecordsFailures, ClusterLoad):
    pass


class SqlLoad(citus_load.Load):
    def wait_steady(self, writes: int = 1, within: int = 60) -> None:
        super().wait_steady(writes, within)


class RedisUser:
    """A workload with one login, which writes during a `with` block."""

    def __init__(self, stack: Stack, login: Login, endpoint: tuple[str, int]) -> None:
        self.login = login
        if stack.name == "cluster":
            nodes = [(f"{stack.network}.{number}", login.port) for number in (11, 12, 13)]
            self.load = ShardedLoad(nodes, login.password, user=login.user)
        else:
            self.load = SingleLoad(address=endpoint, password=login.password, user=login.user)
        self.load.run += login.user
        if login.user != APPLICATION:
            self.load.methods = (write_plainly,)

    @contextlib.contextmanager
    def _connect_to_primaries(self) -> Iterator[list[redis.Redis]]:
        with self.load.client() as client:
            is_sharded = isinstance(self.load, ShardedLoad)
            yield [client.get_redis_connection(each) for each in client.get_primaries()] if is_sharded else [client]

    def write_content(self) -> workload.Content:
        """Write the part of the workload that the application's permissions allow."""
        with self._connect_to_primaries() as primaries:
            content = workload.write(primaries, prefix=CONTENT_PREFIX, databases=False, functions=False)
        return content.only(f"{CONTENT_PREFIX}:")

    def compare_content(self, expected: workload.Content) -> list[str]:
        with self._connect_to_primaries() as primaries:
            actual = workload.read(primaries, functions=False).only(f"{CONTENT_PREFIX}:")
        # A key can move to another shard in several steps.
        return workload.list_differences(actual, expected, 10 * MIGRATION_DELAY_MS)

    def list_acknowledged(self) -> list[float]:
        return [write.at for write in self.load.writes[0]]

    def list_failures(self) -> list[tuple[float, str]]:
        return list(self.load.failures)

    def gaps(self) -> list[tuple[float, float]]:
        """Return (seconds, start time) of each interval without an acknowledged write."""
        return self.load.gaps()

    def find_lost(self, earlier: RedisUser) -> list[float]:
        """Read the writes of any user's workload, and return the times at which the missing ones were acknowledged."""
        return [write.at for write in self.load.missing(earlier.load.run, list(earlier.load.writes[0]), 30)]


class CitusUser:
    """The same for Citus."""

    def __init__(self, stack: Stack, login: Login, endpoint: tuple[str, int]) -> None:
        self.login = login
        options = {"host": endpoint[0], "port": endpoint[1], "dbname": login.database, "user": login.user}
        options |= {"password": login.password, "connect_timeout": TIMEOUT_SECONDS, "autocommit": True}
        options |= {"sslmode": "verify-full", "sslrootcert": stack.directory / ".cistern-pki/citus/ca.crt"}
        # PgBouncer's transaction mode cannot keep prepared statements.
        self.load = SqlLoad(options | {"prepare_threshold": None}, writers=1, rate=WRITES_PER_SECOND)
        self.load.first = time.time_ns() // 1000 * 1000

    def list_acknowledged(self) -> list[float]:
        return list(self.load.acknowledged.values())

    def list_failures(self) -> list[tuple[float, str]]:
        return [(self.load.began + offset, text) for offset, text in self.load.errors]

    def gaps(self) -> list[tuple[float, float]]:
        return compute_gaps(self.list_acknowledged(), self.load.began, self.load.ended)

    def find_lost(self, earlier: CitusUser) -> list[float]:
        written = dict(earlier.load.acknowledged)
        with psycopg.connect(**self.load.connection_options) as connection:
            query = "SELECT message_id FROM messages WHERE message_id BETWEEN %s AND %s"
            found = {row[0] for row in connection.execute(query, (min(written, default=0), max(written, default=0)))}
        return [at for number, at in written.items() if number not in found]


User = RedisUser | CitusUser


@contextlib.contextmanager
def connect(stack: Stack, login: Login) -> Iterator[User]:
    """Yield a user whose workload has not started."""
    with reach(stack, login) as endpoint:
        yield (CitusUser if stack.name == "citus" else RedisUser)(stack, login, endpoint)


def create_table(stack: Stack) -> None:
    """Create the table of the Citus workload, as the application's migration would."""
    with connect(stack, list_logins(stack)[0]) as user, psycopg.connect(**user.load.connection_options) as connection:
        key = "conversation_id bigint, message_id bigint, PRIMARY KEY (conversation_id, message_id)"
        connection.execute(f"CREATE TABLE IF NOT EXISTS messages (sender_id bigint, body text, {key})")
        if not connection.execute("SELECT FROM pg_dist_partition").rowcount:
            connection.execute("SELECT create_distributed_table('messages', 'conversation_id', shard_count => 4)")
        connection.execute("CREATE TABLE IF NOT EXISTS countries (code text PRIMARY KEY)")


def is_writing(user: User, since: float) -> bool:
    """Whether the latest attempts all succeeded, after the monotonic time `since`."""
    since = max([since, *(at for at, _ in user.list_failures()[-1:])])
    return sum(at > since for at in user.list_acknowledged()[-STEADY_WRITES:]) == STEADY_WRITES


def count_longest_outage(user: User) -> int:
    """Return the largest number of attempts that failed in a row."""
    times = user.list_acknowledged()
    return max(collections.Counter(bisect.bisect(times, at) for at, _ in user.list_failures()).values(), default=0)
