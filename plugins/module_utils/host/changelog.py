"""Read fixed CVEs from Debian package changelogs. The version number does not reveal backported fixes."""

import glob
import gzip
import re
import subprocess
import tempfile

PATH = "/usr/share/doc/{}/changelog.Debian.gz"
# Older CVEs are not tracked.
HOLE = re.compile(r"CVE-20(?:2[4-9]|[3-9]\d)-\d+")
# Download timeout in seconds.
PATIENCE = 10


def closed(names, root=""):
    """Return the sorted CVE IDs in the changelog of the first package that has one, or None if none has."""
    for name in names:
        try:
            with gzip.open(root + PATH.format(name), "rt", encoding="utf-8", errors="replace") as file:
                return sorted(set(HOLE.findall(file.read())))
        except OSError:
            continue
    return None


def closed_by_offered(name):
    """Download the apt candidate of a package temporarily and return its CVE IDs, or None on failure."""
    with tempfile.TemporaryDirectory() as folder:
        options = [f"Acquire::http::Timeout={PATIENCE}", f"Acquire::https::Timeout={PATIENCE}", "Acquire::Retries=0"]
        command = ["apt-get", "download", *[word for option in options for word in ("-o", option)], name]
        subprocess.run(command, cwd=folder, capture_output=True, check=False)
        return next((closed_by(path, name) for path in glob.glob(f"{folder}/*.deb")), None)


def closed_by(path, name):
    """Return the CVE IDs in the changelog of a .deb file, or None if it has no changelog."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["dpkg-deb", "--extract", path, folder], capture_output=True, check=False)
        return closed([name], root=folder)
