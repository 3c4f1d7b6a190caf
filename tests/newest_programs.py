#!/usr/bin/env python3
"""Run the integration tests of pgBackRest, restic, PgBouncer, HAProxy, Patroni and etcd from Debian unstable.

Those are nearly the packages of apt.postgresql.org. Cistern calls some programs by their absolute paths, so the tests
run in a mount namespace that has the new ones there. Further arguments go to pytest, instead of the default test paths.
"""

import contextlib
import os
import shlex
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/support"))
import debian_servers  # noqa: E402 - requires the path above

# {package: its program}
PROGRAMS = {
    "pgbackrest": "/usr/bin/pgbackrest",
    "restic": "/usr/bin/restic",
    "pgbouncer": "/usr/sbin/pgbouncer",
    "haproxy": "/usr/sbin/haproxy",
}
# The tests start these themselves.
HA_PACKAGES = ("etcd-server", "etcd-client", "patroni", "python3-etcd")
HA_PROGRAMS = ("etcd", "etcdctl", "patroni", "patronictl", "python3")
TESTS = (
    "tests/integration/backup",
    "tests/integration/proxy",
    "tests/integration/citus/test_citus_pgbouncer_service.py",
    "tests/integration/incidents/test_citus_incidents.py",
    "tests/integration/citus/test_etcd.py",
    "tests/integration/tls/test_company_ca.py",
    "tests/integration/citus/test_citus_patroni_api.py",
    "tests/integration/citus/test_citus_failing_primary.py",
    "tests/integration/citus/test_citus_stream_changes.py",
)


def unpack_patroni_and_etcd() -> Path:
    directory = debian_servers.unpack("patroni-sid", "sid", HA_PACKAGES, [f"/usr/bin/{name}" for name in HA_PROGRAMS])
    # Python looks for its modules in ../lib.
    with contextlib.suppress(FileExistsError):
        (directory.parent / "lib").symlink_to("root/usr/lib")
    return directory


def main(arguments: list[str]) -> None:
    directory = debian_servers.unpack("programs-sid", "sid", PROGRAMS, PROGRAMS.values())
    mounts = [shlex.join(["mount", "--bind", str(directory / Path(path).name), path]) for path in PROGRAMS.values()]
    caller = ["setpriv", f"--reuid={os.getuid()}", f"--regid={os.getgid()}", "--init-groups"]
    versions = ["pgbackrest version", "restic version", "/usr/sbin/pgbouncer --version", "/usr/sbin/haproxy -v"]
    programs = unpack_patroni_and_etcd()
    os.environ["CITUS_TEST_PROGRAMS"] = str(programs)
    subprocess.run([programs / "python3", programs / "patroni", "--version"], check=True)
    versions.append(shlex.join([str(programs / "etcd"), "--version"]))
    script = "; ".join([*mounts, *(f"{command} | head -n 1" for command in versions), 'exec "$@"'])
    names = [name for name in os.environ if name in ("HOME", "PATH") or name.startswith(("CITUS_TEST_", "PYTEST_"))]
    command = ["unshare", "--mount", "sh", "-ec", script, "sh", *caller, sys.executable, "-m", "pytest"]
    os.chdir(ROOT)
    os.execv("lab/root", ["lab/root", f"--preserve-env={','.join(names)}", *command, *(arguments or TESTS)])


if __name__ == "__main__":
    main(sys.argv[1:])
