"""Compare the data files of a deployment's stopped instances, to detect data loss before they are started.

Stopped instances cannot be queried over the network, so only the controller sees all of them.
"""

from ...module_utils.host.safety import Risk
from ...module_utils.redis import data_sets
from ...module_utils.redis.data_sets import DataSet, Newest


def find_data_loss_risks_on_start(deployments, observed) -> list[str]:
    """Return an error for each stopped Redis server whose start could lose data through replication.

    Risks that the operator has confirmed are omitted. `observed` is {host: result of the observe module}.
    """
    refusals = []
    for name, deployment in deployments.items():
        reports = {node["host"]: (observed.get(node["host"]) or {}).get("instance", {}) for node in deployment["nodes"]}
        stopped = {host: report["stopped"] for host, report in reports.items() if report.get("stopped")}
        for risk in _find_data_loss_risks_in_stopped_deployment(name, stopped):
            if not risk.target or not stopped[risk.target]["confirmed"]:
                refusals.append(str(risk))
    return refusals


def _find_data_loss_risks_in_stopped_deployment(name, stopped):
    data = {host: DataSet(**member["data"]) for host, member in stopped.items()}
    primaries = [host for host, member in stopped.items() if member["primary"] == host]
    if len(primaries) > 1 and any(data[host].has_data for host in primaries):
        members = ", ".join(f"{host} ({data[host]})" for host in primaries)
        yield Risk(
            f"[REDIS_STOPPED_PRIMARIES] More than one stopped Redis instance of {name} would start as primary: "
            f"{members}.",
            "Start the member with the current data by using systemctl, then rerun.",
        )
    for host, member in stopped.items():
        primary = member["primary"]
        if primary == host or primary not in stopped:
            continue
        newest = data_sets.determine_which_has_newer_data(data[primary], data[host]._replace(age=None))
        if newest is Newest.UNCLEAR:
            yield Risk(
                f"[REDIS_STOPPED_REPLICA_NEWER] The files on {host} contain {data[host]} and may be newer than those "
                f"on {primary}, the stopped primary of {name} ({data[primary]}). Starting that primary would "
                "overwrite the replica's files.",
                f"To keep the data of {host}, run `systemctl start {member['unit']}` there and rerun with "
                f"`-e cistern_confirm={primary}`. {primary} then keeps a copy of its files. "
                f"Confirming {host} instead replaces the data on {host}.",
                host,
            )
        elif newest is Newest.REPLICA:
            yield Risk(
                f"[REDIS_STOPPED_REPLICA_NEWER] The files on {host} contain {data[host]}, including writes that are "
                f"missing on {primary}, the stopped primary of {name} ({data[primary]}).",
                f"Run `systemctl start {member['unit']}` on {host} and rerun to recover them. "
                f"Confirming {host} instead discards those writes.",
                host,
            )
