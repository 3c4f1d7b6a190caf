"""The Citus nodes of an inventory: their expected settings, and SSH and PostgreSQL connections to them.

Expected values are derived from the inventory and the role's defaults, independently of the role's code.
"""

import functools
import json
import shlex

import psycopg
from inventory import connect_over_ssh, read_host_vars

PREFIXES = ("citus_", "postgresql_", "firewall_")


def read_nodes(inventory, group="citus"):
    """Return {name: Node} for a group. `inventory` is a path or a list of paths."""
    coordinators = read_host_vars(inventory, "citus_coordinator", "citus", PREFIXES)
    found = read_host_vars(inventory, group, "citus", PREFIXES)
    return {name: Node(name, host_vars, name in coordinators) for name, host_vars in found.items()}


def get_coordinator(nodes):
    [found] = [node for node in nodes.values() if node.coordinates]
    return found


def list_workers(nodes):
    return [node for node in nodes.values() if not node.coordinates]


class Node:
    """A Citus node. `vars` are its variables, `host` runs commands as root and `rows()` queries as the superuser."""

    def __init__(self, name, host_vars, coordinates):
        self.name, self.vars, self.coordinates = name, host_vars, coordinates
        self.address = host_vars.get("ansible_host", name)
        self.unit = f"postgresql@{host_vars['postgresql_version']}-{host_vars['citus_cluster']}.service"
        self.directory = f"/etc/postgresql/{host_vars['postgresql_version']}/{host_vars['citus_cluster']}"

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
        inner = f"SELECT coalesce(json_agg(q), '[]') FROM ({query}) q"
        command = ["psql", "-XAtq", "-p", str(self.vars["citus_port"]), "-d", database or self.vars["citus_database"]]
        text = self.host.run(f"cd /; runuser -u postgres -- {shlex.join([*command, '-c', inner])}")
        assert text.succeeded, text.stderr
        return json.loads(text.stdout)

    def value(self, query, database=None):
        [row] = self.rows(query, database)
        [found] = row.values()
        return found

    def execute(self, statement, database=None):
        """Run statements as the superuser."""
        command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-p", str(self.vars["citus_port"])]
        command += ["-d", database or self.vars["citus_database"], "-c", statement]
        done = self.host.run(f"cd /; runuser -u postgres -- {shlex.join(command)}")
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

    def started(self):
        """Return pg_postmaster_start_time() as a string."""
        return self.value("SELECT pg_postmaster_start_time()::text AS t", "postgres")
