"""Build the Redis Spec from plain variables, with the role's real defaults.

spec = build_spec({"a": {}, "b": {"redis_port": 6380}}, redis_mode="replication")
build_instance(redis_tls="required").tls_port
"""

import local_role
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
