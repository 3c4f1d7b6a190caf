"""What is wrong with the database behind the cache: what the .env reaches, and when certificates end. Pure."""

from ansible_collections.cistern.core.plugins.module_utils.citus import membership
from ansible_collections.cistern.core.plugins.module_utils.host.codes import code_of, text_of
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.context import knock, seconds_text, word
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.findings import access

DAY = 86400


def judge(case):
    """Yield findings."""
    for host, _want, state in case.having("app"):
        if state.get("database"):
            yield from _reached(case, host, state["database"])
    for host, want, state in case.having("citus"):
        yield from _upgrades(case, host, want, state)
    yield from _check_data(case)
    yield from _check_nodes(case)
    for part in ("citus", "redis"):
        # that of the CA is made by the operator, or lasts ten years
        fix = case.play(part, f"--tags {part}_configure")
        for host, _want, state in case.having(part):
            now = case.reported(host, "machine")["clock"]["now"]
            for path, certificate in state.get("certificates", {}).items():
                yield from _certificate(case, host, path, certificate, now, fix)


def _check_data(case):
    """Yield findings for lost data. No remedy confirms a loss or starts a restore, because both need a decision."""
    nodes = [node for node in case.want["cluster"].get("nodes", []) if node["state"] == "present"]
    states = {node["host"]: case.reported(node["host"], "citus") or {} for node in nodes}
    members = [
        membership.Member(node["host"], f"{node['address']} {node['port']}", states[node["host"]]["metadata"])
        for node in nodes
        if states[node["host"]].get("metadata")
    ]
    has_coordinator = members and members[0].host == nodes[0]["host"]
    damage = membership.find_damage(members[0], members[1:]) if has_coordinator else {}
    preview = case.play("citus", "--check")
    for host, state in states.items():
        if risk := damage.get(host):
            is_lost = risk.target or code_of(risk.loss) == "CITUS_SHARDS_MISSING"
            name = "citus-shards-missing" if is_lost else "citus-node-mismatch"
            list_points = case.play("citus_restore", f"-e citus_restore={word(case.want['cluster']['database'])}")
            fix = list_points if is_lost and state["data"]["is_initialized"] else preview
            yield case.found(name, host, text_of(risk.loss), {"recovery": risk.alternative}, fix)
        elif state.get("data") and not state["data"]["is_initialized"] and state["unit"]["load"] != "not-found":
            text = f"The data directory {state['data']['path']} is missing, empty or incomplete."
            yield case.found("citus-data-missing", host, text, {"recovery": membership.REBUILD}, preview)


def _check_nodes(case):
    """Yield findings for the coordinator's view of each node, in the order of citus/health.py."""
    coordinator = (case.want["cluster"].get("coordinator") or {}).get("host")
    view = (case.reported(coordinator, "citus") or {}).get("nodes", {})
    nodes = [node for node in case.want["cluster"].get("nodes", []) if node["state"] == "present"]
    # These have findings of their own, and can make the coordinator's query time out.
    down = [node for node in nodes if _is_down(case, node["host"])]
    for node in [each for each in nodes if each not in down]:
        own, name = case.reported(node["host"], "citus"), node["host"]
        # With --limit, the node may be known only through the coordinator.
        host = name if own else coordinator
        state, fix = (view or {}).get(f"{node['address']} {node['port']}"), case.play("citus")
        if own and (own["metadata"] is None or (name == coordinator and view is None and not down)):
            log = f"tail --lines 30 {word(case.want['hosts'][host]['citus']['log'])}"
            yield case.found("citus-node-unreachable", host, f"Queries on {name} fail or time out.", {}, log)
        elif not state:
            continue
        elif not state["reachable"]:
            text = f"The coordinator cannot query {name}."
            yield case.found("citus-node-unreachable", host, text, {"error": state["reply"]}, fix)
        elif not state["active"]:
            text = f"{name} is inactive, so queries that need its shards fail."
            yield case.found("citus-node-inactive", host, text, {}, fix)
        elif state["reply"] == "on":
            text = f"{name} rejects writes: it is in recovery or has default_transaction_read_only enabled."
            sql = "SELECT pg_is_in_recovery(), setting, source, sourcefile FROM pg_settings"
            sql += " WHERE name = 'default_transaction_read_only'"
            psql = f"runuser -u postgres -- psql -p {node['port']} {word(case.want['cluster']['database'])}"
            fix = f'{psql} -c "{sql}"' if host == name else case.play("doctor")
            yield case.found("citus-read-only", host, text, {}, fix)
        elif not state["synced"]:
            yield case.found("citus-metadata-stale", host, f"The Citus metadata on {name} is outdated.", {}, fix)


def _is_down(case, host):
    state = case.reported(host, "citus")
    return host in case.evidence and (not state or state["unit"]["active"] != "active")


def _upgrades(case, host, want, state):
    """What there is newer than the packages of a node, and whether its server has taken up what was installed."""
    database = case.want["cluster"].get("database") or "citus"
    fix = case.play("citus_upgrade", f"-e {word(f'citus_upgrade={database}')}")
    offered = [{**each, "name": name} for name, each in state.get("packages", {}).items()]
    # a security update first: one finding of a node is enough
    found = [each for package in offered for each in access.newer(case, "citus", host, package, fix)]
    yield from sorted(found, key=lambda each: each.severity, reverse=True)[:1]
    if state["unit"]["active"] == "active" and state["unit"]["replaced"]:
        message = f"PostgreSQL still runs {state['unit']['replaced']} from before an upgrade."
        yield case.found("citus-restart-pending", host, message, {}, f"systemctl restart {word(want['unit'])}")


def _reached(case, host, database):
    endpoint, evidence = database["endpoint"], {"why": database.get("why")}
    fix, package = case.play("app_env", limit=host), database.get("missing_package")
    if package:
        subject = "certificate expiry" if database["login"] else "login and certificate"
        text = f"Without {package}, the doctor cannot check the {subject} of the database at {endpoint}."
        yield case.found("env-database-not-inspected", host, text, {}, f"apt-get install {package}")
    if not database["connects"]:
        if not _stopped(case):
            text = f"The application does not reach the database at {endpoint}."
            yield case.found("env-database-unreachable", host, text, evidence, knock(endpoint))
    elif database["tls"] == "refused":
        text = f"The application does not trust the certificate of the database at {endpoint}."
        yield case.found("env-database-certificate", host, text, evidence, fix)
    elif database["login"] == "refused":
        text = f"The database at {endpoint} refuses what DATABASE_URL of the .env says."
        yield case.found("env-database-refused", host, text, evidence, fix)
    left = (database.get("ends") or 0) - case.reported(host, "machine")["clock"]["now"]
    # one that has ended is not trusted, which is said above
    if 0 < left < case.limits["certificate_days"] * DAY:
        text = f"The certificate that the database at {endpoint} shows to the application ends soon."
        fix = case.play("citus", "--tags citus_configure")
        yield case.found("env-database-certificate-ends", host, text, {"ends": f"in {seconds_text(left)}"}, fix)


def _stopped(case):
    """Whether the coordinator is known to be down, which is a finding of its own."""
    coordinator = (case.want["cluster"].get("coordinator") or {}).get("host")
    return (case.reported(coordinator, "citus") or {"unit": {"active": "active"}})["unit"]["active"] != "active"


def _certificate(case, host, path, certificate, now, fix):
    if certificate["ends"] is None:
        why = "is no certificate" if certificate["exists"] else "is not there"
        yield case.found("certificate-missing", host, f"{path} {why}.", {"file": path}, fix)
        return
    left = certificate["ends"] - now
    if left <= 0:
        evidence = {"ended": f"{seconds_text(-left)} ago"}
        yield case.found("certificate-ended", host, f"The certificate {path} has ended.", evidence, fix)
    elif left < case.limits["certificate_days"] * DAY:
        evidence = {"ends": f"in {seconds_text(left)}"}
        yield case.found("certificate-ends", host, f"The certificate {path} ends soon.", evidence, fix)
