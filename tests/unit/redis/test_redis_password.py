"""Two passwords at once: whom a server lets in by both, who is waited for, and for how long."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.acl_file import digest
from ansible_collections.cistern.core.plugins.modules import redis_password
from messages import Message

OLD, NEW, OTHER = map(digest, ("the old one", "the new one", "another one"))
CHAT = {"name": "chat", "rules": "+get", "path": "", "digests": [NEW]}
PROGRAM = {"name": "cistern-exporter", "rules": "+info", "path": "/nowhere", "digests": []}
CLIENT = "id={id} addr=10.0.0.9:{id} name={name} age={age} flags=N cmd=get user={user}"


class Server:
    """Knows users by their digests, and clients; its clock is that of the test."""

    def __init__(self, clients=(), **users):
        self.users, self.clients, self.settings = users, clients, {"masterauth": "the old one", "aclfile": ""}

    def execute_command(self, *words):
        if words == ("ACL", "LIST"):
            return [f"user {name} on {' '.join('#' + each for each in has)} +@all" for name, has in self.users.items()]
        if words[:2] == ("ACL", "SETUSER"):
            self.users[words[2]] = [*self.users.get(words[2], []), *(each[1:] for each in words[3:] if each[0] == "#")]
        if words[:2] == ("CONFIG", "GET"):
            return [words[2], self.settings[words[2]]]
        if words[:2] == ("CONFIG", "SET"):
            self.settings[words[2]] = words[3]
        return {("CLIENT", "ID"): 1, ("CLIENT", "LIST"): "\n".join(self.clients)}.get(words)


def params(**more):
    first = {"password": "the new one", "link_password": None, "default_user": True, "users": [CHAT, PROGRAM]}
    return {**first, "phase": "accept", "known": 0, "seconds": 60, "restarted": False, **more}


def test_each_user_of_the_inventory_comes_in_by_both_and_nothing_is_left():
    server = Server(default=[OLD], chat=[OTHER], theirs=[OTHER], **{"cistern-exporter": [OTHER]})
    steps = redis_password.plan(server, params())
    assert list(map(redis_password.describe, steps)) == [
        Message("ACL_ADD_PASSWORD", "default"),
        Message("ACL_ADD_PASSWORD", "chat"),
    ]
    redis_password.take(server, steps)
    # a primary that has failed to accept it would refuse its replicas
    assert server.settings["masterauth"] == "the old one"
    steps = redis_password.plan(server, params(phase="use"))
    assert list(map(redis_password.describe, steps)) == [Message("REDIS_SET_REPLICATION_PASSWORD")]
    redis_password.take(server, steps)
    assert redis_password.plan(server, params(phase="use")) == []
    assert server.users == {"default": [OLD, NEW], "chat": [OTHER, NEW], "theirs": [OTHER], "cistern-exporter": [OTHER]}
    assert redis_password.plan(server, params()) == []
    assert redis_password.former(server, params()) == ["default", "chat"]


def test_a_user_that_is_missing_is_made_and_one_without_a_password_keeps_its_own():
    by_certificate = {**CHAT, "name": "feed", "digests": []}
    server = Server(default=[NEW], feed=[OLD])
    server.settings["masterauth"] = "of the links"
    asked = params(users=[CHAT, by_certificate], link_password="of the links")
    assert redis_password.plan(server, {**asked, "phase": "use"}) == []
    assert [(redis_password.describe(step), step["command"]) for step in redis_password.plan(server, asked)] == [
        (Message("ACL_CREATE_USER", "chat"), ["ACL", "SETUSER", "chat", "on", f"#{NEW}", "+get"])
    ]
    assert redis_password.former(server, asked) == ["feed"]


def test_where_default_is_off_its_password_is_nobodys():
    server = Server(default=[OLD], chat=[OLD, NEW])
    assert redis_password.former(server, params(default_user=False)) == ["chat"]


def test_it_comes_in_at_each_port_by_each_password_that_the_instance_may_have(monkeypatch):
    tried = []
    monkeypatch.setattr(redis_password.redis_server, "connect", lambda *where: tried.append(where))
    text = "port 0\ntls-port 7379\nrequirepass former\nmasterauth links\n"
    redis_password.connect({"addresses": ["10.0.0.1", "10.0.0.2"], "port": 6379, "password": "new"}, text)
    assert tried == [(["10.0.0.1"], [7379, 6379], ["new", "former", "links"])]


class Ended(Exception):
    """What exit_json of a module does."""


@pytest.mark.parametrize(
    "clients, restarted, seconds, left",
    [
        # one that connects for each request is not seen, and has the old one until it reads its .env
        ([], False, 61, 0),
        ([], True, 0, 0),
        ([{"age": 500}], True, 61, 1),
        ([{"age": 5}], True, 0, 0),
        ([{"age": 500, "user": "theirs"}, {"age": 500, "name": "sentinel-1-cmd"}], True, 0, 0),
        ([{"age": 500}], False, 61, 1),
    ],
)
def test_the_time_ends_early_only_where_every_application_was_restarted(monkeypatch, clients, restarted, seconds, left):
    lines = [CLIENT.format(**{"id": 7 + n, "name": "", "user": "chat", **each}) for n, each in enumerate(clients)]
    server, clock, ended = Server(lines, default=[NEW], chat=[OLD, NEW]), [0], {}
    times = types.SimpleNamespace(
        monotonic=lambda: clock[0], sleep=lambda spent: clock.__setitem__(0, clock[0] + spent)
    )
    monkeypatch.setattr(redis_password, "time", times)

    def exit_json(**found):
        ended.update(found)
        raise Ended

    asked = params(restarted=restarted, known=10)
    with pytest.raises(Ended):
        redis_password.wait(types.SimpleNamespace(params=asked, check_mode=False, exit_json=exit_json), server)
    assert (clock[0], len(ended["left"])) == (seconds, left)
