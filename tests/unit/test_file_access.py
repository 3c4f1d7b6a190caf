"""Code on the hosts reaches files only through module_utils/host/fs.py, which refuses links of other users."""

import ast
from pathlib import Path

import pytest
from syntax_trees import list_nodes

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"
HOST_CODE = sorted({*PLUGINS.glob("modules/*.py"), *PLUGINS.glob("module_utils/**/*.py")})
LAYER = "module_utils/host/fs.py"
# Everything else in these modules is banned, apart from constants.
ALLOWED = {
    "os": {
        *("environ", "devnull", "sep", "strerror", "urandom", "cpu_count", "umask", "stat_result", "statvfs_result"),
        *("getuid", "geteuid", "getgid", "getegid", "getpid", "setresuid", "setresgid", "setgroups", "setsid"),
        *("getresuid", "getresgid", "getgroups", "initgroups", "memfd_create", "pread"),
        *("fork", "waitpid", "kill", "killpg", "_exit", "pipe", "dup2", "close", "read", "write"),
        *("sched_getaffinity", "getloadavg", "nice", "uname", "sysconf"),
        *("fdopen", "fstat", "fchmod", "fchown", "fsync", "sync"),
        # These neither read a file nor change it.
        *("access", "readlink"),
    },
    "os.path": {
        "join",
        "split",
        "dirname",
        "basename",
        "normpath",
        "abspath",
        "relpath",
        "isabs",
        "ismount",
        "commonpath",
    },
    "glob": {"escape", "has_magic"},
    "shutil": {"which", "copyfileobj"},
    "tempfile": {"TemporaryFile", "gettempdir"},
    **{name: set() for name in ("builtins", "codecs", "fileinput", "pathlib", "posix")},
    "io": {"BytesIO", "StringIO"},
}
# Methods of AnsibleModule that follow links.
MODULE_METHODS = {"atomic_move", "backup_local", "preserved_copy", "set_fs_attributes_if_different", "digest_from_file"}
EXCEPTIONS = {
    # These act on descriptors that the layer has opened.
    "module_utils/app_env/host.py": ["os.getxattr", "os.path.samestat", "os.setxattr"],
    # It cannot import the file layer, and instead refuses a directory that another user could change.
    "modules/deployment_lock.py": [
        "os.lstat",
        "os.rename",
        "os.mkdir",
        "open",
        "os.open",
        "open",
        "os.unlink",
        "os.listdir",
    ],
    "module_utils/host/claims/processes.py": ["os.stat"],
    # These calls follow no links.
    "module_utils/host/sandbox.py": ["os.fwalk", "os.open", "os.chown"],
}


def find_raw_file_access(source: str) -> list[str]:
    found = []
    for node in list_nodes(source):
        if isinstance(node, ast.Name) and node.id == "open" and isinstance(node.ctx, ast.Load):
            found.append("open")
        elif isinstance(node, ast.Import):
            found += [each.name for each in node.names if each.name in ALLOWED and each.asname]
        elif isinstance(node, ast.ImportFrom) and node.module in ALLOWED and not node.level:
            found += [f"{node.module}.{each.name}" for each in node.names if each.name not in ALLOWED[node.module]]
        elif isinstance(node, ast.Attribute):
            name = ast.unparse(node)
            allowed = ALLOWED.get(name.rpartition(".")[0])
            is_banned = allowed is not None and node.attr not in allowed and name not in ALLOWED
            if (is_banned and not node.attr.isupper()) or node.attr in MODULE_METHODS:
                found.append(name)
    return found


def test_host_code_accesses_files_only_through_the_file_layer():
    found = {
        name: calls
        for path in HOST_CODE
        if (name := str(path.relative_to(PLUGINS))) != LAYER
        if (calls := find_raw_file_access(path.read_text("utf-8")))
    }
    assert found == EXCEPTIONS


@pytest.mark.parametrize(
    "source",
    [
        "open(path)",
        "map(open, paths)",
        "os.chown(path, 1, 1)",
        "filter(os.path.exists, paths)",
        "os.path.realpath(path)",
        "shutil.rmtree(path)",
        "tempfile.mkdtemp(dir=path)",
        "from os import chmod",
        "from pathlib import Path",
        "import os as system",
        "module.atomic_move(a, b)",
    ],
)
def test_detects_raw_file_access(source):
    assert find_raw_file_access(source)
