"""Which hosts a run of redis.yml goes on with."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis.due import due
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance

WELL = {"facts": {}, "due": {"instance": False, "sentinel": False}}
# a and b are replicated and watched by a and w; c shares the machine of b; d is alone
HOSTS = {"a": ("cache", 1), "b": ("cache", 2), "c": ("sessions", 2), "d": ("queue", 3)}
WATCHED = {"cache": {"sentinels": [{"host": "a"}, {"host": "w"}]}, "sessions": {"sentinels": []}}


def instance(name, deployment, number):
    values = {"redis_deployment": deployment}
    return Instance(name=name, machine=(f"192.0.2.{number}", 22), values=values, origins={}, broken={}, baseline={})


def found(observed=None):
    """Return what goes on; `observed` is laid over machines that are as they should be."""
    instances = [instance(name, *said) for name, said in HOSTS.items()]
    everyone = dict.fromkeys((*HOSTS, "w"), WELL) | (observed or {})
    return due(instances, WATCHED, everyone)


def test_where_nothing_differs_nobody_goes_on():
    assert found() == {"instances": [], "sentinels": [], "reached": ["a", "b", "c", "d", "w"], "clusters": []}


def other(**due):
    return {"facts": {}, "due": {**WELL["due"], **due}}


@pytest.mark.parametrize(
    ("observed", "instances", "sentinels"),
    [
        # its deployment, the machine of one of it, and those that watch it
        ({"a": other(instance=True)}, ["a", "b", "c"], ["a", "w"]),
        ({"d": other(instance=True)}, ["d"], []),
        ({"w": other(sentinel=True)}, [], ["w"]),
        # out of reach, or failed: what it lacks is told where it goes on
        ({"d": None}, ["d"], []),
        ({"d": {"unreachable": True}}, ["d"], []),
    ],
)
def test_who_goes_on(observed, instances, sentinels):
    told = found(observed)
    assert (told["instances"], told["sentinels"]) == (instances, sentinels)


def test_a_host_that_told_nothing_was_not_reached():
    assert found({"d": {"unreachable": True}, "a": None})["reached"] == ["b", "c", "w"]


def test_a_run_that_is_limited_goes_on_with_its_own_hosts():
    """Who is watched by whom does not depend on a group of the inventory: Sentinels may be the instances' own hosts."""
    limited = [instance("a", *HOSTS["a"])]
    told = due(limited, WATCHED, {"a": other(instance=True)})
    assert told == {"instances": ["a"], "sentinels": ["a"], "reached": ["a"], "clusters": []}
