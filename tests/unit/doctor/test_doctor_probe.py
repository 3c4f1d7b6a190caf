"""What the doctor's probe reads: an .env as an application does, replies, logs without secrets."""

import io
import socket
import threading
import time
import types

import dotenv
import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor import application as doctor_app
from ansible_collections.cistern.core.plugins.module_utils.doctor import dotenv as doctor_dotenv
from ansible_collections.cistern.core.plugins.module_utils.doctor import machine as doctor_machine
from ansible_collections.cistern.core.plugins.module_utils.doctor import postgres as doctor_postgres
from ansible_collections.cistern.core.plugins.module_utils.doctor import resp as doctor_resp
from ansible_collections.cistern.core.plugins.module_utils.host import logs
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import dotenv as env
from env_values import VALUES
from messages import Message

# -- .env


def read_by_dotenv(text):
    return {key: value for key, value in dotenv.dotenv_values(stream=io.StringIO(text)).items() if value is not None}


def test_what_is_written_is_read_back():
    read, wrong = doctor_dotenv.read("\n".join(["# a comment", *env.lines(VALUES), ""]))
    assert wrong == []
    assert {key: read[key] for key in VALUES} == {key: env.as_text(value) for key, value in VALUES.items()}


@pytest.mark.parametrize(
    "text",
    [
        "A=b\n",
        "export A = b  # not this\nB=c#this",
        "A='it is'\nB=\"${A} so\"\n\n# C=d\nD=${Z:-none}${A}",
        'A="two\\nlines"\nB="say \\"x\\""',
        "A='single \\' and \\n'",
        "A=\nB= \nC='x' # y",
        "A=redis://h:6379/0\r\nB=2\r\n",
    ],
)
def test_files_by_hand_are_read_as_python_dotenv_does(text):
    assert doctor_dotenv.read(text) == (read_by_dotenv(text), [])


@pytest.mark.parametrize(("text", "wrong"), [("A=1\nnonsense\nB=2", [2]), ("A='open\nB=2", [1]), ("A='x' y\n", [1])])
def test_lines_that_are_none_are_told(text, wrong):
    assert doctor_dotenv.read(text)[1] == wrong


def test_a_url_is_told_without_its_secret():
    assert doctor_app._without_secret("redis://me:secret@h:6379/0") == "redis://h:6379/0"
    assert doctor_app._without_secret("redis://:se/cret@h:6379/0") == "redis://h:6379/0"
    assert doctor_app._without_secret("redis://:se@cr/et@h:6379/0") == "redis://h:6379/0"


@pytest.mark.parametrize(
    ("url", "same"),
    [
        ("postgresql://chat_app:x%20y@db1:5432/chat", True),
        # of the two roles of an application the servers alone know which is in use
        ("postgresql://chat_app_b:x%20y@db1:5432/chat", True),
        ("postgresql://chat_app_c:x%20y@db1:5432/chat", False),
        ("postgresql://chat_app_b:another@db1:5432/chat", False),
    ],
)
def test_the_role_of_a_database_is_either_of_two(url, same):
    assert doctor_app._same("DATABASE_URL", url, "postgresql://chat_app:x%20y@db1:5432/chat") is same
    assert not doctor_app._same("REDIS_PASSWORD", "//a_b:", "//a:")


# -- replies


def answering(*replies, wait=0):
    """A server on this machine that says what a test needs, and hangs after that."""
    server = socket.create_server(("127.0.0.1", 0))

    def serve():
        connection, _from = server.accept()
        for reply in replies:
            connection.recv(4096)
            connection.sendall(reply)
        time.sleep(wait)
        connection.close()
        server.close()

    threading.Thread(target=serve, daemon=True).start()
    return server.getsockname()


@pytest.mark.parametrize(
    ("replies", "says"),
    [
        ([b"+OK\r\n", b"+PONG\r\n"], "accepted"),
        ([b"-WRONGPASS invalid username-password pair or user is disabled.\r\n"] * 2, "refused"),
        ([b"-ERR AUTH <password> called without any password configured\r\n"], "not needed"),
        ([b"-DENIED Redis is running in protected mode\r\n"], "protected"),
        ([b"+OK\r\n", b"-LOADING Redis is loading\r\n"], "loading"),
        ([b"+OK\r\n", b"-BUSY Redis is busy\r\n"], "busy"),
        ([b"+OK\r\n", b"-MISCONF Redis is configured to save RDB snapshots\r\n"], "accepted"),
        ([b"+OK\r\n", b"-MASTERDOWN Link with MASTER is down\r\n"], "accepted"),
    ],
)
def test_login_is_told(replies, says):
    with doctor_resp.Connection(*answering(*replies)) as connection:
        assert doctor_resp.login(connection, "secret")[0] == says


def test_incomplete_reply_times_out():
    with doctor_resp.Connection(*answering(b"$100\r\nhalf", wait=60)) as connection, pytest.raises(socket.timeout):
        connection.extend(0.3)
        connection.call("PING")


def test_what_is_no_redis_is_told():
    with doctor_resp.Connection(*answering(b"HTTP/1.1 400\r\n")) as connection, pytest.raises(ConnectionError):
        connection.call("PING")


def test_a_database_that_takes_no_tls_is_told():
    address, port = answering(b"N")
    told = doctor_postgres.observe(f"postgresql://me:secret@{address}:{port}/chat?sslmode=require")
    assert told["connects"] and told["login"] == "refused" and told["why"] == Message("DOCTOR_DATABASE_NO_TLS")


def test_a_database_that_is_not_there_is_told():
    told = doctor_postgres.observe("postgresql://me:secret@127.0.0.1:1/chat")
    assert not told["connects"] and told["why"] == "Connection refused" and "secret" not in str(told)


# -- logs and the machine


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ('requirepass "secret', "requirepass (hidden)"),
        (">>> 'masterauth secret'", ">>> 'masterauth (hidden)"),
        ("sentinel auth-pass cache secret", "sentinel auth-pass (hidden)"),
        ("user default on #5e88 ~* +@all", "user (hidden)"),
        ("STATEMENT:  ALTER ROLE chat_app PASSWORD 'secret'", "STATEMENT:  ALTER ROLE chat_app PASSWORD (hidden)"),
        ("password authentication failed for user", "password authentication failed for user"),
        ("Ready to accept connections", "Ready to accept connections"),
    ],
)
def test_logs_are_told_without_secrets(line, shown):
    assert logs.last(f"\n{line}\n") == [shown]


def test_the_machine_is_read():
    told = doctor_machine.observe(["/", "/of/nothing"])
    assert told["memory"]["total"] > 0 and told["disks"]["/"]["total"] > 0
    assert told["disks"]["/"]["exists"] and not told["disks"]["/of/nothing"]["exists"]
    assert told["clock"]["synchronized"] in (True, False, None)


def test_who_may_write_is_told(tmp_path):
    tmp_path.chmod(0o700)
    assert doctor_machine.may_write(str(tmp_path), "nobody") is False
    tmp_path.chmod(0o777)
    assert doctor_machine.may_write(str(tmp_path), "nobody") is True
    assert doctor_machine.may_write("/of/nothing", "nobody") is None


def test_an_application_of_a_cluster_may_begin_at_any_node(monkeypatch):
    monkeypatch.setattr(doctor_app, "_server", lambda end, *_who: {"connects": True, "role": "slave", "end": end})
    found = doctor_app._reached({"REDIS_CLUSTER_NODES": "192.0.2.1:6379,[2001:db8::1]:6380", "REDIS_PASSWORD": "x"})
    assert found["redis"]["2001:db8::1 6380"] == {"connects": True, "role": "", "end": ("2001:db8::1", 6380)}
    assert list(found["redis"]) == ["192.0.2.1 6379", "2001:db8::1 6380"]


def test_the_user_of_an_application_may_ask_for_the_role_by_info_alone():
    answers = {"INFO": "# Replication\r\nrole:slave\r\nmaster_host:192.0.2.1\r\n"}
    assert doctor_app._role(types.SimpleNamespace(query=lambda name, *_more: answers.get(name))) == "slave"
    assert doctor_app._role(types.SimpleNamespace(query=lambda *_words: None)) == ""
