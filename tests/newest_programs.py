#!/usr/bin/env python3
"""Run the integration tests of pgBackRest, restic, PgBouncer and HAProxy with the versions in Debian unstable.

Those are nearly the packages of apt.postgresql.org. Cistern calls the programs by their absolute paths, so the tests
run in a mount namespace that has the new ones there. Further arguments go to pytest, instead of the default test paths.
"""

import os
import shlex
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
TESTS = (
    "tests/integration/backup",
    "tests/integration/proxy",
    "tests/integration/citus/test_citus_pgbouncer_service.py",
)


def main(arguments: list[str]) -> None:
    directory = debian_servers.unpack("programs-sid", "sid", PROGRAMS, PROGRAMS.values())
    mounts = [shlex.join(["mount", "--bind", str(directory / Path(path).name), path]) for path in PROGRAMS.values()]
    caller = ["setpriv", f"--reuid={os.getuid()}", f"--regid={os.getgid()}", "--init-groups"]
    versions = ["pgbackrest version", "restic version", "/usr/sbin/pgbouncer --version", "/usr/sbin/haproxy -v"]
    script = "; ".join([*mounts, *(f"{command} | head -n 1" for command in versions), 'exec "$@"'])
    names = [name for name in os.environ if name in ("HOME", "PATH") or name.startswith(("CITUS_TEST_", "PYTEST_"))]
    command = ["unshare", "--mount", "sh", "-ec", script, "sh", *caller, sys.executable, "-m", "pytest"]
    os.chdir(ROOT)
    os.execv("lab/root", ["lab/root", f"--preserve-env={','.join(names)}", *command, *(arguments or TESTS)])


if __name__ == "__main__":
    main(sys.argv[1:])
