"""The citus role's variables, the Citus setting names and the supported PostgreSQL versions."""

import functools
import pathlib

from ..common import role_files

# PostgreSQL versions that each Citus series supports (from its configure.ac). For other series, which may support more,
# the package repository decides.
SUPPORTED_POSTGRESQL = {
    "12.0": range(14, 16),
    "12.1": range(14, 17),
    **dict.fromkeys(("13.0", "13.1", "13.2"), range(15, 18)),
    "14.0": range(16, 19),
}
# The Citus series that data/settings.yml describes.
SERIES_WITH_KNOWN_SETTINGS = ("12.1", "13.0", "13.1", "13.2", "14.0")


def load_role_argument_spec():
    """Return the argument specification of the citus role, {variable: option}."""
    return role_files.load_role_argument_spec("citus")


DATA = pathlib.Path(__file__).parent / "data/settings.yml"


@functools.cache
def load_known_settings():
    """Return the known Citus settings with the versions that added and removed them: {name: {since, until}}."""
    return role_files.load_yaml_file(DATA)["__citus_settings"]


def extract_major_minor_version(version):
    """Return the major and minor part of a version, such as 13.2 for 13.2.1."""
    return ".".join(version.split(".")[:2])


def format_package_name(pattern, postgresql, version):
    """Return the Citus package name, by replacing {postgresql} and {citus} in `pattern` with the version numbers.

    `pattern` is the value of citus_package.
    """
    return pattern.replace("{postgresql}", postgresql).replace("{citus}", extract_major_minor_version(str(version)))


def list_supported_postgresql_versions(version):
    """Return the PostgreSQL major versions that a Citus version supports, or None if unknown."""
    found = SUPPORTED_POSTGRESQL.get(extract_major_minor_version(version))
    return [str(major) for major in found] if found else None


# Fill the caches before Ansible forks its workers.
load_role_argument_spec(), load_known_settings()
