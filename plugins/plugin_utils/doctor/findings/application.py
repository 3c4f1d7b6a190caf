"""Check an application's .env file and its connections to Redis. Pure."""

from ....module_utils.redis.topology import normalize_endpoint
from ..context import format_port_test_command, join_names, quote_shell_argument, split_endpoint
from .replication import find_primaries


def collect_findings(case):
    for host, want, state in case.iter_hosts_with_component("app"):
        yield from _check_env_file(case, host, want, state)
        if package := state.get("missing_package"):
            text = f"Without {package}, the doctor cannot check the contents of {want['path']} or its connections."
            install = f"apt-get install {quote_shell_argument(package)}"
            yield case.make_finding("env-not-inspected", host, text, {}, install)
        elif state["exists"]:
            yield from _check_sentinel_connections(case, host, state)
            yield from _check_redis_connections(case, host, state)
            yield from _check_connection_time(case, host, state)


def _check_env_file(case, host, want, state):
    fix = case.format_playbook_command("app_env", limit=host)
    if not state["exists"]:
        yield case.make_finding(
            "env-missing", host, f"{want['path']} cannot be read.", {"error": state.get("why")}, fix
        )
        return
    if state.get("wrong_lines") or state.get("unreadable"):
        lines = join_names(str(number) for number in state["wrong_lines"])
        message = f"{want['path']} has invalid lines or addresses."
        yield case.make_finding("env-unreadable", host, message, {"lines": lines}, fix)
    if state.get("missing"):
        yield case.make_finding(
            "env-incomplete", host, f"{want['path']} lacks required keys.", {"keys": join_names(state["missing"])}, fix
        )
    if state.get("differs"):
        evidence = {"keys": join_names(state["differs"]), **_select_differing_env_values(state)}
        yield case.make_finding("env-differs", host, f"{want['path']} differs from the inventory.", evidence, fix)
    if int(state["mode"], 8) & 0o007:
        evidence = {"mode": state["mode"]}
        text = f"{want['path']} contains passwords and is accessible to all users."
        yield case.make_finding("env-open", host, text, evidence, fix)


def _select_differing_env_values(state):
    return {name: value for name, value in state["shown"].items() if name in state["differs"]}


def _check_sentinel_connections(case, host, state):
    """Report problems with the Sentinels in an application's .env file.

    A Sentinel may be unreachable, reject the password, or not monitor the primary. The Sentinels may also disagree
    about which server is the primary.
    """
    sentinels, fix = state["sentinels"], case.format_playbook_command("app_env", limit=host)
    if state.get("kind") != "sentinel":
        return
    refused = [end for end, each in sentinels.items() if each.get("login") == "refused"]
    unreachable = [end for end, each in sentinels.items() if not each["connects"]]
    known_primaries = {end: each["names"] for end, each in sentinels.items() if each.get("names")}
    if refused:
        evidence = {"refused by": join_names(refused), "reply": sentinels[refused[0]].get("words")}
        text = "Sentinel rejects the REDIS_SENTINEL_PASSWORD in the .env file."
        yield case.make_finding("env-sentinel-password-refused", host, text, evidence, fix)
    elif sentinels and not known_primaries and len(unreachable) < len(sentinels):
        evidence = {"REDIS_SENTINEL_MASTER": state["shown"].get("REDIS_SENTINEL_MASTER", "")}
        yield case.make_finding(
            "env-sentinel-master",
            host,
            "No Sentinel monitors the REDIS_SENTINEL_MASTER in the .env file.",
            evidence,
            fix,
        )
    unexplained = [end for end in unreachable if _is_server_responding_on_own_host(case, end) is not False]
    evidence = {end: sentinels[end].get("why") for end in unreachable}
    if unreachable and len(unreachable) == len(sentinels):
        text = "The application cannot reach any Sentinel, so it cannot find the primary."
        yield case.make_finding("env-no-sentinel", host, text, evidence, format_port_test_command(unreachable[0]))
    elif unexplained:
        text = f"The application cannot reach Sentinel at {join_names(unexplained)}."
        fix = format_port_test_command(unexplained[0])
        yield case.make_finding("env-sentinel-unreachable", host, text, evidence, fix)
    if len(set(known_primaries.values())) > 1:
        text = "The Sentinels in the .env file report different primaries."
        yield case.make_finding("env-sentinels-disagree", host, text, known_primaries, fix)


def _is_server_responding_on_own_host(case, address, part="sentinel"):
    """Whether the server at an endpoint responded to a probe from the server's own host. None if unknown."""
    endpoint = normalize_endpoint(*split_endpoint(address))
    kind = "sentinels" if part == "sentinel" else "nodes"
    for deployment in case.want["deployments"].values():
        for each in deployment[kind]:
            if each["endpoint"] == endpoint:
                return case.is_server_responding(each["host"], part)
    return None


def _check_redis_connections(case, host, state):
    fix = case.format_playbook_command("app_env", limit=host)
    if state.get("kind") == "none":
        text = "REDIS_URL in the .env file has no host name."
        yield case.make_finding("env-no-server", host, text, {"REDIS_URL": state["url"]}, fix)
    for endpoint, each in state["redis"].items():
        if not each["connects"]:
            if _is_server_responding_on_own_host(case, endpoint, "redis") is not False:
                text = f"The application cannot reach Redis at {endpoint}."
                yield case.make_finding(
                    "env-redis-unreachable", host, text, {"error": each["why"]}, format_port_test_command(endpoint)
                )
        elif each["login"] == "refused":
            text = f"Redis at {endpoint} rejects the REDIS_PASSWORD in the .env file."
            yield case.make_finding("env-password-refused", host, text, {"reply": each["words"]}, fix)
        elif each["login"] == "protected":
            text = f"Redis at {endpoint} is in protected mode and rejects the application."
            yield case.make_finding(
                "env-redis-protected", host, text, {"reply": each["words"]}, case.format_playbook_command("redis")
            )
        elif each["role"] == "slave":
            text = f"The .env file directs writes to {endpoint}, which is a replica."
            primary = _find_primary_host_for_endpoint(case, endpoint)
            fix = case.format_playbook_command(
                "app_env", *([f"-e {quote_shell_argument(f'app_env_primary={primary}')}"] if primary else [])
            )
            yield case.make_finding("env-not-primary", host, text, {"role": "replica", "primary": primary}, fix)
    for endpoint, each in state["replicas"].items():
        if not each["connects"] and _is_server_responding_on_own_host(case, endpoint, "redis") is not False:
            text = f"The application cannot reach the replica at {endpoint}."
            fix = format_port_test_command(endpoint)
            yield case.make_finding("env-replica-unreachable", host, text, {"error": each["why"]}, fix)


def _find_primary_host_for_endpoint(case, address):
    """Return the current primary's host in the Redis deployment to which `address` belongs, or "" if unknown."""
    for deployment in case.want["deployments"].values():
        if address in [node["endpoint"] for node in deployment["nodes"]]:
            return next(iter(find_primaries(case, deployment)), "")
    return ""


def _check_connection_time(case, host, state):
    ends = {**state["sentinels"], **state["redis"], **state["replicas"]}
    slow = {end: each["ms"] for end, each in ends.items() if each.get("ms", 0) >= case.limits["connect_ms"]}
    if slow:
        evidence = {end: f"{ms} ms" for end, ms in slow.items()}
        fix = f"ping -c 5 {quote_shell_argument(split_endpoint(next(iter(slow)))[0])}"
        yield case.make_finding(
            "env-connect-slow", host, "Connecting to Redis from the application host is slow.", evidence, fix
        )
