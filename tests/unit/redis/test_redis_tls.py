"""How far a run brings TLS, from what the servers and Sentinels of deployments have reported."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import trust
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import doors, drift
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import drift as sentinel_drift
from ansible_collections.cistern.core.plugins.module_utils.redis.tls import level
from ansible_collections.cistern.core.plugins.plugin_utils.redis.certificates import shown
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance
from ansible_collections.cistern.core.plugins.plugin_utils.redis.tls import clients, levels, on_the_way
from messages import Message


def instance(name, deployment="cache", tls="required", found=None, mode="sentinel", **more):
    values = {"redis_deployment": deployment, "redis_mode": mode, "redis_tls": tls}
    return Instance(name, (name, 22), values, {}, {}, {}, tls_found=found, **more)


def after_a_run(*members, watching=None):
    by_name = {}
    for each in members:
        by_name.setdefault(each.values["redis_deployment"], []).append(each)
    found = levels(by_name, {name: watching or [] for name in by_name})
    after_a_run.said = [*on_the_way(by_name, {name: {"tls": each} for name, each in found.items()})]
    return found


@pytest.mark.parametrize(
    "target, found, reached",
    [
        # new ones start as declared
        ("required", ["", ""], "required"),
        ("required", ["off", "off"], "both"),
        ("required", ["both", "both"], "linked"),
        ("required", ["linked", "linked"], "required"),
        ("required", ["required", "required"], "required"),
        ("both", ["off", "off"], "both"),
        ("off", ["required", "required"], "linked"),
        ("off", ["linked", "linked"], "both"),
        ("off", ["both", "both"], "off"),
        # what a run that was killed has left, is finished
        ("required", ["off", "both"], "both"),
        ("required", ["both", "linked"], "linked"),
        ("off", ["both", "linked"], "both"),
        # one that joins
        ("required", ["linked", ""], "required"),
        # one that nobody has asked may be a step behind
        ("required", ["both", None], "both"),
        ("off", ["required", None], "required"),
        ("required", ["off", None], "both"),
        ("required", [None, None], "required"),
    ],
)
def test_each_run_takes_one_step(target, found, reached):
    members = [instance(f"redis{number}", tls=target, found=each) for number, each in enumerate(found)]
    assert after_a_run(*members) == {"cache": reached}


@pytest.mark.parametrize("target, found, reached", [("required", "both", "required"), ("off", "required", "linked")])
def test_a_server_of_its_own_has_no_links_to_move(target, found, reached):
    """Its settings do not tell `linked` from `both`."""
    assert after_a_run(instance("redis1", tls=target, found=found, mode="standalone")) == {"cache": reached}


def test_no_further_step_while_the_last_one_has_not_come_true():
    members = [instance("redis1", found="linked"), instance("redis2", found="linked", follows=False)]
    assert after_a_run(*members) == {"cache": "linked"}


@pytest.mark.parametrize(
    "sentinel, reached",
    [
        ({"tls": True, "watches": ["cache"]}, "required"),
        ({"tls": True, "watches": []}, "linked"),
        ({"tls": False, "watches": ["cache"]}, "linked"),
        # nobody knows it
        ({}, "required"),
    ],
)
def test_no_further_step_while_a_sentinel_does_not_watch(sentinel, reached):
    one = instance("redis1", found="linked", sentinel=sentinel)
    assert after_a_run(one, watching=[one]) == {"cache": reached}


def test_the_plain_port_stays_open_for_who_still_comes_by_it():
    one = instance("redis1", found="linked", plain=["192.0.2.7"])
    assert after_a_run(one, instance("redis2", found="linked")) == {"cache": "linked"}
    assert after_a_run.said == [Message("TLS_ROLLOUT_LINKED", "cache", "required", "192.0.2.7")]


def test_those_with_a_common_sentinel_go_together_as_far_as_it_speaks_tls():
    def both(first, second, found):
        one = instance("redis1", tls=first, found=found[0])
        two = instance("redis2", "sessions", tls=second, found=found[1])
        return after_a_run(one, two, watching=[one])

    assert both("required", "required", ["both", "off"]) == {"cache": "both", "sessions": "both"}
    assert both("both", "off", ["off", "off"]) == {"cache": "both", "sessions": "off"}
    assert both("off", "both", ["off", "off"]) == {"cache": "off", "sessions": "both"}
    assert both("off", "both", ["linked", "linked"]) == {"cache": "both", "sessions": "both"}


def test_tls_with_a_certificate_of_somebody_else_is_not_introduced_by_the_toolkit():
    settings = {"port": "0", "tls-port": "6380", "tls-replication": "yes", "tls-cert-file": "/etc/ssl/own.crt"}
    assert level(settings) == "off"
    assert level({**settings, "tls-cert-file": f"{trust.FOLDER}/cache/redis.crt"}) == "required"


def test_the_loopback_of_one_machine_is_not_that_of_another(tmp_path, monkeypatch):
    """The file of each deployment is the same on all machines; two of them may use a port on different ones."""
    monkeypatch.setattr(trust, "FOLDER", str(tmp_path))
    for name, lines in {"cart": ["127.0.0.1 7379 192.0.2.3"], "queue": ["127.0.0.1 7379 127.0.0.1"]}.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / trust.ENDPOINTS).write_text("# a comment\n" + "\n".join(lines) + "\n")
    assert trust.authorities("127.0.0.1", 7379) == f"{tmp_path}/queue/{trust.AUTHORITIES}"
    assert trust.authorities("127.0.0.1", 7380) == ""


def test_a_firewall_is_told_before_links_move(monkeypatch):
    closed = {("192.0.2.2", "7379")}
    monkeypatch.setattr(doors, "_lets_in", lambda address, port: (address, str(port)) not in closed)
    nodes = [{"address": f"192.0.2.{number}", "port": 7379, "other": f"192.0.2.{number} 6379"} for number in (1, 2)]
    want = {"port": 7379, "deployment": {"nodes": nodes}}
    running = {"port": "6379", "tls-port": "7379", "tls-cert-file": f"{trust.FOLDER}/cache/redis.crt"}
    assert doors.closed_to(want, {"running": running}) == [
        Message("TLS_PORT_UNREACHABLE", "redis_tls", "192.0.2.2", 7379)
    ]
    # they have moved, or are not to
    assert doors.closed_to(want, {"running": {**running, "tls-replication": "yes"}}) == []
    assert doors.closed_to({**want, "port": 6379}, {"running": running}) == []


@pytest.mark.parametrize(
    "shows, demands, asked",
    [
        # nobody has reported yet
        ([None, None], [False, False], "yes"),
        ([True, True], [False, False], "yes"),
        ([True, False], [False, False], "optional"),
        # one that was not asked may have none
        ([True, None], [False, False], "optional"),
        ([False, None], [True, False], "yes"),
    ],
)
def test_clients_are_asked_for_a_certificate_when_every_machine_has_one(shows, demands, asked):
    members = [
        instance(f"redis{number}", found="required", shows=has, demands=demand)
        for number, (has, demand) in enumerate(zip(shows, demands, strict=True))
    ]
    for member in members:
        member.values["redis_tls_clients"] = "both"
    assert clients(members) == asked
    members[0].values["redis_tls_clients"] = "password"
    assert clients(members) == "no"


def test_the_file_that_a_package_brings_says_nothing_of_a_deployment():
    """Else it would be one that speaks plain text, and begin its way to TLS there."""
    want, settings = {"conf": {"path": "redis.conf"}}, {"port": "6379"}
    for text, found in (("# Written by Cistern\nport 6379\n", settings), ("port 6379\n", None)):
        assert drift._left_by_a_run(want, {"files": {"redis.conf": {"text": text}}, "on_disk": settings}) == found


def test_a_run_is_told_of_certificates_that_are_due_where_nothing_answers(monkeypatch, tmp_path):
    """It may be for them that nobody gets in: what programs show had ended, and no run made another."""

    def refuses(*_arguments):
        raise Refused("nothing answers")

    monkeypatch.setattr(drift, "unreachable", lambda want: [])
    monkeypatch.setattr(drift, "observe", refuses)
    monkeypatch.setattr(sentinel_drift.redis_sentinel_state, "observe", refuses)
    pair = {"certificate": str(tmp_path / "none.crt"), "key": str(tmp_path / "none.key")}
    trusts = {"ca": str(tmp_path / "none.crt"), "ca_content": "another", "authority": ""}
    want = {"conf": {"content": ""}, "certificate": {**pair, **trusts, "client": pair, "names": []}}
    want |= {"baseline": [], "aliases": {}, "template_errors": []}
    for found in (drift.drift(want), sentinel_drift.drift(want)):
        assert found["certificate"] == found["client_certificate"] == Message("TLS_CERT_MISSING")
        assert found["trusts"] is False
    assert "certificate" not in drift.drift({**want, "certificate": None})


def test_programs_of_a_machine_show_what_was_made_for_its_instance_or_its_sentinel():
    def declared(name, tls, clients, nodes):
        sentinels = [{"host": "redis1"}, {"host": "witness"}]
        return {"name": name, "tls": tls, "clients": clients, "nodes": [{"host": nodes}], "sentinels": sentinels}

    found = {
        "plain": declared("plain", "off", "no", "redis0"),
        "first": declared("first", "required", "no", "redis1"),
        "second": declared("second", "required", "yes", "redis2"),
    }
    # a Sentinel has one for the first deployment with TLS that it watches
    expected = {"redis0": "", "redis1": "first", "redis2": "second", "witness": "first", "db1": ""}
    for host, name in expected.items():
        assert shown(host, found) == (f"/etc/ssl/cistern-redis/{name}/client" if name else "")
