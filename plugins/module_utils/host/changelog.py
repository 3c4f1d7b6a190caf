"""Read fixed CVEs from Debian package changelogs. The version number does not reveal backported fixes."""

import glob
import gzip
import re
import subprocess
import tempfile

PATH = "/usr/share/doc/{}/changelog.Debian.gz"
# Older CVEs are not tracked.
CVE_ID = re.compile(r"CVE-20(?:2[4-9]|[3-9]\d)-\d+")
# Download timeout in seconds.
TIMEOUT = 10


def read_fixed_cves(names, root=""):
    """Return the sorted CVE IDs in a package's changelog, or None if there is no changelog.

    `names` lists alternative package names. The first package that has a changelog is used.
    """
    for name in names:
        try:
            with gzip.open(root + PATH.format(name), "rt", encoding="utf-8", errors="replace") as file:
                return sorted(set(CVE_ID.findall(file.read())))
        except OSError:
            continue
    return None


def read_cves_fixed_by_apt_candidate(name):
    """Download the apt candidate of a package temporarily and return its CVE IDs, or None on failure."""
    with tempfile.TemporaryDirectory() as directory:
        options = [f"Acquire::http::Timeout={TIMEOUT}", f"Acquire::https::Timeout={TIMEOUT}", "Acquire::Retries=0"]
        command = ["apt-get", "download", *[word for option in options for word in ("-o", option)], name]
        subprocess.run(command, cwd=directory, capture_output=True, check=False)
        return next((read_deb_fixed_cves(path, name) for path in glob.glob(f"{directory}/*.deb")), None)


def read_deb_fixed_cves(path, name):
    """Return the CVE IDs in the changelog of a .deb file, or None if it has no changelog."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run(["dpkg-deb", "--extract", path, directory], capture_output=True, check=False)
        return read_fixed_cves([name], root=directory)
