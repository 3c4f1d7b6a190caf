"""Derive the inventory variables of existing Redis servers from their inspected state. Does no I/O.

A host is {instance, sentinel, is_held} from the module redis_inspect, plus `variables`: those of INPUT_VARIABLES that
the operator's inventory defines.
"""

import os.path
import re
import typing

from ...module_utils.host.errors import Refused
from ...module_utils.host.findings import Finding
from ...module_utils.redis import acl, modes
from ...module_utils.redis.acl import hash_password
from ...module_utils.redis.cluster.placement import compute_primary_count
from ...module_utils.redis.runtime import parse_major_minor_version
from ...module_utils.redis.sentinel import conf
from ...module_utils.redis.topology import normalize_endpoint
from ..common.validation import MIN_PASSWORD_LENGTH
from . import conf_syntax, inventory, schema
from .deployment_checks import SENTINEL_SETTINGS
from .variables import MANAGED_DIRECTIVES

# The new inventory repeats these variables. Connection passwords are deliberately missing.
COPIED_VARIABLES = (
    *("ansible_host", "ansible_port", "ansible_user", "ansible_ssh_private_key_file", "ansible_ssh_common_args"),
    *("ansible_python_interpreter", "redis_instance", "redis_zone"),
)
INPUT_VARIABLES = (*COPIED_VARIABLES, "redis_address", "redis_users")
# CONFIG GET does not report these directives, so they are copied from the configuration file.
FILE_DIRECTIVES = ("loadmodule", "rename-command")
UNRESTRICTED_RULES = {"on", "nopass", "~*", "&*", "+@all", "alldbs", "sanitize-payload"}
# The directories of the packages.
USUAL_PATH = re.compile(r"(/etc|/run|/var/(lib|log|run))/redis(-[\w-]+)?(/.*)?")
# Paths and addresses become part of systemd units, logrotate's configuration and firewall rules.
SAFE_WORD = re.compile(r"[\w.:/@*+-]*", re.ASCII)
FILE_TYPES = ("path", "filename")
PATH_VARIABLES = ("redis_data_dir", "redis_log_file", "redis_sentinel_log_file")
ADDRESS_VARIABLES = ("redis_address", "redis_bind", "redis_sentinel_bind")


class Adopted(typing.NamedTuple):
    """A deployment's inventory. `hosts` is {host: variables}, with plaintext secrets.

    `instances` and `sentinels` are host names. `notes` are the messages about state that the inventory cannot express.
    """

    name: str
    hosts: dict
    instances: list
    sentinels: list
    notes: list


def describe_deployment(name, hosts) -> Adopted:
    """Return the inventory of the deployment that consists of `hosts`, which is {name: host}.

    Raises Refused if the hosts are not one complete deployment, or if the first run would lose data or users or give
    the server's user more access.
    """
    instances = {host: each["instance"] for host, each in hosts.items() if each["instance"]}
    if not instances:
        raise Refused(
            Finding("ADOPT_MEMBER_MISSING", "no host runs a Redis server", "Add the servers to the inventory")
        )
    sentinels, notes = _select_monitors(hosts, instances)
    addresses = _find_addresses(hosts, instances, sentinels)
    endpoints = {host: normalize_endpoint(addresses[host], _get_port(each)) for host, each in instances.items()}
    if any(each["cluster"] for each in instances.values()):
        shared = _describe_cluster(instances, endpoints)
    else:
        shared = _describe_replication(instances, endpoints, sentinels)
    if sentinels:
        shared |= _describe_monitor(hosts, sentinels, addresses, endpoints[shared["redis_initial_primary"]], notes)
    declared = _describe_users(hosts, instances, notes)
    if errors := [error for host, each in instances.items() for error in _find_unsaved_state(host, each, declared)]:
        raise Refused(*errors)
    found: dict = {}
    for host in {**instances, **sentinels}:
        given = hosts[host]["variables"]
        found[host] = {key: given[key] for key in COPIED_VARIABLES if key in given}
        if addresses[host] != given.get("ansible_host", host):
            found[host]["redis_address"] = addresses[host]
        if host in instances:
            found[host] |= {"redis_deployment": name, **shared, **({"redis_users": declared} if declared else {})}
            found[host] |= _describe_instance(host, instances[host], shared["redis_mode"], notes)
        if host in sentinels:
            found[host] |= _describe_sentinel(host, hosts[host]["sentinel"], notes)
        found[host] = {
            key: value for key, value in found[host].items() if (key, value) not in _list_default_paths(given)
        }
        _check_paths_and_addresses(host, found[host], hosts[host], notes)
        if hosts[host]["is_held"]:
            found[host]["redis_package_hold"] = True
    return Adopted(name, found, list(instances), list(sentinels), list(dict.fromkeys(notes)))


def validate_variables(adopted: Adopted):
    """Return the errors with which the playbooks would reject the inventory before they contact a host."""
    hosts = {
        name: inventory.Instance(
            name,
            (values.get("ansible_host", name), values.get("ansible_port", 22)),
            {key: value for key, value in values.items() if key.startswith("redis_")},
            {},
            {},
            **schema.load_default_redis_settings(),
        )
        for name, values in adopted.hosts.items()
    }
    instances, sentinels = ([hosts[name] for name in names] for names in (adopted.instances, adopted.sentinels))
    return inventory.validate_inventory(
        instances, schema.load_role_argument_spec(), schema.load_directives(), sentinels, is_adoption=True
    )[0]


# -- Topology


def _get_announced_setting(instance, suffix):
    return instance["settings"][f"{'cluster' if instance['cluster'] else 'replica'}-announce-{suffix}"]


def _get_port(instance):
    return int(_get_announced_setting(instance, "port")) or int(instance["settings"]["port"])


def _select_monitors(hosts, instances):
    """Return ({host: its Sentinel's monitor of these instances}, notes about the other monitors)."""
    run_ids = {each["state"]["run_id"] for each in instances.values()}
    # Each inventory host of a machine reports the machine's Sentinel. The first one represents it.
    owners: dict = {}
    for host, each in hosts.items():
        if each["sentinel"]:
            owners.setdefault(each["sentinel"]["run_id"], host)
    found: dict = {}
    notes = []
    for host in owners.values():
        for name, monitor in hosts[host]["sentinel"]["monitors"].items():
            if monitor["runid"] not in run_ids:
                notes.append(
                    f"[SENTINEL_UNMANAGED_MONITOR] {host}: the monitor {name} belongs to other servers or to the "
                    "package's example. The inventory omits it, and Sentinel keeps it. Anyone who controls its servers "
                    "can obtain the Sentinels' password, so run SENTINEL REMOVE for it unless you need it"
                )
            elif host in found:
                raise Refused(
                    Finding(
                        "SENTINEL_MONITOR_NAME_CONFLICT",
                        f"{host} monitors the servers as {found[host]['name']} and as {name}",
                        "Remove one monitor with SENTINEL REMOVE",
                    )
                )
            else:
                found[host] = monitor
    return found, notes


def _find_addresses(hosts, instances, sentinels):
    """Return {host: the address under which the other members list it}, which may not be its SSH address."""
    listed = {peer for monitor in sentinels.values() for peer in monitor["peers"]}
    for each in instances.values():
        listed |= {each["state"]["of"] or "", *each["state"]["replicas"]}
    known = {endpoint.partition(" ")[0] for endpoint in listed}
    found = {}
    for host, each in hosts.items():
        given, instance, sentinel = each["variables"], each["instance"], each["sentinel"]
        candidates = [given.get("redis_address") or given.get("ansible_host", host)]
        if instance and instance["cluster"]:
            found[host] = instance["cluster"]["nodes"][instance["cluster"]["own"]]["endpoint"].partition(" ")[0]
            continue
        if instance:
            candidates += [_get_announced_setting(instance, "ip"), *instance["settings"]["bind"].split()]
        if sentinel:
            candidates += [sentinel["own"].get("announce-ip", ""), *sentinel["settings"].get("bind", [])]
        matches = [text for text in candidates if text and normalize_endpoint(text, 0).partition(" ")[0] in known]
        found[host] = (matches or candidates)[0]
    return found


def _require_known_endpoints(host, kind, listed, known):
    if unknown := sorted({*listed} - {*known}):
        raise Refused(
            Finding(
                "ADOPT_MEMBER_MISSING",
                f"{host} lists the {kind} {', '.join(unknown)}, which matches no host",
                "Add the host to the inventory or set its redis_address. If it no longer exists, remove it with "
                "SENTINEL RESET or CLUSTER FORGET",
            )
        )


def _describe_replication(instances, endpoints, sentinels):
    states = {host: each["state"] for host, each in instances.items()}
    for host, state in states.items():
        _require_known_endpoints(host, "server", filter(None, [state["of"], *state["replicas"]]), endpoints.values())
        if instances[host]["sentinels"] and not sentinels:
            raise Refused(
                Finding(
                    "ADOPT_MEMBER_MISSING",
                    f"Sentinels monitor {host}, but no host runs them as redis-sentinel.service",
                    "Add their hosts to the inventory",
                )
            )
    primaries = [host for host, state in states.items() if state["role"] == "primary"]
    if len(primaries) == len(states) and not sentinels:
        return {"redis_mode": modes.STANDALONE.name}
    if len(primaries) != 1 or any(
        (state["of"], state["link"]) != (endpoints[primaries[0]], True) for state in states.values() if state["of"]
    ):
        raise Refused(
            Finding(
                "ADOPT_TOPOLOGY_UNSUPPORTED",
                "the servers must be one primary and its connected, direct replicas, but the primaries are "
                f"[{', '.join(primaries)}]",
                "Repair the replication, or select one deployment with --limit",
            )
        )
    return {"redis_mode": "sentinel" if sentinels else "replication", "redis_initial_primary": primaries[0]}


def _describe_cluster(instances, endpoints):
    for host, each in instances.items():
        listed = [node["endpoint"] for node in (each["cluster"] or {"nodes": {}})["nodes"].values()]
        _require_known_endpoints(host, "node", listed, endpoints.values())
        if len(listed) != len(instances):
            raise Refused(
                Finding(
                    "ADOPT_TOPOLOGY_UNSUPPORTED",
                    f"{host} is not in one cluster with all other hosts",
                    "Select one deployment with --limit",
                )
            )
    primaries = [node for node in next(iter(instances.values()))["cluster"]["nodes"].values() if not node["of"]]
    replicas = len(instances) // len(primaries) - 1
    serving = sum(bool(node["slots"]) for node in primaries)
    if not serving == len(primaries) == compute_primary_count(len(instances), replicas):
        raise Refused(
            Finding(
                "ADOPT_TOPOLOGY_UNSUPPORTED",
                f"no redis_cluster_replicas describes {len(instances)} nodes with {len(primaries)} primaries, of "
                f"which {serving} have slots, so the first run would move slots",
                "Give every primary slots and the same number of replicas",
            )
        )
    return {"redis_mode": "cluster", "redis_cluster_replicas": replicas}


def _describe_monitor(hosts, sentinels, addresses, primary, notes):
    own = {host: hosts[host]["sentinel"] for host in sentinels}
    known = [
        normalize_endpoint(addresses[host], int(each["own"].get("announce-port", 0)) or _get_sentinel_port(each))
        for host, each in own.items()
    ]
    source, first = next(iter(sentinels.items()))
    for host, monitor in sentinels.items():
        _require_known_endpoints(host, "Sentinel", monitor["peers"], known)
        if (monitor["name"], conf.get_primary(monitor)) != (first["name"], primary):
            raise Refused(
                Finding(
                    "ADOPT_TOPOLOGY_UNSUPPORTED",
                    f"{host} monitors {conf.get_primary(monitor)} as {monitor['name']}, but all Sentinels must "
                    f"monitor {primary} as {first['name']}",
                    "Correct the monitor",
                )
            )
        if own[host]["own"].get("sentinel-user"):
            raise Refused(
                Finding(
                    "ADOPT_TOPOLOGY_UNSUPPORTED",
                    f"{host} sets sentinel-user, but adoption requires Sentinels that log in to each other as default",
                    "Remove sentinel-user and sentinel-pass",
                )
            )
        notes += [
            f"[ADOPT_NOT_EXPRESSED] {host}: {option} is {monitor[option]}. The first run sets {first[option]}, "
            f"as on {source}"
            for option in ("quorum", *SENTINEL_SETTINGS)
            if monitor[option] != first[option]
        ]
        notes += [
            f"[ADOPT_NOT_EXPRESSED] {host}: the first run removes {option} {monitor[option]}. {remedy}"
            for option, remedy in (
                ("auth-user", "Sentinel then logs in as default"),
                ("notification-script", "To keep the script, set redis_sentinel_notification_script"),
                ("client-reconfig-script", "To keep the script, set redis_sentinel_reconfig_script"),
            )
            if monitor[option]
        ]
    return {
        "redis_sentinel_master_name": first["name"],
        "redis_sentinel_quorum": int(first["quorum"]),
        "redis_sentinel_config": {option: int(first[option]) for option in SENTINEL_SETTINGS if int(first[option])},
    }


# -- Settings


def _describe_instance(host, instance, mode, notes):
    settings, lines = instance["settings"], instance["lines"]
    notes += [
        f"[ADOPT_NOT_EXPRESSED] {host}: the inventory contains the settings of the included file {args[0]}. The server "
        "no longer reads that file after the first run"
        for args in lines["include"]
    ]
    if settings["masteruser"]:
        notes.append(
            f"[ADOPT_NOT_EXPRESSED] {host}: the first run removes masteruser {settings['masteruser']}. Replicas then "
            "log in as default"
        )
    announced = int(_get_announced_setting(instance, "port"))
    # If the server loads all packaged modules, leave them to the default, which also follows package upgrades.
    packaged, loaded = instance["packaged_modules"], {os.path.basename(args[0]) for args in lines["loadmodule"]}
    has_packaged = {*map(os.path.basename, packaged)} <= loaded
    own = [args for args in lines["loadmodule"] if not (has_packaged and len(args) == 1 and args[0] in packaged)]
    return {
        **({} if has_packaged else {"redis_packaged_modules": False}),
        "redis_port": int(settings["port"]),
        **({"redis_announce_port": announced} if announced else {}),
        "redis_bind": _describe_bind(host, settings["bind"].split(), instance["state"]["version"], notes),
        "redis_password": _describe_password(host, "redis_password", instance, notes),
        "redis_data_dir": settings["dir"],
        "redis_log_file": settings["logfile"],
        # The role's defaults would change the machine.
        "redis_tune_kernel": False,
        "redis_oom_score_adjust": 0,
        "redis_host_config": _describe_directives({**instance, "lines": {**lines, "loadmodule": own}}, mode),
    }


def _describe_directives(instance, mode):
    """Return the directives that differ from the server's defaults, and all for which Cistern has its own default."""
    settings, defaults, known = instance["settings"], instance["defaults"], schema.load_directives()
    role = schema.load_default_redis_settings()
    baseline = {*role["baseline"], *role["mode_baseline"][mode]}
    found = {
        name: _convert_to_inventory_value(text, known.get(name, {}).get("type"))
        for name, text in sorted(settings.items())
        if name not in (*MANAGED_DIRECTIVES, *FILE_DIRECTIVES, "masteruser")
        and known.get(name, {}).get("alias") not in settings
        and (name in baseline or text != defaults.get(name, text))
    }
    # Before Redis 8.0, a cluster node reports 16 databases. Validation accepts only 1 and null.
    if instance["cluster"] and settings["databases"] == defaults["databases"]:
        found["databases"] = None
    for name in FILE_DIRECTIVES:
        if instance["lines"][name]:
            found[name] = [" ".join(map(conf_syntax.quote_argument, args)) for args in instance["lines"][name]]
    return found


def _convert_to_inventory_value(text, kind):
    """Convert a value from CONFIG GET to the form that an operator would write. `kind` is its type in the schema."""
    if kind == "bool" and text in ("yes", "no"):  # A newer server may have more values.
        return text == "yes"
    if kind in ("int", "long"):
        return int(text)
    if kind == "memory":
        size = int(text)
        units = [unit for unit in ("gb", "mb", "kb") if size and size % conf_syntax.UNITS[unit] == 0]
        return f"{size // conf_syntax.UNITS[units[0]]}{units[0]}" if units else size
    if size := conf_syntax.ARGUMENTS_PER_GROUP.get(kind, 0):
        words = text.split()
        return [" ".join(words[index : index + size]) for index in range(0, len(words), size)]
    return text


def _describe_bind(host, addresses, version, notes):
    """Return the bind addresses. A server without any listens on all addresses."""
    if addresses:
        return addresses
    if parse_major_minor_version(version) >= [6, 2]:
        # Not `* -::*`: Sentinel removes that default from its file, which would be drift on every run.
        return ["0.0.0.0", "-::"]
    notes.append(
        f"[ADOPT_NOT_EXPRESSED] {host}: Redis {version} has no optional bind addresses, so the inventory lists only "
        "0.0.0.0. Add :: if clients use IPv6"
    )
    return ["0.0.0.0"]


def _list_default_paths(given):
    """Return the (variable, value) pairs to leave out of the inventory, so that these paths follow redis_flavor."""
    suffix = given.get("redis_instance", "")
    return [
        ("redis_data_dir", f"/var/lib/redis/{suffix}".rstrip("/")),
        ("redis_log_file", f"/var/log/redis/redis-server{'-' if suffix else ''}{suffix}.log"),
        ("redis_sentinel_log_file", "/var/log/redis/redis-sentinel.log"),
    ]


def _check_paths_and_addresses(host, variables, inspected, notes):
    """Raise Refused if the first run would give the server's user more access. Removes such log files instead.

    A client or the server's user may have chosen these values, and the first run uses them as root.
    """
    known, directives = schema.load_directives(), variables.get("redis_host_config", {})
    files = {name: value for name, value in directives.items() if known.get(name, {}).get("type") in FILE_TYPES}
    files |= {name: variables[name] for name in PATH_VARIABLES if name in variables}
    for name, value in (files | {name: variables.get(name, "") for name in ADDRESS_VARIABLES}).items():
        for word in value if isinstance(value, list) else [value]:
            if not SAFE_WORD.fullmatch(word) or ".." in word.split("/"):
                raise Refused(
                    Finding(
                        "ADOPT_VALUE_UNSAFE",
                        f"{name} would be {word!r}, which contains .. or a special character. If you did not set it, "
                        "find out who did",
                        "Change it on the server, and rerun",
                        subject=host,
                    )
                )
    foreign = {path for part in ("instance", "sentinel") for path in (inspected[part] or {}).get("foreign_paths", [])}
    paths = [(name, value) for name, value in files.items() if value.startswith("/")]
    for name, path in [*paths, *(("loadmodule", line) for line in directives.get("loadmodule", []))]:
        if path in foreign and name.endswith("log_file"):
            del variables[name]
            notes.append(
                f"[ADOPT_NOT_EXPRESSED] {host}: the directory of {path} does not belong to the user redis, so the "
                f"inventory omits {name}. The first run moves the log to /var/log/redis"
            )
        elif path in foreign:
            raise Refused(
                Finding(
                    "ADOPT_PATH_NOT_OWNED",
                    f"{name} would be {path}, which does not belong to the user redis, and the first run would give "
                    "that user access. If you did not set it, find out who did, and correct it on the server. "
                    "Otherwise make redis its owner, and rerun",
                    subject=host,
                )
            )
        elif not USUAL_PATH.fullmatch(path):
            effect = " The first run gives its directory to redis:adm with mode 2750." * name.endswith("log_file")
            notes.append(
                f"[ADOPT_PATH_CUSTOM] {host}: {name} is {path}.{effect} Confirm that an administrator chose this path"
            )


def _describe_password(host, variable, server, notes):
    """Return the password. An empty one fails validation, so that no run locks out the clients unannounced."""
    if len(server["password"]) < MIN_PASSWORD_LENGTH:
        notes.append(
            f"[ADOPT_PASSWORD_REQUIRED] {host}: {variable} is missing or shorter than {MIN_PASSWORD_LENGTH} "
            "characters. Give the servers and their clients a longer password, and adopt them again"
        )
    return server["password"]


def _get_sentinel_port(sentinel):
    return int(sentinel["settings"].get("port", [26379])[0])


def _describe_sentinel(host, sentinel, notes):
    settings, announced = sentinel["settings"], int(sentinel["own"].get("announce-port", 0))
    return {
        "redis_sentinel_port": _get_sentinel_port(sentinel),
        **({"redis_sentinel_announce_port": announced} if announced else {}),
        "redis_sentinel_bind": _describe_bind(host, settings.get("bind", []), sentinel["version"], notes),
        **(
            {"redis_sentinel_password": _describe_password(host, "redis_sentinel_password", sentinel, notes)}
            if sentinel["password"] or not conf.supports_runtime_config_changes(sentinel["version"])
            else {"redis_sentinel_anonymous_discovery": True}
        ),
        "redis_sentinel_log_file": "".join(settings.get("logfile", [])),
    }


# -- ACL users


def _describe_users(hosts, instances, notes):
    """Return redis_users: the enabled users that are equal on all instances and have one known, valid password."""
    given = [user for each in hosts.values() for user in each["variables"].get("redis_users") or []]
    passwords = [str(user.get("password")) for user in given]
    passwords += [text for each in instances.values() for user in each["users"].values() for text in user["passwords"]]
    administrators = {each["password"] for each in instances.values()}
    by_hash = {f"#{hash_password(text)}": text for text in {*passwords} - administrators}
    declared = []
    for name in sorted({name for each in instances.values() for name in each["users"]} - {acl.DEFAULT}):
        first, *others = (each["users"].get(name, {}).get("rules", []) for each in instances.values())
        known = [by_hash.get(word, "") for word in first if word[0] == "#"]
        is_shared = all(sorted(other) == sorted(first) for other in others)
        if is_shared and "on" in first and len(known) == 1 and len(known[0]) >= MIN_PASSWORD_LENGTH:
            rules = [word for word in first if word[0] != "#" and word not in ("on", "alldbs", "sanitize-payload")]
            declared.append({"name": name, "rules": " ".join(rules), "password": known[0]})
        else:
            notes.append(
                f"[ADOPT_USER_UNMANAGED] the servers keep the ACL user {name}, but the inventory omits it, so new "
                "hosts will lack it. To adopt a user, pass its password in redis_users; see docs/redis-adopt.md"
            )
    for host, each in instances.items():
        rules = each["users"][acl.DEFAULT]["rules"]
        permissions = {word for word in rules if word[0] != "#"}
        if len(rules) - len(permissions) > 1 or not {"~*", "+@all"} <= permissions <= UNRESTRICTED_RULES:
            notes.append(
                f"[ADOPT_NOT_EXPRESSED] {host}: the user default has restricted permissions or several passwords. "
                "Cistern's default user has all permissions and only redis_password"
            )
    return declared


def _find_unsaved_state(host, instance, declared):
    """Yield an error for each part of the server's state that the restart in the first run would lose."""
    kept = {acl.DEFAULT, *(user["name"] for user in declared)}
    if unsaved := [name for name, user in instance["users"].items() if not user["is_saved"] and name not in kept]:
        yield (
            f"[ADOPT_STATE_UNSAVED] {host}: a restart would lose the current rules of the ACL users "
            f"{', '.join(unsaved)}. Save them with CONFIG REWRITE or ACL SAVE, or pass their passwords in redis_users"
        )
    if instance["settings"]["loadmodule"] != instance["defaults"]["loadmodule"]:
        yield (
            f"[ADOPT_STATE_UNSAVED] {host}: the loaded modules differ from the loadmodule lines of the configuration "
            "file, so the server might not load its data after a restart. Correct these lines"
        )
    path = (instance["lines"]["cluster-config-file"] or [["nodes.conf"]])[-1][0]
    if instance["cluster"] and path not in ("nodes.conf", f"{instance['settings']['dir']}/nodes.conf"):
        yield (
            f"[ADOPT_CLUSTER_FILE_UNSUPPORTED] {host}: cluster-config-file is {path}, but Cistern uses nodes.conf, so "
            "the node would restart without its identity and slots. One node at a time: stop it, move the file to "
            "nodes.conf in its data directory, remove the directive, and start it"
        )
