"""Run on a host as root: replace paths with links to root's marker files, using only a service user's permissions.

Usage: attacker.py COMMAND [ARGUMENT...]. The result is printed as JSON.
"""

import contextlib
import json
import os
import pwd
import random
import shutil
import subprocess
import sys
import time
from pathlib import Path

from recorder import CONSUMED, RECORDING

USERS = ("redis", "postgres", "cistern-backup")
MARKERS = "/opt/markers"
STATE = "/root/planted.json"
ASIDE = ".set-aside"
SECRET = "marker-for-root-only"
# Each replay replaces this number in the arguments, so that the module writes its files again.
CHANGING_VALUE = 7654321
# A module may wait for a server that a link has broken.
REPLAY_TIMEOUT_SECONDS = 60
RUN_MODULE = """
import json, runpy, sys
sys.path.insert(0, sys.argv.pop())
from ansible.module_utils import basic
module, basic._ANSIBLE_PROFILE, arguments = json.load(sys.stdin)
basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode()
runpy.run_module(module, run_name="__main__", alter_sys=True)
"""


@contextlib.contextmanager
def acting_as(account):
    os.initgroups(account.pw_name, account.pw_gid)
    os.setresgid(account.pw_gid, account.pw_gid, 0)
    os.setresuid(account.pw_uid, account.pw_uid, 0)
    try:
        yield
    finally:
        os.setresuid(0, 0, 0)
        os.setresgid(0, 0, 0)


def find_attacker(path):
    """Return the account of a service user who can create or replace the path, or None."""
    parent = os.path.dirname(path)
    for account in (each for each in pwd.getpwall() if each.pw_name in USERS and os.path.isdir(parent)):
        is_protected = os.stat(parent).st_mode & 0o1000 and os.path.lexists(path)
        is_protected = is_protected and os.lstat(path).st_uid != account.pw_uid
        with acting_as(account):
            if os.access(parent, os.W_OK | os.X_OK) and not is_protected:
                return account
    return None


def select(paths):
    """Return the paths that a service user can replace."""
    return [path for path in paths if find_attacker(path)]


def describe(path):
    """Any change updates ctime. Reading updates atime, because it is older than mtime."""
    found = os.lstat(path)
    return [found.st_ctime_ns, found.st_atime_ns]


def create_marker(path, original):
    """Create a marker file, or a directory with a marker for each file in `original`. Return their paths."""
    created = [path]
    if os.path.isdir(original):
        os.mkdir(path, 0o700)
        for name in os.listdir(original):
            if not os.path.isdir(f"{original}/{name}"):
                created += create_marker(f"{path}/{name}", "")
    else:
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="ascii") as file:
            file.write(f"{SECRET}\n")
    os.utime(path, (1, 2))
    return created


def plant(*paths):
    os.makedirs(MARKERS)
    links, markers = {}, {}
    for number, path in enumerate(select(paths)):
        account, links[path] = find_attacker(path), f"{MARKERS}/{number}"
        markers |= {each: [path, *describe(each)] for each in create_marker(links[path], path)}
        with acting_as(account):
            if os.path.lexists(path):
                os.rename(path, path + ASIDE)
            os.symlink(links[path], path)
    with open(STATE, "w", encoding="utf-8") as file:
        json.dump([links, markers], file)
    return links


def clean():
    """Remove the links. Return those whose markers were read, changed or deleted."""
    with open(STATE, encoding="utf-8") as file:
        links, markers = json.load(file)
    followed = {
        link for path, (link, *before) in markers.items() if not os.path.lexists(path) or describe(path) != before
    }
    for path in links:
        if os.path.islink(path):
            os.unlink(path)
        if os.path.lexists(path + ASIDE):
            if os.path.lexists(path):  # The link was replaced.
                (shutil.rmtree if os.path.isdir(path + ASIDE) else os.unlink)(path + ASIDE)
            else:
                os.rename(path + ASIDE, path)
    shutil.rmtree(MARKERS)
    return sorted(followed)


def list_parents(path):
    return set(map(str, Path(path).parents))


def read_paths(directory):
    """Return the paths that were recorded in or below a directory, with their parents."""
    lines = {line for trace in directory.rglob("paths") for line in trace.read_text().splitlines()}
    paths = {os.path.realpath(line) for line in lines if not line.startswith(("/proc/", "/tmp/"))}
    return paths.union(*map(list_parents, paths)) - {"/", "/tmp"}


def replay(call):
    """Run the module call that is saved in the file `call`."""
    began = time.monotonic()
    # PostgreSQL would report a round number in another unit.
    text = Path(call).read_text().replace(str(CHANGING_VALUE), str(random.randrange(1_000_001, CHANGING_VALUE, 2)))
    command = ["timeout", "--signal=KILL", str(REPLAY_TIMEOUT_SECONDS), sys.executable, "-c", RUN_MODULE]
    payload = Path(call).with_name("payload.zip")
    done = subprocess.run([*command, payload], input=text, capture_output=True, text=True, cwd="/", check=False)
    return {
        "code": done.returncode,
        "output": done.stdout + done.stderr,
        "has_crashed": "Traceback" in done.stderr,
        "seconds": round(time.monotonic() - began, 1),
    }


def replay_with_links(call, paths):
    links = set(plant(*paths))
    RECORDING.mkdir()
    attempt = replay(call)
    followed = clean()
    reached = links & read_paths(RECORDING)
    shutil.rmtree(RECORDING)
    return attempt | {"followed": followed, "reached": sorted(reached), "not_reached": sorted(links - reached)}


def restore_consumed_files(recording):
    if (recording / CONSUMED).exists():
        subprocess.run(["tar", "--skip-old-files", "-xf", recording / CONSUMED, "-C", "/"], check=True)


def attack(call, repair):
    """Replay a call until each of its paths has been a link. Return the module's name and the attempts.

    The shell command `repair` follows each attempt.
    """
    directory, recording = Path(call).parents[:2]
    module, _profile, arguments = json.loads(Path(call).read_text())
    paths = read_paths(directory)
    if module.startswith("ansible."):  # Ansible's own modules do not use the file layer.
        paths = {path for path in read_paths(recording) if path in str(arguments)}
    restore_consumed_files(recording)
    pending, attempts = set(select(paths)), []
    while pending:
        # A link in place of a directory hides the paths below it, which get their turn later.
        links = {path for path in pending if not pending & list_parents(path)}
        attempt = replay_with_links(call, links)
        attempts.append(attempt)
        # A refusal or failure at one link hides the later ones too.
        refused = {path for path in links if f"{path!r} is a symbolic link" in attempt["output"]}
        pending -= refused or set(attempt["reached"]) or links
        subprocess.run(repair, shell=True, capture_output=True, check=False)
        restore_consumed_files(recording)
    return module.rpartition(".")[2], attempts


if __name__ == "__main__":
    commands = {"plant": plant, "clean": clean, "replay": replay, "attack": attack}
    print(json.dumps(commands[sys.argv[1]](*sys.argv[2:])))
