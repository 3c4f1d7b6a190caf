"""Deleting a proxy's variable is refused while the servers admit the proxy."""

import citus_specs
import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check as citus
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register
from ansible_collections.cistern.core.plugins.plugin_utils.redis import check as redis
from local_role import resolve_host_variables


def is_refused(findings):
    return any(each.code == "PROXY_VARIABLE_DELETED" and each.is_critical for each in findings)


def check_redis(applications, is_admitted=True, **request):
    observed = redis_specs.build_observation({"admits_proxies": is_admitted})
    hosts = {"a": {**redis_specs.USUAL, "ansible_host": "192.0.2.1", "redis_mode": "replication"}, **applications}
    registers = {"a": {"__redis_observed": records.dump(observed)}}
    variables = resolve_host_variables("", "a", hosts, {"redis": ["a"], "app": [*applications]}, registers)
    return redis.Check(variables.inventory, redis.Request(machines=True, **request)).find_problems()


def check_citus(applications, is_admitted=True, **request):
    observed = citus_specs.dump_observation({"metadata": Metadata(), "admits_proxies": is_admitted})
    hosts = {"a": {**citus_specs.VARIABLES, "ansible_host": "192.0.2.1"}, **applications}
    groups = {"citus": ["a"], "citus_coordinator": ["a"], "app": [*applications]}
    variables = resolve_host_variables("", "a", hosts, groups, {"a": {"__citus_observed": observed}})
    return citus.validate(variables, citus.Request(observed=Register.CITUS_OBSERVED, **request))[0]


@pytest.mark.parametrize(
    "check, variable, enabled, disabled",
    [(check_redis, "redis_proxy_listeners", [{"deployment": "cache"}], []), (check_citus, "citus_proxy_port", 5441, 0)],
)
def test_closing_the_servers_to_proxies_needs_an_explicit_value(check, variable, enabled, disabled):
    assert is_refused(check({"web": {}}))
    assert not is_refused(check({"web": {}}, is_admitted=False))
    assert not is_refused(check({"web": {variable: enabled}, "jobs": {}}))
    assert not is_refused(check({"web": {variable: disabled}, "jobs": {}}))
    assert not is_refused(check({})), "no host could have the variable"


def test_deleted_variable_does_not_block_a_restart_or_switchover():
    assert not is_refused(check_redis({"web": {}}, operation="redis_restart", target="cache"))
    assert not is_refused(check_citus({"web": {}}, operation="citus_switchover", target="a"))
