"""Invalid requests get the correct HTTP status, and responses leak no information."""

import asyncio

import httpx
import pytest
from simulated_users import User, create_client


@pytest.fixture(scope="module")
def users(url):
    """Create three users and two messages. Return (IDs for path templates, the first user's headers)."""

    async def main():
        async with create_client(url) as client:
            me, one, other = [await User.register(client) for _each in range(3)]
            theirs = await one.request(
                "POST", f"{one.conversation_path(other)}/messages", json={"body": "a secret of two"}
            )
            mine = await me.request("POST", f"{me.conversation_path(one)}/messages", json={"body": "mine"})
            names = {"me": me.id, "one": one.id, "other": other.id}
            return {**names, "theirs": theirs["message_id"], "mine": mine["message_id"]}, me.headers

    return asyncio.run(main())


MINE = "/conversations/{me}/{one}/messages"
HUGE = 2**63


@pytest.mark.parametrize(
    ("method", "path", "options", "status"),
    [
        ("GET", "/conversations/{one}/{other}/messages", {}, 403),
        ("POST", "/conversations/{one}/{other}/messages", {"json": {"body": "x"}}, 403),
        ("DELETE", "/conversations/{one}/{other}/messages/{theirs}", {}, 403),
        ("POST", "/conversations/{one}/{other}/read", {}, 403),
        # The status is the same if the conversation does not exist.
        ("GET", f"/conversations/{HUGE - 1}/{HUGE - 2}/messages", {}, 403),
        ("PATCH", MINE + "/{theirs}", {"json": {"body": "x"}}, 404),
        ("DELETE", MINE + "/{theirs}", {}, 404),
        ("POST", f"/conversations/{{me}}/{HUGE - 1}/messages", {"json": {"body": "x"}}, 404),
        ("GET", f"/users/{HUGE - 1}", {}, 404),
        ("GET", "/users", {"params": {"username": "nobody-of-this-name"}}, 404),
        ("GET", f"/users/{HUGE}", {}, 422),
        ("GET", "/users/-1", {}, 422),
        ("GET", "/users/1;DROP TABLE users", {}, 422),
        ("GET", "/users", {"params": {"username": "a:b"}}, 422),
        ("GET", "/conversations/{me}/{me}/messages", {}, 422),
        ("GET", MINE, {"params": {"limit": 10**6}}, 422),
        ("GET", MINE, {"params": {"offset": -1}}, 422),
        ("POST", MINE, {"content": '{"body": '}, 422),
        ("POST", MINE, {"content": b"\xff\xfe"}, 422),
        ("POST", MINE, {"json": {"body": "x" * 4001}}, 422),
        ("POST", MINE, {"json": {"body": ""}}, 422),
        ("POST", MINE, {"json": {"body": "a\x00b"}}, 422),
        ("POST", MINE, {"content": rb'{"body": "\ud800"}'}, 422),
        ("POST", MINE, {"json": ["x"]}, 422),
        ("POST", MINE, {"json": {"body": "x" * 100_000}}, 413),
        ("POST", "/users", {"json": {"username": "a b", "email": "a@b"}}, 422),
        ("GET", "/unread-count", {"headers": {"Authorization": "Bearer 1.0"}}, 401),
        ("GET", "/unread-count", {"headers": {"Authorization": "Bearer ü".encode()}}, 401),
        ("GET", "/unread-count", {"headers": {"Authorization": "Basic x"}}, 401),
    ],
)
def test_api_rejects_invalid_request_without_leaking_details(method, path, options, status, url, users):
    names, headers = users
    headers = {**headers, **options.pop("headers", {})}
    answer = httpx.request(method, url + path.format(**names), headers=headers, verify=False, **options)
    assert answer.status_code == status, answer.text
    assert len(answer.text) < 400 and "secret" not in answer.text and "Traceback" not in answer.text


def test_concurrent_registrations_create_one_user(url):
    async def main():
        async with create_client(url) as client:
            person = {"username": "one-of-many", "email": "many@example.org"}
            # A cached "not found" must be invalidated by the registration.
            user = await User.register(client)
            paths = [("/users", {"username": "one-of-many"}), (f"/users/{user.id + 1}", {})]
            for path, params in paths:
                assert (await client.get(path, params=params, headers=user.headers)).status_code == 404
            answers = await asyncio.gather(*[client.post("/users", json=person) for _each in range(8)])
            assert sorted(answer.status_code for answer in answers) == [201] + [409] * 7
            assert await user.request("GET", "/users", params=paths[0][1])

    asyncio.run(main())


def test_responses_and_log_contain_no_secrets(url, env, directory):

    async def main():
        async with create_client(url) as client:
            return "".join([(await client.get(path)).text for path in ("/health", "/cache/stats", "/openapi.json")])

    found = asyncio.run(main()) + (directory / "application/log").read_text()
    assert "ok" in found and not [word for word in ("$ecret", "ecret%3A", "sixteen letters") if word in found]
