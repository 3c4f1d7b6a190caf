"""Add the previous Debian release's PostgreSQL, and Citus for it, to the repository that citus_archive.py has created.

Usage: tests/support/postgresql_archive.py INVENTORY

A Debian release has one major version of PostgreSQL, and an upgrade needs two.
"""

import os
import sys

import apt_archive
import citus_archive
import citus_packages

# {release: (the previous release, the libraries of its PostgreSQL that the release lacks)}
PREVIOUS = {
    "trixie": ("bookworm", "libicu72 libldap-2.5-0 libllvm14"),
    "forky": ("trixie", "libicu76 libllvm19 libxml2"),
}
# APT verifies Debian's signature. The temporary configuration keeps the release out of the host's own sources.
DOWNLOAD_SCRIPT = """
set -eu
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | head -n 1)
work=$(mktemp -d)
cd $work
mkdir -p lists/partial
key=[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]
printf '%s\\n' "deb $key $mirror {suite} main" "deb $key ${{mirror%/}}-security {suite}-security main" > sources.list
options="-q -o Dir::Etc::SourceList=$work/sources.list -o Dir::Etc::SourceParts=/dev/null"
options="$options -o Dir::State::Lists=$work/lists -o Dir::Cache=$work -o APT::Sandbox::User=root"
apt-get $options update --error-on=any
apt-get $options download postgresql-{major} postgresql-client-{major} {libraries}
mv ./*.deb {pool}
cd /
rm -r $work
"""


def main(inventory: str) -> None:
    [host] = apt_archive.read_hosts(inventory, "archive")
    suite, libraries = PREVIOUS[citus_archive.read_target(host).suite]
    target = citus_packages.Target("debian", suite, citus_packages.POSTGRESQL_BY_SUITE.get(suite, "15"))
    host.run(DOWNLOAD_SCRIPT.format(suite=suite, major=target.postgresql, libraries=libraries, pool=apt_archive.POOL))
    # The cluster starts with the newest series that both versions have. It must keep it, although the new version may
    # have a newer one.
    old, new = map(citus_packages.list_series_in_directory, (target, citus_archive.read_target(host)))
    if shared := [series for series in old if series in new]:
        os.environ.setdefault("CITUS_TEST_VERSION", shared[-1])
    version, path = [*citus_packages.fetch_releases(citus_packages.get_source(target), target).items()][-1]
    citus_archive.publish_package(host, path)
    os.environ["CITUS_TEST_VERSION"] = version.rpartition(".")[0]
    citus_archive.publish_release(host, version)


if __name__ == "__main__":
    main(*sys.argv[1:])
