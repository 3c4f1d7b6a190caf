"""The base of each role's model, which derives the desired state of one host from its variables.

A model is pure Python over a hostvars.HostVariables. Tasks read it through the lookup cistern.core.spec.
"""

import functools
import hashlib
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.module_utils.common.validation import check_type_list
from ansible.module_utils.parsing.convert_bool import boolean

PROGRAMS = Path(__file__).resolve().parents[2] / "module_utils"
_ELECTION_MODULES = (
    *(f"redis/{name}.py" for name in ("__init__", "connection", "contract", "election", "flavors", "trust")),
    *(f"redis/cluster/{name}.py" for name in ("__init__", "contract", "nodes", "slots")),
)
_HOST_MODULES = tuple(
    f"host/{name}.py" for name in ("__init__", "codes", "endpoint", "errors", "fs", "libraries", "textfile")
)
# The modules that each program imports from outside its own package.
PROGRAM_IMPORTS = {
    "cache": (*_HOST_MODULES, *_ELECTION_MODULES),
    "backup": (
        *_HOST_MODULES,
        *_ELECTION_MODULES,
        *(
            "host/secrets.py",
            "host/sandbox.py",
            "redis/conf.py",
            "redis/launcher.py",
            "redis/modules.py",
            "redis/value.py",
        ),
        *("citus/__init__.py", "citus/client.py"),
    ),
    "redis/start_guard": (
        *(f"host/{name}.py" for name in ("directories", "endpoint", "errors", "fs", "libraries", "sandbox", "secrets")),
        *(f"redis/{name}.py" for name in ("client", "connection", "flavors", "launcher", "modules", "trust")),
        *(f"redis/{name}.py" for name in ("conf", "contract", "data_files", "data_sets", "include", "modes")),
        *(f"redis/cluster/{name}.py" for name in ("contract", "nodes", "slots")),
    ),
    "monitoring": ("host/__init__.py", "host/errors.py", "host/fs.py", "host/textfile.py"),
}


class Model:
    """The base class that derives a role's desired state for one host from the host's variables.

    Subclasses derive values as properties. `model["redis_port"]` reads a variable of the host.
    """

    def __init__(self, variables):
        self.variables, self.host = variables, variables["inventory_hostname"]
        self.inventory = variables["hostvars"]

    def __getitem__(self, name):
        return self.variables[name]

    @property
    def groups(self):
        return self.inventory.groups

    @property
    def confirmations(self):
        """The names in cistern_confirm: the hosts or deployments for which the operator accepts a risk of data loss."""
        return check_type_list(self.variables.get("cistern_confirm") or [])

    def is_enabled(self, name):
        """Return the variable `name` as a boolean, converting strings from -e or an INI inventory. Unset is false."""
        return boolean(self.variables.get(name) or False, strict=False)

    def get_registered_result(self, register, host=None):
        """Return a registered result of this or another host, or {}."""
        return self.inventory.get_registered_result(host or self.host, register)

    def collect_registered_results(self, register):
        """Return {host: result} of one registered variable, for the hosts of the play that have registered it."""
        results = {host: self.get_registered_result(register, host) for host in self["ansible_play_hosts_all"]}
        return {host: result for host, result in results.items() if result}

    def require_registered_result(self, register):
        """Return the registered result of an earlier task. Raises AnsibleError if that task did not run."""
        result = self.get_registered_result(register)
        if not result or result.get("skipped"):
            raise AnsibleError(
                f"[ROLE_TASKS_SKIPPED] The role's first tasks, which validate and inspect {self.host}, did not run. "
                "Do not use `--start-at-task` or `--skip-tags always`; select tasks with --tags instead. To apply the "
                "role to some hosts of a play, use include_role with `when`."
            )
        return result


def build_file_spec(path, mode="0644", owner="root", group=None, **options):
    """Return a dictionary that describes a file to manage on a host: path, owner, group, mode and `options`.

    The content comes from the option `template` (with `vars`), `source` or `content`. Without any of these, the
    dictionary describes a directory. The group defaults to the owner.
    """
    return {"path": path, "owner": owner, "group": group or owner, "mode": mode, **options}


def get_python_package_install_directory(package):
    """Return the directory on the host for the Python code of a background job, such as the backup job.

    Each job has its own copy of the code, so that updating one job cannot break another.
    """
    return f"/usr/local/lib/cistern/programs/{package}/cistern"


def list_installed_python_module_globs(directory):
    """Return the glob patterns that match a background job's Python files, used to delete obsolete files."""
    return [f"{directory}/*/*.py", f"{directory}/*/*/*.py"]


@functools.cache
def build_python_package_file_specs(directory, package):
    """Return the file specifications that copy a module_utils package and its imports to a directory on the host.

    Do not put that directory on sys.path: its `redis` package would hide redis-py.
    """
    files = [*sorted(PROGRAMS.glob(f"{package}/**/*.py")), *(PROGRAMS / name for name in PROGRAM_IMPORTS[package])]
    return [build_file_spec(f"{directory}/{file.relative_to(PROGRAMS)}", source=str(file)) for file in files]


def build_release_file_specs(directory, sources):
    """Describe how to copy `sources` (controller files and directories) to `directory`/<content hash> on a host.

    Return {path: that subdirectory, files: one file specification for each file}.
    """
    files = {}
    for source in map(Path, sources):
        below = sorted(path for path in source.rglob("*") if path.is_file() and path.parent.name != "__pycache__")
        files.update({path.relative_to(source.parent): path for path in below or [source]})
    text = "".join(f"{name}\0{path.read_text(encoding='utf-8')}\0" for name, path in files.items())
    release = f"{directory}/{hashlib.sha256(text.encode()).hexdigest()[:12]}"
    return {
        "path": release,
        "files": [build_file_spec(f"{release}/{name}", source=str(at)) for name, at in files.items()],
    }
