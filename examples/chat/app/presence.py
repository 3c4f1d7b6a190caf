"""Online status. It is stored only in Redis, so it is unknown (None) while the cache is unavailable."""

from contextlib import suppress

from app.server import CacheUnavailable


class Presence:
    """Keeps an expiring key for each online user, and a set of the users who may be online."""

    def __init__(self, server):
        self._server, self._policy = server, server.policy

    async def set(self, user, online):
        with suppress(CacheUnavailable, KeyError):  # KeyError: the families were removed from the inventory
            key, set_key = self._policy.key("user_online", {"user_id": user}), self._policy.key("online_users", {})
            ttl_ms = self._policy.ttl_ms("user_online")
            mark_online = ("SET", key, "1", "PX", ttl_ms), ("SADD", set_key, user), ("PEXPIRE", set_key, ttl_ms)
            await self._server.send(*(mark_online if online else [("UNLINK", key), ("SREM", set_key, user)]))

    async def online(self, users=None):
        """Return the IDs of the online users among `users` (default: all users), or None if that is unknown."""
        with suppress(CacheUnavailable, KeyError):
            if users is None:
                [members] = await self._server.send(("SMEMBERS", self._policy.key("online_users", {})))
                users = [int(member) for member in members]
            keys = [self._policy.key("user_online", {"user_id": user}) for user in users]
            return [user for user, is_online in zip(users, await self._server.values(keys)) if is_online]
        return None
