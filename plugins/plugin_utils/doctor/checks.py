"""Run all of the doctor's checks and sort their findings. Pure."""

from .context import SEVERITIES, Diagnosis, load_finding_definitions
from .findings import (
    access,
    application,
    citus_ha,
    database,
    hosts,
    members,
    memory,
    performance,
    persistence,
    replication,
    sentinel,
    services,
    shards,
    updates,
)

CHECKS = (
    hosts,
    services,
    access,
    updates,
    replication,
    sentinel,
    members,
    shards,
    persistence,
    memory,
    performance,
    application,
    database,
    citus_ha,
)


def collect_findings(want, evidence):
    """Run all diagnostic checks and return their findings, sorted by severity and then by host.

    `want` is the state that the inventory specifies: {inventory, hosts, deployments, sentinels, cluster, limits}.
    `evidence` is {host: result of the doctor_probe module}.
    """
    case, order = Diagnosis(want, evidence), list(evidence)
    replicas, standbys = replication.find_replica_hosts(case), citus_ha.find_standby_hosts(case)
    findings = [
        each._replace(severity="warning")
        if each.host in (standbys if each.id.startswith("citus-") else replicas)
        and load_finding_definitions()[each.id].get("warning_on_replica")
        else each
        for module in CHECKS
        for each in module.collect_findings(case)
    ]
    return sorted(findings, key=lambda each: (SEVERITIES.index(each.severity), order.index(each.host)))
