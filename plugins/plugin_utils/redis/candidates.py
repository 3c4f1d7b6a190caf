"""Choose the primary of a deployment that has data but no established primary.

Each instance elects a primary from the members that it can query. Before the first run, another address or password
can hide a member, so only the controller sees all candidates. `observed` is {host: result of the observe module}; see
summarize_primary_candidate() in instance/replication_risks.py.
"""

from ...module_utils.redis import topology


def find_split_brain_errors(deployments, observed) -> list[str]:
    """Return one error for each deployment whose members would elect different primaries."""
    return [
        error
        for deployment in deployments.values()
        if (error := _check_members_would_elect_same_primary(deployment, observed))
    ]


def select_primary_to_start_first(deployment, observed) -> str:
    """Return the Redis host to configure before its peers, so that they replicate its data, or "" if there is none.

    A host is returned only if the deployment has data but no established primary yet.
    """
    candidates = _list_primary_candidates(deployment, observed)
    if len(candidates) > 1:
        initial = _get_initial_primary(deployment)
        return initial if initial in candidates else ""
    if sum(node["host"] in observed for node in deployment["nodes"]) < 2:
        return ""
    return next((host for host, each in candidates.items() if each["is_hidden"] or not each["running"]), "")


def _list_primary_candidates(deployment, observed):
    reports = {node["host"]: (observed.get(node["host"]) or {}).get("instance", {}) for node in deployment["nodes"]}
    return {host: report["candidate"] for host, report in reports.items() if "candidate" in report}


def _get_initial_primary(deployment):
    return topology.map_endpoints_to_hosts(deployment).get(deployment["initial"])


def _check_members_would_elect_same_primary(deployment, observed) -> str:
    candidates = _list_primary_candidates(deployment, observed)
    if not candidates:
        return ""
    name, initial = deployment["name"], _get_initial_primary(deployment)
    has_several_running = sum(each["running"] for each in candidates.values()) > 1
    rivals = [
        each
        for host, each in candidates.items()
        if host != initial and each["is_elected"] and (each["is_hidden"] or has_several_running)
    ]
    if not rivals or (initial in candidates and all(each["confirmed"] for each in rivals)):
        return ""
    members = ", ".join(f"{host} ({each['data']})" for host, each in candidates.items())
    remedies = []
    for host in candidates:
        choice = "" if host == initial else f"set `redis_initial_primary: {host}` for {name} and "
        others = ",".join(other for other in candidates if other != host)
        confirmation = f" with `-e cistern_confirm={others}`" if others else ""
        remedies.append(f"To keep the data of {host}, {choice}rerun{confirmation}.")
    if len(candidates) > 1:
        remedies.append("A confirmed host becomes a replica and keeps a copy of its previous files.")
    return (
        f"[REDIS_PRIMARY_HIDDEN] {name} would have more than one primary, because its instances would choose a "
        "primary independently. They cannot yet all query each other with the addresses and password in the "
        f"inventory. Hosts with data: {members}. {' '.join(remedies)}"
    )
