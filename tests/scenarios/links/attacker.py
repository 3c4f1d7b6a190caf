"""Run on a host as root: replace paths with links to root's marker files, using only a service user's permissions.

Usage: attacker.py COMMAND [PATH...]. The result is printed as JSON.
"""

import contextlib
import json
import os
import pwd
import shutil
import sys

USERS = ("redis", "postgres", "cistern-backup")
MARKERS = "/opt/markers"
STATE = "/root/planted.json"
ASIDE = ".set-aside"
SECRET = "marker-for-root-only"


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


def plant(paths):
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


def clean(_paths):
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


if __name__ == "__main__":
    print(json.dumps({"select": select, "plant": plant, "clean": clean}[sys.argv[1]](sys.argv[2:])))
