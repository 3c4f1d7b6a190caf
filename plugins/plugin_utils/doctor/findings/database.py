"""Check the Citus nodes, the application's database connection and certificate expiry. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....module_utils.backup.citus.base_backup import find_base_backup
from ....module_utils.citus import health, login_limits, membership
from ....module_utils.citus.state import COORDINATOR, Topology
from ....module_utils.doctor.citus import CitusState
from ....module_utils.doctor.postgres import INVALID_URL, NO_TLS, DatabaseAttempt
from ....module_utils.doctor.service import ServiceState
from ....module_utils.host.formatting import format_duration
from ....module_utils.host.quoting import escape_unprintable
from ...citus.spec import Node
from ..diagnosis import (
    Cause,
    Details,
    Diagnosis,
    DoctorFinding,
    Explanations,
    Problem,
    format_port_test_command,
    quote_shell_argument,
)
from ..psql import format_psql
from . import citus_ha, sessions

DAY = 86400
# The login errors of PostgreSQL and PgBouncer that are about the URL, the role or the access rules.
LOGIN_ERRORS = rf"authentication|password|pg_hba|login rejected|to log in|does not exist|no such|{INVALID_URL}|{NO_TLS}"


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, app in case.iter_applications():
        if app.database:
            for each in _check_application_connection(case, host, app.database, bool(app.differs)):
                yield case.name_suspects(each, [host, *_list_suspects(case, app.database)])
    standbys, damaged = citus_ha.find_standby_hosts(case), {each.host for each in list_problems(case)}
    for host, node, state in case.iter_citus_nodes():
        yield from _check_pending_restart(case, node, state)
        if node.is_present:
            # A standby that has lost its data can be copied again.
            yield from _check_local_node(case, host, state, needs_data=host not in standbys | damaged)
        yield from _check_certificates(case, host, "citus", state)
        if host not in standbys:
            yield from _check_pooler(case, node, state)
            yield from _check_users(case, node, state)
            yield from _check_catalog(case, node, state)
    yield from _check_backups(case)
    for _part, server, found in case.iter_servers():
        yield from _check_certificates(case, server.name, "redis", found)


def list_problems(case: Diagnosis) -> Iterator[Problem]:
    """Apply the run's rules for lost and foreign data to the metadata that each node has reported about itself.

    Unlike the run's check, this works if the coordinator is empty or cannot connect to the workers.
    """
    # Only primaries are in pg_dist_node.
    standbys, unclear = citus_ha.find_standby_hosts(case), citus_ha.find_hosts_without_single_primary(case)
    nodes = [
        node for node in (case.cluster.nodes if case.cluster else []) if node.is_present and node.host not in standbys
    ]
    if not nodes or nodes[0].group:
        return
    hosts = {f"{node.address} {node.port}": node.host for node in nodes}
    metadata = {
        COORDINATOR if host == nodes[0].host else endpoint: state.metadata
        for endpoint, host in hosts.items()
        if (state := case.get_evidence(host).citus) and state.metadata and host not in unclear
    }
    for each in health.evaluate_health(Topology(metadata=metadata), hosts):
        yield Problem(each, case.select_affected_host(each, nodes[0].host))


def _check_local_node(case: Diagnosis, host: str, state: CitusState, needs_data: bool) -> Iterator[DoctorFinding]:
    if needs_data and not state.data.is_initialized and state.unit.load != "not-found":
        text = f"The data directory {state.data.path} is missing, empty or incomplete."
        fix = case.format_playbook_command("citus", "--check")
        yield case.make_finding("CITUS_DATA_MISSING", host, text, {"recovery": membership.REBUILD}, fix)
    if state.unit.is_active and state.metadata is None:
        text = f"Queries on {host} fail or time out."
        cause = _explain_failed_query(case, host, state)
        yield case.make_finding("CITUS_NODE_UNREACHABLE", host, text, cause.evidence, cause.fix)
    elif state.unit.is_active and state.error and state.metadata and state.metadata.nodes:
        text, cause = "The sessions, locks and WAL were not inspected.", _explain_failed_query(case, host, state)
        yield case.make_finding("CITUS_ACTIVITY_NOT_INSPECTED", host, text, cause.evidence, cause.fix)


def _explain_failed_query(case: Diagnosis, host: str, state: CitusState) -> Cause:
    if state.is_frozen and (node := case.hosts[host].citus):
        resume = f"systemctl kill --signal=CONT {quote_shell_argument(node.unit)}"
        return Cause({"process": "stopped by a signal"}, resume)
    return Cause({"error": escape_unprintable(state.error)}, citus_ha.format_log_command(case, host))


def _check_pooler(case: Diagnosis, node: Node, state: CitusState) -> Iterator[DoctorFinding]:
    is_primary = state.activity and not state.activity.is_standby
    if node.pgbouncer and is_primary and node.port in state.ports and node.pgbouncer.port not in state.ports:
        text, unit = (
            f"PgBouncer is not listening on port {node.pgbouncer.port}.",
            quote_shell_argument(node.pgbouncer_unit),
        )
        evidence = {"log": f"journalctl --unit {unit} --lines 30"}
        yield case.make_finding("CITUS_POOLER_DOWN", node.host, text, evidence, f"systemctl restart {unit}")


def _check_users(case: Diagnosis, node: Node, state: CitusState) -> Iterator[DoctorFinding]:
    if state.excess:
        text = "Some roles have more privileges than the inventory declares."
        evidence = {"the fix will": escape_unprintable("; ".join(state.excess))}
        evidence["recovery"] = "If no operator granted them, treat the cluster as compromised."
        yield case.make_finding(
            "CITUS_ROLE_PRIVILEGED", node.host, text, evidence, case.format_playbook_command("citus")
        )
    if names := sorted({*state.users} - {user.name for user in node.present_users}):
        advice = "list them in citus_users with `state: absent`, and then run the fix"
        text, evidence = "Some users are no longer in citus_users.", {"users": ", ".join(names), "recovery": advice}
        yield case.make_finding(
            "CITUS_USER_UNDECLARED", node.host, text, evidence, case.format_playbook_command("citus")
        )


def _check_catalog(case: Diagnosis, node: Node, state: CitusState) -> Iterator[DoctorFinding]:
    for hidden in login_limits.describe_hidden_tables(
        state.hidden, case.cluster.application_logins if case.cluster else ()
    ):
        text, recovery = f"The login {escape_unprintable(hidden.problem)}.", escape_unprintable(hidden.remedy)
        yield case.make_finding("CITUS_ROWS_HIDDEN", node.host, text, {"recovery": recovery}, "")
    if found := state.catalog_objects:
        text = "Some objects were created in the schema pg_catalog, which pg_dump and a major upgrade omit."
        evidence = {"objects": [escape_unprintable(f"{each.kind} {each.name}") for each in found]}
        fix = format_psql(node, *(each.statement for each in found), database=node.database)
        yield case.make_finding("CITUS_OBJECTS_IN_CATALOG", node.host, text, evidence, fix)


def _check_backups(case: Diagnosis) -> Iterator[DoctorFinding]:
    """Check that citus_restore could restore `latest` to the inventory's nodes. Each may have its own repository."""
    found = {
        node.format_stanza_name(node): (node, state.backup)
        for _host, node, state in case.iter_citus_nodes()
        if node.is_present and state.backup
    }
    for node, own in found.values():
        if own.error:
            text, fix = "The backup repository cannot be read.", case.format_playbook_command("citus", "--check")
            yield case.make_finding("CITUS_BACKUP_UNREADABLE", node.host, text, {"error": own.error}, fix)
        elif node.is_coordinator and case.cluster:
            backups = {stanza: each.backups for stanza, (_node, each) in found.items() if not each.error}
            usable = (
                point
                for point in own.points
                if all(
                    find_base_backup(each, backups[each.stanza], point.at)
                    for each in point.nodes.values()
                    if each.stanza in backups
                )
            )
            latest = next(usable, None)
            covered = sorted(each.stanza for each in latest.nodes.values()) if latest else []
            wanted = sorted({node.format_stanza_name(each) for each in case.cluster.nodes if each.is_present})
            if covered != wanted:
                text = "No restore point has a backup of exactly the current nodes, so `latest` cannot be restored."
                evidence = {"nodes": ", ".join(wanted), "in the newest usable point": ", ".join(covered) or "none"}
                fix = case.format_playbook_command("citus_backup")
                yield case.make_finding("CITUS_BACKUP_INCOMPLETE", node.host, text, evidence, fix)


def _explain_lost_data(case: Diagnosis, problem: Problem) -> Cause | None:
    """The command lists the restore points. It neither accepts the loss nor starts a restore: the operator decides."""
    state = case.get_evidence(problem.host).citus
    if not case.cluster or not state or not state.data.is_initialized:
        return None
    return Cause(
        {},
        case.format_playbook_command(
            "citus_restore", f"-e cistern_target={quote_shell_argument(case.cluster.database)}"
        ),
    )


def _explain_unreachable_node(case: Diagnosis, problem: Problem) -> Cause:
    host, state = problem.host, case.get_evidence(problem.host).citus
    if state and state.unit.is_active and state.metadata is None:
        return _explain_failed_query(case, host, state)
    is_serving = state and state.unit.is_active and all(each.connects for each in state.endpoints.values())
    is_remote = problem.finding.values.get("host") == host and state and state.health is None
    return Cause(case.blame_firewall(host) if is_serving and is_remote else {}, case.format_playbook_command("citus"))


def _suggest_playbook(case: Diagnosis, _problem: Problem) -> Cause:
    return Cause({}, case.format_playbook_command("citus"))


EXPLANATIONS: Explanations = {
    **dict.fromkeys(
        ("CITUS_SHARDS_MISSING", "CITUS_NODE_DATA_LOST", "CITUS_COORDINATOR_DATA_LOST"), _explain_lost_data
    ),
    **dict.fromkeys(("CITUS_NODE_INACTIVE", "CITUS_METADATA_NOT_SYNCED"), _suggest_playbook),
    "CITUS_NODE_UNREACHABLE": _explain_unreachable_node,
}


def _check_pending_restart(case: Diagnosis, node: Node, state: CitusState) -> Iterator[DoctorFinding]:
    if state.unit.is_active and state.unit.replaced:
        text = f"PostgreSQL needs a restart because an upgrade replaced {state.unit.replaced}."
        fix = f"systemctl restart {quote_shell_argument(node.unit)}"
        if node.has_ha:
            fix = case.format_playbook_command(
                "citus_restart", f"-e {quote_shell_argument(f'cistern_target={node.host}')}"
            )
        yield case.make_finding("CITUS_RESTART_PENDING", node.host, text, {}, fix)


def _list_suspects(case: Diagnosis, database: DatabaseAttempt) -> list[str]:
    """Return the nodes that can explain it. A login needs no worker, and no query needs a standby."""
    standbys = citus_ha.find_standby_hosts(case) - citus_ha.find_hosts_without_single_primary(case)
    nodes = [each for each in (case.cluster.nodes if case.cluster else []) if each.host not in standbys]
    return [each.host for each in nodes if each.is_coordinator or database.login == "accepted"]


def _describe_failed_probe(case: Diagnosis, host: str, database: DatabaseAttempt) -> DoctorFinding:
    text = f"The application cannot read from or write to the database at {database.endpoint}."
    evidence: Details = {"error": escape_unprintable(database.error), "old transactions": sessions.list_oldest(case)}
    fix = ""
    coordinator = citus_ha.find_coordinator_host(case)
    if coordinator in case.hosts:
        command = citus_ha.format_log_command(case, coordinator)
        fix = (
            f"ansible {case.inventory} {quote_shell_argument(coordinator)} --become -a {quote_shell_argument(command)}"
        )
    return case.make_finding("ENV_DATABASE_PROBE_FAILED", host, text, evidence, fix)


def _check_application_connection(
    case: Diagnosis, host: str, database: DatabaseAttempt, is_env_outdated: bool
) -> Iterator[DoctorFinding]:
    endpoint, evidence = database.endpoint, {"error": escape_unprintable(database.error)}
    fix = case.format_playbook_command("app_env", limit=host)
    if package := database.missing_package:
        subject = "certificate expiry" if database.login else "login and certificate"
        text = f"Without {package}, the doctor cannot check the {subject} of the database at {endpoint}."
        install = f"apt-get install {quote_shell_argument(package)}"
        yield case.make_finding("ENV_DATABASE_NOT_INSPECTED", host, text, {}, install)
    if not database.connects:
        # A stopped coordinator has its own finding.
        coordinator = case.get_evidence(citus_ha.find_coordinator_host(case)).citus
        if not coordinator or coordinator.unit.is_active:
            text = f"The application cannot reach the database at {endpoint}."
            yield case.make_finding(
                "ENV_DATABASE_UNREACHABLE", host, text, evidence, format_port_test_command(endpoint)
            )
    elif database.tls == "refused":
        text = f"The application cannot verify the certificate of the database at {endpoint}."
        yield case.make_finding("ENV_DATABASE_CERTIFICATE", host, text, evidence, fix)
    elif database.login == "refused" and re.search(LOGIN_ERRORS, database.error):
        fix = fix if is_env_outdated else case.format_playbook_command("citus")
        text = f"The application cannot log in to the database at {endpoint} with the DATABASE_URL in the .env file."
        yield case.make_finding("ENV_DATABASE_REFUSED", host, text, evidence, fix)
    elif database.login == "refused" or database.serves is False:
        yield _describe_failed_probe(case, host, database)
    left = (database.expires or 0) - _get_time(case, host)
    # An expired certificate fails verification, which is reported above.
    if 0 < left < case.limits.certificate_days * DAY:
        text = f"The certificate of the database at {endpoint} expires soon."
        fix = "" if database.expires in _list_ca_expiries(case) else case.format_playbook_command("citus")
        yield case.make_finding(
            "ENV_DATABASE_CERTIFICATE_EXPIRING", host, text, {"expires": f"in {format_duration(left)}"}, fix
        )


def _get_time(case: Diagnosis, host: str) -> float:
    machine = case.evidence[host].machine
    return machine.clock.now if machine else 0


def _list_ca_expiries(case: Diagnosis) -> set[float | None]:
    states = (state for each in case.evidence.values() for state in (each.redis, each.citus) if state)
    return {file.expires for state in states for path, file in state.certificates.items() if path.endswith("/ca.crt")}


def _check_certificates(case: Diagnosis, host: str, role: str, state: ServiceState) -> Iterator[DoctorFinding]:
    for path, certificate in state.certificates.items():
        # With tags, a run would skip the Sentinels or the clients.
        fix, advice = case.format_playbook_command(role), {}
        # A certificate that ends with its CA needs a new CA too.
        if certificate.expires is not None and certificate.expires in _list_ca_expiries(case):
            fix, advice = "", {"recovery": "A run does not renew a CA. See docs/alerts/CertificateExpiring.md."}
        if certificate.expires is None:
            problem = "is not a valid certificate" if certificate.exists else "does not exist"
            yield case.make_finding("CERTIFICATE_MISSING", host, f"{path} {problem}.", {"file": path}, fix)
        elif (left := certificate.expires - _get_time(case, host)) <= 0:
            evidence = {"expired": f"{format_duration(-left)} ago", **advice}
            yield case.make_finding("CERTIFICATE_EXPIRED", host, f"The certificate {path} has expired.", evidence, fix)
        elif left < case.limits.certificate_days * DAY:
            evidence = {"expires": f"in {format_duration(left)}", **advice}
            yield case.make_finding(
                "CERTIFICATE_EXPIRING", host, f"The certificate {path} expires soon.", evidence, fix
            )
