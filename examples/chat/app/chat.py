"""Application logic. Reads go through the cache, and each write names the event that invalidates its keys."""

# Only these pages of a conversation are cached. Other offsets and page sizes go to the database.
PAGES = [{"limit": 20, "offset": offset} for offset in (0, 20, 40)]


class Chat:
    def __init__(self, cache, database, presence, live):
        self.cache, self.database, self.presence, self.live = cache, database, presence, live

    async def users(self, column, values):
        """Look up users by `user_id` or `username`. The result has None for each unknown user."""
        family = {"user_id": "user_profile", "username": "user_username"}[column]

        async def load(rows):
            return await self.database.users(column, [row[column] for row in rows])

        return await self.cache.get_many(family, [{column: value} for value in values], load)

    async def partners(self, user):
        return await self.cache.get("conversation_partners", lambda: self.database.partners(user), user_id=user)

    async def unread(self, user):
        return await self.cache.get("unread_count", lambda: self.database.unread(user), user_id=user)

    async def messages(self, user, other, **page):
        """Return a page of a conversation. Both members share one key; the rules invalidate either order of IDs."""
        if page not in PAGES:
            return await self.database.messages(user, other, **page)
        names = {**page, "user1": min(user, other), "user2": max(user, other)}
        return await self.cache.get("conversation", lambda: self.database.messages(user, other, **page), **names)

    async def register(self, username, email):
        async with self.cache.change("user_updated", username=username, email=email) as event:
            user = await self.database.register(username, email)
            event |= {"user_id": user["user_id"]} if user else {}
        await self.live.announce("user_updated", event)
        return user

    async def write(self, event, sender, receiver, change, **values):
        """Await a write, invalidate its keys, and only then notify clients, so that they read the new data."""
        async with self.cache.change(event, user1=sender, user2=receiver, **values) as values:
            changed = await change
        await self.live.announce(event, values)
        return changed

    async def warm(self):
        """Preload the data that online users will request next. Cached values are kept."""
        for user in (await self.presence.online() or [])[:500]:
            await self.unread(user)
            partners = await self.partners(user)
            await self.users("user_id", [user, *partners])
