"""The servers that redis_flavor selects, and the names that their Debian and Ubuntu packages use.

The Valkey packages have the layout of the Redis packages, with "valkey" in place of "redis" in every name. Cistern's
own files and units have the same names for both.
"""

from __future__ import annotations

import functools
import os
import pwd
import re
import subprocess
import typing

from ..host import fs
from ..host.findings import Finding


class Flavor(typing.NamedTuple):
    """A server implementation. `name` is also the name of its OS user and group."""

    name: str
    title: str

    @property
    def server(self) -> str:
        """The name of the server's package and program."""
        return f"{self.name}-server"

    @property
    def sentinel(self) -> str:
        """The name of the Sentinel's package and program."""
        return f"{self.name}-sentinel"

    @property
    def config_directory(self) -> str:
        return f"/etc/{self.name}"

    @property
    def data_directory(self) -> str:
        return f"/var/lib/{self.name}"

    @property
    def log_directory(self) -> str:
        return f"/var/log/{self.name}"

    @property
    def sentinel_unit(self) -> str:
        return f"{self.sentinel}.service"

    @property
    def sentinel_conf(self) -> str:
        return f"{self.config_directory}/sentinel.conf"

    def format_program_path(self, suffix: str) -> str:
        """Return the path of a program, such as /usr/bin/valkey-cli for "cli"."""
        return f"/usr/bin/{self.name}-{suffix}"

    def format_instance_name(self, instance: str | None) -> str:
        """Return the name of an instance's configuration file and runtime directory. `instance` is redis_instance."""
        return f"{self.name}-{instance}" if instance else self.name

    def format_unit_name(self, instance: str | None) -> str:
        return f"{self.server}@{instance}.service" if instance else f"{self.server}.service"

    def format_conf_path(self, instance: str | None) -> str:
        return f"{self.config_directory}/{self.format_instance_name(instance)}.conf"


REDIS = Flavor("redis", "Redis")
VALKEY = Flavor("valkey", "Valkey")
FLAVORS = {each.name: each for each in (REDIS, VALKEY)}
PACKAGE_PREFIXES = tuple(f"{name}-" for name in FLAVORS)


def is_packaged_log(path: str, program: str) -> bool:
    """Whether the logrotate rule in a package matches a log file. `program` is "server" or "sentinel"."""
    return any(re.match(rf"{each.log_directory}/{each.name}-{program}[^/]*\.log$", path) for each in FLAVORS.values())


def get_flavor_by_name(name: object) -> Flavor:
    """Return the Flavor for a value of redis_flavor. Validation reports an invalid value, which gives REDIS here."""
    return FLAVORS.get(str(name), REDIS)


def find_installed_flavor(root: str = "") -> Flavor | None:
    """Return the Flavor whose server or Sentinel is installed on this machine, or None. Redis takes precedence."""
    for flavor in FLAVORS.values():
        for path in (root + flavor.format_program_path(suffix) for suffix in ("server", "sentinel")):
            # Ubuntu's valkey-redis-compat installs links to Valkey under the names of Redis.
            if fs.exists(path) and os.path.basename(fs.realpath(path)).startswith(flavor.name):
                return flavor
    return None


def describe_flavor_mismatch(wanted: Flavor, installed: Flavor) -> Finding:
    """Return the error for a machine on which another Flavor is installed than the inventory selects."""
    return Finding(
        "REDIS_FLAVOR_MISMATCH",
        f"redis_flavor is {wanted.name}, but {installed.title} is installed, and {wanted.title} would not have its "
        "data",
        f"Set redis_flavor: {installed.name} for this machine. To migrate, see docs/redis/valkey.md",
    )


# For code that runs on hosts. A machine has one flavor, which the validation enforces.
LOCAL = find_installed_flavor() or REDIS


BINARY, SENTINEL = map(LOCAL.format_program_path, ("server", "sentinel"))
USER = LOCAL.name


def is_redis_installed() -> bool:
    """Whether Redis is fully installed: both the redis-server binary and its OS user exist.

    After an interrupted package installation, the binary can exist without the user.
    """
    return fs.exists(BINARY) and _has_os_user(USER)


def read_installed_version() -> str:
    """Return the version of the installed server, or "" if there is none."""
    return read_version(BINARY) if is_redis_installed() else ""


@functools.cache
def read_version(binary: str) -> str:
    """Return the version of a redis-server or redis-sentinel binary.

    The result is cached, because the binary is not upgraded while the Ansible module runs.
    """
    output = subprocess.run([binary, "--version"], capture_output=True, text=True, check=True).stdout
    match = re.search(r"v=(\S+)", output)
    return match[1] if match else ""


def _has_os_user(user: str) -> bool:
    try:
        pwd.getpwnam(user)
    except KeyError:
        return False
    return True
