"""The desired Patroni service of a Citus node. A group is one primary with its standbys."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...host import records

# A line of a coordinator's Patroni configuration. It lets a later run notice that the proxies have left the inventory.
PROXY_COMMENT = "# The application hosts' proxies (citus_proxy_port) query this API."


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


def format_unit_name(version: str, cluster: str) -> str:
    return f"patroni@{version}-{cluster}.service"
