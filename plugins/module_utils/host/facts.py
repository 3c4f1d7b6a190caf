"""Gather a machine's release, memory and packages. Replaces Ansible's fact gathering."""

import os
import re
import subprocess

from . import files, fs, kernel, libraries, packages
from .claims import observe as host_claims

FIREWALL = "/etc/systemd/system/cistern-firewall.service"
# Every monitored machine has the node exporter.
EXPORTERS = "/etc/systemd/system/prometheus-node-exporter.service.d/cistern.conf"
# Files that indicate which of Cistern's services are installed.
PROGRAMS = (
    FIREWALL,
    EXPORTERS,
    "/etc/systemd/system/cistern-pgbouncer-*",
    *("/etc/systemd/system/cistern-cache-*", "/etc/cistern/cache-*", "/var/lib/cistern/cache-warm-data/*/*.jsonl"),
    *(
        "/etc/systemd/system/cistern-redis-backup-*",
        "/etc/cistern/redis-backup-*",
        "/etc/systemd/system/cistern-citus-backup-*",
    ),
)


def gather_host_facts(names, paths, claims=None):
    """Gather this host's OS release and hardware, and the state of the given packages (`names`) and files (`paths`).

    * distribution, release, memory_mb, cores, container: the OS and hardware.
    * packages: {name: {version, hold}} of the installed packages.
    * files: {path: {owner, group, mode, sha256}} of the existing files.
    * programs: the paths of files that Cistern has installed for its services, such as backup units.
    * offered: the version that apt would install for the first missing package.
    * versions_unknown_reason: why check mode cannot determine the versions of missing packages, or "".
    * host: what currently uses the ports, directories and units that `claims` lists as required.
    """
    release = _read_os_release()
    installed = packages.query_installed_packages(names)
    missing = [name for name in names if name not in installed]
    return {
        "distribution": release.get("ID", "").capitalize(),
        "release": release.get("VERSION_CODENAME", ""),
        "memory_mb": read_memory_mb(),
        "cores": len(os.sched_getaffinity(0)),
        "container": kernel.is_container(),
        "packages": installed,
        "files": {
            path: files.compute_fingerprint(found) for path, found in files.read_file_states(paths).items() if found
        },
        "programs": [path for pattern in PROGRAMS for path in fs.glob(pattern)],
        **_query_apt_candidates(missing),
        "host": host_claims.inspect_required_host_resources(claims),
    }


def _read_os_release():
    with fs.open("/etc/os-release", encoding="utf-8") as file:
        return {key: text.strip('"') for key, _sep, text in (line.strip().partition("=") for line in file)}


def read_memory_mb():
    with fs.open("/proc/meminfo", encoding="utf-8") as file:
        total = int(re.findall(r"MemTotal:\s+(\d+)", file.read())[0]) // 1024
    for path in ("/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"):
        if fs.exists(path):
            with fs.open(path, encoding="utf-8") as file:
                limit = file.read().strip()
            return min(total, int(limit) >> 20) if limit.isdigit() else total
    return total


def find_missing_packages(names):
    """Return the packages that are not installed."""
    installed = packages.query_installed_packages(names) if names else {}
    return [name for name in names if name not in installed]


def explain_unknown_package_versions(names):
    """Return the reason why check mode cannot determine the versions of these packages, or "".

    A new machine may have no package lists, and Ansible's apt module cannot run in check mode without python3-apt.
    """
    return _query_apt_candidates(names)["versions_unknown_reason"]


def query_package_updates(names: list[str]) -> dict[str, dict]:
    """Return the installed packages whose apt candidate is newer, according to the current package lists.

    The result is {name: {version, hold, offered, security}}. `offered` is the candidate, which follows pins but ignores
    holds. `security` is true if the update includes a version from a suite named *-security.
    """
    policies = dict(re.findall(r"^(\S+):\n((?: .*\n)+)", _run_apt_policy(names), re.MULTILINE))
    updates = {}
    for name, installed in packages.query_installed_packages(names).items():
        summary, _sep, table = policies.get(name, "").partition("Version table:")
        offered = "".join(re.findall(r"Candidate: (\S+)", summary))
        # apt lists the versions newest first, each followed by its sources, and marks the installed one with ***.
        _excluded, is_newer, sources = table.partition("\n *** ")[0].partition(f"\n     {offered} ")
        if offered and is_newer:
            is_security = bool(re.search(r"^ +-?\d+ \S+ \S+-security/", sources, re.MULTILINE))
            updates[name] = {**installed, "offered": offered, "security": is_security}
    return updates


def _query_apt_candidates(names):
    """Query apt for the candidate versions of packages that are not installed.

    Return {offered, versions_unknown_reason}, as described in gather_host_facts().
    """
    if not names:
        return {"offered": "", "versions_unknown_reason": ""}
    found = dict(re.findall(r"^(\S+):\n.*\n +Candidate: (\d\S*)", _run_apt_policy(names), re.MULTILINE))
    unlisted = [name for name in names if name not in found]
    reason = ""
    if unlisted:
        reason = f"the package lists do not contain {', '.join(unlisted)}; a normal run updates them"
    elif not fs.exists(f"{libraries.PACKAGED}/apt"):
        reason = "python3-apt is missing; a normal run installs it"
    return {"offered": found.get(names[0], ""), "versions_unknown_reason": reason}


def _run_apt_policy(names):
    command = ["apt-cache", "policy", *names]
    environment = {**os.environ, "LC_ALL": "C"}
    return subprocess.run(command, capture_output=True, text=True, check=False, env=environment).stdout
