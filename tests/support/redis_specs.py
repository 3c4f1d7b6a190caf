"""Build the Redis Spec from plain variables, with the role's real defaults.

spec = build_spec({"a": {}, "b": {"redis_port": 6380}}, redis_mode="replication")
build_instance(redis_tls="required").tls_port
"""

import local_role
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.redis.inspection.spec import RedisObservation
from ansible_collections.cistern.core.plugins.plugin_utils.redis import check as redis_check
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec

USUAL = {"redis_deployment": "cache", "redis_password": "long enough for all"}


def build_inventory(instances, sentinels=None, groups=None, registers=None, play=None, **shared):
    """Return the Inventory. `instances` and `sentinels` are {host: variables} for the groups redis and redis_sentinel.

    All hosts get the variables in `shared`. A host's machine is its ansible_host, or else its name.
    """
    sentinels = sentinels or {}
    hosts = {name: {**USUAL, **shared, **(own or {})} for name, own in instances.items()}
    for name, own in sentinels.items():
        hosts[name] = {**hosts.get(name, {"redis_password": USUAL["redis_password"], **shared}), **(own or {})}
    groups = {"redis": list(instances), "redis_sentinel": list(sentinels), **(groups or {})}
    return local_role.resolve_host_variables(
        "redis", next(iter(hosts)), hosts, groups, registers, **play or {}
    ).inventory


def build_spec(instances, sentinels=None, **shared):
    return Spec.read(build_inventory(instances, sentinels, **shared))


def build_instance(name="a", **variables):
    return build_spec({name: variables}).instances[name]


def build_observation(instance=None, sentinel=None, facts=None, **fields):
    """Return a RedisObservation from plain data. An `instance` has no health problems unless it sets `health`."""
    data = {"facts": {"memory_mb": 4096, **(facts or {})}, "sentinel": sentinel, **fields}
    return records.load(
        RedisObservation, {**data, "instance": None if instance is None else {"health": {}, **instance}}
    )


def validate(spec, observed=None, **options):
    """Return (errors, warnings) of the instances, machines and deployments."""
    return split_findings(redis_check.validate_inventory(spec, build_deployments(spec), observed or {}, **options))


def split_findings(findings):
    findings = list(findings)
    return [each for each in findings if each.is_critical], [each for each in findings if not each.is_critical]


def check(inventory, **request):
    """Return what redis_check would register, regardless of errors. `request` has the fields of check.Request."""
    return records.dump(redis_check.Check(inventory, redis_check.Request(**request)).build_result())
