"""Derive the inventory variables of existing Redis servers from their inspected state. Does no I/O."""

from __future__ import annotations

import os.path
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.host import versions
from ...module_utils.host.endpoint import is_host_name
from ...module_utils.host.errors import Refused
from ...module_utils.host.findings import Finding
from ...module_utils.redis import acl, modes
from ...module_utils.redis.adoption.state import HostInspection, InspectedInstance, InspectedMonitor, InspectedSentinel
from ...module_utils.redis.cluster.placement import compute_primary_count
from ...module_utils.redis.sentinel import conf
from ...module_utils.redis.topology import normalize_endpoint
from ..ansible_compat import TaskData, TaskVariableSource, Variables, mark_as_literal
from ..common.hostvars import GROUPS, HostVariables, Inventory
from ..common.validation import MIN_PASSWORD_LENGTH
from . import check, conf_syntax, schema
from .deployments import build_deployments
from .sentinel_checks import SENTINEL_SETTINGS
from .spec import Spec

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


Instances = Mapping[str, InspectedInstance]


@dataclass(frozen=True)
class Adopted:
    """A deployment's inventory. `hosts` is {host: variables}, with plaintext secrets."""

    name: str
    hosts: dict[str, TaskData]
    instances: list[str]
    sentinels: list[str]
    # The state that the inventory cannot express.
    notes: list[Finding]


@dataclass(frozen=True)
class _Monitoring:
    """A Sentinel, and its monitor of the adopted instances."""

    sentinel: InspectedSentinel
    monitor: InspectedMonitor


class _AdoptedInventory(Inventory):
    """The inventory that has been written, without the variables of the running play."""

    def __init__(self, source: TaskVariableSource, adopted: Adopted) -> None:
        super().__init__(source, "redis")
        self._adopted = adopted

    def __getitem__(self, name: str) -> HostVariables:
        values = mark_as_literal(self._adopted.hosts[name])  # The servers' clients can choose these.
        return HostVariables(self, name, {**values, "inventory_hostname": name, "playbook_dir": "/"})

    @cached_property
    def groups(self) -> dict[str, list[str]]:
        empty: dict[str, list[str]] = {name: [] for name in GROUPS}
        return empty | {"redis": self._adopted.instances, "redis_sentinel": self._adopted.sentinels}


def describe_deployment(name: str, hosts: Mapping[str, HostInspection], given: Mapping[str, Variables]) -> Adopted:
    """Return the inventory of the deployment that consists of `hosts`.

    `given` has each host's INPUT_VARIABLES, as far as the operator's inventory defines them. Raises Refused if the
    hosts are not one complete deployment, or if the first run would lose data or users or give the server's user more
    access.
    """
    instances = {host: each.instance for host, each in hosts.items() if each.instance}
    if not instances:
        raise Refused(
            Finding("ADOPT_MEMBER_MISSING", "no host runs a Redis server", "Add the servers to the inventory")
        )
    notes: list[Finding] = []
    sentinels = _select_monitors(hosts, instances, notes)
    addresses = _find_addresses(hosts, given, sentinels)
    endpoints = {host: normalize_endpoint(addresses[host], _get_port(each)) for host, each in instances.items()}
    if any(each.cluster for each in instances.values()):
        shared = _describe_cluster(instances, endpoints)
    else:
        shared = _describe_replication(instances, endpoints, bool(sentinels))
    if sentinels:
        shared |= _describe_monitor(sentinels, addresses, endpoints[shared["redis_initial_primary"]], notes)
    declared = _describe_users(given, instances, notes)
    kept = {acl.DEFAULT, *(user["name"] for user in declared)}
    if errors := [error.about(host) for host, each in instances.items() for error in _find_unsaved_state(each, kept)]:
        raise Refused(*errors)
    found = {}
    for host in dict.fromkeys([*instances, *sentinels]):
        own = {key: given[host][key] for key in COPIED_VARIABLES if key in given[host]}
        announces_name = shared["redis_mode"] in modes.LINKED and is_host_name(addresses[host])
        if announces_name or addresses[host] != given[host].get("ansible_host", host):
            own["redis_address"] = addresses[host]
        if host in instances:
            own |= {"redis_deployment": name, **shared, **({"redis_users": declared} if declared else {})}
            own |= _describe_instance(host, instances[host], shared["redis_mode"], notes)
        if host in sentinels:
            own |= _describe_sentinel(host, sentinels[host].sentinel, notes)
        found[host] = {key: value for key, value in own.items() if (key, value) not in _list_default_paths(given[host])}
        _check_paths_and_addresses(host, found[host], hosts[host], notes)
        if hosts[host].is_held:
            found[host]["redis_package_hold"] = True
    return Adopted(name, found, list(instances), list(sentinels), [note.as_warning() for note in dict.fromkeys(notes)])


def validate_variables(adopted: Adopted, source: TaskVariableSource) -> list[Finding]:
    """Return the errors with which the playbooks would reject the inventory before they contact a host."""
    spec = Spec.read(_AdoptedInventory(source, adopted))
    found = check.validate_inventory(spec, build_deployments(spec), {}, is_adoption=True)
    return [each for each in found if each.is_critical]


# -- Topology


def _get_announced_setting(instance: InspectedInstance, suffix: str) -> str:
    return instance.settings[f"{'cluster' if instance.cluster else 'replica'}-announce-{suffix}"]


def _get_port(instance: InspectedInstance) -> int:
    return int(_get_announced_setting(instance, "port")) or int(instance.settings["port"])


def _select_monitors(
    hosts: Mapping[str, HostInspection], instances: Instances, notes: list[Finding]
) -> dict[str, _Monitoring]:
    """Return the Sentinels that monitor these instances, by host, and add notes about the other monitors."""
    run_ids = {each.state.run_id for each in instances.values()}
    # Each inventory host of a machine reports the machine's Sentinel. The first one represents it.
    owners: dict[str, tuple[str, InspectedSentinel]] = {}
    for host, each in hosts.items():
        if each.sentinel:
            owners.setdefault(each.sentinel.run_id, (host, each.sentinel))
    found: dict[str, _Monitoring] = {}
    for host, sentinel in owners.values():
        for name, monitor in sentinel.monitors.items():
            if monitor.options["runid"] not in run_ids:
                notes.append(
                    Finding(
                        "SENTINEL_UNMANAGED_MONITOR",
                        f"the monitor {name} belongs to other servers or to the package's example. The inventory "
                        "omits it, and Sentinel keeps it",
                        "Anyone who controls its servers can obtain the Sentinels' password, so run SENTINEL REMOVE "
                        "for it unless you need it",
                        host,
                    )
                )
            elif host in found:
                raise Refused(
                    Finding(
                        "SENTINEL_MONITOR_NAME_CONFLICT",
                        f"{host} monitors the servers as {found[host].monitor.options['name']} and as {name}",
                        "Remove one monitor with SENTINEL REMOVE",
                    )
                )
            else:
                found[host] = _Monitoring(sentinel, monitor)
    return found


def _find_addresses(
    hosts: Mapping[str, HostInspection], given: Mapping[str, Variables], sentinels: Mapping[str, _Monitoring]
) -> dict[str, str]:
    """Return {host: the address under which the other members list it}, which may not be its SSH address."""
    listed = {peer for each in sentinels.values() for peer in each.monitor.peers}
    for state in (each.instance.state for each in hosts.values() if each.instance):
        listed |= {state.upstream or "", *state.replicas}
    known = {endpoint.partition(" ")[0] for endpoint in listed}
    found = {}
    for host, each in hosts.items():
        instance, sentinel = each.instance, each.sentinel
        candidates = [given[host].get("redis_address") or given[host].get("ansible_host", host)]
        if instance and instance.cluster:
            found[host] = instance.cluster.nodes[instance.cluster.own_id].endpoint.partition(" ")[0]
            continue
        if instance:
            candidates += [_get_announced_setting(instance, "ip"), *instance.settings["bind"].split()]
        if sentinel:
            candidates += [sentinel.options.get("announce-ip", ""), *sentinel.settings.get("bind", [])]
        matches = [text for text in candidates if text and normalize_endpoint(text, 0).partition(" ")[0] in known]
        found[host] = (matches or candidates)[0]
    return found


def _require_known_endpoints(host: str, kind: str, listed: Iterable[str], known: Iterable[str]) -> None:
    if unknown := sorted({*listed} - {*known}):
        raise Refused(
            Finding(
                "ADOPT_MEMBER_MISSING",
                f"{host} lists the {kind} {', '.join(unknown)}, which matches no host",
                "Add the host to the inventory or set its redis_address. If it no longer exists, remove it with "
                "SENTINEL RESET or CLUSTER FORGET",
            )
        )


def _describe_replication(instances: Instances, endpoints: Mapping[str, str], has_sentinels: bool) -> TaskData:
    states = {host: each.state for host, each in instances.items()}
    for host, state in states.items():
        _require_known_endpoints(host, "server", filter(None, [state.upstream, *state.replicas]), endpoints.values())
        if instances[host].sentinels and not has_sentinels:
            raise Refused(
                Finding(
                    "ADOPT_MEMBER_MISSING",
                    f"Sentinels monitor {host}, but no host runs them as redis-sentinel.service",
                    "Add their hosts to the inventory",
                )
            )
    primaries = [host for host, state in states.items() if state.role == "primary"]
    if len(primaries) == len(states) and not has_sentinels:
        return {"redis_mode": modes.STANDALONE.name}
    if len(primaries) != 1 or any(
        (state.upstream, state.is_link_up) != (endpoints[primaries[0]], True)
        for state in states.values()
        if state.upstream
    ):
        raise Refused(
            Finding(
                "ADOPT_TOPOLOGY_UNSUPPORTED",
                "the servers must be one primary and its connected, direct replicas, but the primaries are "
                f"[{', '.join(primaries)}]",
                "Repair the replication, or select one deployment with --limit",
            )
        )
    return {"redis_mode": "sentinel" if has_sentinels else "replication", "redis_initial_primary": primaries[0]}


def _describe_cluster(instances: Instances, endpoints: Mapping[str, str]) -> TaskData:
    for host, each in instances.items():
        listed = [node.endpoint for node in each.cluster.nodes.values()] if each.cluster else []
        _require_known_endpoints(host, "node", listed, endpoints.values())
        if len(listed) != len(instances):
            raise Refused(
                Finding(
                    "ADOPT_TOPOLOGY_UNSUPPORTED",
                    f"{host} is not in one cluster with all other hosts",
                    "Select one deployment with --limit",
                )
            )
    nodes = next(each.cluster.nodes for each in instances.values() if each.cluster)
    primaries = [node for node in nodes.values() if not node.primary_id]
    replicas = len(instances) // len(primaries) - 1
    serving = sum(bool(node.slots) for node in primaries)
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


def _describe_monitor(
    sentinels: Mapping[str, _Monitoring], addresses: Mapping[str, str], primary: str, notes: list[Finding]
) -> TaskData:
    known = [
        normalize_endpoint(
            addresses[host], int(each.sentinel.options.get("announce-port", 0)) or _get_sentinel_port(each.sentinel)
        )
        for host, each in sentinels.items()
    ]
    source = next(iter(sentinels))
    first = sentinels[source].monitor.options
    for host, each in sentinels.items():
        options = each.monitor.options
        _require_known_endpoints(host, "Sentinel", each.monitor.peers, known)
        if (options["name"], each.monitor.primary) != (first["name"], primary):
            raise Refused(
                Finding(
                    "ADOPT_TOPOLOGY_UNSUPPORTED",
                    f"{host} monitors {each.monitor.primary} as {options['name']}, but all Sentinels must "
                    f"monitor {primary} as {first['name']}",
                    "Correct the monitor",
                )
            )
        if each.sentinel.options.get("sentinel-user"):
            raise Refused(
                Finding(
                    "ADOPT_TOPOLOGY_UNSUPPORTED",
                    f"{host} sets sentinel-user, but adoption requires Sentinels that log in to each other as default",
                    "Remove sentinel-user and sentinel-pass",
                )
            )
        notes += [
            Finding(
                "ADOPT_NOT_EXPRESSED",
                f"{name} is {options[name]}",
                f"The first run sets {first[name]}, as on {source}",
                host,
            )
            for name in ("quorum", *SENTINEL_SETTINGS)
            if options[name] != first[name]
        ]
        notes += [
            Finding("ADOPT_NOT_EXPRESSED", f"the first run removes {name} {options[name]}", remedy, host)
            for name, remedy in (
                ("auth-user", "Sentinel then logs in as default"),
                ("notification-script", "To keep the script, set redis_sentinel_notification_script"),
                ("client-reconfig-script", "To keep the script, set redis_sentinel_reconfig_script"),
            )
            if options[name]
        ]
    return {
        "redis_sentinel_master_name": first["name"],
        "redis_sentinel_quorum": int(first["quorum"]),
        "redis_sentinel_config": {option: int(first[option]) for option in SENTINEL_SETTINGS if int(first[option])},
    }


# -- Settings


def _describe_instance(host: str, instance: InspectedInstance, mode: str, notes: list[Finding]) -> TaskData:
    settings, lines = instance.settings, instance.lines
    notes += [
        Finding(
            "ADOPT_NOT_EXPRESSED",
            f"the inventory contains the settings of the included file {args[0]}. The server no longer reads that "
            "file after the first run",
            subject=host,
        )
        for args in lines["include"]
    ]
    if settings["masteruser"]:
        notes.append(
            Finding(
                "ADOPT_NOT_EXPRESSED",
                f"the first run removes masteruser {settings['masteruser']}. Replicas then log in as default",
                subject=host,
            )
        )
    announced = int(_get_announced_setting(instance, "port"))
    # If the server loads all packaged modules, leave them to the default, which also follows package upgrades.
    packaged, loaded = instance.packaged_modules, {os.path.basename(args[0]) for args in lines["loadmodule"]}
    has_packaged = {*map(os.path.basename, packaged)} <= loaded
    own = [args for args in lines["loadmodule"] if not (has_packaged and len(args) == 1 and args[0] in packaged)]
    return {
        **({} if has_packaged else {"redis_packaged_modules": False}),
        "redis_port": int(settings["port"]),
        **({"redis_announce_port": announced} if announced else {}),
        "redis_bind": _describe_bind(host, settings["bind"].split(), instance.state.version, notes),
        "redis_password": _describe_password(host, "redis_password", instance, notes),
        "redis_data_dir": settings["dir"],
        "redis_log_file": settings["logfile"],
        # The role's defaults would change the machine.
        "redis_tune_kernel": False,
        "redis_oom_score_adjust": 0,
        "redis_host_config": _describe_directives(instance, {**lines, "loadmodule": own}, mode),
    }


def _describe_directives(
    instance: InspectedInstance, lines: Mapping[str, list[list[str]]], mode: str
) -> dict[str, object]:
    """Return the directives that differ from the server's defaults, and all for which Cistern has its own default."""
    settings, defaults, known, baseline = (
        instance.settings,
        instance.defaults,
        schema.load_directives(),
        schema.get_baseline(mode),
    )
    found = {
        name: conf_syntax.convert_reported_value(text, _get_type(name))
        for name, text in sorted(settings.items())
        if name not in (*schema.MANAGED_DIRECTIVES, *FILE_DIRECTIVES, "masteruser")
        and not (name in known and known[name].alias in settings)
        and (name in baseline or text != defaults.get(name, text))
    }
    # Before Redis 8.0, a cluster node reports 16 databases. Validation accepts only 1 and null.
    if instance.cluster and settings["databases"] == defaults["databases"]:
        found["databases"] = None
    for name in FILE_DIRECTIVES:
        if lines[name]:
            found[name] = [" ".join(map(conf_syntax.quote_argument, args)) for args in lines[name]]
    return found


def _get_type(directive: str) -> str:
    return entry.type if (entry := schema.load_directives().get(directive)) else ""


def _describe_bind(host: str, addresses: list[str], version: str, notes: list[Finding]) -> list[str]:
    """Return the bind addresses. A server without any listens on all addresses."""
    if addresses:
        return addresses
    if versions.parse_series(version) >= (6, 2):
        # Not `* -::*`: Sentinel removes that default from its file, which would be drift on every run.
        return ["0.0.0.0", "-::"]
    notes.append(
        Finding(
            "ADOPT_NOT_EXPRESSED",
            f"Redis {version} has no optional bind addresses, so the inventory lists only 0.0.0.0",
            "Add :: if clients use IPv6",
            subject=host,
        )
    )
    return ["0.0.0.0"]


def _list_default_paths(given: Variables) -> list[tuple[str, str]]:
    """Return the (variable, value) pairs to leave out of the inventory, so that these paths follow redis_flavor."""
    suffix = given.get("redis_instance", "")
    return [
        ("redis_data_dir", f"/var/lib/redis/{suffix}".rstrip("/")),
        ("redis_log_file", f"/var/log/redis/redis-server{'-' if suffix else ''}{suffix}.log"),
        ("redis_sentinel_log_file", "/var/log/redis/redis-sentinel.log"),
    ]


def _check_paths_and_addresses(host: str, variables: TaskData, inspected: HostInspection, notes: list[Finding]) -> None:
    """Raise Refused if the first run would give the server's user more access. Removes such log files instead.

    A client or the server's user may have chosen these values, and the first run uses them as root.
    """
    foreign = {path for server in (inspected.instance, inspected.sentinel) if server for path in server.foreign_paths}
    for name in ("redis_log_file", "redis_sentinel_log_file"):
        # A relative path is in the data directory, which must not get the group and mode of a log directory.
        if (path := variables.get(name)) and (path in foreign or not path.startswith("/")):
            del variables[name]
            problem = (
                f"the log {path!r} has a relative path, or a directory that does not belong to the user redis, so the "
                f"inventory omits {name}. The first run moves the log to /var/log/redis"
            )
            notes.append(Finding("ADOPT_NOT_EXPRESSED", problem, subject=host))
    directives = variables.get("redis_host_config", {})
    files = {name: value for name, value in directives.items() if _get_type(name) in FILE_TYPES}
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
    paths = [(name, value) for name, value in files.items() if value.startswith("/")]
    for name, path in [*paths, *(("loadmodule", line) for line in directives.get("loadmodule", []))]:
        if path in foreign:
            raise Refused(
                Finding(
                    "ADOPT_PATH_NOT_OWNED",
                    f"{name} would be {path}, which does not belong to the user redis, and the first run would give "
                    "that user access. If you did not set it, find out who did, and correct it on the server. "
                    "Otherwise make redis its owner, and rerun",
                    subject=host,
                )
            )
        if not USUAL_PATH.fullmatch(path):
            effect = " The first run gives its directory to redis:adm with mode 2750." * name.endswith("log_file")
            notes.append(
                Finding(
                    "ADOPT_PATH_CUSTOM",
                    f"{name} is {path}.{effect} Confirm that an administrator chose this path",
                    subject=host,
                )
            )


def _describe_password(
    host: str, variable: str, server: InspectedInstance | InspectedSentinel, notes: list[Finding]
) -> str:
    """Return the password. An empty one fails validation, so that no run locks out the clients unannounced."""
    if len(server.password) < MIN_PASSWORD_LENGTH:
        notes.append(
            Finding(
                "ADOPT_PASSWORD_REQUIRED",
                f"{variable} is missing or shorter than {MIN_PASSWORD_LENGTH} characters",
                "Give the servers and their clients a longer password, and adopt them again",
                subject=host,
            )
        )
    return server.password


def _get_sentinel_port(sentinel: InspectedSentinel) -> int:
    return int(sentinel.settings.get("port", ["26379"])[0])


def _describe_sentinel(host: str, sentinel: InspectedSentinel, notes: list[Finding]) -> TaskData:
    settings, announced = sentinel.settings, int(sentinel.options.get("announce-port", 0))
    return {
        "redis_sentinel_port": _get_sentinel_port(sentinel),
        **({"redis_sentinel_announce_port": announced} if announced else {}),
        "redis_sentinel_bind": _describe_bind(host, settings.get("bind", []), sentinel.version, notes),
        **(
            {"redis_sentinel_password": _describe_password(host, "redis_sentinel_password", sentinel, notes)}
            if sentinel.password or not conf.supports_runtime_config_changes(sentinel.version)
            else {"redis_sentinel_anonymous_discovery": True}
        ),
        "redis_sentinel_log_file": "".join(settings.get("logfile", [])),
    }


# -- ACL users


def _describe_users(given: Mapping[str, Variables], instances: Instances, notes: list[Finding]) -> list[TaskData]:
    """Return redis_users: the enabled users that are equal on all instances and have one known, valid password."""
    passwords = [str(user.get("password")) for each in given.values() for user in each.get("redis_users") or []]
    passwords += [text for each in instances.values() for user in each.users.values() for text in user.passwords]
    administrators = {each.password for each in instances.values()}
    by_hash = {f"#{acl.hash_password(text)}": text for text in {*passwords} - administrators}
    declared = []
    for name in sorted({name for each in instances.values() for name in each.users} - {acl.DEFAULT}):
        first, *others = (each.users[name].rules if name in each.users else [] for each in instances.values())
        known = [by_hash.get(word, "") for word in first if word[0] == "#"]
        is_shared = all(acl.sort_rules(other) == acl.sort_rules(first) for other in others)
        if is_shared and "on" in first and len(known) == 1 and len(known[0]) >= MIN_PASSWORD_LENGTH:
            rules = [word for word in first if word[0] != "#" and word not in ("on", "alldbs", "sanitize-payload")]
            declared.append({"name": name, "rules": " ".join(rules), "password": known[0]})
        else:
            notes.append(
                Finding(
                    "ADOPT_USER_UNMANAGED",
                    f"the servers keep the ACL user {name}, but the inventory omits it, so new hosts will lack it",
                    "To adopt a user, pass its password in redis_users; see docs/integration/adopt.md",
                )
            )
    for host, each in instances.items():
        rules = each.users[acl.DEFAULT].rules
        permissions = {word for word in rules if word[0] != "#"}
        if len(rules) - len(permissions) > 1 or not {"~*", "+@all"} <= permissions <= UNRESTRICTED_RULES:
            notes.append(
                Finding(
                    "ADOPT_NOT_EXPRESSED",
                    "the user default has restricted permissions or several passwords. Cistern's default user has "
                    "all permissions and only redis_password",
                    subject=host,
                )
            )
    return declared


def _find_unsaved_state(instance: InspectedInstance, kept: set[str]) -> Iterator[Finding]:
    """Yield an error for each part of the state that the first run's restart would lose. It keeps the users `kept`."""
    if unsaved := [name for name, user in instance.users.items() if not user.is_saved and name not in kept]:
        yield (
            Finding(
                "ADOPT_STATE_UNSAVED",
                f"a restart would lose the current rules of the ACL users {', '.join(unsaved)}. Save them with CONFIG "
                "REWRITE or ACL SAVE, or pass their passwords in redis_users",
            )
        )
    if instance.settings["loadmodule"] != instance.defaults["loadmodule"]:
        yield (
            Finding(
                "ADOPT_STATE_UNSAVED",
                "the loaded modules differ from the loadmodule lines of the configuration file, so the server might "
                "not load its data after a restart",
                "Correct these lines",
            )
        )
    path = (instance.lines["cluster-config-file"] or [["nodes.conf"]])[-1][0]
    if instance.cluster and path not in ("nodes.conf", f"{instance.settings['dir']}/nodes.conf"):
        yield (
            Finding(
                "ADOPT_CLUSTER_FILE_UNSUPPORTED",
                f"cluster-config-file is {path}, but Cistern uses nodes.conf, so "
                "the node would restart without its identity and slots. One node at a time: stop it, move the file to "
                "nodes.conf in its data directory, remove the directive, and start it",
            )
        )
