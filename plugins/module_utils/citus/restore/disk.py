"""Check the free space on the file system to which a Citus node's backup is restored."""

import contextlib
import os
import shutil


def read_free_space_and_mount_status(data_dir):
    """Return the disk space available for a restore, and whether the data directory is a mount point.

    The result is {data_dir, is_mount, free}. `free` is in bytes and includes the copy left by an interrupted restore.
    """
    data_dir = data_dir.rstrip("/")
    parent = os.path.dirname(data_dir)
    while not os.path.isdir(parent):
        parent = os.path.dirname(parent)
    free = shutil.disk_usage(parent).free
    for directory, _subdirectories, names in os.walk(f"{data_dir}.restore"):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # Its job may still be running.
                free += os.lstat(os.path.join(directory, name)).st_size
    return {"data_dir": data_dir, "is_mount": os.path.ismount(data_dir), "free": free}
