"""Observe the files, systemd unit, kernel settings and runtime state of a local Redis instance. Read-only."""

import time

from ...host import certificate, files, kernel, systemd
from ...host.errors import ConfigRejected, LosesData, Refused
from ...host.findings import Finding
from .. import acl, configuration, connection, data_files, flavors, modes, runtime, temporary_server, tls, topology
from ..cluster import observe
from ..cluster.members import format_joining_node_has_keys_error
from ..cluster.observe import use_inventory_endpoints_in_cluster_state
from ..connection import Link
from ..start_guard import state
from ..topology import View
from . import health, persistence, required_commands
from .contract import Have, Want

# {directive: variable} for the paths that the server writes.
VARIABLES = {"dir": "redis_data_dir", "logfile": "redis_log_file", "unixsocket": "unixsocket in redis_config"}
SHUTDOWN_WAIT_SECONDS = 30


def read_instance_state(want: Want, link: Link) -> Have:
    """Return the current state of a local Redis instance, with the settings of its existing and new redis.conf.

    Sets `link.client` to a connection if the server is running.
    """
    link.client = None
    path = want["conf"]["path"]
    found = files.read_file_states([path, *[file["path"] for file in want["files"]]])
    have: Have = {
        "files": found,
        "unit": _read_unit_state_after_shutdown(want["unit"]),
        "kernel": kernel.read_kernel_settings(want["kernel"]),
        "container": kernel.is_container(),
        "version": "",
        "wanted": {},
        "on_disk": None,
        "running": None,
        "running_version": None,
        "immutable": [],
        "current": {},
        "destination_has_data": False,
        "memory_bytes": 0,
        "clients": 0,
        "online_replicas": None,
        "keys": 0,
        "databases": [],
        "stored": False,
        "data": None,
        "data_origin": "unknown",
        "passwords": [],
        "descriptors": 0,
        "unsaved": {},
        "replicaof": None,
        "state": None,
        "seen": None,
        "decision": None,
        "node": None,
        "no_password": acl.list_users_needing_password_file(want["users"]),
        "acl_file": "",
        "acl_default": None,
        "forgotten": False,
        "former": False,
        "acl_users": True,
        "wrong_default": False,
        "default_on": want["default_user"],
        "by_default": [],
        "plain": [],
        "risks": [],
        "certificate": certificate.find_renewal_reason(want["certificate"]) if want["certificate"] else "",
        "client_certificate": certificate.find_reason_to_renew_client_certificate_now(want["certificate"]),
        "unread": False,
        "open": [],
        "confirmed": [],
    }
    if not flavors.is_redis_installed():
        _validate_include_and_acl_files(want)
        return have
    rules = {user["name"]: acl.build_rules(user) for user in want["users"]}
    text = found[path]["text"] if found[path] else None
    # A hidden directive that only the old file sets must return to its default.
    old_names = configuration.list_directive_names(text or "")
    content = want["conf"]["content"]
    have["version"], have["wanted"] = temporary_server.query_version_and_settings(content, rules, old_names, content)
    acl.validate_rules(have["wanted"], have["version"])
    have["passwords"] = [want["password"], configuration.get_directive_value(text or "", "requirepass")]
    renamed = required_commands.find_renamed_commands(path, text or "")
    if text is not None:
        have["on_disk"] = None if renamed else _parse_existing_config(text, want["conf"]["content"], have["wanted"])
        have["replicaof"] = configuration.get_replicaof(text) if configuration.HEADER_MARKER in text else None
    _read_default_acl_user(want, have, text or "")
    if have["unit"]["active"] in ("active", "reloading"):
        with required_commands.fail_on_renamed_commands(want["unit"], renamed, link):
            _read_running_server_state(want, have, text or "", link)
    _read_acl_user_rules(want, have, text or "", link)
    have["current"] = have["running"] or persistence.find_data_settings_of_stopped_server(have, text)
    have["destination_has_data"] = persistence.has_data_at_new_data_path(have)
    data = have["data"] = data_files.inspect_rdb_and_aof_files(have["current"], count_keys=have["running"] is None)
    have["stored"] = bool(data["files"])
    have["data_origin"] = state.compare_data_files_with_last_shutdown(want["unit"], have["current"])
    if want["deployment"] and modes.get_deployment_mode(want["deployment"]).has_slots:
        if link.client:
            info = link.client.info()
            if not info["cluster_enabled"]:
                _refuse_non_cluster_server(want, have)
            view = observe.query_cluster_state_from_node(link.client, info)
            have["state"] = topology.parse_node_state(info)
            have["node"] = use_inventory_endpoints_in_cluster_state(view, want["deployment"]["nodes"])
    elif want["deployment"]:
        have["seen"], have["decision"] = topology.wait_for_primary(
            lambda: query_instances_and_sentinels(want, have, link), want["deployment"], want["timeout"]
        )
    return have


def _refuse_non_cluster_server(want: Want, have: Have):
    if have["keys"]:
        raise LosesData(format_joining_node_has_keys_error(want["host"], have["keys"], want["deployment_name"]))
    raise Refused(
        Finding(
            "CLUSTER_MODE_DISABLED",
            "The running server cannot join the cluster because cluster-enabled is off",
            f"Stop the server with `systemctl stop {want['unit']}` and rerun.",
        )
    )


def _read_unit_state_after_shutdown(unit):
    """Return the state of a systemd unit, after waiting for any shutdown in progress to finish.

    During a shutdown, the server is neither running nor stopped.
    """
    until = time.monotonic() + SHUTDOWN_WAIT_SECONDS
    while (state := systemd.read_unit_state(unit))["active"] == "deactivating" and state["pid"]:
        if time.monotonic() > until:
            raise required_commands.Unmanageable(describe_stuck_shutdown(unit, state["pid"]))
        time.sleep(0.5)
    if state["active"] == "activating":
        systemd.require_notification(unit)
    return state


def describe_stuck_shutdown(unit, pid):
    return (
        f"[REDIS_SHUTDOWN_TIMEOUT] {unit} is still stopping. If its log shows a failed save, fix the cause, run "
        f"`kill -TERM {pid}` to retry the shutdown, and rerun. SIGKILL would lose the unsaved data."
    )


def _validate_include_and_acl_files(want: Want):
    """Validate the included files and the ACL file, as far as possible before Redis is installed."""
    path = configuration.get_directive_value(configuration.expand_includes(want["conf"]["content"]), "aclfile")
    if path:
        state = acl.parse_default_user(acl.read_acl_file(path))
        acl.validate_default_user(path, state, (want["deployment"] or {}).get("mode", ""))
        acl.validate_default_user_password(path, state, want["password"])


def _read_default_acl_user(want: Want, have: Have, text):
    """Read and validate the rules of the ACL user `default`, and store them in the observed state `have`.

    Raises acl_file.Unusable.
    """
    path = have["acl_file"] = have["wanted"]["aclfile"]
    users = acl.parse_users(text)
    if not path:
        have["wrong_default"] = acl.has_conflicting_default_user(text, want["password"], want["default_user"])
        return
    # Before Redis 6.2, channels cannot be restricted.
    channels = have["wanted"].get("acl-pubsub-default", "allchannels") == "allchannels"
    acl_text = acl.read_acl_file(path)
    have["files"] |= files.read_file_states([path])
    have["acl_default"] = acl.parse_default_user(acl_text, channels)
    wanted = acl.replace_managed_users(acl_text, want["users"], want["remove_users"])
    have["acl_users"] = configuration.split_lines(wanted) == configuration.split_lines(acl_text)
    acl.validate_default_user(path, have["acl_default"], (want["deployment"] or {}).get("mode", ""))
    unmanaged = set(users) - set(acl.list_managed_users(users, want["users"], want["remove_users"]))
    acl.validate_no_users_lost(want["conf"]["path"], unmanaged, path)
    have["wrong_default"] = bool(users)
    have["risks"] = acl.check_file_mode(path)


def check_path_access(want: Want) -> list[str]:
    """Return an error for each data, log or socket path that the server cannot reach or must not take over."""
    found = {
        variable: configuration.get_directive_value(want["conf"]["content"], name)
        for name, variable in VARIABLES.items()
    }
    own = [configuration.get_directive_value(want["conf"]["content"], name, "") for name in data_files.DEFAULTS]
    return data_files.check_directory_handover(want["files"], own) + [
        f"[FILE_DIRECTORY_INACCESSIBLE] {variable}: {text}; allow access (chmod o+x), or choose another path"
        for variable, path in found.items()
        if path and (text := files.explain_inaccessible_parent(path, flavors.USER))
    ]


def query_instances_and_sentinels(want: Want, have: Have, link: Link) -> View:
    """Query all members of the deployment, using the existing connection for the local instance."""
    own = topology.parse_node_state(link.client.info()) if link.client else None
    have["state"] = own
    return topology.query_deployment_state(want["deployment"], have["passwords"], want["sentinel_passwords"], own)


def _parse_existing_config(text, content, wanted):
    if text == content:
        return {name: value for name, value in wanted.items() if not name.startswith(acl.KEY)}
    try:
        return temporary_server.parse_settings(text, acl.parse_users(text), declared=content)
    except (ConfigRejected, configuration.IncludeUnreadable, acl.Unusable):
        # An invalid file is simply replaced, as is one with a module that the inventory does not declare.
        return None


def _read_running_server_state(want: Want, have: Have, text, link: Link):
    bound = configuration.get_directive_value(text, "bind", "").split()
    client = connection.connect_to_server(
        want["addresses"][:1] + bound[:1],
        # Try the configured ports first: another process may listen on the new port and never reply. Port 0 is
        # disabled.
        [
            *filter(
                int,
                [*(configuration.get_directive_value(text, name, 0) for name in ("port", "tls-port")), want["port"]],
            )
        ],
        # A server whose password was removed rejects AUTH, so also try without a password.
        [*have["passwords"], ""],
    )
    runtime.wait_until_loaded(client)
    info = client.info()
    if int(info["process_id"]) != have["unit"]["pid"]:
        raise ConnectionError(
            Finding(
                "REDIS_WRONG_PROCESS",
                f"port {want['port']} is served by process {info['process_id']}, which does not "
                f"belong to the unit {want['unit']}",
            )
        )
    databases = {
        int(name[2:]): value["keys"] for name, value in info.items() if name.startswith("db") and name[2:].isdigit()
    }
    link.client = client
    have["descriptors"] = systemd.read_open_files_limit(have["unit"]["pid"])
    wanted = {name: value for name, value in have["wanted"].items() if not name.startswith(acl.KEY)}
    have["running"] = running = runtime.read_running_settings(client, wanted)
    changed = {name: value for name, value in wanted.items() if running.get(name, value) != value}
    if changed and runtime.parse_major_minor_version(have["version"]) >= [7, 0]:
        have["immutable"] = temporary_server.find_immutable_directives(want["conf"]["content"] or "", changed)
    have["running_version"] = flavors.get_server_version(info)
    have["keys"] = sum(databases.values())
    have["databases"] = list(databases)
    have["memory_bytes"] = info["used_memory"] - info.get("mem_not_counted_for_evict", 0)
    have["clients"] = info["connected_clients"]
    if info["role"] == "master":
        have["online_replicas"] = len(topology.parse_node_state(info)["replicas"])
    read = max(have["unit"]["started"], systemd.read_reload_time(want["unit"]))
    have["unread"] = certificate.have_tls_files_changed_since(want["certificate"], read)
    have["open"] = connection.find_addresses_without_authentication(
        want["addresses"], runtime.list_ports(have["running"])
    )
    have["plain"] = _list_plaintext_clients(client, have["running"])
    have["unsaved"] = {name: info[name] for name in health.PERSISTENCE_STATUS_FIELDS if info.get(name, "ok") != "ok"}


def _list_plaintext_clients(client, running):
    """Return the addresses of clients connected without TLS, excluding Cistern's own services."""
    if tls.detect_tls_migration_level(running) not in ("both", tls.LINKED):
        return []
    found = runtime.list_addresses_by_user(client, running["port"])
    return sorted({each for user, addresses in found.items() if not user.startswith(acl.PREFIX) for each in addresses})


def _read_acl_user_rules(want: Want, have: Have, text, link: Link):
    """Read the rules of each ACL user that Cistern manages, and store them in the instance state `have`.

    Three versions are stored: from the inventory (`wanted`), from redis.conf (`on_disk`) and from the server
    (`running`). "" means that the user does not exist.

    Redis versions format the same rules differently. Between a package upgrade and the restart, the rules of the
    server's existing users cannot be compared, and are assumed to be correct.
    """
    running = acl.read_users(link.client) if link.client else {}
    if running:
        words = running[acl.DEFAULT].split()
        have["default_on"] = "on" in words
        digests = {word[1:] for word in words if word[:1] == "#"}
        has_only_new_password = digests == {acl.hash_password(want["password"])}
        have["former"] = want["default_user"] and len(digests) > 1 and not have["acl_file"]
        have["forgotten"] = has_only_new_password and len((have["acl_default"] or {"digests": ()})["digests"]) > 1
        is_disabling = have["default_on"] and not want["default_user"]
        have["by_default"] = runtime.list_client_addresses_of_user(link.client, acl.DEFAULT) if is_disabling else []
    names = acl.list_managed_users([*running, *acl.parse_users(text)], want["users"], want["remove_users"])
    for name in names:
        key = acl.KEY + name
        have["wanted"][key] = have["wanted"].get(key, "") + (
            acl.NO_PASSWORD_SUFFIX if name in have["no_password"] else ""
        )
        wanted = have["wanted"][key]
        if have["on_disk"] is not None:
            # With an ACL file, redis.conf contains no users.
            have["on_disk"][key] = wanted if have["acl_file"] else have["on_disk"].get(key, "")
        if have["running"] is not None:
            is_comparable = have["running_version"] == have["version"] or name not in running
            have["running"][key] = running.get(name, "") if is_comparable else wanted


def get_immutable_directives(by_series, version):
    """Return the directives that CONFIG SET cannot change in this Redis version.

    `by_series` is {"major.minor": directives}. For a version that it lacks, the closest older entry is used.
    """
    known = [
        series
        for series in by_series
        if version and runtime.parse_major_minor_version(series) <= runtime.parse_major_minor_version(version)
    ]
    return by_series[max(known, key=runtime.parse_major_minor_version)] if known else []
