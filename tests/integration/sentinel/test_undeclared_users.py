"""Runs and the doctor report the enabled ACL users that the inventory does not declare."""

import shlex

import pytest
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_sentinel import SentinelDeployment
from messages import extract_codes

USERS = [{"name": name, "password": f"password-of-the-user-{name}"} for name in ("app", "former")]
CODES = {"instance": "ACL_USER_UNDECLARED", "sentinel": "SENTINEL_UNMANAGED_USER"}
# The second one begins with a declared name, followed by a Unicode space.
HOSTILE = ["{{7*7}}$(id);\x1b[2J", "app\u00a0", b"\xfe", "*", "it's", '"']


def list_names(server):
    with server.client(decode_responses=False) as client:
        return {*client.execute_command("ACL", "USERS")}


def test_undeclared_users_are_reported_until_the_remedy_removes_them(network):
    deployment = SentinelDeployment(network, redis_users=USERS, redis_default_user=False).converge()
    instance, sentinel = deployment.instances[1], deployment.sentinels[1]
    before = list_names(instance), list_names(sentinel)
    assert instance.observe().notes == sentinel.observe().notes == []
    for server in (instance, sentinel):
        server.call("ACL", "SETUSER", "planted", "on", ">secret", "+@all")
        server.call("ACL", "SETUSER", "disabled", "off")
    sentinel.call("SENTINEL", "FLUSHCONFIG")

    found = diagnose_deployment(deployment)
    for server in (instance, sentinel):
        for notes in (server.observe().notes, server.configure(check=True)["notes"], server.configure()["notes"]):
            assert extract_codes(notes) == [CODES[server.kind]] and ": planted." in notes[0]
        assert (CODES[server.kind], server.name) in found.of("warning")
        words = shlex.split(found.get_fix(CODES[server.kind], server.name))
        assert {*words[words.index("--limit") + 1].split(",")} == {*deployment.hostvars}

    deployment.variables |= [words[words.index("-e") + 1].split("=")]
    deployment.converge()
    del deployment.variables["redis_users_policy"]
    for server in (instance, sentinel):
        server.service.restart()
        assert server.observe().notes == []
    assert (list_names(instance), list_names(sentinel)) == before
    assert {*CODES.values()}.isdisjoint(code for code, _host in diagnose_deployment(deployment).of("warning"))


@pytest.mark.parametrize("name", HOSTILE)
def test_hostile_name_is_reported_as_text_and_removed(network, name):
    deployment = Deployment(network, redis_users=USERS).converge()
    [server] = deployment.instances
    before = list_names(server)
    server.call("ACL", "SETUSER", name, "on", ">secret", "+@all")
    server.call("ACL", "SETUSER", b"\xff", "off")
    [note] = server.configure()["notes"]
    assert extract_codes([note]) == [CODES["instance"]] and note.isprintable()
    assert (CODES["instance"], server.name) in diagnose_deployment(deployment).of("warning")

    deployment.variables["redis_users_policy"] = "exact"
    deployment.converge()
    server.service.restart()
    assert list_names(server) == before


def test_enabling_the_default_user_keeps_its_replacements_until_the_next_run(network):
    deployment = SentinelDeployment(network, redis_default_user=False).converge()
    first = deployment.instances[0]
    users = first.call("ACL", "USERS")
    deployment.variables["redis_default_user"] = True
    first.configure()
    assert first.call("ACL", "USERS") == users
    deployment.converge().converge().wait_until_healthy()
    assert {*first.call("ACL", "USERS")} < {*users}
