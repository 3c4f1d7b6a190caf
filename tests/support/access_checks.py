"""The machines of an inventory with their services, and the access checks to run against them.

tests/support/access_probe.py runs once on each machine, and the tests share its results.
"""

import base64
import functools
import json
import re
import socket
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import firewall_peers
import instances
import monitoring
import nodes
import pytest
import sentinels
from firewall_peers import get_announced_address
from inventory import connect_over_ssh, read_host_vars

PROBE = Path(__file__).with_name("access_probe.py")
APP_DEFAULTS = {"app_env_path": "/srv/app/.env", "app_env_owner": "root"}
WRONG_PASSWORD = "not the password"
SERVER_USERS = ("redis", "valkey")
# The system users whose access is tested, in addition to the SSH user and the application's owner.
USERS = (
    "nobody",
    "redis",
    "valkey",
    "postgres",
    "prometheus",
    "cistern-exporter",
    "cistern-report",
    "cistern-warm",
    "cistern-backup",
)
# The commands that each of the collection's ACL users must be allowed to run. All of them are harmless.
REQUIRED_COMMANDS = {
    "cistern-exporter": [["PING"], ["INFO", "server"], ["SLOWLOG", "LEN"]],
    "cistern-report": [["PING"], ["INFO", "server"], ["SCAN", "0"], ["TYPE", "cistern:probe"]],
    "cistern-warm": [["PING"]],
    "cistern-backup": [["PING"], ["INFO", "server"], ["RANDOMKEY"], ["TYPE", "cistern:probe"]],
}
# The users that replicas and Sentinels authenticate as when `default` is disabled.
REPLICATION_COMMANDS = {
    "cistern-replica": [["PING"], ["REPLCONF", "ACK", "0"], ["PSYNC", "?", "-1"]],
    "cistern-sentinel": [
        *(["PING"], ["INFO"], ["ROLE"], ["MULTI"], ["EXEC"], ["SLAVEOF", "NO", "ONE"], ["CONFIG", "REWRITE"]),
        *(["CLIENT", "SETNAME", "x"], ["CLIENT", "KILL", "TYPE", "normal"], ["SCRIPT", "KILL"]),
        *(["PUBLISH", "__sentinel__:hello", "x"], ["SUBSCRIBE", "__sentinel__:hello"]),
    ],
}
DENIED_COMMANDS = [
    ["CONFIG", "GET", "requirepass"],
    ["GET", "cistern:probe"],
    ["KEYS", "cistern:probe"],
    ["DEL", "cistern:probe"],
    ["EVAL", "return 1", "0"],
    ["ACL", "LIST"],
    ["CLIENT", "LIST"],
]
# The backup user may read keys.
KEY_READERS = ("cistern-backup",)
# Matched against the first word of a command and against the whole command.
FORBIDDEN = {*(" ".join(words) for words in DENIED_COMMANDS), "ACL", "SENTINEL REMOVE cistern:probe"}
# Only passed to ACL DRYRUN, which does not execute them.
DANGEROUS = [
    *DENIED_COMMANDS,
    ["FLUSHALL"],
    ["FLUSHDB"],
    ["SHUTDOWN"],
    ["CONFIG", "SET", "maxmemory", "1"],
    ["REPLICAOF", "NO", "ONE"],
    ["DEBUG", "SLEEP", "0"],
    ["ACL", "SETUSER", "x"],
    ["SET", "cistern:probe", "1"],
    ["SCRIPT", "FLUSH"],
    ["MONITOR"],
    ["SAVE"],
    ["CLUSTER", "RESET"],
    ["CLUSTER", "MEET", "127.0.0.1", "1"],
]


def read_machines(inventory):
    """Return the machines that run a managed service, by the name of their first inventory host."""
    by_address = {}

    def machine(name, host_vars):
        address = host_vars.get("ansible_host", name)
        return by_address.setdefault(address, Machine(name, host_vars, address))

    for name, instance in instances.read_instances(inventory).items():
        machine(name, instance.vars).instances.append(instance)
    for name, sentinel in sentinels.read_sentinels(inventory).items():
        machine(name, sentinel.vars).sentinels.append(sentinel)
    for name, node in nodes.read_nodes(inventory).items():
        machine(name, node.vars).nodes.append(node)
    for each in monitoring.read_machines(inventory).values():
        machine(each.name, each.vars).monitored = each
    for name, host_vars in read_host_vars(inventory, "app", "monitoring", ("app_env",)).items():
        machine(name, host_vars).apps.append({**APP_DEFAULTS, **host_vars})
    servers = list(by_address.values())
    # Machines without managed services can act as untrusted clients.
    for name, host_vars in read_host_vars(inventory, "all", "firewall", ("firewall_",)).items():
        machine(name, host_vars)
    for each in by_address.values():
        each.all_machines = list(by_address.values())
    return {each.name: each for each in servers}


class Machine:
    """A machine and its services. `probe_results` are the results of the access checks that ran on it."""

    def __init__(self, name, host_vars, address):
        self.name, self.vars, self.address = name, host_vars, address
        self.instances, self.sentinels, self.nodes, self.apps, self.monitored = [], [], [], [], None
        self.all_machines, self._probe_results = [], None

    def __repr__(self):
        return self.name

    @functools.cached_property
    def host(self):
        return connect_over_ssh(self.vars, self.address)

    @functools.cached_property
    def is_container(self):
        return self.host.run("systemd-detect-virt --container --quiet").rc == 0

    @property
    def runs_prometheus(self):
        return self.monitored is not None and self.monitored.runs_prometheus

    @property
    def users(self):
        """The system users to test: service accounts, the SSH user and the application's owner."""
        return list(dict.fromkeys([*USERS, self.vars.get("ansible_user", "root"), *self.owners]))

    @property
    def owners(self):
        return [host_vars["app_env_owner"] for host_vars in self.apps]

    @property
    def probe_results(self):
        """The probe's output for this machine. The first access probes all machines in parallel."""
        if self._probe_results is None:
            with ThreadPoolExecutor(max_workers=8) as pool:
                for machine, results in zip(self.all_machines, pool.map(Machine._run_probe, self.all_machines)):
                    machine._probe_results = results
        if isinstance(self._probe_results, str):
            pytest.fail(f"{self}: {self._probe_results}", pytrace=False)
        return self._probe_results

    def _run_probe(self):
        """Run the probe on this machine. Return its results, or an error message as a string."""
        request = {
            "users": [user for user in self.users if user != "root"],
            "files": [pattern for pattern, _readers, _writers in self.files],
            "units": list(self.units),
            "psql": self.psql,
            "asked": {},
            "local": self.local_probes,
            "pages": list(self.pages),
            "comes_from": [node.vars["citus_address"] for each in self.all_machines for node in each.nodes],
        }
        for target in self.all_machines:
            if target.untrusted_machine is self:
                request["asked"].update({**target.remote_probes, **firewall_peers.find_blocked_ports(target, self)})
        if not (self.has_servers or request["asked"]):
            return {}
        call = f"print(json.dumps(run_access_checks(json.loads({json.dumps(request)!r}))))"
        program = f"{PROBE.read_text(encoding='utf-8')}\n{call}\n"
        encoded = base64.b64encode(program.encode()).decode()
        done = self.host.run(f"echo {encoded} | base64 -d | python3 -")
        return done.stderr or f"ended with {done.rc}" if done.rc else json.loads(done.stdout)

    @property
    def listen_addresses(self):
        """The set of address:port strings on which the machine's services may listen."""
        listeners = [(each.vars["redis_bind"], port) for each in self.instances for port in each.ports()]
        listeners += [(each.vars["redis_sentinel_bind"], each.host.sentinel_port) for each in self.sentinels]
        listeners += [(each.vars["citus_bind"], each.vars["citus_port"]) for each in self.nodes]
        listeners += [([address], port) for address, port in (self.monitored.units.values() if self.monitored else ())]
        if self.monitored and not self.monitored.vars["monitoring_manage_node_exporter"]:
            listeners.append((["*", "::", self.address], self.monitored.vars["monitoring_node_exporter_port"]))
        flat = [(address.lstrip("-"), port) for addresses, port in listeners for address in addresses]
        return {f"[{address}]:{port}" if ":" in address else f"{address}:{port}" for address, port in flat}

    @property
    def scrapes_sentinels(self):
        """Whether the exporter scrapes Sentinel. Inventories disable this before Redis 6.2, which added its ACLs."""
        hosts = self.monitored.hosts.values() if self.monitored else ()
        return all(host_vars.get("monitoring_scrape_sentinels", True) for host_vars in hosts)

    @property
    def peer_auth_roles(self):
        """The PostgreSQL roles that have a system user of the same name."""
        return {"postgres", "cistern-exporter"} if self.monitored else {"postgres"}

    @property
    def secrets(self):
        """All secrets in the inventory, as {location: secret}."""
        found = {}
        for each in self.all_machines:
            for host_vars in [each.vars, *(host.vars for host in [*each.instances, *each.nodes])]:
                found.update(
                    {
                        f"{name} of {each}": v
                        for name, v in host_vars.items()
                        if re.search(SECRET_NAME_PATTERN, name) and v
                    }
                )
            if each.monitored:
                for number, receiver in enumerate(each.monitored.vars["monitoring_receivers"]):
                    found.update(find_secrets(receiver, f"monitoring_receivers[{number}]"))
        return {name: value for name, value in found.items() if isinstance(value, str)}

    # -- Checks from another machine

    @property
    def has_servers(self):
        return bool(self.instances or self.sentinels or self.nodes or self.apps or self.monitored)

    @functools.cached_property
    def untrusted_machine(self):
        """The other machine that the firewall must block from the most ports, or None.

        Ties prefer a machine that runs neither Prometheus nor a Citus node.
        """
        others = [each for each in self.all_machines if each is not self]
        closed = {each: len(firewall_peers.find_blocked_ports(self, each)) for each in others}
        others = [each for each in others if each.has_servers or closed[each]]
        return min(
            others,
            key=lambda each: (-closed[each], not each.has_servers, each.runs_prometheus, bool(each.nodes)),
            default=None,
        )

    @property
    def remote_probes(self):
        """{name: [address, port, commands]} for this machine's Redis servers, Sentinels and exporters."""
        probes = {}
        for each in self.instances:
            commands = [["PING"], ["INFO"], ["CONFIG", "GET", "requirepass"], ["GET", "cistern:probe"]]
            probes[f"redis {each}"] = [
                format_probe_address(each, get_announced_address(each.vars)),
                each.port,
                commands + INVALID_LOGINS,
            ]
        for each in self.sentinels:
            commands = [["PING"], ["INFO"], ["SENTINEL", "MASTERS"]]
            target = format_probe_address(each.host, get_announced_address(each.vars))
            probes[f"sentinel {each}"] = [target, each.host.sentinel_port, commands + INVALID_LOGINS]
        for unit, (address, port) in (self.monitored.units if self.monitored else {}).items():
            if unit.endswith("-exporter.service"):
                probes[f"{unit} {self}"] = [address, port, []]
        return probes

    # -- Checks from the machine itself

    @property
    def local_probes(self):
        """{name: [user, address, port, commands]} for each of the collection's ACL users on each local server."""
        probes = {}
        for each in self.instances:
            endpoint = [format_probe_address(each, resolve_local_address(each.vars["redis_bind"][0])), each.port]
            for user, required in REQUIRED_COMMANDS.items():
                probes[f"{user} {each}"] = [
                    user,
                    *endpoint,
                    [
                        *required,
                        *(command for command in DENIED_COMMANDS if command[0] != "GET" or user not in KEY_READERS),
                    ],
                ]
        for each in self.sentinels if self.scrapes_sentinels else ():
            endpoint = [
                format_probe_address(each.host, resolve_local_address(each.vars["redis_sentinel_bind"][0])),
                each.host.sentinel_port,
            ]
            commands = [["PING"], ["SENTINEL", "MASTERS"], ["ACL", "LIST"], ["SENTINEL", "REMOVE", "cistern:probe"]]
            probes[f"cistern-exporter sentinel {each}"] = ["cistern-exporter", *endpoint, commands]
        return probes

    @property
    def psql(self):
        attempts = {}
        for node in self.nodes:
            host_vars = node.vars
            options = {
                "program": f"/usr/lib/postgresql/{host_vars['postgresql_version']}/bin/psql",
                "port": host_vars["citus_port"],
                "database": host_vars["citus_database"],
            }
            for user in self.users:
                for role in dict.fromkeys(["postgres", host_vars["citus_user"], "cistern-exporter", user]):
                    for password in [None, WRONG_PASSWORD] if role == host_vars["citus_user"] else [None]:
                        name = f"{user} as {role}{' with a wrong password' if password else ''}"
                        attempts[f"{node}: {name}"] = {**options, "user": user, "role": role, "password": password}
        return attempts

    @property
    def units(self):
        """{unit: additional writable paths} for the units that must be sandboxed."""
        found = {each.unit: [] for each in self.instances}
        found |= {each.unit: [] for each in self.sentinels}
        return {**found, **dict.fromkeys(self.monitored.units if self.monitored else (), ())}

    @property
    def pages(self):
        """The URLs of the HTTP endpoints that require no authentication."""
        urls = []
        extra_paths = {
            "prometheus.service": ("/api/v1/status/config", "/api/v1/status/flags", "/api/v1/targets"),
            "prometheus-alertmanager.service": ("/api/v2/status",),
        }
        for unit, (address, port) in (self.monitored.units if self.monitored else {}).items():
            address = {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(address, address)
            url_host = f"[{address}]" if ":" in address else address
            urls += [f"http://{url_host}:{port}{path}" for path in ("/metrics", *extra_paths.get(unit, ()))]
        return urls

    @property
    def files(self):
        """[(glob pattern, readers, writers)]. The first matching pattern applies; None means all users."""
        rules = [("/etc/cistern/*.password", (), ()), ("/etc/cistern/*.database-password", (), ())]
        rules += [("/etc/cistern/cache-warm-*.json", (), ()), ("/etc/cistern/redis-backup-*", (), ())]
        for host_vars in self.apps:
            rules.append((host_vars["app_env_path"], (host_vars["app_env_owner"],), (host_vars["app_env_owner"],)))
        for each in self.instances:
            directory, log = each.vars["redis_data_dir"], each.vars["redis_log_file"]
            rules += [(path, SERVER_USERS, SERVER_USERS) for path in (directory, f"{directory}/**")]
            rules += [(path, SERVER_USERS, SERVER_USERS) for path in ([log, f"{log}.*"] if log else [])]
            rules += [(path, SERVER_USERS, SERVER_USERS) for path in list_acl_files(each)]
        for each in self.sentinels:
            log = each.vars["redis_sentinel_log_file"]
            rules += [(path, SERVER_USERS, SERVER_USERS) for path in ([log, f"{log}.*"] if log else [])]
        rules += [
            (path, SERVER_USERS, SERVER_USERS)
            for path in ("/etc/redis", "/etc/redis/**", "/etc/valkey", "/etc/valkey/**")
        ]
        postgres = ("postgres",)
        for node in self.nodes:
            data = node.vars["citus_data_dir"]
            rules += [(f"{node.directory}/pg_{name}.conf", ("postgres",), ("postgres",)) for name in ("hba", "ident")]
            rules += [(f"{node.directory}/**", None, ("postgres",))]
            rules += [(path, ("postgres",), ("postgres",)) for path in (data, f"{data}/*")]
            rules += [
                ("/etc/pgbackrest/cistern-*.known-hosts", None, ()),
                ("/etc/pgbackrest/cistern-*.ssh-key", postgres, postgres),
            ]
            rules += [
                ("/etc/pgbackrest/cistern-*", postgres, ()),
                ("/var/lib/cistern/citus-backup/*/**", postgres, postgres),
            ]
            rules += [("/var/lib/cistern/citus-backup/*", postgres, postgres)]
            rules += [(f"/run/cistern-pgbouncer-*{below}", postgres, postgres) for below in ("", "/**")]
        rules += [("/etc/ssl/cistern-redis/**/*.key*", SERVER_USERS, SERVER_USERS)]
        rules += [("/etc/ssl/cistern-redis/**/*.crt", None, SERVER_USERS), ("/etc/ssl/cistern-redis/**", None, ())]
        rules += [("/etc/ssl/cistern-citus/*.key*", ("postgres",), ("postgres",))]
        rules += [("/etc/ssl/cistern-citus/node.crt", None, ("postgres",)), ("/etc/ssl/cistern-citus/**", None, ())]
        rules += [
            ("/etc/prometheus/alertmanager.yml", ("prometheus",), ("prometheus",)),
            ("/etc/prometheus/**", None, ()),
        ]
        exporter = ("cistern-exporter",)
        rules += [(path, exporter, exporter) for path in ("/run/cistern-*", "/run/cistern-*/**")]
        warm = ("cistern-warm",)
        rules += [(path, warm, warm) for path in ("/var/lib/cistern/cache-warm", "/var/lib/cistern/cache-warm/**")]
        backup = ("cistern-backup",)
        rules += [
            (path, backup, backup) for path in ("/var/lib/cistern/redis-backup/*", "/var/lib/cistern/redis-backup/*/**")
        ]
        rules += [
            ("/etc/cistern/**", None, ()),
            ("/usr/local/*/cistern/**", None, ()),
            ("/var/lib/cistern/**", None, ()),
        ]
        rules += [
            (pattern, None, ()) for pattern in ("/etc/*/*cistern*", "/etc/*/*/*cistern*", "/etc/*/*/*.d/cistern*")
        ]
        return rules + [(f"/etc/{name}", None, ()) for name in ("sysctl.d/60-redis.conf", "tmpfiles.d/redis-*.conf")]


# Login attempts with a wrong password and an unknown user, then a command that must still be rejected.
INVALID_LOGINS = [["AUTH", WRONG_PASSWORD], ["AUTH", "nobody", WRONG_PASSWORD], ["PING"]]


SECRET_NAME_PATTERN = r"password$|passphrase$|secret$|token$|_key$|credentials$"


def find_secrets(value, location):
    """Return {location: secret} for the secrets in a nested value."""
    if isinstance(value, dict):
        direct = {
            f"{location}.{name}": each for name, each in value.items() if re.search(SECRET_NAME_PATTERN, name) and each
        }
        return {
            **direct,
            **{k: v for name, each in value.items() for k, v in find_secrets(each, f"{location}.{name}").items()},
        }
    if isinstance(value, list):
        return {
            k: v for number, each in enumerate(value) for k, v in find_secrets(each, f"{location}[{number}]").items()
        }
    return {}


def list_acl_files(instance):
    value = instance.directives().get("aclfile")
    return [value] if value else []


def resolve_local_address(address):
    """Return the address for a local connection to a server that binds to `address`."""
    address = address.lstrip("-")
    return {"*": "127.0.0.1", "::*": "::1"}.get(address, address)


def format_probe_address(instance, address):
    """Return the address in the probe's format, prefixed with tls:// if the instance requires TLS."""
    return f"tls://{address}" if instance.requires_tls else address


class Tunnel:
    """An SSH tunnel from a local `port` to a remote address. The server sees connections coming from `machine`."""

    def __init__(self, machine, address, port):
        with socket.socket() as listener:
            listener.bind(("127.0.0.1", 0))
            self.port = listener.getsockname()[1]
        target = f"[{address}]" if ":" in address else address
        self.process = instances.start_forwarding(machine, [f"127.0.0.1:{self.port}:{target}:{port}"])

    def close(self):
        self.process.terminate()
        self.process.wait()
