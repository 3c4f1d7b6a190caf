"""Selection of the hosts on which redis.yml has changes to apply."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import host_selection
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.result import Selection
from redis_specs import build_observation, build_spec

# a and b replicate and are monitored by Sentinels on a and w. c shares the machine of b. d is standalone.
HOSTS = {"a": ("cache", 1), "b": ("cache", 2), "c": ("sessions", 2), "d": ("queue", 3)}


def with_drift(**due):
    return build_observation(needs_changes={"instance": False, "sentinel": False, **due})


def select_among(observed):
    hosts = {
        name: {"redis_deployment": deployment, "ansible_host": f"192.0.2.{number}"}
        | ({"redis_mode": "sentinel"} if deployment == "cache" else {})
        for name, (deployment, number) in HOSTS.items()
    }
    spec = build_spec(hosts, {"a": {}, "w": {}})
    return host_selection.select_hosts(spec, build_deployments(spec), observed)


def select_hosts(observed=None):
    """Return the selected hosts. `observed` overrides the results of hosts that have no drift."""
    return select_among(dict.fromkeys((*HOSTS, "w"), with_drift()) | (observed or {}))


def test_no_redis_hosts_are_selected_for_changes_without_drift():
    assert select_hosts() == Selection(reached=["a", "b", "c", "d", "w"])


@pytest.mark.parametrize(
    ("observed", "instances", "sentinels"),
    [
        # Its deployment, the instances that share a machine with that, and its Sentinels.
        ({"a": with_drift(instance=True)}, ["a", "b", "c"], ["a", "w"]),
        ({"d": with_drift(instance=True)}, ["d"], []),
        ({"w": with_drift(sentinel=True)}, [], ["w"]),
        # A failed or unreachable host is selected, so that the role reports its error.
        ({"d": None}, ["d"], []),
    ],
)
def test_selects_hosts_affected_by_drift(observed, instances, sentinels):
    selected = select_hosts(observed)
    assert (selected.instances, selected.sentinels) == (instances, sentinels)


def test_host_without_an_inspection_result_counts_as_unreachable():
    assert select_hosts({"d": None, "a": None}).reached == ["b", "c", "w"]


def test_run_with_limit_selects_only_hosts_within_the_limit():
    """Sentinels can run on the instances' hosts, so the selection must not depend on an inventory group."""
    selected = select_among({"a": with_drift(instance=True)})
    assert selected == Selection(instances=["a"], sentinels=["a"], hosts=["a"], active=["a"], reached=["a"])


@pytest.mark.parametrize(
    ("firewall", "has_drift", "is_connected", "is_selected"),
    [(None, False, True, False), (None, True, True, True), (None, False, False, True), (False, False, False, True)],
)
def test_all_cluster_nodes_are_selected_if_one_may_need_new_bus_rules(firewall, has_drift, is_connected, is_selected):
    variables = {"redis_mode": "cluster", "redis_cluster_replicas": 0, "cistern_firewall": firewall}
    spec = build_spec({name: {**variables, "ansible_host": f"192.0.2.{ord(name)}"} for name in "abc"})
    node = {"reachable": True, "entries": {"id": {"endpoint": "192.0.2.98 6379", "connected": is_connected}}}
    first = build_observation(needs_changes={"instance": False, "bus": has_drift}, instance={"node": node})
    selected = host_selection.select_hosts(
        spec, build_deployments(spec), {"a": first, "b": with_drift(), "c": with_drift()}
    )
    assert selected.instances == ([*"abc"] if is_selected else [])
