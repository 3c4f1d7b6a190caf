"""Inspect a Redis server and a Sentinel that Cistern does not manage yet. Read-only. The results contain secrets."""

from __future__ import annotations

import contextlib
import os

from ...host import files, fs, systemd
from ...host.errors import Refused
from ...host.findings import Finding
from .. import acl, configuration, connection, flavors, modules, runtime, temporary_server, topology
from ..cluster.nodes import parse_cluster_nodes
from ..connection import Link, WrongPassword, parse_pairs
from ..instance import required_commands
from ..sentinel import conf
from ..sentinel.observe import list_replicas_or_sentinels


def inspect_instance(unit, path, password):
    """Return the state of the server of a systemd unit, or None if the unit is not in use.

    `path` is its redis.conf, and `password` may be "". Raises Refused. The result has:

    * settings, defaults: {directive: string} of the running server and of the installed Redis.
    * lines: {directive: [arguments]} for the directives that only the configuration file shows.
    * packaged_modules: the paths of the modules in the server's package.
    * foreign_paths: those of dir, logfile and aclfile that the server's user does not own.
    * password: the password of `default`, or "".
    * users: {name: {rules, is_saved, passwords}}. `passwords` are the plaintext passwords in the files.
    * state: a topology.NodeState. cluster: {nodes, own} from CLUSTER NODES, or None.
    * sentinels: the number of Sentinels that monitor the server.
    """
    pid = _read_pid(unit)
    if not pid:
        return None
    with _read_as_server():
        main = _read_text(path)
        text = "\n".join(line for _path, _number, line in configuration.iter_lines_with_location(path, main))
        acl_file = configuration.get_directive_value(text, "aclfile")
        # The first run keeps the users in redis.conf and in the ACL file, but not those in included files.
        saved = acl.parse_users(_read_text(acl_file) if acl_file else main)
        renamed = required_commands.find_renamed_commands(path, main)
    passwords = [password, *_list_plaintext_passwords(saved.get(acl.DEFAULT, []))]
    link = Link()
    with required_commands.fail_on_renamed_commands(unit, renamed, link):
        link.client, password = _connect(unit, pid, path, text, passwords, sentinel=False)
        settings = runtime.read_running_settings(link.client, configuration.list_directive_names(text))
    client, info = link.client, link.client.info()
    declared = [args for name, args, _line in configuration.parse_directives(text) if name == "loadmodule" and args]
    # The service user can write the file, so the temporary server gets only packaged modules, without arguments.
    packaged = [path for path in modules.list_packaged() if path in [args[0] for args in declared]]
    module_lines = "".join(f"loadmodule {path}\n" for path in packaged)
    channels = f"acl-pubsub-default {settings['acl-pubsub-default']}\n" if "acl-pubsub-default" in settings else ""
    on_disk, running = temporary_server.parse_settings(module_lines + channels, saved), acl.read_users(client)
    defaults = temporary_server.parse_settings(module_lines, names=settings)
    if sorted(declared) != [[path] for path in packaged]:
        # The defaults of the other modules' directives are unknown, so all their values count as changed.
        defaults = {**dict.fromkeys(settings, ""), **defaults}
        if _are_modules_loaded(declared, settings["loadmodule"]):
            defaults["loadmodule"] = settings["loadmodule"]
    cluster = None
    if info["cluster_enabled"]:
        nodes, own, _open_slots = parse_cluster_nodes(client.execute_command("CLUSTER", "NODES").splitlines())
        cluster = {"nodes": nodes, "own": own}
    return {
        "settings": settings,
        "defaults": defaults,
        "lines": {
            directive: [args for name, args, _line in configuration.parse_directives(text) if name == directive]
            for directive in ("include", "loadmodule", "rename-command", "cluster-config-file")
        },
        "packaged_modules": modules.list_packaged(),
        "foreign_paths": _list_foreign_paths(settings["dir"], settings["logfile"], settings["aclfile"]),
        "password": password,
        "users": {
            name: {
                "rules": rules,
                "is_saved": on_disk.get(acl.KEY + name) == running[name] or saved.get(name) == rules,
                "passwords": _list_plaintext_passwords(saved.get(name, [])),
            }
            for _user, name, *rules in (line.split(" ") for line in client.execute_command("ACL", "LIST"))
        },
        "state": topology.parse_node_state(info),
        "cluster": cluster,
        "sentinels": client.execute_command("PUBSUB", "NUMSUB", "__sentinel__:hello")[1],
    }


def _are_modules_loaded(declared: list[list[str]], reported: str) -> bool:
    """Whether a server reports the modules of the loadmodule lines. Redis 6 reveals only their number."""
    loaded = list(modules.parse_loaded(reported).values())
    return sorted(loaded) == sorted(declared) or loaded == [[""]] * len(declared)


def inspect_sentinel(unit, path, password):
    """Return the state of the Sentinel of a systemd unit, or None if the unit is not in use. Raises Refused.

    The result is sentinel.conf.parse_config() with `password`, `version`, `run_id` and `foreign_paths`. Each monitor
    also has the fields of SENTINEL MASTER, and the endpoints of the other Sentinels in `peers`.
    """
    pid = _read_pid(unit)
    if not pid:
        return None
    with _read_as_server():
        text = _read_text(path)
    client, password = _connect(unit, pid, path, text, [password], sentinel=True)
    found, info = conf.parse_config(text), client.info("server")
    monitors = {
        each["name"]: {
            **found["monitors"].get(each["name"], conf.DEFAULTS),
            **each,
            "peers": list(list_replicas_or_sentinels(client, "SENTINELS", each["name"])),
        }
        for each in map(parse_pairs, client.execute_command("SENTINEL", "MASTERS"))
    }
    return {
        **found,
        "monitors": monitors,
        "foreign_paths": _list_foreign_paths(log="".join(found["settings"].get("logfile", []))),
        "password": password,
        "version": flavors.get_server_version(info),
        "run_id": info["run_id"],
    }


def _read_pid(unit):
    """Return the process ID of a unit, or 0 if it is neither running nor enabled."""
    state = systemd.read_unit_state(unit)
    if state["active"] == "active":
        return state["pid"]
    if state["enabled"] == "enabled":
        raise Refused(
            Finding("ADOPT_SERVER_STOPPED", f"{unit} is enabled but not running", "Start it or disable it, and rerun")
        )
    return 0


@contextlib.contextmanager
def _read_as_server():
    """Access files with the permissions of the server's user, who can name any file in `include` and `aclfile`."""
    try:
        with fs.as_user(flavors.USER):
            yield
    except PermissionError as error:
        raise Refused(
            Finding(
                "ADOPT_FILE_UNREADABLE",
                f"the user {flavors.USER} cannot read {error.filename}, so the server could not restart",
                "Correct the configuration or the file's permissions, and rerun",
            )
        ) from error


def _list_foreign_paths(data="", log="", acl=""):
    """Return those of the data directory, log file and ACL file that the first run would open to the server's user.

    That user must already own the data directory, the directory of the log, and the ACL file or its directory.
    """

    def is_owned(path):
        with contextlib.suppress(OSError):
            return fs.stat(path).st_uid == fs.get_owner(flavors.USER)[0]
        return False

    owners = ((data, [data]), (log, [os.path.dirname(log)]), (acl, [acl, acl and os.path.dirname(fs.realpath(acl))]))
    return [path for path, candidates in owners if path and not any(map(is_owned, candidates))]


def _read_text(path):
    return (files.read_file_states([path])[path] or {}).get("text") or ""


def _list_plaintext_passwords(rules):
    return [rule[1:] for rule in rules if rule.startswith(">")]


def _connect(unit, pid, path, text, passwords, sentinel):
    """Return (client, accepted password) for the server that the configuration `text` describes."""
    port = configuration.get_directive_value(text, "port", "26379" if sentinel else "6379")
    uses_tls = [
        configuration.get_directive_value(text, name, "no").lower() for name in ("tls-replication", "tls-cluster")
    ]
    if port == "0" or "yes" in uses_tls:
        raise Refused(
            Finding(
                "ADOPT_TLS_UNSUPPORTED",
                f"{unit} has no plaintext port, or uses TLS between servers. Write its inventory "
                "manually; see docs/redis-tls.md",
            )
        )
    addresses = configuration.get_directive_value(text, "bind", "127.0.0.1").split()
    known = filter(None, [*passwords, configuration.get_directive_value(text, "requirepass")])
    for password in [*dict.fromkeys(known), ""]:
        try:
            client = connection.connect_to_server(addresses, [port], [password], 0, sentinel)
        except WrongPassword:
            continue
        info = client.info("server")
        if info["process_id"] != pid or fs.realpath(info["config_file"]) != fs.realpath(path):
            raise Refused(
                Finding(
                    "ADOPT_SERVICE_UNSUPPORTED",
                    f"port {port} is not served by {unit} with {path}. Cistern manages only "
                    "the packaged units and configuration files; see docs/migrating.md",
                )
            )
        return client, password
    variable = "redis_sentinel_password" if sentinel else "redis_password"
    raise Refused(
        Finding(
            "ADOPT_LOGIN_FAILED",
            f"cannot log in to {unit} as the user default with the password in {path}",
            f"Enable that user if it is disabled, and set {variable} to its password",
        )
    )
