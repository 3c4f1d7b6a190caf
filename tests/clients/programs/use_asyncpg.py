"""Insert rows through asyncpg's connection pool."""

import asyncio
import os

import asyncpg
from progress import NAME, record, repeat


async def request(began):
    await pool.execute("INSERT INTO visits VALUES ($1)", NAME)
    record(began)


loop = asyncio.new_event_loop()
asyncio.set_event_loop(loop)
pool = loop.run_until_complete(asyncpg.create_pool(os.environ["ASYNCPG_URL"]))
repeat(lambda began: loop.run_until_complete(request(began)))
