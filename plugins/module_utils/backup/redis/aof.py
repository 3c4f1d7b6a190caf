"""A copy of an append-only file with times in it, to go back to a moment between two backups.

From Redis 7.0 on it is a folder: a manifest names a base and what was appended since. With aof-timestamp-enabled the
server notes the second before what it appends then, and redis-check-aof cuts a copy there. It cuts the last part alone,
so the way back ends where the file was last rewritten.
"""

import os
import re
import shutil
import subprocess

from ..errors import BackupFailed, Damaged
from . import rdb

CHECK = "/usr/bin/redis-check-aof"
FOLDER = "aof"
TRIES = 5
_TIME = re.compile(rb"^#TS:(\d+)\r$", re.MULTILINE)
_BLOCK = 1 << 20


def copy(job, folder):
    """Copy the append-only file of the instance into a folder; return {aof_since, aof_until, aof_bytes}, {} for none.

    The times are seconds since the epoch by the server's clock. The server may rewrite its file meanwhile: then the
    parts are others, and the copy is made anew.
    """
    if not job.aof:
        return {}
    source, to = job.aof["folder"], os.path.join(folder, FOLDER)
    for _try in range(TRIES):
        shutil.rmtree(to, ignore_errors=True)
        os.makedirs(to, mode=0o700)
        try:
            manifest = _manifest(source, job.aof["file"])
            rdb.room(os.path.join(to, "x"), sum(os.path.getsize(os.path.join(source, name)) for name in manifest))
            for name in manifest:
                shutil.copyfile(os.path.join(source, name), os.path.join(to, name))
            if _manifest(source, job.aof["file"]) == manifest:
                break
        except FileNotFoundError:  # it was rewritten, and the former part is gone
            continue
    else:
        raise BackupFailed(
            f"[BACKUP_AOF_UNSTABLE] the server rewrites {source} again and again; see auto-aof-rewrite-percentage"
        )
    # the manifest last, as the server has it: what it names is there
    name = f"{job.aof['file']}.manifest"
    shutil.copyfile(os.path.join(source, name), os.path.join(to, name))
    # the last command may be there by half
    _run("--fix", os.path.join(to, name))
    return {**_times(os.path.join(to, manifest[-1])), "aof_bytes": sum(map(_size, _files(to)))}


def _manifest(folder, name):
    """Return the names of the parts, the last one last."""
    with open(os.path.join(folder, f"{name}.manifest"), encoding="utf-8") as file:
        return [re.match(r'file "?([^" ]+)"? seq', line)[1] for line in file if line.startswith("file ")]  # type: ignore[index]


def _files(folder):
    return [os.path.join(folder, name) for name in os.listdir(folder)]


def _size(path):
    return os.path.getsize(path)


def _times(path):
    """Return {aof_since, aof_until} of the times in a part, {} where it has none."""
    times: list = []
    with open(path, "rb") as file:
        rest = b""
        for block in iter(lambda: file.read(_BLOCK), b""):
            times = [*times[:1], *times[-1:], *map(int, _TIME.findall(rest + block))]
            rest = block[-32:]
    return {"aof_since": times[0], "aof_until": times[-1]} if times else {}


def check(folder):
    """Raise where the copy in the folder of a backup is not whole; there may be none."""
    path = _manifest_path(folder)
    if path:
        _run(path)


def cut(folder, moment):
    """Cut the copy in the folder of a backup behind a second; return the name of its file, as the server calls it."""
    path = _manifest_path(folder)
    if not path:
        raise BackupFailed("[BACKUP_AOF_MISSING] this backup has no append-only file")
    _run("--truncate-to-timestamp", str(int(moment)), path)
    return os.path.basename(path).removesuffix(".manifest")


def _manifest_path(folder):
    to = os.path.join(folder, FOLDER)
    names = [name for name in (os.listdir(to) if os.path.isdir(to) else ()) if name.endswith(".manifest")]
    return os.path.join(to, names[0]) if names else None


def _run(*words):
    done = subprocess.run([CHECK, *words], input="y\n", capture_output=True, text=True, errors="replace", check=False)
    if done.returncode:
        lines = [line for line in (done.stdout + done.stderr).splitlines() if line.strip()]
        raise Damaged(
            "[BACKUP_AOF_CORRUPT] redis-check-aof finds the append-only file damaged: "
            f"{(lines or ['it says nothing'])[-1]}"
        )
