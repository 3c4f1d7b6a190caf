"""The Citus nodes of an inventory: their expected settings, and SSH and PostgreSQL connections to them.

Expected values are derived from the inventory and the role's defaults, independently of the role's code.
"""

import functools
import json
import shlex

import psycopg
from ansible.module_utils.parsing.convert_bool import boolean
from inventory import connect_over_ssh, read_host_vars

PREFIXES = ("citus_", "postgresql_", "firewall_")


def read_nodes(inventory, group="citus"):
    """Return {name: Node} for a group. `inventory` is a path or a list of paths."""
    coordinators = read_host_vars(inventory, "citus_coordinator", "citus", PREFIXES)
    found = read_host_vars(inventory, group, "citus", PREFIXES)
    return {name: Node(name, host_vars, name in coordinators) for name, host_vars in found.items()}


def get_coordinator(nodes):
    """Return the coordinator. With high availability, this is the current primary of group 0."""
    [found] = [node for node in nodes.values() if node.coordinates and node.is_primary()]
    return found


def list_primaries(nodes):
    """Return the nodes that belong in pg_dist_node: all except standbys."""
    return [node for node in nodes.values() if node.is_primary()]


def list_workers(nodes):
    return [node for node in nodes.values() if not node.coordinates]


class Node:
    """A Citus node. `vars` are its variables, `host` runs commands as root and `rows()` queries as the superuser."""

    def __init__(self, name, host_vars, coordinates):
        self.name, self.vars, self.coordinates = name, host_vars, coordinates
        self.address = host_vars.get("ansible_host", name)
        self.has_ha = boolean(host_vars["citus_ha"])
        self.group = int(host_vars.get("citus_group") or 0) if self.has_ha else None
        service = "patroni" if self.has_ha else "postgresql"
        self.unit = f"{service}@{host_vars['postgresql_version']}-{host_vars['citus_instance']}.service"
        self.directory = f"/etc/postgresql/{host_vars['postgresql_version']}/{host_vars['citus_instance']}"

    def __repr__(self):
        return self.name

    @functools.cached_property
    def host(self):
        return connect_over_ssh(self.vars, self.address)

    def run(self, command):
        """Run a shell command as root, require success and return its output."""
        return self.host.check_output(command)

    def rows(self, query, database=None):
        """Run a query on the host as the superuser and return its rows as dicts."""
        return json.loads(self.execute(f"SELECT coalesce(json_agg(q), '[]') FROM ({query}) q", database))

    def value(self, query, database=None):
        [row] = self.rows(query, database)
        [found] = row.values()
        return found

    def execute(self, statement, database=None):
        """Run statements as the superuser."""
        # /usr/bin/psql is a Perl wrapper, which takes longer than most queries.
        psql = f"/usr/lib/postgresql/{self.vars['postgresql_version']}/bin/psql"
        command = [psql, "-XAtq", "-v", "ON_ERROR_STOP=1", "-p", str(self.vars["citus_port"])]
        command += ["-d", database or self.vars["citus_database"], "-c", statement]
        done = self.host.run(f"cd /; runuser -u postgres -- env PGOPTIONS=--search_path=public {shlex.join(command)}")
        assert done.succeeded, done.stderr
        return done.stdout

    def connect(self, **overrides):
        """Connect from the controller as the application does: with its password and a verified TLS certificate."""
        return psycopg.connect(**{**self.place(), **overrides})

    def place(self):
        return {
            "host": self.vars["citus_address"],
            "port": self.vars["citus_port"],
            "dbname": self.vars["citus_database"],
            "user": self.vars["citus_user"],
            "password": self.vars["citus_password"],
            "sslmode": "verify-full",
            "sslrootcert": f"{self.vars['citus_ca_dir']}/ca.crt",
            "connect_timeout": 5,
            "autocommit": True,
        }

    def is_primary(self):
        """Whether the node currently runs as a primary. Always true without high availability."""
        try:
            return not self.has_ha or not self.value("SELECT pg_is_in_recovery() AS v", "postgres")
        except (AssertionError, RuntimeError):  # PostgreSQL or the machine is down.
            return False

    def read_log(self, lines):
        """Return the end of PostgreSQL's log."""
        if self.has_ha:
            return self.run(f"journalctl --no-pager --output cat --lines {lines} --unit {self.unit}")
        name = f"postgresql-{self.vars['postgresql_version']}-{self.vars['citus_instance']}.log"
        return self.run(f"tail -n {lines} /var/log/postgresql/{name}")

    def started(self):
        """Return pg_postmaster_start_time() as a string."""
        return self.value("SELECT pg_postmaster_start_time()::text AS t", "postgres")
