"""The filters of the programs that run on hosts by themselves."""

import functools
import hashlib
from pathlib import Path

from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files

PROGRAMS = Path(role_files.__file__).resolve().parents[2] / "module_utils"
# What an election imports.
ELECTION = (
    *(f"redis/{name}.py" for name in ("__init__", "contract", "election", "local_client", "login", "trust")),
    *(f"redis/cluster/{name}.py" for name in ("__init__", "contract", "nodes", "slots")),
)
# What a package imports from beside it; all files of the package itself are shipped.
BESIDE = {
    "cache": (*("host/__init__.py", "host/atomic.py", "host/codes.py", "host/endpoint.py"), *ELECTION, "redis/resp.py"),
    "backup": (
        *("host/__init__.py", "host/atomic.py", "host/codes.py", "host/endpoint.py"),
        *(*ELECTION, "redis/value.py"),
        *("citus/__init__.py", "citus/client.py"),
    ),
    "redis/start_guard": (
        *(f"host/{name}.py" for name in ("atomic", "endpoint", "folders", "secrets")),
        *(f"redis/{name}.py" for name in ("client", "connection", "login", "resp", "trust")),
        *(f"redis/{name}.py" for name in ("conf", "contract", "data_files", "data_sets", "include", "modes")),
        *(f"redis/cluster/{name}.py" for name in ("contract", "nodes", "slots")),
    ),
    "monitoring": (
        *("host/__init__.py", "host/atomic.py", "host/changelog.py", "host/packages.py"),
        *("redis/__init__.py", "redis/holes.py"),
    ),
}


@functools.cache
def program_files(folder, package):
    """Return the files of a package of programs as they go below a folder of a host, with what it imports.

    The folder is not on the path itself, where its `redis` would hide the library of that name.
    """
    own = {"owner": "root", "group": "root", "mode": "0644"}
    files = [*sorted(PROGRAMS.glob(f"{package}/**/*.py")), *(PROGRAMS / name for name in BESIDE[package])]
    return [{"source": str(file), "path": f"{folder}/{file.relative_to(PROGRAMS)}", **own} for file in files]


def program_release(folder, sources):
    """Return {path, files} of programs that go below `folder` together, into a folder named after what is in them.

    `sources` are files and folders of the controller, each of which keeps its name there.
    """
    found = {}
    for source in map(Path, sources):
        below = sorted(path for path in source.rglob("*") if path.is_file() and path.parent.name != "__pycache__")
        found.update({path.relative_to(source.parent): path for path in below or [source]})
    text = "".join(f"{name}\0{path.read_text(encoding='utf-8')}\0" for name, path in found.items())
    release = f"{folder}/{hashlib.sha256(text.encode()).hexdigest()[:12]}"
    own = {"owner": "root", "group": "root", "mode": "0644"}
    return {
        "path": release,
        "files": [{"source": str(at), "path": f"{release}/{name}", **own} for name, at in found.items()],
    }


class FilterModule:
    def filters(self):
        return {"program_files": program_files, "program_release": program_release}
