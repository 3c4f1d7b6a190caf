"""Run on a host: print the path of each temporary file that contains a pattern, until the process is killed.

watch_temporary_files.py PATTERN
"""

import contextlib
import glob
import os
import re
import sys
import time

DIRECTORIES = ("/tmp", "/var/tmp", "/root/.ansible", "/home/*/.ansible", "/var/lib/postgresql/.ansible")
POLL_SECONDS = 0.02


def list_files() -> list[str]:
    roots = [root for pattern in DIRECTORIES for root in glob.glob(pattern)]
    return [os.path.join(directory, name) for root in roots for directory, _, names in os.walk(root) for name in names]


def watch(pattern: re.Pattern[bytes]) -> None:
    searched = set()
    while True:
        for path in filter(os.path.isfile, list_files()):
            with contextlib.suppress(OSError), open(path, "rb") as file:
                version = (path, os.fstat(file.fileno()).st_size)
                if version not in searched and pattern.search(file.read()):
                    print(path, flush=True)
                searched.add(version)
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    watch(re.compile(sys.argv[1].encode()))
