"""The inventory variables of one Citus node, and where each is defined."""

import re
import typing

from ansible.module_utils.parsing.convert_bool import boolean

from ..common.certificates import get_default_ca_dir
from ..common.validation import parse_integer_or_default
from .schema import format_package_name

LAYERS = ("citus_config", "citus_group_config", "citus_host_config")
PREFIXES = ("citus_", "postgresql_")


def read_node_from_inventory(inventory, name):
    """Return the Node for the inventory host `name`."""
    coordinates = name in inventory.groups["citus_coordinator"]
    own = inventory.read(name, "citus", PREFIXES, LAYERS)
    default = get_default_ca_dir(inventory[name].get("inventory_dir") or inventory[name]["playbook_dir"], "citus")
    authority = str(own["values"].get("citus_ca_dir") or default)
    return Node(name, coordinates, inventory.get_ssh_address_and_port(name), **own, authority=authority)


class Node(typing.NamedTuple):
    """One Citus node's inventory variables.

    `broken` has the variables that failed to evaluate, and `authority` is the CA directory.
    """

    name: str
    coordinates: bool
    machine: tuple
    values: dict
    origins: dict
    broken: dict
    authority: str = ""

    def get(self, variable, options):
        value = self.values.get(variable)
        return options[variable].get("default") if value is None else value

    def get_address(self):
        """Return the address at which other nodes and the application reach this node."""
        return self.values.get("citus_address") or self.machine[0]

    def has_ha(self):
        return boolean(self.values.get("citus_ha") or False, strict=False)

    def get_group(self, options):
        """Return the node's Citus group number (by default 0 on a coordinator), or None without citus_ha."""
        default = 0 if self.coordinates else None
        return parse_integer_or_default(self.get("citus_group", options), default) if self.has_ha() else None

    def get_pgbouncer_port(self, options):
        """Return the port of the node's PgBouncer, or None if the node runs none."""
        is_enabled = self.coordinates and boolean(self.values.get("citus_pgbouncer") or False, strict=False)
        return parse_integer_or_default(self.get("citus_pgbouncer_port", options), 0) if is_enabled else None

    def get_data_dir(self, options):
        """Return citus_data_dir, or the role's default."""
        version, cluster = (self.get(name, options) for name in ("postgresql_version", "citus_cluster"))
        return str(self.values.get("citus_data_dir") or f"/var/lib/postgresql/{version}/{cluster}")

    def describe_endpoint(self, options):
        return {
            "host": self.name,
            "is_coordinator": self.coordinates,
            "group": self.get_group(options),
            "address": self.get_address(),
            "port": self.get("citus_port", options),
            "state": self.get("citus_node_state", options),
        }

    def format_package_name(self, options):
        """Return the name of the Citus package for the requested Citus series and PostgreSQL version."""
        names = ("citus_package", "postgresql_version", "citus_version")
        return format_package_name(*(self.get(name, options) for name in names))

    def find_version_mismatch(self, installed, options):
        """Return the name and version of the installed Citus package if it does not match citus_version, or else ''.

        `installed` is {package name: {version}}. Debian suffixes are ignored, so 13.2.1.citus-1 matches 13.2.1.
        """
        package, version, postgresql = (
            self.format_package_name(options),
            self.get("citus_version", options),
            self.get("postgresql_version", options),
        )
        for name, current in installed.items():
            if name != package and re.fullmatch(rf"postgresql-{postgresql}-citus(-\d[\d.]*)?", name):
                return f"{name} {current['version']}"
        current = installed.get(package)
        if current and not re.match(rf"{re.escape(version)}(\D|$)", current["version"]):
            return f"{package} {current['version']}"
        return ""
