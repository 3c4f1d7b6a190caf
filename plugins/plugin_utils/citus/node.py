"""One inventory host of the group `citus`: what the inventory says of it, and where."""

import re
import typing

from ansible_collections.cistern.core.plugins.plugin_utils.citus.schema import format_package
from ansible_collections.cistern.core.plugins.plugin_utils.common.certificates import default_ca_dir

LAYERS = ("citus_config", "citus_group_config", "citus_host_config")
PREFIXES = ("citus_", "postgresql_")


def read(inventory, name):
    """Return the Node of an inventory host; `check` is the common.check.InventoryCheck that needs it."""
    coordinates = name in inventory.groups["citus_coordinator"]
    own = inventory.read(name, "citus", PREFIXES, LAYERS)
    default = default_ca_dir(inventory[name].get("inventory_dir") or inventory[name]["playbook_dir"], "citus")
    authority = str(own["values"].get("citus_ca_dir") or default)
    return Node(name, coordinates, inventory.machine(name), **own, authority=authority)


class Node(typing.NamedTuple):
    """One inventory host; `broken` cannot be evaluated, `authority` is the folder of its CA on the controller."""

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

    def address(self):
        """Return where the other nodes and the application reach it."""
        return self.values.get("citus_address") or self.machine[0]

    def data_dir(self, options):
        """Return the folder of its data: as it is said, else the role's default."""
        version, cluster = (self.get(name, options) for name in ("postgresql_version", "citus_cluster"))
        return str(self.values.get("citus_data_dir") or f"/var/lib/postgresql/{version}/{cluster}")

    def endpoint(self, options):
        return {
            "host": self.name,
            "coordinates": self.coordinates,
            "address": self.address(),
            "port": self.get("citus_port", options),
            "state": self.get("citus_node_state", options),
        }

    def package(self, options):
        """Return the package of Citus, of the series and for the PostgreSQL that are wanted."""
        names = ("citus_package", "postgresql_version", "citus_version")
        return format_package(*(self.get(name, options) for name in names))

    def other_version(self, installed, options):
        """Return what is `installed` of Citus and is not the wanted version; '' where nothing is.

        13.2.1.citus-1 is 13.2.1.
        """
        package, version, postgresql = (
            self.package(options),
            self.get("citus_version", options),
            self.get("postgresql_version", options),
        )
        for name, has in installed.items():
            if name != package and re.fullmatch(rf"postgresql-{postgresql}-citus(-\d[\d.]*)?", name):
                return f"{name} {has['version']}"
        has = installed.get(package)
        if has and not re.match(rf"{re.escape(version)}(\D|$)", has["version"]):
            return f"{package} {has['version']}"
        return ""
