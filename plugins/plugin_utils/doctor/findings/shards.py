"""Check a Redis Cluster's slot coverage, replica placement and settings. Pure."""

import collections

from ....module_utils.host.formatting import format_count
from ....module_utils.redis.cluster import placement
from ....module_utils.redis.cluster import slots as redis_slots
from ..context import format_percent, format_redis_cli, join_names, quote_shell_argument
from .members import get_expected_redis_instance, is_redis_setting_enabled, iter_redis_clusters

# These must be equal on all nodes, because they determine when a node fails and which commands are then rejected.
SHARED_SETTINGS = ("cluster-node-timeout", "cluster-require-full-coverage")
MAX_RANGES_PER_COMMAND = 8


def collect_findings(case):
    for cluster in iter_redis_clusters(case):
        yield from _check_slot_coverage(case, cluster)
        yield from _check_slot_migrations(case, cluster)
        yield from _check_keys_in_unowned_slots(case, cluster)
        yield from _check_config_epoch_collisions(case, cluster)
        yield from _check_replica_count(case, cluster)
        yield from _check_replica_placement(case, cluster)
        yield from _check_primary_placement(case, cluster)
        yield from _check_settings_match_across_nodes(case, cluster)


def _get_first_responding_host(cluster):
    return cluster.hosts[next(iter(cluster.views))]


def _check_slot_coverage(case, cluster):
    lost = cluster.find_uncovered_slots()
    if lost:
        missing = redis_slots.convert_to_ranges(slot for slots in lost.values() for slot in slots)
        needs_full_coverage = is_redis_setting_enabled(
            case, _get_first_responding_host(cluster), "cluster-require-full-coverage"
        )
        evidence = {
            "last owner": join_names(cluster.get_host_for_node_id(name) for name in lost if name),
            "other slots": "also unavailable, because of cluster-require-full-coverage"
            if needs_full_coverage
            else "available",
        }
        message = f"No running node serves {redis_slots.format_ranges(missing)} of {cluster.name}."
        yield case.make_finding(
            "cluster-slots-unserved",
            _get_first_responding_host(cluster),
            message,
            evidence,
            case.format_playbook_command("redis"),
        )


def _check_slot_migrations(case, cluster):
    evidence = {}
    for endpoint, view in cluster.views.items():
        marked = collections.defaultdict(list)
        for mark in view["open"]:
            marked[mark["state"], mark["node"]].append(mark["slot"])
        directions = {"migrating": "to", "importing": "from"}
        lines = [
            f"{redis_slots.format_ranges(redis_slots.convert_to_ranges(slots))} {state} {directions[state]} "
            f"{cluster.get_host_for_node_id(name)}"
            for (state, name), slots in marked.items()
        ]
        if lines:
            evidence[cluster.hosts[endpoint]] = lines
    if evidence:
        message = f"A slot migration in {cluster.name} is in progress or was interrupted."
        first, *_others = evidence
        yield case.make_finding("cluster-slots-open", first, message, evidence, case.format_playbook_command("redis"))


def _check_keys_in_unowned_slots(case, cluster):
    """Report Redis Cluster nodes that store keys in slots that they do not own.

    The suggested fix marks those slots as importing, so that the playbook moves the keys to the slot owner.
    """
    for endpoint, view in cluster.views.items():
        slots = redis_slots.expand_ranges(view.get("stray", []))
        if slots:
            host, owner = cluster.hosts[endpoint], cluster.now.owner[slots[0]]
            message = (
                "The server has keys in slots that it does not own. They use memory, but clients cannot read them."
            )
            evidence = {
                "slots": redis_slots.format_ranges(view["stray"]),
                "served by": cluster.get_host_for_node_id(owner),
                "after the fix, run": case.format_playbook_command("redis"),
            }
            server = get_expected_redis_instance(case, host)
            mark = format_redis_cli(server, "cluster setslot $slot importing", quote_shell_argument(owner))
            # Keep the command short. The next run of the doctor reports the remaining slots.
            ranges = redis_slots.convert_to_ranges(slot for slot in slots if cluster.now.owner[slot] == owner)[
                :MAX_RANGES_PER_COMMAND
            ]
            texts = [f"$(seq {text.replace('-', ' ')})" if "-" in text else text for text in ranges]
            fix = f"for slot in {' '.join(texts)}; do {mark}; done"
            yield case.make_finding("cluster-keys-stray", host, message, evidence, fix)


def _check_config_epoch_collisions(case, cluster):
    """Report primaries that have the same configuration epoch.

    The higher configuration epoch wins a slot conflict, so nodes with equal epochs may never agree.
    """
    serving = set(cluster.now.list_primaries())
    epochs = collections.defaultdict(list)
    for endpoint, view in cluster.views.items():
        if view["id"] in serving:
            epochs[view["knows"][view["id"]]["epoch"]].append(cluster.hosts[endpoint])
    for epoch, hosts in epochs.items():
        if len(hosts) > 1:
            message = f"{join_names(hosts)} have the same configuration epoch, so a slot conflict cannot be resolved."
            fix = format_redis_cli(get_expected_redis_instance(case, hosts[0]), "cluster bumpepoch")
            yield case.make_finding("cluster-epochs", hosts[0], message, {"epoch": str(epoch)}, fix)


def _check_replica_count(case, cluster):
    wanted = cluster.want["replicas"]
    # A primary that is down is reported as cluster-slots-unserved.
    for name in [each for each in cluster.now.list_primaries() if each not in cluster.lost]:
        host, served = cluster.get_host_for_node_id(name), cluster.now.list_owned_slots(name)
        replicas = [each for each, primary in cluster.now.of.items() if primary == name and each not in cluster.lost]
        if len(replicas) < wanted and host in case.want["hosts"]:
            share = format_percent(len(served), redis_slots.COUNT)
            consequence = "" if replicas else f". If it fails, {share} of the slots become unavailable"
            message = f"The primary {host} has {len(replicas)} of {format_count(wanted, 'replica')}{consequence}."
            evidence = {
                "slots": redis_slots.format_ranges(redis_slots.convert_to_ranges(served)),
                "replicas": join_names(map(cluster.get_host_for_node_id, replicas)),
            }
            yield case.make_finding(
                "cluster-replicas-missing", host, message, evidence, case.format_playbook_command("redis")
            )


def _check_replica_placement(case, cluster):
    now = cluster.now
    follows = {
        now.endpoints[name]: now.endpoints.get(of, "") for name, of in now.of.items() if of and name in now.endpoints
    }
    for replica, primary in placement.find_replicas_in_failure_domain_of_primary(
        cluster.want["nodes"], follows, "machine"
    ):
        host, of = cluster.hosts[replica], cluster.hosts[primary]
        message = f"The replica is on the same machine as its primary {of}, so one machine failure loses both copies."
        yield case.make_finding("cluster-replica-colocated", host, message, {}, case.format_playbook_command("redis"))


def _check_primary_placement(case, cluster):
    """Report a machine that hosts at least half of a Redis Cluster's primaries.

    If that machine fails, the remaining primaries lack the majority that an automatic failover needs.
    """
    primaries = cluster.now.list_primaries()
    machines = {cluster.now.ids.get(node["endpoint"]): node["machine"] for node in cluster.want["nodes"]}
    count = collections.Counter(machines[name] for name in primaries if name in machines)
    machine, most = max(count.items(), key=lambda each: each[1], default=("", 0))
    if 2 * most >= len(primaries) > 1:
        hosts = [cluster.get_host_for_node_id(name) for name in primaries if machines.get(name) == machine]
        message = f"The machine of {join_names(hosts)} has {most} of {len(primaries)} primaries. "
        message += "If it fails, automatic failover is impossible."
        evidence = {"machine": machine.split(" ")[0]}
        yield case.make_finding(
            "cluster-machine-majority", hosts[0], message, evidence, case.format_playbook_command("redis")
        )


def _check_settings_match_across_nodes(case, cluster):
    for setting in SHARED_SETTINGS:
        values = {
            host: case.get_observed_state(host, "redis").get("config", {}).get(setting)
            for host in map(cluster.hosts.get, cluster.views)
        }
        if len(set(values.values())) > 1:
            message = f"The nodes of {cluster.name} have different values of {setting}."
            yield case.make_finding(
                "cluster-settings",
                _get_first_responding_host(cluster),
                message,
                values,
                case.format_playbook_command("redis"),
            )
