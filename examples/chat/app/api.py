"""HTTP endpoints. The parameter types validate input; `Me` authenticates and `Other` authorizes."""

from asyncio import gather
from typing import Annotated

import psycopg
from fastapi import APIRouter, Body, Depends, HTTPException, Path, Query, Request, Response
from fastapi.responses import StreamingResponse
from pydantic import StringConstraints

from app.chat import Chat
from app.request import Me, create_token, track_response

MAX_BIGINT = 2**63 - 1
Id = Annotated[int, Path(ge=1, le=MAX_BIGINT)]
Limit, Offset = Annotated[int, Query(ge=1, le=100)], Annotated[int, Query(ge=0, le=MAX_BIGINT)]
# User names and email addresses are part of cache keys, so they must not contain the separator ":".
Name = Annotated[str, StringConstraints(pattern=r"^[\w.-]{2,32}$")]
Email = Annotated[str, StringConstraints(pattern=r"^[^\s:@\x00]+@[^\s:@\x00]+$", max_length=254), Body()]
Text = Annotated[str, StringConstraints(pattern=r"^[^\x00]+$", max_length=4000), Body(embed=True)]
MESSAGES = "/conversations/{user1}/{user2}/messages"
router = APIRouter(dependencies=[Depends(track_response)])


def _get_chat(request: Request):
    return request.app.state.chat


def _authorize_partner(user1: Id, user2: Id, me: Me):
    """Return the other member of the conversation. Respond 403 to non-members, even if it does not exist."""
    if me not in (user1, user2):
        raise HTTPException(403, "You are not a member of this conversation.")
    if user1 == user2:
        raise HTTPException(422, "A conversation needs two different users.")
    return user2 if me == user1 else user1


ChatService = Annotated[Chat, Depends(_get_chat)]
Other = Annotated[int, Depends(_authorize_partner)]


@router.post("/users", status_code=201)
async def register(username: Annotated[Name, Body()], email: Email, chat: ChatService, request: Request):
    user = await chat.register(username, email)
    if user is None:
        raise HTTPException(409, "This user name or email address is already registered.")
    return {**user, "token": create_token(request.app.state.session_key, user["user_id"])}


@router.get("/users")
async def find_user(username: Name, chat: ChatService, _me: Me):
    return _select_public_fields((await chat.users("username", [username]))[0])


@router.get("/users/{user_id}")
async def user(user_id: Id, chat: ChatService, _me: Me):
    return _select_public_fields((await chat.users("user_id", [user_id]))[0])


@router.put("/presence", status_code=204)
async def presence(online: Annotated[bool, Body(embed=True)], chat: ChatService, me: Me):
    await chat.presence.set(me, online)


@router.get("/conversations")
async def conversations(chat: ChatService, me: Me) -> list[dict]:
    """List the caller's conversations, newest first. `online` is null while the cache is unavailable."""
    partners, unread = await gather(chat.partners(me), chat.unread(me))
    users, online = await gather(chat.users("user_id", partners), chat.presence.online(partners))
    states = [(unread.get(str(each), 0), None if online is None else each in online) for each in partners]
    return [
        {**_select_public_fields(user), "unread": count, "online": is_online}
        for user, (count, is_online) in zip(users, states)
        if user
    ]


@router.get("/unread-count")
async def unread_count(chat: ChatService, me: Me):
    return {"unread": sum((await chat.unread(me)).values())}


@router.get(MESSAGES)
async def messages(chat: ChatService, me: Me, other: Other, limit: Limit = 20, offset: Offset = 0) -> list[dict]:
    return await chat.messages(me, other, limit=limit, offset=offset)


@router.post(MESSAGES, status_code=201)
async def send(body: Text, chat: ChatService, me: Me, other: Other):
    _require_found((await chat.users("user_id", [other]))[0], "User not found.")
    return await chat.write("message_sent", me, other, chat.database.send(me, other, body))


@router.patch(MESSAGES + "/{message_id}")
async def edit(message_id: Id, body: Text, chat: ChatService, me: Me, other: Other):
    change = chat.database.edit(me, other, message_id, body)
    edited = await chat.write("message_updated", me, other, change, message_id=message_id)
    return _require_found(edited, "Message not found.")


@router.delete(MESSAGES + "/{message_id}", status_code=204)
async def delete(message_id: Id, chat: ChatService, me: Me, other: Other):
    change = chat.database.delete(me, other, message_id)
    _require_found(await chat.write("message_deleted", me, other, change, message_id=message_id), "Message not found.")


@router.post("/conversations/{user1}/{user2}/read", status_code=204)
async def mark_read(chat: ChatService, me: Me, other: Other):
    await chat.write("messages_read", other, me, chat.database.mark_read(me, other), user_id=me)


@router.get("/health")
async def health(chat: ChatService, response: Response):
    """Respond 200 while the database is reachable. Without the cache, the status is `degraded`."""
    reason = chat.cache.server.unavailable_reason
    state = {"status": "degraded" if reason else "ok", "database": "ok", "cache": reason or "ok"}
    try:
        await chat.database.users("user_id", [])
    except psycopg.OperationalError:
        response.status_code = 503
        state |= {"status": "down", "database": "unreachable"}
    return state


@router.get("/cache/stats")
async def cache_stats(chat: ChatService):
    return chat.cache.stats()


@router.get("/stream")
async def stream(chat: ChatService, me: Me):
    """Stream Server-Sent Events: `changed` when the caller's data changes, and cache statistics every second."""
    return StreamingResponse(chat.live.events(me), 200, {"Cache-Control": "no-store"}, "text/event-stream")


def _require_found(value, message):
    if not value:
        raise HTTPException(404, message)
    return value


def _select_public_fields(user):
    """Return the fields of a user that other users may see."""
    _require_found(user, "User not found.")
    return {"user_id": user["user_id"], "username": user["username"]}
