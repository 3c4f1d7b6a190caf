"""Find the clients that a run would shut out of a node. Read-only."""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Iterable
from dataclasses import dataclass

from ...host import wait
from ...host.access import PROXY_CHECK_SECONDS, Connection, Revocation
from ...host.claims import processes
from ..server.observe import Server
from ..server.plan import is_open_to_proxies

# The other nodes log in with certificates.
_SESSIONS = """SELECT DISTINCT usename::text AS role, host(client_addr) AS address
FROM pg_stat_activity LEFT JOIN pg_stat_ssl USING (pid)
WHERE backend_type = 'client backend' AND client_addr IS NOT NULL AND usename IS NOT NULL AND client_dn IS NULL"""


@dataclass(frozen=True)
class Client:
    role: str
    address: str


def list_connections(port: int, pgbouncer_port: int | None) -> list[Connection]:
    return [*dict.fromkeys(processes.map_connections([port, pgbouncer_port or port]).values())]


def find_excluded_clients(server: Server, connections: Iterable[Connection]) -> list[Revocation]:
    """The roles of PgBouncer's clients, which are among `connections`, are unknown. They count as the application's."""
    spec, path = server.spec, f"{server.spec.config_dir}/pg_hba.conf"
    found = server.state.files.get(path)
    before, after = (
        (found and found.text) or "",
        next((each.text or "" for each in spec.files if each.path == path), ""),
    )
    if before == after or not server.state.running:
        return []
    with server.connect() as session:
        clients = session.fetch_rows(Client, _SESSIONS)
    clients += [Client(spec.database.roles[0], each.client) for each in connections if each.port != spec.port]
    alternative = "Restore their network in citus_client_networks, citus_users or citus_hba, or move them first."
    return [
        Revocation(f"reject new connections of {each.role} from a network", alternative, [each.address])
        for each in clients
        if is_admitted(before, each) and not is_admitted(after, each)
    ]


def is_admitted(hba: str, client: Client) -> bool:
    """Whether the first rule for the client's role and network accepts it. Host names and databases are ignored."""
    for words in map(str.split, hba.splitlines()):
        if len(words) > 4 and words[0].startswith("host") and {"all", client.role} & {*words[2].split(",")}:
            with contextlib.suppress(ValueError):
                if words[3] == "all" or ipaddress.ip_address(client.address) in ipaddress.ip_network(words[3], False):
                    return words[4] != "reject"
    return False


def list_api_clients(server: Server) -> list[str]:
    """If the run would make Patroni's API require the certificate that a proxy lacks, return the API's clients."""
    spec, patroni, seen = server.spec, server.spec.patroni, set[str]()
    if not patroni or not is_open_to_proxies(spec, server.state):
        return []
    if not any("verify_client: required" in (file.text or "") for file in spec.files if file.path == patroni.config):
        return []
    for _elapsed in wait.poll(PROXY_CHECK_SECONDS, 0.002):
        seen.update(each.client for each in processes.map_connections([patroni.port]).values())
    return sorted(seen)
