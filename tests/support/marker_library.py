"""Build a shared library that proves that a process has loaded it."""

import subprocess

# The constructor runs in dlopen(), before a server checks whether the library is one of its modules.
SOURCE = """
#include <fcntl.h>
__attribute__((constructor)) static void mark(void) { creat(MARKER, 0600); }
int RedisModule_OnLoad(void) { return 1; }
"""


def build(library, marker="", source=SOURCE):
    """Write a library to the path `library`. By default, it creates the file `marker` when it is loaded."""
    command = ["gcc", "-shared", "-fPIC", f'-DMARKER="{marker}"', "-o", library, "-x", "c", "-"]
    subprocess.run(command, input=source, text=True, check=True)
