"""SQL queries for the tables in inventories/lab/chat.sql, on Citus or plain PostgreSQL.

`unread_counters` also serves as the list of a user's conversations. Queries filter by the table's distribution column.
"""

import json
from contextlib import asynccontextmanager
from datetime import datetime
from itertools import product

from psycopg import AsyncConnection
from psycopg.conninfo import conninfo_to_dict
from psycopg.rows import dict_row
from psycopg_pool import AsyncConnectionPool

CONNECT_TIMEOUT = 8  # seconds that a request waits for a connection
RECONNECT_TIMEOUT = 4  # seconds until the pool abandons its exponential backoff; the next request starts again
KEEPALIVE = {"connect_timeout": CONNECT_TIMEOUT, "keepalives_idle": 5, "keepalives_interval": 2, "keepalives_count": 3}
COUNTER = "WHERE user_id = %s AND conversation_id = %s"
SENDER_MESSAGE = "conversation_id = %s AND sender_id = %s AND message_id"


async def _configure_session(connection):
    """Apply the session's settings with SET, because PgBouncer rejects them as startup options."""
    await connection.execute("SET statement_timeout = '5s'; SET timezone = 'UTC'")
    await connection.commit()


class Database:
    def __init__(self, url):
        self.url = url
        # With high availability, the URL has shorter timeouts, which apply to each of its hosts.
        self.timeouts = {name: value for name, value in KEEPALIVE.items() if name not in conninfo_to_dict(url)}
        # Check connections on checkout, to replace those closed by a server restart.
        self.pool = AsyncConnectionPool(
            url,
            kwargs={"row_factory": dict_row, **self.timeouts},
            configure=_configure_session,
            check=AsyncConnectionPool.check_connection,
            max_size=10,
            timeout=CONNECT_TIMEOUT,
            reconnect_timeout=RECONNECT_TIMEOUT,
            open=False,
        )

    @asynccontextmanager
    async def _transaction(self):
        """Open a transaction, and yield a function that runs a query and returns JSON-compatible rows."""
        async with self.pool.connection() as connection, connection.cursor() as cursor:

            async def rows(query, *values):
                await cursor.execute(query, values)
                found = await cursor.fetchall() if cursor.description else []
                return json.loads(json.dumps(found, default=datetime.isoformat))

            yield rows

    async def notify(self, payload):
        async with self._transaction() as rows:
            await rows("SELECT pg_notify('chat', %s)", json.dumps(payload))

    async def notifications(self):
        """Yield ("", {}, False) once listening, then each payload sent by `notify`, until the connection fails."""
        async with await AsyncConnection.connect(self.url, autocommit=True, **self.timeouts) as connection:
            await connection.execute("LISTEN chat")
            await self.pool.check()  # after a reconnect, pooled connections are probably broken too
            yield "", {}, False
            async for notification in connection.notifies():
                yield json.loads(notification.payload)

    async def users(self, column, values):
        """Look up users by user_id or username. The result has None for each unknown user."""
        async with self._transaction() as rows:
            found = {user[column]: user for user in await rows(f"SELECT * FROM users WHERE {column} = ANY(%s)", values)}
            return [found.get(value) for value in values]

    async def register(self, username, email):
        """Create and return a user. Return None if the name or email address is taken."""
        async with self._transaction() as rows:
            # Citus allows unique constraints only with the distribution column, so serialize with advisory locks.
            for text in sorted((username, email)):
                await rows("SELECT pg_advisory_xact_lock(hashtextextended(%s, 0))", text)
            if await rows("SELECT user_id FROM users WHERE username = %s OR email = %s", username, email):
                return None
            return (await rows("INSERT INTO users (username, email) VALUES (%s, %s) RETURNING *", username, email))[0]

    async def partners(self, user):
        """Return the IDs of a user's conversation partners, newest conversation first."""
        async with self._transaction() as rows:
            return [row["user_id"] for row in await _list_partners(rows, user)]

    async def unread(self, user):
        """Return {partner ID: unread count}. The IDs are strings, as JSON requires."""
        async with self._transaction() as rows:
            counters = await rows("SELECT * FROM unread_counters WHERE user_id = %s AND unread > 0", user)
            members = {row["conversation_id"]: str(row["user_id"]) for row in await _list_partners(rows, user)}
            return {members[row["conversation_id"]]: row["unread"] for row in counters}

    async def mark_read(self, user, other):
        async with self._transaction() as rows:
            await rows(
                f"UPDATE unread_counters SET unread = 0 {COUNTER}", user, await _find_conversation(rows, user, other)
            )

    async def messages(self, user, other, limit, offset):
        """Return the messages between two users, newest first."""
        async with self._transaction() as rows:
            page = "SELECT * FROM messages WHERE conversation_id = %s ORDER BY message_id DESC LIMIT %s OFFSET %s"
            return await rows(page, await _find_conversation(rows, user, other), limit, offset)

    async def send(self, sender, receiver, body):
        async with self._transaction() as rows:
            conversation = await _find_conversation(rows, sender, receiver) or await _create_conversation(
                rows, sender, receiver
            )
            # Lock the counter first, as `delete` does, so that the two are serialized.
            await rows(f"UPDATE unread_counters SET unread = unread + 1 {COUNTER}", receiver, conversation)
            insert = "INSERT INTO messages (conversation_id, sender_id, body) VALUES (%s, %s, %s) RETURNING *"
            return (await rows(insert, conversation, sender, body))[0]

    async def edit(self, sender, receiver, message, body):
        """Update and return a message. Return None if the sender has no such message."""
        async with self._transaction() as rows:
            parameters = (await _find_conversation(rows, sender, receiver), sender, message)
            found = await rows(
                f"UPDATE messages SET body = %s WHERE {SENDER_MESSAGE} = %s RETURNING *", body, *parameters
            )
            return found[0] if found else None

    async def delete(self, sender, receiver, message):
        """Delete a message, and return whether it existed. Decrement the unread count if it was unread."""
        async with self._transaction() as rows:
            conversation = await _find_conversation(rows, sender, receiver)
            await rows(f"SELECT unread FROM unread_counters {COUNTER} FOR UPDATE", receiver, conversation)
            parameters = (conversation, sender, message)
            deleted = await rows(f"DELETE FROM messages WHERE {SENDER_MESSAGE} = %s RETURNING message_id", *parameters)
            if deleted:
                [newer] = await rows(f"SELECT count(*) FROM messages WHERE {SENDER_MESSAGE} > %s", *parameters)
                decrement = f"UPDATE unread_counters SET unread = unread - 1 {COUNTER} AND unread > %s"
                await rows(decrement, receiver, conversation, newer["count"])
            return bool(deleted)


async def _list_conversations(rows, user):
    return [row["conversation_id"] for row in await rows("SELECT * FROM unread_counters WHERE user_id = %s", user)]


async def _list_partners(rows, user):
    """Return the other member of each conversation of a user."""
    others = "SELECT * FROM conversation_members WHERE conversation_id = ANY(%s) AND user_id <> %s"
    return await rows(f"{others} ORDER BY conversation_id DESC", await _list_conversations(rows, user), user)


async def _find_conversation(rows, user, other):
    """Return the ID of the conversation between two users, or None."""
    both = set(await _list_conversations(rows, user)) & set(await _list_conversations(rows, other))
    return min(both, default=None)


async def _create_conversation(rows, *users):
    """Create a conversation and return its ID. The lock handles two users who write to each other at once."""
    await rows("SELECT pg_advisory_xact_lock(%s, %s)", *sorted(user % 2**31 for user in users))
    conversation = await _find_conversation(rows, *users)
    if conversation is None:
        [created] = await rows("INSERT INTO conversations DEFAULT VALUES RETURNING conversation_id")
        conversation = created["conversation_id"]
        for table, user in product(("conversation_members", "unread_counters"), users):
            await rows(f"INSERT INTO {table} (conversation_id, user_id) VALUES (%s, %s)", conversation, user)
    return conversation
