"""Read from redis.conf how far an instance has migrated to TLS and mTLS. That needs no password or running server."""

from __future__ import annotations

from dataclasses import dataclass

from ..host.records import FilePath
from . import configuration, tls

# The directives that determine the state, with the defaults of Redis.
DEFAULTS = {
    "port": "6379",
    "tls-port": "0",
    "tls-cert-file": "",
    "tls-replication": "no",
    "tls-cluster": "no",
    "tls-auth-clients": "yes",
}


@dataclass(frozen=True)
class TlsStateSpec:
    """The options of the module redis_tls_state."""

    conf: FilePath


@dataclass(frozen=True)
class TlsState:
    # One of tls.LEVELS, or "" if the instance has no configuration.
    level: str = ""
    # The value of tls-auth-clients.
    clients: str = "no"


def parse_state(conf: str) -> TlsState:
    settings = {name: configuration.get_directive_value(conf, name, value) for name, value in DEFAULTS.items()}
    level = tls.detect_tls_migration_level(settings if conf else {})
    return TlsState(level, settings["tls-auth-clients"] if level in tls.LEVELS[1:] else "no")
