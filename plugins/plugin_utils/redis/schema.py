"""Cached access to the schema of directives (data/directives.yml) and to the Redis role's baselines."""

import functools
import pathlib

from ..common import role_files
from . import directives

SERIES = tuple(text for text in directives.SUPPORTED_VERSIONS if "valkey" not in text)
DATA = pathlib.Path(__file__).parent / "data/directives.yml"


@functools.cache
def load_directives():
    """Return the schema of all redis.conf directives, as {directive: {type, default, live, since, until, ...}}."""
    return role_files.load_yaml_file(DATA)["__redis_directives"]


def load_role_argument_spec():
    """Return the argument specification of the redis role, {variable: option}."""
    return role_files.load_role_argument_spec("redis")


def load_default_redis_settings():
    """Return the role's default redis.conf settings, as {baseline, mode_baseline}.

    `baseline` is {directive: value} for all Redis modes. `mode_baseline` contains the overrides for each mode.
    """
    derived = role_files.load_vars("redis")
    return {"baseline": derived["__redis_baseline"], "mode_baseline": derived["__redis_mode_baseline"]}


def merge_sentinel_settings_with_defaults(settings):
    """Return the default Sentinel monitor settings, overridden by `settings` (redis_sentinel_config)."""
    return {**role_files.load_vars("redis")["__redis_monitor_baseline"], **settings}


@functools.cache
def list_immutable_directives():
    """Return {Redis release series: the directives that CONFIG SET cannot change in that series}."""
    schema = load_directives()
    return {
        series: [name for name in schema if not directives.is_changeable_at_runtime(name, schema, series)]
        for series in SERIES
    }


@functools.cache
def get_min_versions_of_default_settings():
    """Return {directive: first Redis release series that supports it} for the role's default settings.

    The role leaves these directives out of redis.conf on older Redis versions.
    """
    found = load_default_redis_settings()
    names = {*found["baseline"], *(name for each in found["mode_baseline"].values() for name in each)}
    return {name: load_directives()[name]["since"] for name in sorted(names) if "since" in load_directives()[name]}


def get_directive_aliases():
    """Return {alias: canonical name} for the redis.conf directives that have more than one name."""
    return {name: rule["alias"] for name, rule in load_directives().items() if "alias" in rule}


# Fill the caches on import. Ansible imports an action before it forks, so the workers inherit them.
(
    list_immutable_directives(),
    load_role_argument_spec(),
    get_min_versions_of_default_settings(),
    load_default_redis_settings(),
    role_files.load_role_argument_spec("cache"),
)
