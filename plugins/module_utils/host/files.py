"""Read, compare and atomically write managed files."""

import grp
import hashlib
import os
import subprocess
import time
from stat import S_ISDIR

from . import fs, lock

# Module options that describe a managed file.
OPTIONS = {
    "path": {"type": "path", "required": True},
    "owner": {"type": "str", "required": True},
    "group": {"type": "str", "required": True},
    "mode": {"type": "str", "required": True},
}
# `unit` marks a file that takes effect on a restart, `manager` one that takes effect on a daemon-reload.
UNIT_OPTIONS = {
    **OPTIONS,
    "content": {"type": "str"},
    "unit": {"type": "bool", "default": False},
    "manager": {"type": "bool", "default": False},
    "unless_container": {"type": "bool", "default": False},
    "absent": {"type": "bool", "default": False},
}
SECRET_OPTIONS = {**OPTIONS, "secret_content": {"type": "str", "required": True, "no_log": True}}
# An entry in a list of files, which may be secret. Without content, it is a directory.
ANY_OPTIONS = {
    **OPTIONS,
    "content": {"type": "str"},
    "secret_content": {"type": "str", "no_log": True},
    "absent": {"type": "bool", "default": False},
}


def merge_secret_content(wanted):
    """Return a copy of the files to write, in which `secret_content`, where set, replaces `content`.

    The result is (list of files, set of the paths that have secret content).
    """
    secret = {file["path"] for file in wanted if file["secret_content"] is not None}
    merged = [
        {**file, "content": file["secret_content"] if file["path"] in secret else file["content"]} for file in wanted
    ]
    return merged, secret


def read_file_states(paths):
    """Read the content, owner, group, mode and mtime of each path.

    Return {path: {kind, text, owner, group, mode, mtime}, or None if missing}. Invalid UTF-8 is kept as surrogate
    escapes.
    """
    return {path: _read_file_state(path) for path in paths}


def _read_file_state(path):
    try:
        stat = fs.stat(path)
    except FileNotFoundError:
        return None
    kind, text = "directory", None
    if not S_ISDIR(stat.st_mode):
        kind = "file"
        with fs.open(path, encoding="utf-8", errors="surrogateescape", newline="") as file:
            text = file.read()
    return {
        "kind": kind,
        "text": text,
        "owner": fs.get_user_name(stat.st_uid),
        "group": _get_group_name(stat.st_gid),
        "mode": f"{stat.st_mode & 0o7777:04o}",
        "mtime": stat.st_mtime,
    }


def is_any_modified_after(paths, than):
    """Return whether any file was modified after the Unix time `than`. Future timestamps are ignored."""
    mtimes = [fs.stat(path).st_mtime for path in paths if fs.exists(path)]
    return any(than < each <= time.time() for each in mtimes)


def _get_group_name(number):
    try:
        return grp.getgrgid(number).gr_name
    except KeyError:
        return str(number)


def list_differences(want, have):
    """Return the differences between a desired and an observed file.

    Each is one of missing, present (but must be absent), content, owner, group and mode.
    """
    if want.get("absent"):
        return ["present"] if have else []
    if have is None:
        return ["missing"]
    found = [key for key in ("owner", "group", "mode") if want[key] != have[key]]
    if want.get("content") is not None and want["content"] != have["text"]:
        found.insert(0, "content")
    return found


def compute_fingerprint(have):
    """Return a file's owner, group, mode and SHA-256, so that it can be compared without its content."""
    digest = hashlib.sha256((have["text"] or "").encode(errors="surrogateescape")).hexdigest()
    return {**{name: have[name] for name in ("owner", "group", "mode")}, "sha256": digest}


def differs_from_fingerprint(want, have):
    """Return whether a file's desired content or permissions differ from its observed checksum and permissions.

    `have` is the result of compute_fingerprint(), or None if the file does not exist.
    """
    if want.get("absent") or have is None:
        return bool(want.get("absent")) == (have is not None)
    wanted = compute_fingerprint({**want, "text": want.get("content")})
    if want.get("content") is None:
        wanted.pop("sha256")
    return any(have[name] != value for name, value in wanted.items())


def strip_comments(text):
    """Return the lines that are neither blank nor comments."""
    return [line for line in (text or "").splitlines() if line.strip() and not line.lstrip().startswith("#")]


def write_managed_file(want, modified=None):
    """Create, atomically replace or remove a file, or create a directory, as described by `want`.

    A new mtime makes Cistern restart the service that uses the file. To avoid that when only comments change, pass the
    old mtime as `modified`.
    """
    if want.get("absent"):
        fs.unlink(want["path"], missing_ok=True)
        return
    path, mode = want["path"], int(want["mode"], 8)
    owner = fs.get_owner(want["owner"], want["group"])
    if want.get("content") is None:
        fs.makedirs(path)
        fs.set_attributes(path, owner, mode)
        return
    fs.makedirs(os.path.dirname(path))
    fs.write_text(path, want["content"], mode, "surrogateescape", owner=owner, mtime=modified, durable=True)


def write_shared_file_if_changed(want, modified=None):
    """Write a file shared by several instances on a host, under a lock and only if it differs from the desired state.

    Rewriting an unchanged file would update its mtime, which makes it look changed.
    """
    with lock.hold_machine_lock("files"):
        if list_differences(want, _read_file_state(want["path"])):
            write_managed_file(want, modified)


def is_unmodified_package_conffile(path, text):
    """Return whether `text` is the unmodified conffile that a package installed at `path`."""
    conffiles = subprocess.run(
        ["dpkg-query", "--show", "--showformat", "${Conffiles}\n"], capture_output=True, text=True, check=False
    ).stdout
    digest = hashlib.md5(text.encode(errors="surrogateescape"), usedforsecurity=False).hexdigest()
    return f" {path} {digest}" in conffiles


def _summarize_code(text):
    digest = hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()
    return f"Cistern's Python code, SHA-256 {digest}\n" if text else ""


def build_file_diff(want, have, show=lambda text: text):
    """Return an entry for Ansible's --diff output. `show` masks secrets in the content.

    Cistern's own Python code appears as a checksum, because its thousands of lines would hide the configuration.
    """
    if want["path"].startswith("/usr/local/lib/cistern") and want["path"].endswith(".py"):
        show = _summarize_code
    before = show((have or {}).get("text") or "")
    after = "" if want.get("absent") else show(want.get("content") or "")
    marks = {key: (have or {}).get(key) for key in ("owner", "group", "mode")}
    wanted = {key: want[key] for key in marks}
    if have and marks != wanted and not want.get("absent"):
        before, after = f"{marks}\n{before}", f"{wanted}\n{after}"
    return {"before_header": want["path"], "after_header": want["path"], "before": before, "after": after}
