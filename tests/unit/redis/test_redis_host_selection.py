"""Selection of the hosts on which redis.yml has changes to apply."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis.host_selection import select_hosts_to_change
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance

NO_DRIFT = {"facts": {}, "needs_changes": {"instance": False, "sentinel": False}}
# a and b replicate and are monitored by Sentinels on a and w. c shares the machine of b. d is standalone.
HOSTS = {"a": ("cache", 1), "b": ("cache", 2), "c": ("sessions", 2), "d": ("queue", 3)}
MONITORED = {"cache": {"sentinels": [{"host": "a"}, {"host": "w"}]}, "sessions": {"sentinels": []}}


def instance(name, deployment, number):
    values = {"redis_deployment": deployment}
    return Instance(name=name, machine=(f"192.0.2.{number}", 22), values=values, origins={}, broken={}, baseline={})


def select_hosts(observed=None):
    """Return the selected hosts. `observed` overrides the results of hosts that have no drift."""
    instances = [instance(name, *placement) for name, placement in HOSTS.items()]
    results = dict.fromkeys((*HOSTS, "w"), NO_DRIFT) | (observed or {})
    return select_hosts_to_change(instances, MONITORED, results)


def test_no_redis_hosts_are_selected_for_changes_without_drift():
    assert select_hosts() == {"instances": [], "sentinels": [], "reached": ["a", "b", "c", "d", "w"], "clusters": []}


def with_drift(**due):
    return {"facts": {}, "needs_changes": {**NO_DRIFT["needs_changes"], **due}}


@pytest.mark.parametrize(
    ("observed", "instances", "sentinels"),
    [
        # Its deployment, the instances that share a machine with that, and its Sentinels.
        ({"a": with_drift(instance=True)}, ["a", "b", "c"], ["a", "w"]),
        ({"d": with_drift(instance=True)}, ["d"], []),
        ({"w": with_drift(sentinel=True)}, [], ["w"]),
        # A failed or unreachable host is selected, so that the role reports its error.
        ({"d": None}, ["d"], []),
        ({"d": {"unreachable": True}}, ["d"], []),
    ],
)
def test_selects_hosts_affected_by_drift(observed, instances, sentinels):
    selected = select_hosts(observed)
    assert (selected["instances"], selected["sentinels"]) == (instances, sentinels)


def test_host_without_an_inspection_result_counts_as_unreachable():
    assert select_hosts({"d": {"unreachable": True}, "a": None})["reached"] == ["b", "c", "w"]


def test_run_with_limit_selects_only_hosts_within_the_limit():
    """Sentinels can run on the instances' hosts, so the selection must not depend on an inventory group."""
    limited = [instance("a", *HOSTS["a"])]
    selected = select_hosts_to_change(limited, MONITORED, {"a": with_drift(instance=True)})
    assert selected == {"instances": ["a"], "sentinels": ["a"], "reached": ["a"], "clusters": []}
