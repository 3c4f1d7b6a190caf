"""Observe the files, systemd unit, monitors and credentials of the local Sentinel. Read-only."""

from ...host import certificate, files, fs, systemd
from ...host import network as host_names
from ...host.codes import strip_error_code
from ...host.findings import Finding
from .. import acl, configuration, connection, flavors, runtime, temporary_server, topology
from ..connection import ADMIN_USER, Client, Link, RedisError, parse_pairs
from ..topology import Deployment, View
from . import conf, logins
from .contract import Have, MonitoredDeployment, Want


def read_installed_version():
    """Return the installed Sentinel version, or "" if it is not installed."""
    return flavors.read_version(flavors.SENTINEL) if fs.exists(flavors.SENTINEL) else ""


def read_sentinel_state(want: Want, link: Link) -> Have:
    """Return the current state of the local Sentinel. If it is stopped, its monitors are read from sentinel.conf.

    Sets `link.client` to a connection if the Sentinel is running.
    """
    link.client = None
    path = want["conf"]["path"]
    found = files.read_file_states([path, *[file["path"] for file in want["files"]]])
    text = found[path]["text"] if found[path] else None
    reported = conf.parse_config(text)
    have: Have = {
        "files": found,
        "unit": systemd.read_unit_state(want["unit"]),
        "text": text,
        "ours": text is not None and configuration.HEADER_MARKER in text,
        "first": text is None or files.is_unmodified_package_conffile(path, text),
        "version": read_installed_version(),
        "running_version": None,
        "settings": reported["settings"],
        "own": {**conf.GLOBAL_DEFAULTS, **reported["own"]},
        "monitors": reported["monitors"],
        "default": {"passwords": reported["passwords"], "access": logins.FULL},
        "admin": logins.parse_login(""),
        "peers": [],
        "knows": {},
        "flags": {},
        "quorum": {},
        "lost": {},
        "open": [],
        "expected": {each["name"]: _list_expected_endpoints(each) for each in want["deployments"]},
        # look_up_current_primaries() replaces the initial primaries with the current ones.
        "primaries": {each["name"]: each["initial"] for each in want["deployments"]},
        "blocked": {},
        "unknown": {},
        "stale": {},
        "uninspected": [],
        "no_password": acl.list_users_needing_password_file(want["users"]),
        "users": {},
        "users_running": {},
        "users_on_disk": True,
        "unmanaged_users": [],
        "certificate": "",
        "client_certificate": "",
        "unread": False,
    }
    if want["certificate"]:
        have["certificate"] = certificate.find_renewal_reason(want["certificate"])
        have["client_certificate"] = certificate.find_reason_to_renew_client_certificate_now(want["certificate"])
        have["unread"] = certificate.have_tls_files_changed_since(want["certificate"], have["unit"]["started"])
    if have["unit"]["active"] == "activating":
        systemd.require_notification(want["unit"])
    if have["unit"]["active"] in ("active", "reloading") and have["version"]:
        _read_running_sentinel_state(want, have, reported, link)
        have["stale"] = {each["name"]: _find_stale_replicas(want, have, each) for each in want["deployments"]}
    elif have["first"]:
        # The package's example monitor is replaced with its file.
        have["monitors"] = {}
    if have["version"] and conf.supports_runtime_config_changes(have["running_version"] or have["version"]):
        _read_acl_user_rules(want, have, link)
        have["peers"] = logins.query_peers(want, have)
    if not want["password"] and have["default"]["access"] == logins.DISCOVERY:
        have["open"] = []
    return have


def list_replicas_not_in_inventory(have: Have, each: MonitoredDeployment) -> list[str]:
    """Return the replica endpoints that the Sentinel lists but that belong to no instance in the inventory."""
    declared = {
        *map(topology.get_endpoint, each["nodes"]),
        *topology.map_tls_and_plaintext_endpoints_to_inventory(each["nodes"]),
    }
    return sorted({*have["knows"].get(each["name"], {}).get("replica", [])} - declared)


def _find_stale_replicas(want: Want, have: Have, each: MonitoredDeployment) -> list[str]:
    """Return the obsolete replica endpoints that SENTINEL RESET would remove, or [] if a reset is unsafe.

    A reset also makes the Sentinel forget replicas that are down. If any is down, a reset is therefore allowed only if
    the Sentinel could otherwise promote an obsolete entry.
    """
    name, unknown = each["name"], list_replicas_not_in_inventory(have, each)
    if not unknown or have["flags"][name] != ["master"] or have["quorum"][name]:
        return []
    seen = query_instances_and_sentinels(want, each)
    primary = conf.get_primary(have["monitors"][name])
    state = seen["nodes"].get(primary)
    if not state or state.get("role") != "primary":
        return []
    stale = [endpoint for endpoint in unknown if endpoint not in state["replicas"]]
    # A reset also forgets members that are down. That is acceptable only if a stale entry could be promoted.
    is_complete = {*seen["nodes"]} <= {primary, *state["replicas"]}
    return stale if is_complete or {*stale} - {*have["lost"][name]["replica"]} else []


def query_instances_and_sentinels(want: Want, each: MonitoredDeployment) -> View:
    """Query all instances and Sentinels of a monitored deployment."""
    deployment: Deployment = {"name": each["name"], "me": None, "nodes": each["nodes"], "sentinels": each["sentinels"]}
    return topology.query_deployment_state(deployment, [each["password"]], _list_passwords(want))


def _list_passwords(want: Want) -> list[str]:
    return [want["admin_password"], want["password"]]


def _read_acl_user_rules(want: Want, have: Have, link: Link):
    """Add the Sentinel's logins, and the wanted and running ACL rules of its other managed users, to `have`.

    The rules are normalized. "" means that a user is absent.
    """
    in_file = acl.parse_users(have["text"] or "")
    running = acl.read_users(link.client) if link.client else {}
    names = acl.list_managed_users({*running, *in_file} - {ADMIN_USER}, want["users"])
    rules = {("wanted", user["name"]): acl.build_rules(user) for user in want["users"]}
    rules["wanted", logins.DEFAULT] = ["on", *logins.list_discovery_rules(have["version"])]
    normalized = temporary_server.normalize_sentinel_rules(
        {**rules, **{("file", name): words for name, words in in_file.items()}}
    )
    if not link.client:
        running = {name: normalized["file", name] for name in in_file}
    others = {*running} - {*names, logins.DEFAULT, ADMIN_USER}
    have["unmanaged_users"] = sorted(name for name in others if "on" in running[name].split(" "))
    # If the running version differs from the installed one, it normalizes rules differently.
    is_comparable = not link.client or have["running_version"] == have["version"]
    if logins.DEFAULT in running:
        discovery = normalized["wanted", logins.DEFAULT] if is_comparable else ""
        have["default"] = logins.parse_login(running[logins.DEFAULT], discovery)
    have["admin"] = logins.parse_login(running.get(ADMIN_USER, ""))
    for name in (logins.DEFAULT, ADMIN_USER) if is_comparable else ():
        have["users_on_disk"] &= normalized.get(("file", name)) == running.get(name)
    for name in names:
        wanted = normalized.get(("wanted", name), "") + (acl.NO_PASSWORD_SUFFIX if name in have["no_password"] else "")
        have["users"][acl.KEY + name] = wanted
        have["users_running"][acl.KEY + name] = (
            running.get(name, "") if is_comparable or name not in running else wanted
        )
        have["users_on_disk"] &= normalized.get(("file", name), "") == wanted


def connect_to_local_sentinel(want: Want, reported, seconds=10):
    """Connect to the local Sentinel, trying the addresses and passwords from both sentinel.conf and the inventory."""
    wanted = conf.parse_config(want["conf"]["content"])["settings"]
    current = reported["settings"]
    old = [reported["own"].get("sentinel-pass"), " ".join(current.get("requirepass", []))]
    ports = [port for each in (current, wanted) for name in ("port", "tls-port") for port in each.get(name, [])]
    client = connection.connect_to_server(
        current.get("bind", [])[:1] + wanted["bind"][:1],
        # Port 0 is disabled.
        [port for port in ports if int(port)],
        [want["admin_password"], *filter(None, old), want["password"], ""],
        seconds,
        sentinel=True,
    )
    return connection.require_sentinel_admin(client)


def _read_running_sentinel_state(want: Want, have: Have, reported, link: Link):
    client = connect_to_local_sentinel(want, reported)
    info = client.info()
    if int(info["process_id"]) != have["unit"]["pid"]:
        raise ConnectionError(
            Finding(
                "SENTINEL_WRONG_PROCESS",
                f"the Sentinel port is served by process {info['process_id']}, which does not "
                f"belong to the unit {want['unit']}",
            )
        )
    link.client = client
    have["running_version"] = flavors.get_server_version(info)
    addresses = conf.parse_config(want["conf"]["content"])["settings"]["bind"]
    own_ports = runtime.list_ports({name: words[0] for name, words in reported["settings"].items() if words})
    have["open"] = connection.find_addresses_without_authentication(addresses, own_ports)
    if conf.supports_runtime_config_changes(have["running_version"]):
        own = parse_pairs(client.execute_command("SENTINEL", "CONFIG", "GET", "*"))
        have["own"] = {**have["own"], **{name: str(value) for name, value in own.items()}}
    have["monitors"] = {}
    for entry in client.execute_command("SENTINEL", "MASTERS"):
        master = parse_pairs(entry)
        name = master["name"]
        in_file = reported["monitors"].get(name, conf.DEFAULTS)
        hooks = dict.fromkeys(conf.HOOKS, "")
        # SENTINEL MASTER omits the password, but Sentinel saves every change of it to the file.
        have["monitors"][name] = {**in_file, **hooks, **{key: str(value) for key, value in master.items()}}
        have["flags"][name], have["quorum"][name] = master["flags"].split(","), check_quorum(client, name)
        others = {
            "replica": list_replicas_or_sentinels(client, "REPLICAS", name),
            "sentinel": list_replicas_or_sentinels(client, "SENTINELS", name),
        }
        have["knows"][name] = {kind: list(endpoints) for kind, endpoints in others.items()}
        have["lost"][name] = {
            kind: [endpoint for endpoint, each in endpoints.items() if {"s_down", "disconnected"} & set(each)]
            for kind, endpoints in others.items()
        }
        if "failover_in_progress" in have["flags"][name]:
            have["blocked"][name] = f"[SENTINEL_FAILOVER_IN_PROGRESS] a failover of {name} is in progress"


def check_quorum(client, name):
    """Return the error of SENTINEL CKQUORUM, or "" if a failover is possible."""
    try:
        client.execute_command("SENTINEL", "CKQUORUM", name)
        return ""
    except RedisError as error:
        return str(error)


def list_replicas_or_sentinels(client, kind, name):
    """Return {endpoint: flags} from SENTINEL REPLICAS or SENTINEL SENTINELS, as selected by `kind`."""
    found = map(parse_pairs, client.execute_command("SENTINEL", kind, name))
    return {parse_endpoint(each): each["flags"].split(",") for each in found}


def parse_endpoint(reported):
    return topology.normalize_endpoint(reported["ip"], reported["port"])


def _list_expected_endpoints(deployment):
    found = {}
    for kind, members in (("replica", deployment["nodes"]), ("sentinel", deployment["sentinels"])):
        # During a TLS migration, the Sentinel may still list a member's other port.
        found[kind] = resolve_endpoints(members) | {each["other"] for each in members if "other" in each}
    return found


def resolve_endpoints(endpoints):
    """Return every endpoint under which Sentinel may list these servers: as declared, and by resolved IP address.

    `endpoints` is [{address, port}].
    """
    found, answers = set(), host_names.resolve_host_names([each["address"] for each in endpoints])
    for each in endpoints:
        resolved = answers[each["address"]]["addresses"]
        found |= {topology.normalize_endpoint(address, each["port"]) for address in [each["address"], *resolved]}
    return found


def look_up_current_primaries(want: Want, have: Have, names, seconds=30):
    """Look up the current primary of each named Sentinel monitor, and store it in the observed state `have`.

    Waits up to `seconds` for a failover to finish.
    """
    for each in want["deployments"]:
        if each["name"] not in names:
            continue
        deployment: Deployment = {
            "name": each["name"],
            "mode": each["mode"],
            "me": None,
            "initial": each["initial"],
            "nodes": each["nodes"],
            "sentinels": each["sentinels"],
        }
        old_password = have["monitors"].get(each["name"], {}).get("auth-pass", "")
        nodes = list(dict.fromkeys([each["password"], each["auth_pass"], old_password]))

        def query_deployment_state(deployment=deployment, nodes=nodes):
            return topology.query_deployment_state(deployment, nodes, _list_passwords(want))

        seen, decision = topology.wait_for_primary(query_deployment_state, deployment, seconds)
        all_flags = [state["flags"] for state in seen["sentinels"].values()]
        if any("failover_in_progress" in each for each in all_flags):
            have["blocked"][each["name"]] = (
                f"[SENTINEL_FAILOVER_IN_PROGRESS] A failover of {each['name']} is still in progress after {seconds} "
                "s, so the Sentinel's settings for that primary were not changed. Rerun when the failover has "
                "finished."
            )
        else:
            have["blocked"].pop(each["name"], None)
        state = seen["nodes"].get(decision.primary or "", {"answers": True})
        if decision.primary is None:
            have["unknown"][each["name"]] = (
                f"[REDIS_PRIMARY_UNKNOWN] The Sentinel cannot start monitoring {each['name']}: "
                f"{strip_error_code(decision.why)}."
            )
        elif not state["answers"] and not want["check"]:
            have["unknown"][each["name"]] = (
                f"[SENTINEL_PRIMARY_UNREACHABLE] The Sentinel cannot start monitoring {each['name']}: the primary "
                f"{decision.primary} is unreachable ({state['why']})."
            )
        else:
            have["primaries"][each["name"]] = decision.primary
        monitor = have["monitors"].get(each["name"], {})
        if "ip" in monitor and not want["check"] and not _primary_accepts_new_credentials(each, monitor):
            have["blocked"][each["name"]] = (
                f"[SENTINEL_AUTH_PASS_REJECTED] The primary of {each['name']} rejects the new credentials that the "
                "Sentinel would log in with, so the Sentinel's settings were not changed. Rerun without --limit, so "
                "that the Redis instances are updated first."
            )


def _primary_accepts_new_credentials(each: MonitoredDeployment, monitor):
    """Whether the Redis primary accepts the auth-user and auth-pass that the Sentinel is about to be given.

    Also True if these credentials are unchanged or the primary is unreachable.
    """
    user, password = each["settings"].get("auth-user", ""), each["auth_pass"]
    if (monitor.get("auth-user", ""), monitor.get("auth-pass")) == (user, password):
        return True
    client = Client(monitor["ip"], int(monitor["port"]), user, password, connect_seconds=2, seconds=2)
    try:
        client.execute_command("PING")
    except RedisError as error:
        return connection.is_error_after_successful_login(error)
    except OSError:
        return True
    finally:
        client.close()
    return True
