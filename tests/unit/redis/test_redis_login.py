"""Choice of the user for redis_password. The most likely user is tried first, to keep denials out of the ACL log."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import login, resp

OPEN, CLOSED = "port 6379\nuser cart on\n", "port 0\ntls-port 7380\nuser default off sanitize-payload #12 ~* &* +@all\n"
BOTH = ["", "cistern-admin"]


@pytest.fixture
def machine(tmp_path, monkeypatch):
    """Return a function that writes the machine's configuration files."""

    def write_files(**texts):
        for name, text in texts.items():
            (tmp_path / f"{name}.conf").write_text(text, encoding="utf-8")

    monkeypatch.setattr(login, "FILES", f"{tmp_path}/*.conf")
    return write_files


def test_login_user_order_follows_the_local_conf_file_for_the_port(machine):
    assert login.users(6379) == BOTH
    machine(redis=OPEN, sentinel="port 26379\nuser default on\n")
    # No local file has the last port.
    assert [login.users(port) for port in (6379, 26379, 6390)] == [BOTH] * 3
    machine(other=CLOSED)
    assert [login.users(port)[0] for port in (6379, 26379, 7380, 6390)] == ["", "", *[BOTH[1]] * 2]


class Server(resp.Connection):
    """Accepts the password only for the given users."""

    def __init__(self, *accepted_users):
        self.accepted_users, self.seen = accepted_users, []

    def call(self, *words):
        _auth, *names, _password = words
        self.seen.append("".join(names))
        if self.seen[-1] not in self.accepted_users:
            raise resp.Refused("WRONGPASS invalid username-password pair or user is disabled.")


def test_tries_the_next_user_if_authentication_fails():
    for accepted_users, seen in ((BOTH, [""]), (BOTH[1:], BOTH)):
        server = Server(*accepted_users)
        server.log_in("sesame", BOTH)
        assert server.seen == seen
    with pytest.raises(resp.Refused):
        Server().log_in("sesame", BOTH)
