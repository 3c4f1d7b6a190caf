"""The Redis proxies of the application hosts: their variables, validation and login."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.host.endpoint import is_loopback, normalize_ip
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ...module_utils.redis import acl
from ...module_utils.redis.proxy import USER
from ..common import role_files
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.validation import parse_integer_or_default, validate_variables
from ..host.proxies import PORTS, validate_ranges
from . import claims, users
from .spec import OFF, Instance, Spec

OPTIONS = role_files.load_role_argument_spec("redis_proxy")


@dataclass(frozen=True)
class Listener:
    deployment: str
    port: int
    # 0 if reads have no listener.
    read_port: int

    @property
    def ports(self) -> list[int]:
        return [self.port, *filter(None, [self.read_port])]


@dataclass(frozen=True)
class Proxy:
    bind: str
    listeners: list[Listener]

    def find_listener(self, deployment: str) -> Listener | None:
        return next((each for each in self.listeners if each.deployment == deployment), None)


def read_proxy(variables: HostVariables) -> Proxy:
    """This also works on invalid variables, so that validation can report all errors together."""
    option = OPTIONS["redis_proxy_listeners"]
    listeners = [
        Listener(
            str(entry["deployment"]),
            *(
                parse_integer_or_default(entry.get(key), option["options"][key]["default"])
                for key in ("port", "read_port")
            ),
        )
        for entry in variables.get_valid("redis_proxy_listeners", option)
        if isinstance(entry, Mapping) and "deployment" in entry
    ]
    return Proxy(variables.get_valid("redis_proxy_bind", OPTIONS["redis_proxy_bind"]), listeners)


def list_proxied_deployments(inventory: Inventory) -> list[str]:
    proxies = (read_proxy(inventory[host]) for host in inventory.groups["app"])
    return sorted({each.deployment for proxy in proxies for each in proxy.listeners})


def derive_password(instance: Instance) -> str:
    return users.derive_replication_or_sentinel_password(instance.password, USER)


def derive_digest(instance: Instance) -> str:
    return acl.hash_password(derive_password(instance))


def describe_user(instance: Instance) -> acl.User:
    return acl.User(USER, "+ping +info +pubsub|numsub", digests=[derive_digest(instance)])


def describe_sentinel_users(instances: Sequence[Instance]) -> list[acl.User]:
    """Return the proxies' user for a Sentinel, given one instance of each proxied deployment that it monitors."""
    digests = sorted({*map(derive_digest, instances)})
    return [acl.User(USER, "+sentinel|get-master-addr-by-name", digests=digests)] if digests else []


def list_users_to_reset(variables: HostVariables) -> list[str]:
    """Return [USER] if its previous passwords can be revoked: redis_rotate has updated every proxy by then."""
    return [USER] if variables.get("__cistern_operation") == "redis_rotate" else []


def validate_proxies(inventory: Inventory, spec: Spec) -> Iterator[Finding]:
    """Yield the errors in the proxy variables of all application hosts."""
    owners: dict[Machine, str] = {}
    for host in inventory.groups["app"]:
        declared, proxy = inventory.read(host, "redis_proxy", ("redis_proxy_",)), read_proxy(inventory[host])
        yield from validate_variables(declared, OPTIONS, "group_vars/app")
        if not proxy.listeners:
            continue
        machine = inventory.get_ssh_address_and_port(host)
        taken = {
            port.port: f"{port.variable} of {name}"
            for name, each in claims.list_claims(spec).items()
            if spec.hosts[name].machine == machine
            for port in each.ports
        }
        errors = [*_validate_listeners(proxy, spec), *_validate_ports(proxy, taken), *_validate_logins(proxy, spec)]
        if owners.setdefault(machine, host) != host:
            problem = f"{owners[machine]} and {host} are on one machine, which runs one proxy"
            errors.append(Finding("REDIS_PROXY_MACHINE_SHARED", problem, "Set all listeners on one of these hosts"))
        yield from (each.about(declared.locate("redis_proxy_listeners")) for each in errors)
        if not normalize_ip(proxy.bind):
            yield Finding("VAR_INVALID_FORMAT", "must be an IP address", subject=declared.locate("redis_proxy_bind"))
        yield from validate_ranges(inventory[host], declared, "redis_proxy", {})


def _validate_listeners(proxy: Proxy, spec: Spec) -> Iterator[Finding]:
    names = [each.deployment for each in proxy.listeners]
    for name in dict.fromkeys(names):
        if not (deployment := spec.deployments.get(name)):
            problem = f"there is no deployment {name}{format_spelling_hint(name, spec.deployments)}"
            remedy = (
                f"If it is running, set `redis_deployment: {name}` for its hosts (they have "
                f"{', '.join(spec.deployments) or 'none'}). If it was removed, delete its entry"
            )
            yield Finding("REDIS_PROXY_DEPLOYMENT_UNKNOWN", problem, remedy)
        elif not deployment.mode.replicated:
            problem = f"redis_mode of {name} is {deployment.mode.name}, but the proxy needs sentinel or replication"
            remedy = (
                "If you changed or deleted redis_mode, set it back to sentinel or replication, whichever is running. "
                "Otherwise connect to that deployment directly"
            )
            yield Finding("REDIS_PROXY_MODE_UNSUPPORTED", problem, remedy)
        elif names.count(name) > 1:
            yield Finding("REDIS_PROXY_DEPLOYMENT_REPEATED", f"{name} has more than one entry", "Keep only one")
        elif deployment.first.tls != OFF and not is_loopback(proxy.bind):
            problem = f"{name} uses TLS, but the proxy would accept unencrypted connections on {proxy.bind}"
            yield Finding("REDIS_PROXY_BIND_UNENCRYPTED", problem, "Set redis_proxy_bind to a loopback address")


def _validate_logins(proxy: Proxy, spec: Spec) -> Iterator[Finding]:
    """Yield an error if the Sentinels' discovery login, which haproxy.cfg contains, is also an administrator's."""
    administrators = {each.password for each in spec.instances.values()} - {""}
    for name, deployment in spec.deployments.items():
        if proxy.find_listener(name) and any(each.password in administrators for each in deployment.sentinels):
            yield Finding(
                "REDIS_PROXY_SENTINEL_PASSWORD_SHARED",
                f"the Sentinels of {name} use redis_password, so the proxy would store the administrator's password "
                "on the application host",
                "Set a separate redis_sentinel_password",
            )


def _validate_ports(proxy: Proxy, taken: Mapping[int, str]) -> Iterator[Finding]:
    users_of_ports = dict(taken)
    for listener in proxy.listeners:
        for port in listener.ports:
            if port not in PORTS:
                yield Finding("VAR_OUT_OF_RANGE", f"port {port} must be from {PORTS[0]} to {PORTS[-1]}")
            elif port in users_of_ports:
                problem = f"port {port} of {listener.deployment} is also {users_of_ports[port]}"
                yield Finding("REDIS_PROXY_PORT_DUPLICATE", problem, "Choose another `port` or `read_port`")
            users_of_ports[port] = f"a port of {listener.deployment}"
