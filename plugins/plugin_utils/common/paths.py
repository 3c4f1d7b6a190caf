"""Paths of a host, as its file system sees them. Pure."""

import posixpath
import re

# The programs of backups see none of these folders.
HIDDEN_FOLDERS = ("/home", "/root", "/run/user", "/tmp", "/var/tmp")


def normal(path, real=()):
    """Return a path as the file system sees it; `real` are {path: where its links lead} of the machine."""
    plain = posixpath.normpath("/" + path.lstrip("/")) if path.startswith("/") else path
    return dict(real).get(plain, plain)


def within(path, folder):
    """Whether a path is a folder, or lies in it; both as normal() returns them."""
    return f"{path}/".startswith(f"{folder}/")


def unfit_for_backups(path, data_dir):
    """Yield why backups of the data in one folder cannot lie in another one, as parts of a sentence."""
    hidden = next((each for each in HIDDEN_FOLDERS if within(normal(path), each)), None)
    if hidden:
        yield (
            f"[BACKUP_PATH_OUTSIDE_SANDBOX] its programs do not see {hidden}; write a folder elsewhere, "
            "such as /srv/backup"
        )
    elif within(normal(path), normal(data_dir)):
        yield f"[BACKUP_PATH_IN_DATA_DIR] {path} lies in {data_dir}, the folder of the data that it is to outlive"
    if re.search(r"[\s'\"%\\]", path):
        yield (
            "[BACKUP_PATH_INVALID_CHARACTER] has a blank, a quote, a backslash or a %, "
            "which a unit of systemd reads otherwise"
        )
