"""Read a unit's `systemd-analyze security` exposure score (0 to 10): as provisioned, packaged and documented."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The lowest score that a network service can reach. A packaged unit with this score needs no further hardening.
MINIMUM_SCORE = 1.1
# Offline analysis requires systemd 250. The copy has another name so that drop-ins do not apply.
OFFLINE_SCRIPT = """
directory=$(mktemp -d)
# Offline analysis ignores that PrivateTmp= implies PrivateMounts=; see systemd.exec(5).
sed 's/^PrivateTmp=.*/&\\nPrivateMounts=yes/' $(systemctl show --property FragmentPath --value UNIT) > $directory/NAME
systemd-analyze security --no-pager --offline=true $directory/NAME | tail -1
rm -r $directory
"""
LOADED_COPY_SCRIPT = """
cp $(systemctl show --property FragmentPath --value UNIT) /run/systemd/system/packaged.service
systemctl daemon-reload
systemd-analyze security --no-pager packaged.service | tail -1
rm /run/systemd/system/packaged.service
systemctl daemon-reload
"""


def measure_exposure(run, unit):
    """Return the exposure score of a unit including its drop-ins."""
    return _parse_score(run(f"systemd-analyze security --no-pager {unit} | tail -1"))


def is_lower_than_packaged(run, unit):
    """Return whether a unit scores lower than its packaged version, or both already have the minimum score."""
    before, after = measure_packaged(run, unit), measure_exposure(run, unit)
    return after < before or after == before <= MINIMUM_SCORE


def measure_packaged(run, unit):
    """Return the score of the packaged unit. Before systemd 250, return the documented score for Redis 6.0."""
    if "--offline" not in run("systemd-analyze --help"):
        return read_documented_scores()["Debian 11"][0]  # Ubuntu 22.04 has the same Redis release.
    name = "packaged@x.service" if "@" in unit else "packaged.service"
    return _parse_score(run(OFFLINE_SCRIPT.replace("UNIT", unit).replace("NAME", name)))


def measure_packaged_copy(run, unit):
    """Return the score of the packaged unit on any systemd version, by loading a copy under another name."""
    return _parse_score(run(LOADED_COPY_SCRIPT.replace("UNIT", unit)))


def read_release(run):
    """Return the distribution's name and version in the format of docs/concepts/security.md."""
    return run(". /etc/os-release; echo $NAME $VERSION_ID").replace(" GNU/Linux", "").strip()


def read_documented_scores():
    """Return {release: (as packaged, as provisioned)}."""
    text = (ROOT / "docs/concepts/security.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| (\w+ \d[\d.]*) \| [\d.]+ \| ([\d.]+) \| ([\d.]+) \|$", text, re.MULTILINE)
    return {release: (float(before), float(after)) for release, before, after in rows}


def _parse_score(line):
    return float(re.search(r"exposure level for \S+: ([\d.]+)", line).group(1))
