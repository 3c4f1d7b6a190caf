"""A run of only the Redis role refuses to disconnect the exporter and the cache jobs."""

import dataclasses

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import dependents, deployments
from messages import Message
from redis_specs import build_observation, build_spec

EXPORTER = {"role": "monitoring", "product": "redis", "port": 6379, "address": "127.0.0.1"}
OVER_TLS = {**EXPORTER, "port": 7379}
JOB = {**EXPORTER, "role": "cache", "instance": "redis"}
OF_SENTINEL = {**EXPORTER, "port": 26379}
SENTINEL = {"redis_mode": "sentinel", "redis_sentinel_bind": ["127.0.0.1"]}


def find_errors(client, variables, level=None, play=None):
    spec = build_spec({"a": {}}, **{"redis_bind": ["127.0.0.1"], **variables})
    planned = {
        name: dataclasses.replace(each, **level or {}) for name, each in deployments.build_deployments(spec).items()
    }
    observed = {"a": build_observation(facts={"dependents": [client]})}
    return dependents.find_broken_dependents(spec, planned, observed, play or {})


@pytest.mark.parametrize(
    ("client", "variables", "level", "is_refused"),
    [
        (EXPORTER, {}, {}, False),
        (EXPORTER, {"redis_port": 6380}, {}, True),
        (EXPORTER, {"redis_bind": ["192.0.2.1"]}, {}, True),
        (EXPORTER, {"redis_bind": ["0.0.0.0"]}, {}, False),
        (EXPORTER, {}, {"tls": "linked"}, False),
        (EXPORTER, {}, {"tls": "required"}, True),
        (OVER_TLS, {}, {"tls": "off"}, True),
        (OVER_TLS, {}, {"tls": "required", "clients": "optional"}, False),
        (OVER_TLS, {}, {"tls": "required", "clients": "yes"}, True),
        ({**OVER_TLS, "has_client_certificate": True}, {}, {"tls": "required", "clients": "yes"}, False),
        (OF_SENTINEL, SENTINEL, {"tls": "both"}, False),
        (OF_SENTINEL, SENTINEL, {"tls": "linked"}, True),
        (JOB, {"redis_port": 6380}, {}, True),
        ({**JOB, "instance": "redis-other"}, {"redis_port": 6380}, {}, False),
        ({**EXPORTER, "product": "postgresql", "port": 5432}, {}, {}, False),
    ],
)
def test_refuses_only_changes_that_disconnect_a_client(client, variables, level, is_refused):
    expected = [Message("DEPENDENT_WOULD_BREAK", client["port"], f"cistern.core.{client['role']}")]
    assert find_errors(client, variables, level) == (expected if is_refused else [])


@pytest.mark.parametrize(
    ("play", "is_refused"),
    [
        ({"__cistern_in_site": True}, False),
        ({"ansible_play_role_names": ["cistern.core.redis", "cistern.core.monitoring"]}, False),
        ({"ansible_play_role_names": ["cistern.core.redis", "cistern.core.cache", "monitoring"]}, True),
    ],
)
def test_accepts_a_play_that_updates_the_client(play, is_refused):
    assert bool(find_errors(EXPORTER, {"redis_port": 6380}, play=play)) == is_refused
