"""Check a Redis Cluster's slot coverage, replica placement and settings. Pure."""

from __future__ import annotations

import collections
from collections.abc import Iterator

from ....module_utils.host.formatting import format_count
from ....module_utils.redis.cluster import placement, slots
from ..diagnosis import (
    Cause,
    Diagnosis,
    DoctorFinding,
    Explanations,
    Problem,
    format_cli_loop,
    format_percent,
    join_names,
    quote_shell_argument,
)
from .members import Cluster, iter_redis_clusters, merge_cluster_views

FULL_COVERAGE = "cluster-require-full-coverage"
# These must be equal on all nodes, because they determine when a node fails and which commands are then rejected.
SHARED_SETTINGS = ("cluster-node-timeout", FULL_COVERAGE)
MAX_RANGES_PER_COMMAND = 8


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for cluster in iter_redis_clusters(case):
        yield from _check_slot_migrations(case, cluster)
        yield from _check_keys_in_unowned_slots(case, cluster)
        yield from _check_config_epoch_collisions(case, cluster)
        yield from _check_replica_count(case, cluster)
        yield from _check_replica_placement(case, cluster)
        yield from _check_primary_placement(case, cluster)
        yield from _check_settings_match_across_nodes(case, cluster)


def _explain_uncovered_slots(case: Diagnosis, problem: Problem) -> Cause:
    cluster, fix = (
        problem.deployment and merge_cluster_views(case, problem.deployment),
        case.format_playbook_command("redis"),
    )
    if not cluster:
        return Cause({}, fix)
    host = cluster.responding_hosts[0]
    owners = [name for name in dict.fromkeys(cluster.topology.owner) if name and name in cluster.lost]
    needs_all = case.get_setting(host, FULL_COVERAGE) == "yes"
    evidence = {
        "last owner": join_names(map(cluster.get_host, owners)),
        "other slots": f"also unavailable, because of {FULL_COVERAGE}" if needs_all else "available",
    }
    return Cause(evidence, fix, host)


def _explain_cluster_down(case: Diagnosis, problem: Problem) -> Cause | None:
    cluster = problem.deployment and merge_cluster_views(case, problem.deployment)
    if not cluster or problem.host not in cluster.responding_hosts:
        return None
    serving = [cluster.hosts[endpoint] for endpoint, view in cluster.views.items() if view.ok]
    return Cause({"still serving": join_names(serving)}, case.format_cli(problem.host, "cluster info"))


EXPLANATIONS: Explanations = {
    "CLUSTER_SLOTS_UNCOVERED": _explain_uncovered_slots,
    "CLUSTER_STATE_FAIL": _explain_cluster_down,
}


def _check_slot_migrations(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    evidence, directions = {}, {"migrating": "to", "importing": "from"}
    for endpoint, view in cluster.views.items():
        marked = collections.defaultdict(list)
        for mark in view.open_slots:
            marked[mark.state, mark.node].append(mark.slot)
        if marked:
            evidence[cluster.hosts[endpoint]] = [
                f"{slots.format_ranges(slots.convert_to_ranges(numbers))} {state} {directions[state]} "
                f"{cluster.get_host(name)}"
                for (state, name), numbers in marked.items()
            ]
    if evidence:
        text = f"A slot migration in {cluster.spec.name} is in progress or was interrupted."
        yield case.make_finding(
            "CLUSTER_SLOTS_OPEN", [*evidence][0], text, evidence, case.format_playbook_command("redis")
        )


def _check_keys_in_unowned_slots(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    """Report Redis Cluster nodes that store keys in slots that they do not own.

    The suggested fix marks those slots as importing, so that the playbook moves the keys to the slot owner.
    """
    owners, playbook = cluster.topology.owner, case.format_playbook_command("redis")
    for endpoint, view in cluster.views.items():
        if not (stray := slots.expand_ranges(view.stray)):
            continue
        host, owner = cluster.hosts[endpoint], owners[stray[0]]
        text = "The server has keys in slots that it does not own. They use memory, but clients cannot read them."
        evidence, fix = {"slots": slots.format_ranges(view.stray)}, playbook
        if owner:
            evidence |= {"served by": cluster.get_host(owner), "after the fix, run": playbook}
            mark = case.format_cli(host, "cluster setslot $slot importing", quote_shell_argument(owner), prompts=False)
            # Keep the command short. The next run of the doctor reports the remaining slots.
            ranges = slots.convert_to_ranges(slot for slot in stray if owners[slot] == owner)[:MAX_RANGES_PER_COMMAND]
            words = [f"$(seq {each.replace('-', ' ')})" if "-" in each else each for each in ranges]
            fix = format_cli_loop("slot", words, mark)
        yield case.make_finding("CLUSTER_KEYS_STRAY", host, text, evidence, fix)


def _check_config_epoch_collisions(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    """Report primaries that have the same configuration epoch.

    The higher configuration epoch wins a slot conflict, so nodes with equal epochs may never agree.
    """
    serving = set(cluster.topology.list_primaries())
    epochs = collections.defaultdict(list)
    for endpoint, view in cluster.views.items():
        if view.id in serving:
            epochs[view.myself.epoch].append(cluster.hosts[endpoint])
    for epoch, hosts in epochs.items():
        if len(hosts) > 1:
            text = f"{join_names(hosts)} have the same configuration epoch, so a slot conflict cannot be resolved."
            fix = case.format_cli(hosts[0], "cluster bumpepoch")
            yield case.make_finding("CLUSTER_EPOCHS", hosts[0], text, {"epoch": str(epoch)}, fix)


def _check_replica_count(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    """Unlike a run, the doctor knows that a replica's service has stopped before its peers mark it as failed."""
    topology, wanted = cluster.topology, cluster.spec.replicas
    # A primary that is down is reported as CLUSTER_SLOTS_UNCOVERED.
    for name in [each for each in topology.list_primaries() if each not in cluster.lost]:
        host, served = cluster.get_host(name), topology.list_owned_slots(name)
        replicas = [
            each for each, primary in topology.primary_of.items() if primary == name and each not in cluster.lost
        ]
        if len(replicas) < wanted and host in case.hosts:
            share = format_percent(len(served), slots.COUNT)
            consequence = "" if replicas else f". If it fails, {share} of the slots become unavailable"
            text = f"The primary {host} has {len(replicas)} of {format_count(wanted, 'replica')}{consequence}."
            evidence = {
                "slots": slots.format_ranges(slots.convert_to_ranges(served)),
                "replicas": join_names(map(cluster.get_host, replicas)),
            }
            yield case.make_finding(
                "CLUSTER_REPLICAS_MISSING", host, text, evidence, case.format_playbook_command("redis")
            )


def _check_replica_placement(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    endpoints, primary_of = cluster.topology.endpoints, cluster.topology.primary_of
    follows = {
        endpoints[name]: endpoints.get(each, "") for name, each in primary_of.items() if each and name in endpoints
    }
    for replica, primary in placement.find_replicas_in_failure_domain_of_primary(
        cluster.spec.nodes, follows, "machine"
    ):
        host, name = cluster.hosts[replica], cluster.hosts[primary]
        text = f"The replica is on the same machine as its primary {name}, so one machine failure loses both copies."
        if host in case.hosts:
            yield case.make_finding("CLUSTER_REPLICA_COLOCATED", host, text, {}, case.format_playbook_command("redis"))


def _check_primary_placement(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    """Report a machine that hosts at least half of a Redis Cluster's primaries.

    If that machine fails, the remaining primaries lack the majority that an automatic failover needs.
    """
    primaries = cluster.topology.list_primaries()
    machines = {cluster.topology.ids.get(node.endpoint): node.machine for node in cluster.spec.nodes}
    count = collections.Counter(machines[name] for name in primaries if name in machines)
    machine, most = max(count.items(), key=lambda each: each[1], default=("", 0))
    if 2 * most >= len(primaries) > 1:
        hosts = [cluster.get_host(name) for name in primaries if machines.get(name) == machine]
        host = [each for each in hosts + cluster.responding_hosts if each in case.hosts][0]
        text = f"The machine of {join_names(hosts)} has {most} of {len(primaries)} primaries. "
        text += "If it fails, automatic failover is impossible."
        evidence = {"machine": machine.split(" ")[0]}
        yield case.make_finding("CLUSTER_MACHINE_MAJORITY", host, text, evidence, case.format_playbook_command("redis"))


def _check_settings_match_across_nodes(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    hosts = cluster.responding_hosts
    for setting in SHARED_SETTINGS:
        values = {host: case.get_setting(host, setting) or "" for host in hosts}
        if len(set(values.values())) > 1:
            text = f"The nodes of {cluster.spec.name} have different values of {setting}."
            yield case.make_finding("CLUSTER_SETTINGS", hosts[0], text, values, case.format_playbook_command("redis"))
