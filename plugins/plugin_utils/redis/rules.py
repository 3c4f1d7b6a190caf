"""Detect directives that are valid individually, but that the server rejects in combination."""

from __future__ import annotations

from ...module_utils.host.findings import Finding
from ...module_utils.host.versions import Version

Rows = dict[str, list[list[str]]]


def find_conflicting_directives(config: Rows, series: Version) -> list[tuple[str, Finding]]:
    """Return (directive, error) for each combination of directives that the server would reject.

    Each directive in `config` must already have passed validation on its own.
    """
    return [
        *_check_aclfile_and_user_conflict(config),
        *_check_cluster_directives(config, series),
        *_check_port_and_bind_directives(config),
        *_check_tls_files(config),
        *_check_io_threads(config, series),
    ]


def _get_directive_value(config: Rows, name: str, default: str = "") -> str:
    """Return a directive's effective value. If the directive has several lines, the last one applies."""
    rows = config.get(name)
    return rows[-1][0] if rows and rows[-1] else default


def _is_directive_enabled(config: Rows, name: str) -> bool:
    return _get_directive_value(config, name, "no").lower() == "yes"


def _get_directive_as_integer(config: Rows, name: str, default: int = 0) -> int:
    return int(_get_directive_value(config, name, str(default)))


def _check_aclfile_and_user_conflict(config: Rows) -> list[tuple[str, Finding]]:
    both = config.get("user") and _get_directive_value(config, "aclfile")
    return (
        [
            (
                "aclfile",
                Finding(
                    "REDIS_DIRECTIVE_CONFLICT",
                    "cannot be combined with the `user` directive: the server loads users from only one source",
                ),
            )
        ]
        if both
        else []
    )


def _check_cluster_directives(config: Rows, series: Version) -> list[tuple[str, Finding]]:
    if not _is_directive_enabled(config, "cluster-enabled"):
        return []
    out = []
    if "replicaof" in config:
        out.append(
            (
                "replicaof",
                Finding(
                    "REDIS_DIRECTIVE_CONFLICT",
                    "cannot be combined with cluster-enabled: the cluster assigns replicas itself",
                ),
            )
        )
    tls = _is_directive_enabled(config, "tls-cluster")
    port = _get_directive_as_integer(config, "tls-port") if tls else _get_directive_as_integer(config, "port", 6379)
    if not _get_directive_as_integer(config, "cluster-port") and port > 55535:
        out.append(
            (
                "tls-port" if tls else "port",
                Finding(
                    "CLUSTER_BUS_PORT_INVALID",
                    "must be at most 55535 in a cluster, or cluster-port must be set: "
                    "the cluster bus port is 10000 higher",
                ),
            )
        )
    if config.get("bind") == [[""]] and series >= (7, 0):
        out.append(
            ("bind", Finding("CLUSTER_BIND_EMPTY", "must contain at least one address when cluster-enabled is yes"))
        )
    return out


def _check_port_and_bind_directives(config: Rows) -> list[tuple[str, Finding]]:
    ports = {
        name: _get_directive_as_integer(config, name, 6379 if name == "port" else 0) for name in ("port", "tls-port")
    }
    if not any(ports.values()) and not _get_directive_value(config, "unixsocket"):
        return [
            ("port", Finding("REDIS_NO_LISTENER", "must not be 0 without tls-port or unixsocket: nothing would listen"))
        ]
    if config.get("bind") == [[""]] and not _get_directive_value(config, "unixsocket"):
        return [("bind", Finding("REDIS_NO_LISTENER", "must not be empty without unixsocket: nothing would listen"))]
    if ports["port"] and ports["port"] == ports["tls-port"]:
        return [
            ("tls-port", Finding("TLS_PORT_CONFLICT", f"the TLS port is {ports['port']}, which is also the plain port"))
        ]
    return []


def _check_tls_files(config: Rows) -> list[tuple[str, Finding]]:
    """Return an error for each certificate, key or CA directive that is missing although TLS is enabled."""
    own = _is_directive_enabled(config, "tls-cluster") or _is_directive_enabled(config, "tls-replication")
    reason = next(
        (name for name in ("tls-cluster", "tls-replication") if _is_directive_enabled(config, name)),
        "tls-port" if _get_directive_as_integer(config, "tls-port") else "",
    )
    if not reason:
        return []
    out = [
        (reason, Finding("TLS_DIRECTIVE_MISSING", f"this TLS setting needs {name} to be set as well"))
        for name in ("tls-cert-file", "tls-key-file")
        if not _get_directive_value(config, name)
    ]
    peers = own or _get_directive_value(config, "tls-auth-clients", "yes").lower() != "no"
    if peers and not (
        _get_directive_value(config, "tls-ca-cert-file") or _get_directive_value(config, "tls-ca-cert-dir")
    ):
        out.append((reason, Finding("TLS_DIRECTIVE_MISSING", "needs tls-ca-cert-file or tls-ca-cert-dir")))
    return out


def _check_io_threads(config: Rows, series: Version) -> list[tuple[str, Finding]]:
    """Return an error if maxclients is too low for the number of io-threads.

    Since Redis 8.0, each I/O thread uses three file descriptors. Redis sizes its event loop for only maxclients + 128
    descriptors, so a low maxclients leaves too few for the threads.
    """
    threads, clients = (
        _get_directive_as_integer(config, "io-threads", 1),
        _get_directive_as_integer(config, "maxclients", 10000),
    )
    if series < (8, 0) or threads == 1 or 3 * threads <= clients + 64:
        return []
    return [
        (
            "maxclients",
            Finding(
                "REDIS_MAXCLIENTS_TOO_LOW", f"maxclients must be at least {3 * threads - 64} with {threads} io-threads"
            ),
        )
    ]
