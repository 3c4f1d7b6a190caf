"""Replace files atomically. Readers see the old or the new content, and a failure leaves the old file intact.

This module is also installed on hosts, so it must not import from the collection.
"""

import contextlib
import os
import tempfile


def write_atomically(path, text, mode=0o644, errors="strict", **more):
    """Atomically replace a file with UTF-8 text. Extra keyword arguments are passed to open_for_atomic_replace()."""
    with open_for_atomic_replace(path, mode, **more) as file:
        file.write(text.encode("utf-8", errors))


@contextlib.contextmanager
def open_for_atomic_replace(path, mode, owner=None, modified=None, durable=False):
    """Yield a binary file that replaces `path` when the block exits without an error.

    `owner` is (uid, gid) and `modified` is the mtime to set. `durable` calls fsync before the rename. The temporary
    file is private and hidden, and has a random suffix so that globs such as *.prom do not match it.
    """
    directory, name = os.path.split(path)
    handle, temporary = tempfile.mkstemp(dir=directory or ".", prefix=f".{name}.")
    try:
        with os.fdopen(handle, "wb") as file:
            yield file
            if durable:
                file.flush()
                os.fsync(file.fileno())
        if owner:
            os.chown(temporary, *owner)
        os.chmod(temporary, mode)
        if modified:
            os.utime(temporary, (modified, modified))
        os.replace(temporary, path)
    except BaseException:
        with contextlib.suppress(OSError):
            os.unlink(temporary)
        raise
