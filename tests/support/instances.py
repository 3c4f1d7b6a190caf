"""The Redis instances of an inventory: their expected settings, and SSH and Redis connections to them.

Expected values are derived from the inventory and the role's defaults, independently of the role's code.
"""

import functools
import os
import re
import shlex
import socket
import subprocess
import tempfile

import certificates
import redis
import yaml
from inventory import ROOT, connect_over_ssh, read_host_vars
from redis.backoff import NoBackoff
from redis.retry import Retry

ROLE = ROOT / "roles" / "redis"
_temporary_directories: list = []


def read_instances(inventory, group="redis"):
    """Return {name: Instance} for a group. `inventory` is a path or a list of paths."""
    return {
        name: Instance(name, host_vars)
        for name, host_vars in read_host_vars(inventory, group, "redis", ("redis_", "firewall_")).items()
    }


@functools.cache
def _issue_client_certificate(directory, passphrase):
    """Issue a client certificate from the CA in a directory and return its redis-py options. It is deleted at exit."""
    temporary = tempfile.TemporaryDirectory(prefix="cistern-client-")
    pair = certificates.Authority.from_directory(directory, passphrase).certificate_for(
        f"{temporary.name}/shown", "tests"
    )
    _temporary_directories.append(temporary)
    return {"ssl_certfile": pair["sslcert"], "ssl_keyfile": pair["sslkey"]}


class Instance:
    """A Redis instance. `vars` are its variables, `host` runs commands as root and `redis()` returns a new client."""

    def __init__(self, name, host_vars):
        self.name = name
        self.vars = host_vars
        suffix = host_vars["redis_instance"]
        self.flavor = flavor = host_vars.get("redis_flavor", "redis")
        self.unit = f"{flavor}-server@{suffix}.service" if suffix else f"{flavor}-server.service"
        self.conf = f"/etc/{flavor}/{flavor}-{suffix}.conf" if suffix else f"/etc/{flavor}/{flavor}.conf"
        self.address = host_vars.get("ansible_host", name)
        self._tunnel = None

    def __repr__(self):
        return self.name

    @property
    def requires_tls(self):
        """Whether the deployment requires TLS."""
        return self.vars["redis_tls"] == "required"

    @property
    def port(self):
        return int(self.vars["redis_tls_port" if self.requires_tls else "redis_port"])

    @property
    def sentinel_port(self):
        return int(self.vars["redis_sentinel_tls_port" if self.requires_tls else "redis_sentinel_port"])

    @property
    def ca(self):
        """The path of the deployment's CA certificate, or None without TLS."""
        return f"{self.vars['redis_ca_dir']}/ca.crt" if self.requires_tls else None

    @property
    def user(self):
        """The user that `redis_password` authenticates, or None for `default`."""
        return None if self.vars["redis_default_user"] else "cistern-admin"

    def shown(self):
        """Return the redis-py options for a client certificate, or {} if the instance requires none."""
        if not self.requires_tls or self.vars["redis_tls_clients"] == "password":
            return {}
        return _issue_client_certificate(self.vars["redis_ca_dir"], self.vars["redis_ca_passphrase"])

    def encrypted(self):
        """Return the redis-py options for TLS, or {} if the instance does not require TLS."""
        if not self.requires_tls:
            return {}
        return {"ssl": True, "ssl_ca_certs": self.ca, "ssl_check_hostname": True, **self.shown()}

    def directives(self):
        """Return the expected directives in inventory syntax, omitting those set to null."""
        derived = yaml.safe_load((ROLE / "vars/main/baseline.yml").read_text(encoding="utf-8"))
        merged = {**derived["__redis_baseline"], **derived["__redis_mode_baseline"][self.vars["redis_mode"]]}
        declared = {**self.vars["redis_config"], **self.vars["redis_group_config"], **self.vars["redis_host_config"]}
        if self.vars["redis_mode"] != "standalone":
            merged.update(_compute_buffers(declared.get("maxmemory")))
        down_after = self.vars["redis_sentinel_config"].get("down-after-milliseconds")
        if down_after and self.vars["redis_mode"] == "sentinel":
            merged["min-replicas-max-lag"] = min(max(int(down_after) // 1000 - 2, 2), 10)
        merged.update(declared)
        merged.update(
            {
                "port": 0 if self.requires_tls else self.port,
                "bind": " ".join(self.vars["redis_bind"]),
                "requirepass": self.vars["redis_password"],
                # If `default` is disabled, replicas use a generated password, which the replication tests cover.
                **({"masterauth": self.vars["redis_password"]} if self.vars["redis_default_user"] else {}),
                "dir": self.vars["redis_data_dir"],
                "logfile": self.vars["redis_log_file"],
            }
        )
        if self.vars["redis_mode"] == "cluster":
            merged["cluster-enabled"] = "yes"
            merged["cluster-announce-ip"] = self.vars["redis_address"].lower()
        elif self.vars["redis_mode"] != "standalone":
            merged["replica-announce-ip"] = self.vars["redis_address"].lower()
            merged["replica-announce-port"] = self.vars["redis_announce_port"] or self.port
        return {name: value for name, value in merged.items() if value is not None}

    def ports(self):
        """Return the instance's ports, including the bus port of a cluster node."""
        bus = self.directives().get("cluster-port") or int(self.vars["redis_port"]) + 10000
        return [self.port, bus] if self.vars["redis_mode"] == "cluster" else [self.port]

    @functools.cached_property
    def host(self):
        return connect_over_ssh(self.vars, self.address)

    def run(self, command):
        """Run a shell command as root, require success and return its output."""
        return self.host.check_output(command)

    def redis(self, password=None, **options):
        """Return a new client that connects through an SSH tunnel, because the instance may listen on loopback only.

        The timeout is long: on a busy machine, flushes, saves and rewrites are slow.
        """
        if self._tunnel is None:
            self._tunnel = Tunnel(self)
        if password is None:
            options = {"username": self.user, **options}
        return redis.Redis(
            **self._tunnel.end(),
            password=self.vars["redis_password"] if password is None else password,
            decode_responses=True,
            protocol=2,
            retry=Retry(NoBackoff(), 0),
            **{"socket_timeout": 60, **options},
        )

    def direct(self, port=None, password="redis_password", seconds=2):
        """Return a client that connects directly, as applications do. `password` is the name of a variable."""
        return redis.Redis(
            host=self.address,
            port=port or self.port,
            username=self.user if password == "redis_password" else None,
            password=self.vars[password],
            decode_responses=True,
            protocol=2,
            retry=Retry(NoBackoff(), 0),
            socket_timeout=seconds,
            socket_connect_timeout=seconds,
            **self.encrypted(),
        )

    def sentinel(self, seconds=2):
        """Return a client of the Sentinel on the instance's machine."""
        return self.direct(self.sentinel_port, "redis_sentinel_password", seconds)

    def sentinel_admin(self, seconds=2):
        """Return a client of the Sentinel on the instance's machine, with the login that its peers use."""
        client = self.sentinel(seconds)
        password = self.run(f"awk '$2 == \"sentinel-pass\" {{print $3}}' /etc/{self.flavor}/sentinel.conf")
        client.connection_pool.connection_kwargs.update(username="cistern-admin", password=password.strip('"'))
        return client

    def role(self):
        """Return "master" or "slave", or "" if the server does not respond."""
        try:
            return self.direct().execute_command("ROLE")[0]
        except redis.RedisError:
            return ""

    def pid(self):
        return int(self.run(f"systemctl show --property MainPID --value {self.unit}"))


def start_forwarding(machine, forwards):
    """Start `ssh -L` with each forward, and return the process once all local ends accept connections.

    Raises RuntimeError with ssh's error output if it exits first.
    """
    host_vars = machine.vars
    # ssh runs LocalCommand after it has opened every local listener (ssh_session2 in OpenSSH's ssh.c).
    options = ["ControlPath=none", "ExitOnForwardFailure=yes", "PermitLocalCommand=yes", "LocalCommand=echo ready"]
    command = ["ssh", "-N", *(f"-o{option}" for option in options), *(f"-L{forward}" for forward in forwards)]
    command += [*shlex.split(host_vars.get("ansible_ssh_common_args", "")), "-oConnectTimeout=20"]
    command += ["-p", str(host_vars.get("ansible_port", 22))]
    if "ansible_ssh_private_key_file" in host_vars:
        command += ["-i", host_vars["ansible_ssh_private_key_file"]]
    process = subprocess.Popen(
        [*command, f"{host_vars.get('ansible_user', 'root')}@{machine.address}"],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    )
    if not process.stdout.readline():
        raise RuntimeError(f"no tunnel through {machine}: {process.communicate()[1].decode()}")
    return process


class Tunnel:
    """An SSH tunnel to the instance's first bind address. It uses a Unix socket, or a TCP port for TLS."""

    def __init__(self, instance):
        self.instance = instance
        self.directory = tempfile.TemporaryDirectory(prefix="cistern-tunnel-")
        self.process, self._port = None, 0

    def end(self):
        """Return the redis-py options for the local end of the tunnel."""
        if not self.instance.requires_tls:
            return {"unix_socket_path": self.path()}
        if not self._port:
            with socket.socket() as listener:
                listener.bind(("127.0.0.1", 0))
                self._port = listener.getsockname()[1]
        self.path()
        # The certificate need not be valid for 127.0.0.1.
        return {"host": "127.0.0.1", "port": self._port, **self.instance.encrypted(), "ssl_check_hostname": False}

    def path(self):
        path = f"{self.directory.name}/redis"
        if self.process and self.process.poll() is None:
            return path
        target = f"{self.instance.vars['redis_bind'][0]}:{self.instance.port}"
        if os.path.exists(path):
            os.unlink(path)
        local_ends = [path, f"127.0.0.1:{self._port}"] if self._port else [path]
        self.process = start_forwarding(self.instance, [f"{end}:{target}" for end in local_ends])
        return path

    def close(self):
        if self.process:
            self.process.terminate()
            self.process.wait()
        self.directory.cleanup()


def list_primaries(instances):
    """Return the instances that report the role master."""
    return [instance for instance in instances.values() if instance.role() == "master"]


def close_tunnels(instances):
    """Close the tunnels."""
    for instance in instances.values():
        if instance._tunnel:
            instance._tunnel.close()
            instance._tunnel = None


def _compute_buffers(maxmemory):
    """Return the defaults that docs/redis/configure.md derives from maxmemory."""
    number, unit, binary = re.fullmatch(r"(\d+)([kmg]?)(b?)", str(maxmemory or 0).lower()).groups()
    if not (megabytes := int(number) * (1024 if binary else 1000) ** ["", "k", "m", "g"].index(unit) >> 20):
        return {}
    backlog = max(megabytes // 4, 1) if megabytes < 64 else max(megabytes // 16, 16)
    output = max(megabytes // 8, 256)
    return {"repl-backlog-size": f"{backlog}mb", "client-output-buffer-limit": f"replica {output}mb 0 0"}
