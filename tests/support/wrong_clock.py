"""Give one local server a wrong clock. libfaketime cannot: it deadlocks with the jemalloc of Debian's Redis."""

import subprocess

from waiting import wait_for

SOURCE = """
#include <sys/time.h>
#include <time.h>

int gettimeofday(struct timeval *result, void *zone) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    result->tv_sec = now.tv_sec + (SHIFT);
    result->tv_usec = now.tv_nsec / 1000;
    return 0;
}

time_t time(time_t *result) {
    struct timeval now;
    gettimeofday(&now, 0);
    return result ? (*result = now.tv_sec) : now.tv_sec;
}
"""


def shift_clock(server, seconds):
    """From its next start on, the server's clock is `seconds` ahead."""
    library = server.host.path(f"/clock{seconds}.so")
    command = ["gcc", "-shared", "-fPIC", f"-DSHIFT={seconds}", "-o", library, "-x", "c", "-"]
    subprocess.run(command, input=SOURCE, text=True, check=True)
    server.service.env["LD_PRELOAD"] = str(library)


def restart_with_shifted_clock(replica, primary, seconds):
    shift_clock(replica, seconds)
    replica.service.restart()
    wait_for(lambda: replica.is_replica_of(primary), 60)
