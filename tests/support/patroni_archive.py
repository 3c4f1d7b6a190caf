"""Add Debian 13's Patroni to the APT repository that citus_archive.py has created.

Usage: tests/support/patroni_archive.py INVENTORY

Cistern refuses Debian 12's Patroni 3.0.2. Hosts with other releases get Patroni from PGDG, so this script skips them.
"""

import sys

import apt_archive
import citus_archive

# Both packages are pure Python, and Debian 12 has their other dependencies. APT verifies Debian's signature. The
# temporary configuration keeps Debian 13 out of the host's own sources.
DOWNLOAD_SCRIPT = f"""
set -eu
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Release: bookworm')
work=$(mktemp -d)
cd $work
mkdir -p lists/partial
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > sources.list
options="-q -o Dir::Etc::SourceList=$work/sources.list -o Dir::Etc::SourceParts=/dev/null"
options="$options -o Dir::State::Lists=$work/lists -o Dir::Cache=$work -o APT::Sandbox::User=root"
apt-get $options update --error-on=any
apt-get $options download patroni python3-ydiff
mv ./*.deb {apt_archive.POOL}
cd /
rm -r $work
"""


def main(inventory):
    [host] = apt_archive.read_hosts(inventory, "archive")
    if host.run(". /etc/os-release; echo $VERSION_CODENAME") == "bookworm":
        host.run(DOWNLOAD_SCRIPT)
        apt_archive.publish_index(host, citus_archive.SUITE)


if __name__ == "__main__":
    main(*sys.argv[1:])
