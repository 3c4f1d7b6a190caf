"""Make the disk writes of a local server fail. Unlike a read-only directory, this also works for root."""

import contextlib
import functools
import resource

from waiting import wait_for

# Room for the log and redis.conf, but not for 10,000 keys.
MAX_FILE_BYTES = 128 << 10


@contextlib.contextmanager
def full_disks(*servers, max_file_bytes=MAX_FILE_BYTES):
    """Within the block, the servers cannot write beyond this size in any file, even after a restart.

    Existing files stay readable, so a server restarts from its last snapshot. The error is EFBIG instead of ENOSPC,
    and other processes still see free space.
    """
    original = resource.getrlimit(resource.RLIMIT_FSIZE)
    limit = (max_file_bytes, original[1])

    def limit_running_servers(value):
        for server in servers:
            if pid := server.service.pid:
                resource.prlimit(pid, resource.RLIMIT_FSIZE, value)

    for server in servers:
        server.service.popen_options["preexec_fn"] = functools.partial(resource.setrlimit, resource.RLIMIT_FSIZE, limit)
    limit_running_servers(limit)
    try:
        yield
    finally:
        for server in servers:
            del server.service.popen_options["preexec_fn"]
        limit_running_servers(original)


def fail_snapshot(server):
    """Run BGSAVE within full_disks(), and wait until it has failed."""

    def has_failed():
        info = server.call("INFO", "persistence")
        if info["rdb_last_bgsave_status"] == "ok" and not info["rdb_bgsave_in_progress"]:
            server.call("BGSAVE")
        return info["rdb_last_bgsave_status"] == "err"

    wait_for(has_failed, 60)
