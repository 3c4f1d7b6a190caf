"""Password rotation: accepting the old and new passwords together, and waiting for clients to switch."""

import dataclasses
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.redis import login
from ansible_collections.cistern.core.plugins.module_utils.redis.acl import User, hash_password
from ansible_collections.cistern.core.plugins.module_utils.redis.rotation import apply
from ansible_collections.cistern.core.plugins.module_utils.redis.rotation.spec import RotationSpec
from messages import Message

OLD, NEW, OTHER = map(hash_password, ("the old one", "the new one", "another one"))
CHAT = User("chat", "+get", digests=[NEW])
EXPORTER = User("cistern-exporter", "+info", "/nowhere")


class Server:
    """A fake server with users (as password digests)."""

    def __init__(self, **users):
        self.users, self.settings = users, {"masterauth": "the old one", "aclfile": ""}
        self.disabled, self.commands = (), []

    def execute_command(self, *words):
        self.commands.append(words)
        if words == ("ACL", "LIST"):
            return [
                f"user {name} {'off' if name in self.disabled else 'on'} +@all"
                + "".join(f" #{each}" for each in digests)
                for name, digests in self.users.items()
            ]
        if words[:2] == ("ACL", "SETUSER"):
            self.users[words[2]] = [*self.users.get(words[2], []), *(each[1:] for each in words[3:] if each[0] == "#")]
        if words[:2] == ("CONFIG", "GET"):
            return [words[2], self.settings[words[2]]]
        if words[:2] == ("CONFIG", "SET"):
            self.settings[words[2]] = words[3]
        return None


@pytest.fixture
def rotate(tmp_path, monkeypatch):
    """Return a function that runs one phase against a fake server. `rotate.connect` has the attempts to connect."""
    conf = tmp_path / "redis.conf"
    conf.write_text(f"# {files.HEADER_MARKER}\nport 0\ntls-port 7379\nrequirepass former\nmasterauth links\n")
    spec = RotationSpec(str(conf), ["10.0.0.1", "10.0.0.2"], 6379, "the new one", True, users=[CHAT, EXPORTER])

    def run(server, **options):
        run.connect.return_value = server
        return apply.rotate(dataclasses.replace(spec, **options), False, lambda: None)

    run.connect = mock.Mock()
    monkeypatch.setattr(login, "connect_to_server", run.connect)
    monkeypatch.setattr(apply.clients, "mark_old_connections", mock.Mock())
    return run


def test_rotation_adds_the_new_password_to_managed_users_and_is_idempotent(rotate):
    server = Server(default=[OLD], chat=[OTHER], theirs=[OTHER], **{"cistern-exporter": [OTHER]})
    result = rotate(server)
    assert result.steps == [Message("ACL_ADD_PASSWORD", "default"), Message("ACL_ADD_PASSWORD", "chat")]
    # masterauth changes later: a primary that failed to add the new password would reject its replicas.
    assert server.settings["masterauth"] == "the old one" and result.phases == ["use"]
    assert rotate(server, phase="use").steps == [Message("REDIS_SET_REPLICATION_PASSWORD")]
    assert rotate(server, phase="use").steps == []
    assert server.users == {"default": [OLD, NEW], "chat": [OTHER, NEW], "theirs": [OTHER], "cistern-exporter": [OTHER]}
    result = rotate(server)
    assert (result.steps, result.phases, result.users_with_old_password) == ([], [], ["default", "chat"])


def test_password_rotation_creates_missing_acl_users_and_keeps_certificate_users_passwordless(rotate):
    server = Server(default=[NEW], feed=[OLD])
    server.settings["masterauth"] = "of the links"
    options = {"users": [CHAT, User("feed", "+get")], "link_password": "of the links"}
    assert rotate(server, phase="use", **options).steps == []
    result = rotate(server, **options)
    assert result.steps == [Message("ACL_CREATE_USER", "chat")]
    assert [words for words in server.commands if "SETUSER" in words] == [
        ("ACL", "SETUSER", "chat", "on", f"#{NEW}", "+get")
    ]
    assert result.users_with_old_password == ["feed"]


def test_password_rotation_ignores_the_old_password_of_a_disabled_default_user(rotate):
    server = Server(default=[OLD], chat=[OLD, NEW])
    server.disabled = ["default"]
    assert rotate(server, default_user=False).users_with_old_password == ["chat"]


def test_password_rotation_tries_old_and_new_passwords_on_the_tls_and_plaintext_ports(rotate):
    rotate(Server(default=[NEW], chat=[NEW]))
    rotate.connect.assert_called_once_with(["10.0.0.1"], [7379, 6379], ["the new one", "former", "links"])
