"""The users that are tried with redis_password. The right one comes first, so that the ACL log stays empty."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import connection

DEFAULT_ON = "port 6379\nuser cart on\n"
DEFAULT_OFF = "port 0\ntls-port 7380\nuser default off sanitize-payload #12 ~* &* +@all\n"
USERS = ["", "cistern-admin"]


def test_client_tries_the_admin_user_first_if_redis_conf_disables_the_default_user(tmp_path, monkeypatch):
    monkeypatch.setattr(connection, "CONFIG_FILES", f"{tmp_path}/*.conf")
    assert connection.list_usernames_to_try(6379) == USERS
    (tmp_path / "redis.conf").write_text(DEFAULT_ON)
    (tmp_path / "sentinel.conf").write_text("port 26379\nuser default on\n")
    # Port 6390 belongs to another machine.
    assert [connection.list_usernames_to_try(port) for port in (6379, 26379, 6390)] == [USERS] * 3
    (tmp_path / "other.conf").write_text(DEFAULT_OFF)
    assert [connection.list_usernames_to_try(port)[0] for port in (6379, 26379, 7380, 6390)] == [
        "",
        "",
        *[USERS[1]] * 2,
    ]


class FakeConnection(connection.Connection):
    """Accepts the password for the given users only."""

    def __init__(self, *accepted):
        self.accepted, self.tried = accepted, []

    def call(self, *words):
        _auth, *names, _password = words
        self.tried.append("".join(names))
        if self.tried[-1] not in self.accepted:
            raise connection.ErrorReply("WRONGPASS invalid username-password pair or user is disabled.")


def test_client_tries_the_next_acl_user_after_a_rejected_login():
    for accepted, tried in ((USERS, [""]), (USERS[1:], USERS)):
        fake = FakeConnection(*accepted)
        fake.log_in("sesame", USERS)
        assert fake.tried == tried
    with pytest.raises(connection.ErrorReply):
        FakeConnection().log_in("sesame", USERS)
