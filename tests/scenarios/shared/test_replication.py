"""A replicated deployment has one primary, and all other instances are up-to-date replicas of it."""

import time

import pytest


def read_roles(members):
    return {member.name: member.redis().execute_command("ROLE") for member in members}


@pytest.mark.smoke
def test_deployment_has_exactly_one_primary(members):
    assert [role[0] for role in read_roles(members).values()].count("master") == 1


@pytest.mark.smoke
def test_every_replica_is_connected_to_the_primary(members):
    replies = read_roles(members)
    [primary] = [member for member in members if replies[member.name][0] == "master"]
    endpoint = [primary.vars["redis_address"].lower(), primary.vars["redis_announce_port"] or primary.port]
    links = {name: [role[1].lower(), role[2], role[3]] for name, role in replies.items() if role[0] == "slave"}
    assert links == {member.name: [*endpoint, "connected"] for member in members if member is not primary}


def test_primary_lists_replicas_at_their_announced_addresses(members):
    replies = read_roles(members)
    [primary] = [name for name, role in replies.items() if role[0] == "master"]
    seen = {(address.lower(), int(port)) for address, port, _offset in replies[primary][2]}
    wanted = {
        (member.vars["redis_address"].lower(), member.vars["redis_announce_port"] or member.port)
        for member in members
        if member.name != primary
    }
    assert seen == wanted


def test_replicas_catch_up_with_the_replication_offset_of_the_primary(members):
    replies = read_roles(members)
    [primary] = [member for member in members if replies[member.name][0] == "master"]
    written = primary.redis().info("replication")["master_repl_offset"]
    deadline = time.monotonic() + 10
    for member in members:
        while member.redis().info("replication")["master_repl_offset"] < written:
            assert time.monotonic() < deadline, f"{member} did not reach offset {written}"
            time.sleep(0.05)


def test_replicaof_in_config_file_matches_current_role(members):
    """A restart must preserve each instance's role."""
    for member in members:
        role = member.redis().execute_command("ROLE")
        lines = [line for line in member.run(f"cat {member.conf}").splitlines() if line.startswith("replicaof")]
        assert lines == ([f"replicaof {role[1]} {role[2]}"] if role[0] == "slave" else [])
