"""Serve Debian 13's Redis 8.0 to Debian 12 lab hosts from a signed APT repository.

Debian 12 has no Redis 8. The programs need Debian 13's C and C++ libraries, so redis-tools gets private copies of them.
They are below /usr/lib, where the systemd units allow execution (ExecPaths).
"""

import apt_archive
import instances

VERSION = "8.0"
KEY = "redis8-archive.asc"
# APT verifies Debian's signature. The temporary configuration keeps Debian 13 out of the host's own sources.
BUILD_SCRIPT = f"""
set -eu
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Release: bookworm')
work=$(mktemp -d)
cd $work
apt-get download -q -o APT::Sandbox::User=root patchelf
mkdir -p lists/partial
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > sources.list
options="-q -o Dir::Etc::SourceList=$work/sources.list -o Dir::Etc::SourceParts=/dev/null"
options="$options -o Dir::State::Lists=$work/lists -o Dir::Cache=$work -o APT::Sandbox::User=root"
apt-get $options update --error-on=any
apt-get $options download redis-server redis-sentinel redis-tools libc6 libstdc++6
for package in patchelf libc6 libstdc++6; do dpkg-deb --extract ${{package}}_*.deb unpacked; done
dpkg-deb --raw-extract redis-tools_*.deb tools
private=/usr/lib/redis-debian13
mkdir -p tools$private
cp -P unpacked/usr/lib/x86_64-linux-gnu/*.so.* tools$private
for program in tools/usr/bin/*; do
    unpacked/usr/bin/patchelf --set-interpreter $private/ld-linux-x86-64.so.2 $program
    unpacked/usr/bin/patchelf --force-rpath --set-rpath $private $program
done
sed -i '/^Depends:/ {{ s/\\(libc6\\|libstdc++6\\) ([^)]*)/\\1/g; s/libssl3t64/libssl3/; }}' tools/DEBIAN/control
rm tools/DEBIAN/md5sums
dpkg-deb --root-owner-group -Znone --build tools {apt_archive.POOL}/redis-tools_8.deb
for package in redis-server redis-sentinel; do mv ${{package}}_*.deb {apt_archive.POOL}/${{package}}_8.deb; done
cd /
rm -r $work
"""


def publish(host):
    """Build and serve the repository on a lab host, and return the variables that select its Redis version."""
    apt_archive.prepare_repository(host)
    host.run(BUILD_SCRIPT)
    apt_archive.publish_index(host, "stable")
    apt_archive.serve_repository(host, bind="0.0.0.0")
    apt_archive.fetch_key(host, KEY)
    return {
        "redis_version": VERSION,
        "redis_package_source": "repository",
        "redis_apt_repository": {
            "uri": f"http://{host.address}:8099/archive",
            "suite": "stable",
            "components": ["main"],
            "key": str(instances.ROOT / "lab/.state" / KEY),
        },
    }
