"""Entry point. Run `uvicorn app.main:app` in the directory that contains `.env`."""

import asyncio
from contextlib import asynccontextmanager
from pathlib import Path

import psycopg
from fastapi import FastAPI
from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse
from fastapi.staticfiles import StaticFiles

from app.api import router
from app.cache import Cache
from app.chat import PAGES, Chat
from app.database import Database
from app.live import Live
from app.policy import Policy
from app.presence import Presence
from app.server import PROBE_SECONDS, CacheServer, log
from app.settings import Settings


@asynccontextmanager
async def lifespan(app):
    settings = Settings()
    server = CacheServer(settings, Policy(settings.cache_policy, PAGES))
    cache, database = Cache(server), Database(settings.database_url.get_secret_value())
    app.state.session_key = settings.session_key.get_secret_value()
    app.state.chat = chat = Chat(cache, database, Presence(server), Live(database, server, cache.stats))
    await database.pool.open()
    await server.probe()
    steps = [
        (server.probe, server.next_probe_delay),
        (chat.live.listen, lambda: PROBE_SECONDS),
        (chat.warm, lambda: min(server.policy.ttls) / 2),
    ]
    tasks = [asyncio.create_task(_repeat_forever(*step)) for step in steps]
    yield
    for task in tasks:
        task.cancel()
    await database.pool.close()


async def _repeat_forever(step, pause):
    while True:
        try:
            await step()
        except Exception as error:  # retry in the next iteration
            log.warning("%s: %s", step.__qualname__, type(error).__name__)
        await asyncio.sleep(pause())


app = FastAPI(title="Chat", lifespan=lifespan, max_body_size=64 * 1024)
app.include_router(router)
app.mount("/", StaticFiles(directory=Path(__file__).with_name("page"), html=True))


@app.exception_handler(psycopg.OperationalError)
async def _handle_database_error(_request, _error):
    return JSONResponse({"detail": "The database is unavailable. Try again."}, 503, {"Retry-After": "1"})


@app.exception_handler(RequestValidationError)
async def _handle_invalid_request(_request, error):
    """Report the location and cause of each error. The input is omitted because it may not be valid text."""
    return JSONResponse({"detail": [{"loc": each["loc"], "msg": each["msg"]} for each in error.errors()]}, 422)
