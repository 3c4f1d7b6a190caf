"""Check the free space on the file system to which a Citus node's backup is restored."""

import os

from ...host import fs


def read_free_space_and_mount_status(data_dir):
    """Return the disk space available for a restore, and whether the data directory is a mount point.

    The result is {data_dir, is_mount, free}. `free` is in bytes and includes the copy left by an interrupted restore.
    """
    data_dir = data_dir.rstrip("/")
    free = fs.read_free_bytes(os.path.dirname(data_dir)) + fs.measure_tree(f"{data_dir}.restore")
    return {"data_dir": data_dir, "is_mount": os.path.ismount(data_dir), "free": free}
