"""Serve Citus packages to lab hosts from a signed APT repository on the host in the inventory group `archive`.

tests/support/citus_packages.py selects the packages: real Citus by default, otherwise the stand-in.
"""

import argparse
import functools
import platform
import shutil
import subprocess
import sys
from pathlib import Path

import apt_archive
import citus_packages

SUITE = "bookworm"  # only a label; the inventories use it for every distribution
BUILD_SCRIPT = """
set -eu
cd "$(mktemp -d)"
tar -x
mkdir output
{{
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends gcc libc6-dev
    python3 build.py extension output {postgresql}
}} >&2
tar -C output -c .
"""


def _create_tar(directory, *names):
    return subprocess.check_output(["tar", "--create", "--dereference", "--directory", directory, *names])


def _build_stand_in(host, target, directory):
    """Build on this machine if it has the host's release and a compiler, which saves installing one on the host."""
    is_same_release = platform.freedesktop_os_release().get("VERSION_CODENAME") == target.suite
    if is_same_release and shutil.which("gcc") and Path("/usr/include/stdio.h").exists():
        citus_packages.build_stand_in_locally(target, directory)
        return
    sources = _create_tar(citus_packages.STAND_IN, "build.py", "extension")
    built = apt_archive.run_with_input(host, BUILD_SCRIPT.format(postgresql=target.postgresql), sources)
    subprocess.run(["tar", "--extract", "--directory", directory], input=built, check=True)


def read_target(host) -> citus_packages.Target:
    distribution, suite = host.run(". /etc/os-release; echo $ID $VERSION_CODENAME").split()
    postgresql = citus_packages.POSTGRESQL_BY_SUITE.get(suite, citus_packages.HOST_POSTGRESQL)
    return citus_packages.Target(distribution, suite, postgresql)


def fetch_packages(host):
    """Return {version: path} of the releases available for a host's distribution, oldest first."""
    target = read_target(host)
    source = citus_packages.get_source(target)
    return citus_packages.fetch_releases(source, target, functools.partial(_build_stand_in, host))


def publish_release(host, version):
    """Add a release to the host's repository and sign the index."""
    publish_package(host, fetch_packages(host)[version])


def publish_package(host, path):
    apt_archive.run_with_input(host, f"tar -C {apt_archive.POOL} -x", _create_tar(path.parent, path.name))
    apt_archive.publish_index(host, SUITE)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("inventory")
    parser.add_argument("--release", choices=["latest", "previous"], default="latest")
    args = parser.parse_args()
    [host] = apt_archive.read_hosts(args.inventory, "archive")
    print(citus_packages.format_notice([read_target(host)]), flush=True)
    versions = list(fetch_packages(host))
    # The tests that set citus_version read it from this file.
    series = versions[-1].rpartition(".")[0]
    (citus_packages.ROOT / f"lab/.state/citus-series-{host.vars['lab_network']}").write_text(series, encoding="utf-8")
    apt_archive.prepare_repository(host)
    publish_release(host, versions[0 if args.release == "previous" else -1])
    apt_archive.fetch_key(host, f"citus-archive-{host.vars['lab_network']}.asc")
    apt_archive.serve_repository(host, "0.0.0.0")


if __name__ == "__main__":
    try:
        main()
    except citus_packages.SourceError as error:
        sys.exit(str(error))
