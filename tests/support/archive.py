"""A signed APT repository on a lab host, with the distribution's Redis under version numbers of our own.

tests/support/archive.py INVENTORY VERSION [HOLE]     builds it, publishes VERSION, fetches the key

The key goes to lab/.state/archive.asc. A HOLE, such as CVE-2026-81934, is one that the package does not name as closed.
"""

import sys

import apt_archive
import instances

REPACK = """
set -eu
work=$(mktemp -d)
cd "$work"
for package in redis-server redis-tools; do
    # that of the distribution, before this repository has another one
    [ -e /srv/$package.deb ] || {
        ls /var/cache/apt/archives/${package}_*.deb > /dev/null 2>&1 || apt-get download -q $package
        cp "$(ls /var/cache/apt/archives/${package}_*.deb ./${package}_*.deb 2> /dev/null | head -1)" /srv/$package.deb
    }
    dpkg-deb --raw-extract /srv/$package.deb $package
    version=5:VERSION-1archive
    sed -i "s/^Version: .*/Version: $version/; s/\\(redis-tools (= \\)[^)]*/\\1$version/" $package/DEBIAN/control
    log=$package/usr/share/doc/$package/changelog.Debian.gz
    [ -z "HOLE" ] || { zcat $log | sed 's/HOLE/a hole/' > changelog; gzip -nc changelog > $log; }
    # the program differs as well, as another build's would: a few bytes after its end
    [ $package != redis-tools ] || echo VERSION >> $package/usr/bin/redis-check-rdb
    dpkg-deb --root-owner-group -Znone --build $package /srv/archive/pool/${package}_VERSION-1archive.deb > /dev/null
done
rm -r "$work"
"""


def publish(instance, version, hole=""):
    """Put a version into the repository of a host; its changelog does not name the hole."""
    instance.run(REPACK.replace("VERSION", version).replace("HOLE", hole))
    apt_archive.publish(instance, "stable")


def main(inventory, version, hole=""):
    machines = {instance.address: instance for instance in instances.read(inventory).values()}
    for instance in machines.values():
        apt_archive.prepare(instance)
        apt_archive.serve(instance)
        publish(instance, version, hole)
        apt_archive.fetch_key(instance, "archive.asc")


if __name__ == "__main__":
    main(*sys.argv[1:])
