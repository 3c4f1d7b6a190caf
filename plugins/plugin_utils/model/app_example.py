"""The desired state of the example application on one host."""

import functools
import os

from ansible.module_utils.parsing.convert_bool import boolean

from ..app_example import validation
from ..common.role_files import ROLES
from .app_env import Application
from .base import build_file_spec, build_release_file_specs

SOURCES = (
    "examples/chat/app",
    "examples/chat/migrate.py",
    "examples/chat/requirements.lock",
    "inventories/lab/chat.sql",
)
PYTHON_CHECK = (
    "import sys; sys.exit(sys.version_info < (3, 11) and "
    "'[APP_PYTHON_TOO_OLD] The example needs Python 3.11 or later.')"
)


class Example(Application):
    """The desired state of the example application on one host.

    Each release has its own directory, so the running one is untouched until the next one is complete.
    """

    @functools.cached_property
    def release(self):
        return build_release_file_specs(self["__app_example_dir"], [ROLES.parent / source for source in SOURCES])

    @property
    def port(self):
        return int(self["app_example_port"])

    def list_enabled_hosts(self):
        return [host for host in self.groups["app"] if boolean(self.inventory[host]["app_example"], strict=False)]

    def find_errors(self):
        # A play can apply the role without setting app_example.
        return validation.find_errors(self.list_enabled_hosts() or self.groups["app"], self.inventory)

    def describe_installation(self):
        """Return the systemd_units module's arguments for installing the example application.

        They include the port and the unit names that must be free on the host.
        """
        units = {"chat.service": "uvicorn", "chat.socket": "systemd"}
        port = {"label": "app_example_port", "variable": "app_example_port", "port": self.port}
        claims = {
            "host": self.host,
            "ours": list(units),
            "ports": [{**port, "addresses": ["0.0.0.0", "::"]}],
            "units": [
                {"label": "app_example", "unit": unit, "program": program, "of": "the example"}
                for unit, program in units.items()
            ],
            "directories": [],
            "binds": [],
            "names": [],
            "clusters": None,
        }
        user = build_file_spec("/etc/sysusers.d/chat.conf", template="etc/sysusers.d/chat.conf.j2")
        return {
            "files": [user, *self.release["files"]],
            "users": [self["app_env_owner"]],
            # The doctor connects to Redis from this host.
            "packages": ["python3-venv", "python3-redis"],
            "checks": [{"command": ["python3", "-c", PYTHON_CHECK], "files": [f"{self['__app_example_dir']}/"]}],
            "claims": claims,
        }

    def build_migration_command(self):
        """Return the command that creates the example application's tables.

        The command runs as the application's system user, in the directory of its .env file.
        """
        prefix = ["env", "--chdir", os.path.dirname(self["app_env_path"]), "runuser", "--user", self["app_env_owner"]]
        names = ("venv/bin/python", "migrate.py", "chat.sql")
        return [*prefix, "--", *(f"{self.release['path']}/{name}" for name in names)]

    def describe_systemd_units(self):
        """Return the systemd_units module's arguments for the example application's service and socket.

        systemd keeps the socket open while the service restarts, so new connections wait instead of failing.
        """
        release = self.release["path"]
        socket, service = "/etc/systemd/system/chat.socket", "/etc/systemd/system/chat.service"
        inputs = [service, f"{release}/venv/pyvenv.cfg", *(file["path"] for file in self.build_file_specs())]
        return {
            "files": [
                build_file_spec(path, template=f"{path[1:]}.j2", vars={"release": release})
                for path in (socket, service)
            ],
            "units": [
                {"name": "chat.socket", "files": [socket]},
                {"name": "chat.service", "files": inputs, "ready": f"http://127.0.0.1:{self.port}/health"},
            ],
        }


SPECS = {
    "hosts": lambda variables: Example(variables).list_enabled_hosts(),
    "errors": lambda variables: Example(variables).find_errors(),
    "release": lambda variables: Example(variables).release["path"],
    "installation": lambda variables: Example(variables).describe_installation(),
    "migration": lambda variables: Example(variables).build_migration_command(),
    "coordinator": lambda variables: Example(variables).find_primary_coordinator(),
    "tables": lambda variables: Example(variables).coordinator["citus_tables"],
    "units": lambda variables: Example(variables).describe_systemd_units(),
}
