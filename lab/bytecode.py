"""Cache the bytecode of Ansible modules on a test host.

Ansible sends modules as source in a zip archive, and compiling them takes a third of each task's CPU time on the host.
The cache is active only on hosts with `lab_keeps_bytecode`, where the cache directory exists. Benchmarks do not use it,
because real hosts pay this cost.
"""

import dataclasses
import functools
import gc
import hashlib
import marshal
import os
import zipimport

CACHE_DIRECTORY = "/var/cache/lab-bytecode"


def add_disk_cache(compile_source):
    """Wrap compile_source with an on-disk cache, which is updated only if the user can write to it."""

    # zipimport compiles each module twice: once to find its file name, and once to run it.
    @functools.cache
    def load_or_compile(path, source):
        name = f"{CACHE_DIRECTORY}/{hashlib.sha1(source).hexdigest()}"
        try:
            with open(name, "rb") as file:
                return marshal.load(file)
        except OSError:
            code = compile_source(path, source)
        if os.access(CACHE_DIRECTORY, os.W_OK):
            with open(f"{name}.{os.getpid()}", "wb") as file:
                marshal.dump(code, file)
            os.rename(file.name, name)
        return code

    return load_or_compile


zipimport._compile_source = add_disk_cache(zipimport._compile_source)
# dataclasses compiles the methods of each class during the import, which takes a fifth of the remaining time.
dataclasses.exec = lambda source, *scopes: exec(zipimport._compile_source("<string>", source.encode()), *scopes)
# Imports create many objects and little garbage.
gc.set_threshold(100_000)
