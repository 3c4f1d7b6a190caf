"""Insert rows through SQLAlchemy's asynchronous connection pool."""

import asyncio
import os

from progress import NAME, record, repeat
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine


async def request(began):
    async with engine.begin() as connection:
        await connection.execute(text("INSERT INTO visits VALUES (:name)"), {"name": NAME})
    record(began)


engine = create_async_engine(os.environ["SQLALCHEMY_URL"])
loop = asyncio.new_event_loop()
repeat(lambda began: loop.run_until_complete(request(began)))
