#!/usr/bin/python
"""Collect key and server statistics for the cache report."""

import os
import time

from ..module_utils.cache.inspect import server_facts
from ..module_utils.cache.inspect.survey import scan_databases
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import connection
from ..module_utils.redis.job_instance import (
    elect_instance_to_scan,
    make_replica_sync_check,
    query_shard_members,
    select_shard_nodes,
)

DOCUMENTATION = r"""
module: cache_report
short_description: Collect key and server statistics for the cache report
description:
  - Runs on every host of a deployment and returns server statistics. One instance per shard, preferably a replica, is
    scanned with C(SCAN). No keys are written and no values are read.
  - The action plugin of the same name selects the deployment and calls this module.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.redis_connection
options:
  policy: {description: The key families of the deployment., type: dict, required: true}
  host: {description: Inventory host of this instance., type: str, required: true}
  nodes:
    description: All instances of the deployment, each with C(host), and the C(address) and C(port) that its peers use.
    type: list
    elements: dict
    required: true
  rate:
    description: Maximum keys scanned per second. A primary is scanned at a quarter of this rate.
    type: int
    default: 20000
  sample_seconds:
    description: Minimum number of seconds over which lookups and evictions are sampled.
    type: int
    default: 5
"""
EXAMPLES = r"""
- name: Collect cache statistics
  cistern.core.cache_report:
    deployment: ''
    policies: "{{ __cache_check.policies }}"
    instances: "{{ __cache_check.instances }}"
    password: "{{ redis_password }}"
"""
RETURN = r"""
role: {description: "V(primary), V(replica), or empty if the server does not respond.", type: str, returned: always}
scanned: {description: Whether this instance was scanned., type: bool, returned: always}
reason: {description: The reason why the instance was or was not scanned., type: str, returned: always}
facts: {description: "Server statistics from INFO, SLOWLOG and LATENCY.", type: dict, returned: always}
keyspace: {description: Statistics of the scan and of the keys in each database., type: dict, returned: if scanned}
shard:
  description: The C(primary), C(members) and C(slots) of the instance's shard.
  type: dict
  returned: in a cluster
"""

SPEC = {
    "policy": {"type": "dict", "required": True},
    "host": {"type": "str", "required": True},
    "nodes": {"type": "list", "elements": "dict", "required": True},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "rate": {"type": "int", "default": 20000},
    "sample_seconds": {"type": "int", "default": 5},
}
# Divisor for the scan rate on a primary, which also serves the application.
PRIMARY_RATE_DIVISOR = 4


def collect_cache_statistics(module):
    options = module.params

    def connect_to_redis_database(number):
        return connection.connect_to_first_address(
            options["addresses"], options["port"], options["password"], db=number
        )

    client = connect_to_redis_database(0)
    started = time.monotonic()
    before = server_facts.read_info_with_timestamp(client)
    # Read it first, to exclude the scan's own commands.
    slow_log = server_facts.read_slow_log(client)
    shard = query_shard_members(client)
    nodes = select_shard_nodes(options["nodes"], shard)
    election = elect_instance_to_scan(
        before["info"], options["host"], nodes, make_replica_sync_check(options["password"])
    )
    found = {"shard": shard._asdict()} if shard else {}
    if election.mine:
        os.nice(10)
        divisor = PRIMARY_RATE_DIVISOR if election.role == "primary" else 1
        found["keyspace"] = scan_databases(connect_to_redis_database, options["policy"], options["rate"] / divisor)
    time.sleep(max(0, started + options["sample_seconds"] - time.monotonic()))
    statistics = server_facts.compute_stats_from_info_samples(before, server_facts.read_info_with_timestamp(client))
    statistics["slow_log"] = slow_log
    statistics["latency"] = server_facts.measure_latency(client)
    statistics["snapshots"] = server_facts.read_setting(client, "save")
    module.exit_json(
        changed=False, role=election.role, scanned=election.mine, reason=election.why, facts=statistics, **found
    )


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    if connection.redis is None:
        module.exit_json(changed=False, role="", scanned=False, reason=connection.LIBRARY_MISSING_MESSAGE, facts={})
    try:
        collect_cache_statistics(module)
    except (connection.redis.RedisError, OSError) as error:
        # Do not fail: the report lists unavailable servers.
        module.exit_json(
            changed=False,
            role="",
            scanned=False,
            reason=f"[CACHE_SERVER_UNAVAILABLE] the server does not respond: {error}",
            facts={},
        )


if __name__ == "__main__":
    run_main(main)
