"""Build the Redis module in tally_module.c, and install it on a LocalHost."""

import functools
import subprocess
import tempfile
from pathlib import Path

# Where the redis-server package of packages.redis.io has its modules.
PACKAGED = "/usr/lib/redis/modules/tally.so"


@functools.cache
def build():
    """Return the content of the shared library."""
    with tempfile.TemporaryDirectory() as directory:
        library, options = Path(directory, "tally.so"), ["-shared", "-fPIC", "-nostdlib", "-fno-stack-protector"]
        subprocess.run(["gcc", *options, "-o", library, Path(__file__).with_suffix(".c")], check=True)
        return library.read_bytes()


def install(host, path=PACKAGED, package="redis-server"):
    """Install the module on a LocalHost as the only file of a package, and return its location."""
    host.make_directory(Path(path).parent)
    host.path(path).write_bytes(build())
    host.path(path).chmod(0o755)
    (host.make_directory("/var/lib/dpkg/info") / f"{package}.list").write_text(f"{path}\n")
    host.path("/var/lib/dpkg/status").write_text(
        f"Package: {package}\nStatus: install ok installed\nVersion: 1\nArchitecture: all\nMaintainer: -\n"
        "Description: -\n"
    )
    return host.path(path)
