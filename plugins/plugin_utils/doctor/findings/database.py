"""Check the Citus nodes, the application's database connection and certificate expiry. Pure."""

from ....module_utils.citus import membership
from ....module_utils.host.codes import extract_error_code, strip_error_code
from ..context import format_duration, format_port_test_command, quote_shell_argument
from . import citus_ha

DAY = 86400


def collect_findings(case):
    for host, _want, state in case.iter_hosts_with_component("app"):
        if state.get("database"):
            yield from _check_application_database_connection(case, host, state["database"])
    for host, want, state in case.iter_hosts_with_component("citus"):
        yield from _check_pending_restart(case, host, want, state)
    yield from _check_citus_data_loss(case)
    yield from _check_citus_node_health(case)
    for part in ("citus", "redis"):
        # This renews server certificates only. A CA certificate comes from the operator or is valid for ten years.
        fix = case.format_playbook_command(part, f"--tags {part}_configure")
        for host, _want, state in case.iter_hosts_with_component(part):
            now = case.get_observed_state(host, "machine")["clock"]["now"]
            for path, certificate in state.get("certificates", {}).items():
                yield from _check_certificate_expiry(case, host, path, certificate, now, fix)


def _check_citus_data_loss(case):
    """Report Citus nodes that have lost data or whose metadata does not match the cluster.

    The suggested commands never accept the loss or start a restore: the operator must decide that.
    """
    nodes = [node for node in case.want["cluster"].get("nodes", []) if node["state"] == "present"]
    standbys, unclear = citus_ha.find_standby_hosts(case), citus_ha.find_hosts_without_single_primary(case)
    # Only primaries are in pg_dist_node, and a standby that has lost its data can be copied again.
    nodes = [node for node in nodes if node["host"] not in standbys]
    states = {node["host"]: case.get_observed_state(node["host"], "citus") or {} for node in nodes}
    members = [
        membership.Member(node["host"], f"{node['address']} {node['port']}", states[node["host"]]["metadata"])
        for node in nodes
        if states[node["host"]].get("metadata") and node["host"] not in unclear
    ]
    has_coordinator = members and members[0].host == nodes[0]["host"] and not nodes[0].get("group")
    damage = membership.find_nodes_with_lost_or_foreign_data(members[0], members[1:]) if has_coordinator else {}
    preview = case.format_playbook_command("citus", "--check")
    for host, state in states.items():
        if risk := damage.get(host):
            is_lost = risk.target or extract_error_code(risk.loss) == "CITUS_SHARDS_MISSING"
            name = "citus-shards-missing" if is_lost else "citus-node-mismatch"
            list_points = case.format_playbook_command(
                "citus_restore", f"-e cistern_target={quote_shell_argument(case.want['cluster']['database'])}"
            )
            fix = list_points if is_lost and state["data"]["is_initialized"] else preview
            yield case.make_finding(name, host, strip_error_code(risk.loss), {"recovery": risk.alternative}, fix)
        elif state.get("data") and not state["data"]["is_initialized"] and state["unit"]["load"] != "not-found":
            text = f"The data directory {state['data']['path']} is missing, empty or incomplete."
            yield case.make_finding("citus-data-missing", host, text, {"recovery": membership.REBUILD}, preview)


def _check_citus_node_health(case):
    """Report Citus nodes that are unreachable, inactive, read-only or have outdated metadata.

    The state of each node comes from the coordinator.
    """
    coordinator, standbys = citus_ha.find_coordinator_host(case), citus_ha.find_standby_hosts(case)
    view = (case.get_observed_state(coordinator, "citus") or {}).get("nodes", {})
    nodes = [node for node in case.want["cluster"].get("nodes", []) if node["state"] == "present"]
    # These have findings of their own, and can make the coordinator's query time out.
    down = [node for node in nodes if _is_citus_node_down(case, node["host"])]
    may_time_out = any(node["host"] not in standbys for node in down)
    for node in [each for each in nodes if each not in down]:
        own, name = case.get_observed_state(node["host"], "citus"), node["host"]
        # With --limit, the node may be known only through the coordinator.
        host = name if own else coordinator
        state, fix = (view or {}).get(f"{node['address']} {node['port']}"), case.format_playbook_command("citus")
        if own and (own["metadata"] is None or (name == coordinator and view is None and not may_time_out)):
            log = citus_ha.format_log_command(case.want["hosts"][host]["citus"])
            yield case.make_finding("citus-node-unreachable", host, f"Queries on {name} fail or time out.", {}, log)
        elif not state:
            continue
        elif not state["reachable"]:
            text = f"The coordinator cannot query {name}."
            # This is critical even if the registered node has become a standby.
            host = coordinator if name in standbys else host
            yield case.make_finding("citus-node-unreachable", host, text, {"error": state["reply"]}, fix)
        elif not state["active"]:
            text = f"{name} is inactive, so queries that need its shards fail."
            yield case.make_finding("citus-node-inactive", host, text, {}, fix)
        elif state["reply"] == "on":
            text = f"{name} rejects writes: it is in recovery or has default_transaction_read_only enabled."
            sql = "SELECT pg_is_in_recovery(), setting, source, sourcefile FROM pg_settings"
            sql += " WHERE name = 'default_transaction_read_only'"
            psql = (
                f"runuser --pty -u postgres -- env PGOPTIONS=--search_path=pg_catalog psql -X -p {node['port']} "
                f"{quote_shell_argument(case.want['cluster']['database'])}"
            )
            fix = f'{psql} -c "{sql}"' if host == name else case.format_playbook_command("doctor")
            yield case.make_finding("citus-read-only", host, text, {}, fix)
        elif not state["synced"]:
            yield case.make_finding("citus-metadata-stale", host, f"The Citus metadata on {name} is outdated.", {}, fix)


def _is_citus_node_down(case, host):
    state = case.get_observed_state(host, "citus")
    return host in case.evidence and (not state or state["unit"]["active"] != "active")


def _check_pending_restart(case, host, want, state):
    if state["unit"]["active"] == "active" and state["unit"]["replaced"]:
        message = f"PostgreSQL needs a restart because an upgrade replaced {state['unit']['replaced']}."
        restart = f"systemctl restart {quote_shell_argument(want['unit'])}"
        if want.get("patroni"):
            target = quote_shell_argument(f"cistern_target={host}")
            restart = case.format_playbook_command("citus_restart", f"-e {target}")
        yield case.make_finding("citus-restart-pending", host, message, {}, restart)


def _check_application_database_connection(case, host, database):
    endpoint, evidence = database["endpoint"], {"error": database.get("why")}
    fix, package = case.format_playbook_command("app_env", limit=host), database.get("missing_package")
    if package:
        subject = "certificate expiry" if database["login"] else "login and certificate"
        text = f"Without {package}, the doctor cannot check the {subject} of the database at {endpoint}."
        install = f"apt-get install {quote_shell_argument(package)}"
        yield case.make_finding("env-database-not-inspected", host, text, {}, install)
    if not database["connects"]:
        if not _is_coordinator_down(case):
            text = f"The application cannot reach the database at {endpoint}."
            yield case.make_finding(
                "env-database-unreachable", host, text, evidence, format_port_test_command(endpoint)
            )
    elif database["tls"] == "refused":
        text = f"The application cannot verify the certificate of the database at {endpoint}."
        yield case.make_finding("env-database-certificate", host, text, evidence, fix)
    elif database["login"] == "refused":
        text = f"The application cannot log in to the database at {endpoint} with the DATABASE_URL in the .env file."
        yield case.make_finding("env-database-refused", host, text, evidence, fix)
    left = (database.get("ends") or 0) - case.get_observed_state(host, "machine")["clock"]["now"]
    # An expired certificate fails verification, which is reported above.
    if 0 < left < case.limits["certificate_days"] * DAY:
        text = f"The certificate of the database at {endpoint} expires soon."
        fix = case.format_playbook_command("citus", "--tags citus_configure")
        yield case.make_finding(
            "env-database-certificate-expiring", host, text, {"expires": f"in {format_duration(left)}"}, fix
        )


def _is_coordinator_down(case):
    """Whether the Citus coordinator's service is known to be down. A separate doctor finding reports that outage."""
    coordinator = citus_ha.find_coordinator_host(case)
    return (case.get_observed_state(coordinator, "citus") or {"unit": {"active": "active"}})["unit"][
        "active"
    ] != "active"


def _check_certificate_expiry(case, host, path, certificate, now, fix):
    if certificate["ends"] is None:
        problem = "is not a valid certificate" if certificate["exists"] else "does not exist"
        yield case.make_finding("certificate-missing", host, f"{path} {problem}.", {"file": path}, fix)
        return
    seconds_left = certificate["ends"] - now
    if seconds_left <= 0:
        evidence = {"expired": f"{format_duration(-seconds_left)} ago"}
        yield case.make_finding("certificate-expired", host, f"The certificate {path} has expired.", evidence, fix)
    elif seconds_left < case.limits["certificate_days"] * DAY:
        evidence = {"expires": f"in {format_duration(seconds_left)}"}
        yield case.make_finding("certificate-expiring", host, f"The certificate {path} expires soon.", evidence, fix)
