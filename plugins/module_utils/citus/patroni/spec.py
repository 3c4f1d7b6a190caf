"""The desired Patroni service of a Citus node. A group is one primary with its standbys."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...host import records
from ...host.findings import Finding

# A line of a coordinator's Patroni configuration. It lets a later run notice that the proxies have left the inventory.
PROXY_COMMENT = "# The application hosts' proxies (citus_proxy_port) query this API."

Restart = Literal["never", "if_needed", "always", "switchover"]


@dataclass(frozen=True)
class PostgresqlSettings:
    # The PostgreSQL settings that apply to a primary and its standbys.
    parameters: dict[str, str]
    # The other keys of the section, such as use_pg_rewind.
    others: dict[str, object] = field(default_factory=dict)


@dataclass(frozen=True)
class PatroniSettings:
    """Patroni's dynamic configuration, which is stored in etcd for each group. The field names are Patroni's."""

    ttl: int
    loop_wait: int
    retry_timeout: int
    synchronous_mode: bool
    synchronous_mode_strict: bool
    postgresql: PostgresqlSettings
    # The keys that Cistern only passes on.
    others: dict[str, object] = field(default_factory=dict)

    def build_document(self) -> dict[str, object]:
        """Return the configuration as Patroni stores it."""
        found = records.dump(self)
        for section in (found, found["postgresql"]):
            section.update(section.pop("others"))
        return found


@dataclass(frozen=True)
class PatroniSpec:
    """The Patroni service, and the facts about the cluster that only the controller has."""

    unit: str
    # Path of Patroni's configuration file.
    config: str
    scope: str
    group: int
    # Port of the REST API.
    port: int
    settings: PatroniSettings
    # The inventory names of all Citus nodes, and of the members of this node's group.
    hosts: list[str]
    members: list[str]
    # Whether this node holds or creates the group's data. Irrelevant once Patroni manages the node.
    is_primary: bool
    is_moving_shards: bool
    # Whether this run restarts the node, or requests its replacement from another member.
    restart: Restart = "never"

    def describe_pause(self, host: str, consequence: str = "") -> Finding:
        command = f"runuser --pty -u postgres -- patronictl -c {self.config} resume --group {self.group}"
        problem = f"Patroni is paused for node group {self.group}{consequence}"
        return Finding("CITUS_PATRONI_PAUSED", problem, f"First run as root on {host}: {command}")


def format_launcher_path(config: str) -> str:
    """Return the script that starts the Patroni with this configuration file. Its name becomes that of the process."""
    return config.removesuffix(".yml") + ".bin/patroni"


def format_unit_name(version: str, cluster: str) -> str:
    return f"patroni@{version}-{cluster}.service"
