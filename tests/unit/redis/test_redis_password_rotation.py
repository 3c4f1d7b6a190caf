"""Password rotation: accepting the old and new passwords together, and waiting for clients to switch."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.acl import hash_password
from ansible_collections.cistern.core.plugins.modules import redis_password
from messages import Message

OLD, NEW, OTHER = map(hash_password, ("the old one", "the new one", "another one"))
CHAT = {"name": "chat", "rules": "+get", "path": "", "digests": [NEW]}
EXPORTER = {"name": "cistern-exporter", "rules": "+info", "path": "/nowhere", "digests": []}
CLIENT = "id={id} addr=10.0.0.9:{id} name={name} age={age} flags=N cmd=get user={user}"


class Server:
    """A fake server with users (as password digests) and connected clients."""

    def __init__(self, clients=(), **users):
        self.users, self.clients, self.settings = users, clients, {"masterauth": "the old one", "aclfile": ""}

    def execute_command(self, *words):
        if words == ("ACL", "LIST"):
            return [
                f"user {name} on {' '.join('#' + each for each in digests)} +@all"
                for name, digests in self.users.items()
            ]
        if words[:2] == ("ACL", "SETUSER"):
            self.users[words[2]] = [*self.users.get(words[2], []), *(each[1:] for each in words[3:] if each[0] == "#")]
        if words[:2] == ("CONFIG", "GET"):
            return [words[2], self.settings[words[2]]]
        if words[:2] == ("CONFIG", "SET"):
            self.settings[words[2]] = words[3]
        return {("CLIENT", "ID"): 1, ("CLIENT", "LIST"): "\n".join(self.clients)}.get(words)


def params(**more):
    first = {"password": "the new one", "link_password": None, "default_user": True, "users": [CHAT, EXPORTER]}
    return {**first, "phase": "accept", "elapsed_seconds": 0, "grace_seconds": 60, "restarted": False, **more}


def test_rotation_adds_the_new_password_to_managed_users_and_is_idempotent():
    server = Server(default=[OLD], chat=[OTHER], theirs=[OTHER], **{"cistern-exporter": [OTHER]})
    steps = redis_password.plan_password_rotation_steps(server, params())
    assert list(map(redis_password.describe_rotation_step, steps)) == [
        Message("ACL_ADD_PASSWORD", "default"),
        Message("ACL_ADD_PASSWORD", "chat"),
    ]
    redis_password.apply_rotation_steps(server, steps)
    # masterauth changes later: a primary that failed to add the new password would reject its replicas.
    assert server.settings["masterauth"] == "the old one"
    steps = redis_password.plan_password_rotation_steps(server, params(phase="use"))
    assert list(map(redis_password.describe_rotation_step, steps)) == [Message("REDIS_SET_REPLICATION_PASSWORD")]
    redis_password.apply_rotation_steps(server, steps)
    assert redis_password.plan_password_rotation_steps(server, params(phase="use")) == []
    assert server.users == {"default": [OLD, NEW], "chat": [OTHER, NEW], "theirs": [OTHER], "cistern-exporter": [OTHER]}
    assert redis_password.plan_password_rotation_steps(server, params()) == []
    assert redis_password.list_users_with_old_passwords(server, params()) == ["default", "chat"]


def test_password_rotation_creates_missing_acl_users_and_keeps_certificate_users_passwordless():
    by_certificate = {**CHAT, "name": "feed", "digests": []}
    server = Server(default=[NEW], feed=[OLD])
    server.settings["masterauth"] = "of the links"
    module_params = params(users=[CHAT, by_certificate], link_password="of the links")
    assert redis_password.plan_password_rotation_steps(server, {**module_params, "phase": "use"}) == []
    assert [
        (redis_password.describe_rotation_step(step), step["command"])
        for step in redis_password.plan_password_rotation_steps(server, module_params)
    ] == [(Message("ACL_CREATE_USER", "chat"), ["ACL", "SETUSER", "chat", "on", f"#{NEW}", "+get"])]
    assert redis_password.list_users_with_old_passwords(server, module_params) == ["feed"]


def test_password_rotation_ignores_the_old_password_of_a_disabled_default_user():
    server = Server(default=[OLD], chat=[OLD, NEW])
    assert redis_password.list_users_with_old_passwords(server, params(default_user=False)) == ["chat"]


def test_password_rotation_tries_old_and_new_passwords_on_the_tls_and_plaintext_ports(monkeypatch):
    tried = []
    monkeypatch.setattr(redis_password.redis_server, "connect_to_server", lambda *where: tried.append(where))
    text = "port 0\ntls-port 7379\nrequirepass former\nmasterauth links\n"
    redis_password.connect_with_old_or_new_password(
        {"addresses": ["10.0.0.1", "10.0.0.2"], "port": 6379, "password": "new"}, text
    )
    assert tried == [(["10.0.0.1"], [7379, 6379], ["new", "former", "links"])]


class ModuleExit(Exception):
    """Raised by the fake exit_json."""


@pytest.mark.parametrize(
    "clients, restarted, seconds, left",
    [
        # A client that connects per request is not listed, and uses the old password until it reloads its .env.
        ([], False, 61, 0),
        ([], True, 0, 0),
        ([{"age": 500}], True, 61, 1),
        ([{"age": 5}], True, 0, 0),
        ([{"age": 500, "user": "theirs"}, {"age": 500, "name": "sentinel-1-cmd"}], True, 0, 0),
        ([{"age": 500}], False, 61, 1),
    ],
)
def test_old_password_is_revoked_early_only_if_all_applications_were_restarted(
    monkeypatch, clients, restarted, seconds, left
):
    lines = [CLIENT.format(**{"id": 7 + n, "name": "", "user": "chat", **each}) for n, each in enumerate(clients)]
    server, clock, result = Server(lines, default=[NEW], chat=[OLD, NEW]), [0], {}
    times = types.SimpleNamespace(
        monotonic=lambda: clock[0], sleep=lambda spent: clock.__setitem__(0, clock[0] + spent)
    )
    monkeypatch.setattr(redis_password, "time", times)

    def exit_json(**found):
        result.update(found)
        raise ModuleExit

    module_params = params(restarted=restarted, elapsed_seconds=10)
    with pytest.raises(ModuleExit):
        redis_password.wait_for_old_connections_to_close(
            types.SimpleNamespace(params=module_params, check_mode=False, exit_json=exit_json), server
        )
    assert (clock[0], len(result["old_connections"])) == (seconds, left)
