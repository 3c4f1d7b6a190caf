"""The base of each role's model, which derives the desired state of one host from its variables.

A model is pure Python over a hostvars.HostVariables. Tasks read it through the lookup cistern.core.spec.
"""

import functools
import hashlib
import re
from collections.abc import Iterable
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.module_utils.common.validation import check_type_list
from ansible.module_utils.parsing.convert_bool import boolean

PROGRAMS = Path(__file__).resolve().parents[2] / "module_utils"
_RELATIVE_IMPORT = re.compile(r"^ *from (\.+)([\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)


class Model:
    """The base class that derives a role's desired state for one host from the host's variables.

    Subclasses derive values as properties. `model["redis_port"]` reads a variable of the host.
    """

    def __init__(self, variables):
        self.variables, self.host = variables, variables["inventory_hostname"]
        self.inventory = variables["hostvars"]
        self.results = self.inventory.results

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
    files = _add_imported_files(PROGRAMS.glob(f"{package}/**/*.py"))
    return [build_file_spec(f"{directory}/{file.relative_to(PROGRAMS)}", source=str(file)) for file in files]


def _add_imported_files(files: Iterable[Path]) -> list[Path]:
    """Return `files` and the files that they import, directly or not. A pattern is ten times as fast as `ast`."""
    found: set[Path] = set()
    pending = list(files)
    while pending:
        if (file := pending.pop()) in found or not file.is_file():
            continue
        found.add(file)
        for dots, module, names in _RELATIVE_IMPORT.findall(file.read_text(encoding="utf-8")):
            base = file.parents[len(dots) - 1].joinpath(*module.split("."))
            pending += [
                base.with_suffix(".py"),
                *(base / f"{name}.py" for name in re.findall(r"(\w+)(?: as \w+)?", names)),
            ]
    return sorted(found)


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
