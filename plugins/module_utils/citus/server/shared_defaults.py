"""The defaults that a node shares with other nodes: the time zone, and the volume size that limits the WAL.

An inspection does not know the other nodes, so the settings file records both. `installed` is that file's content.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...host import fs
from ..data_directory import inspect_data_directory
from .settings import round_down_volume
from .spec import ServerSpec

# Followed by a member's name. PostgreSQL reads such a line as a comment.
VOLUME_PREFIX = "#volume_mb."


def apply_time_zone(spec: ServerSpec, installed: Mapping[str, str]) -> ServerSpec:
    """Give a new cluster UTC, and a new node the zone of its peers. A node in use keeps its zone.

    Workers ignore the time zone of a client's session, which Django and Rails set to UTC.
    """
    is_new = not installed and not inspect_data_directory(spec.data_dir).has_databases
    new_zone = "UTC" if spec.peers_time_zone is None else spec.peers_time_zone
    zone = new_zone if is_new else installed.get("timezone")
    return replace(spec, layers=[{"timezone": zone}, *spec.layers]) if zone else spec


def list_volumes(spec: ServerSpec, installed: Mapping[str, str]) -> dict[str, int]:
    """Return {member of the node's group: rounded size of its volume in MB}. A standby holds its primary's WAL."""
    recorded = {
        host: installed.get(VOLUME_PREFIX + host, "") for host in (spec.patroni.members if spec.patroni else ())
    }
    own = fs.statvfs(spec.data_dir)
    return {
        **{host: int(size) for host, size in recorded.items() if size.isdecimal()},
        **spec.group_volumes,
        spec.host: round_down_volume(own.f_blocks * own.f_frsize >> 20),
    }


def render_volumes(volumes: Mapping[str, int]) -> str:
    return "".join(f"{VOLUME_PREFIX}{host} = {size}\n" for host, size in sorted(volumes.items()) if len(volumes) > 1)
