"""Cached access to the schema of directives (data/directives.yml) and to the Redis role's baselines."""

from __future__ import annotations

import functools
import pathlib

from ...module_utils.host import records
from ...module_utils.redis import modes
from ..common import role_files
from . import directives
from .conf_syntax import Directives

SERIES = tuple(text for text in directives.SUPPORTED_VERSIONS if "valkey" not in text)
DATA = pathlib.Path(__file__).parent / "data/directives.yml"
# {directive that Cistern manages: remedy}
MANAGED_DIRECTIVES = {
    "bind": "use redis_bind",
    "port": "use redis_port",
    "requirepass": "use redis_password",
    "masterauth": "use redis_password",
    "primaryauth": "use redis_password",
    "dir": "use redis_data_dir",
    "logfile": "use redis_log_file",
    "pidfile": "remove it, because the systemd unit defines the path",
    "daemonize": "remove it, because systemd runs the server",
    "supervised": "remove it, because systemd runs the server",
    "replicaof": "use one play for all members, with `redis_mode: replication` and `redis_initial_primary: HOST`",
    "slaveof": "use one play for all members, with `redis_mode: replication` and `redis_initial_primary: HOST`",
    "replica-announce-ip": "use redis_address",
    "slave-announce-ip": "use redis_address",
    "replica-announce-port": "use redis_announce_port",
    "slave-announce-port": "use redis_announce_port",
    "cluster-enabled": "use redis_mode",
    "cluster-config-file": "remove it",
    "cluster-announce-ip": "use redis_address",
    "cluster-announce-port": "use redis_announce_port",
    "user": "use redis_users",
}


@functools.cache
def load_directives() -> directives.Schema:
    """Return the schema of all redis.conf directives."""
    return records.load(dict[str, directives.Entry], role_files.load_yaml_file(DATA)["__redis_directives"])


@functools.cache
def list_immutable_directives() -> dict[str, list[str]]:
    """Return {Redis release series: the directives that CONFIG SET cannot change in that series}."""
    schema = load_directives()
    return {
        series: [name for name in schema if not directives.is_changeable_at_runtime(name, schema, series)]
        for series in SERIES
    }


@functools.cache
def list_mutable_directives() -> list[str]:
    """Return the directives that CONFIG SET can change in every supported version that has them."""
    schema = load_directives()
    return [
        name
        for name in schema
        if all(directives.is_changeable_at_runtime(name, schema, each) for each in directives.SUPPORTED_VERSIONS)
    ]


@functools.cache
def get_min_versions_of_default_settings() -> dict[str, str]:
    """Return {directive: first Redis release series that supports it} for the role's default settings.

    The role leaves these directives out of redis.conf on older Redis versions.
    """
    names = {name for mode in modes.NAMES for name in get_baseline(mode)}
    return {name: since for name in sorted(names) if (since := load_directives()[name].since)}


def get_directive_aliases() -> dict[str, str]:
    """Return {alias: canonical name} for the redis.conf directives that have more than one name."""
    return {name: entry.alias for name, entry in load_directives().items() if entry.alias}


def get_baseline(mode: str) -> Directives:
    """Return the role's default redis.conf settings for a value of redis_mode."""
    derived = role_files.load_vars("redis")
    return {**derived["__redis_baseline"], **derived["__redis_mode_baseline"].get(mode, {})}


def get_monitor_baseline() -> Directives:
    """Return the role's default settings of a Sentinel monitor."""
    return role_files.load_vars("redis")["__redis_monitor_baseline"]


# Fill the caches on import. Ansible imports an action before it forks, so the workers inherit them.
list_immutable_directives()
list_mutable_directives()
get_min_versions_of_default_settings()
role_files.load_role_argument_spec("cache")
