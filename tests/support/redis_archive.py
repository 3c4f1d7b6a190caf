"""Build a signed APT repository on a lab host from the distribution's Redis packages, with custom version numbers.

Usage: tests/support/redis_archive.py INVENTORY VERSION

The public key is saved as lab/.state/archive.asc.
"""

import sys

import apt_archive
import instances

REPACK_SCRIPT = """
set -eu
work=$(mktemp -d)
cd "$work"
for package in redis-server redis-tools; do
    # Save the original package before this repository offers a replacement.
    [ -e /srv/$package.deb ] || {
        ls /var/cache/apt/archives/${package}_*.deb > /dev/null 2>&1 || apt-get download -q $package
        cp "$(ls /var/cache/apt/archives/${package}_*.deb ./${package}_*.deb 2> /dev/null | head -1)" /srv/$package.deb
    }
    dpkg-deb --raw-extract /srv/$package.deb $package
    version=5:VERSION-1archive
    sed -i "s/^Version: .*/Version: $version/; s/\\(redis-tools (= \\)[^)]*/\\1$version/" $package/DEBIAN/control
    # Append a few bytes so that the executable differs, as it would in another build.
    [ $package != redis-tools ] || echo VERSION >> $package/usr/bin/redis-check-rdb
    dpkg-deb --root-owner-group -Znone --build $package /srv/archive/pool/${package}_VERSION-1archive.deb > /dev/null
done
rm -r "$work"
"""


def publish_version(instance, version):
    """Add a version to the host's repository."""
    instance.run(REPACK_SCRIPT.replace("VERSION", version))
    apt_archive.publish_index(instance, "stable")


def main(inventory, version):
    machines = {instance.address: instance for instance in instances.read_instances(inventory).values()}
    for instance in machines.values():
        apt_archive.prepare_repository(instance)
        apt_archive.serve_repository(instance)
        publish_version(instance, version)
        apt_archive.fetch_key(instance, "archive.asc")


if __name__ == "__main__":
    main(*sys.argv[1:])
