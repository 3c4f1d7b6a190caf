"""Unpack the programs of another Debian release below lab/.state, with that release's libraries."""

import contextlib
import fcntl
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

LAB = Path(__file__).resolve().parents[2] / "lab"
DIRECTORY = LAB / ".state/debian"

# An empty status file makes APT download every dependency. patchelf makes the programs load these libraries.
UNPACK_SCRIPT = """
set -eu
suite=$1 lab=$2 packages=$3 programs=$4
mkdir -p apt/lists/partial apt/archives/partial root bin
: > apt/status
"$lab/sources" "$suite" > apt/sources.list
options=(-qq -o "Dir::Etc::SourceList=$PWD/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "Dir::State::Lists=$PWD/apt/lists" -o "Dir::State::status=$PWD/apt/status" -o "Dir::Cache=$PWD/apt"
    -o "APT::Sandbox::User=$(id -un)" -o Debug::NoLocking=true -o Acquire::Check-Valid-Until=false)
apt-get "${options[@]}" update --error-on=any
apt-get "${options[@]}" install --download-only --no-install-recommends $packages patchelf
for package in apt/archives/*.deb; do dpkg-deb --extract "$package" root; done
libraries=$(find "$PWD/root/lib" "$PWD/root/usr/lib" -maxdepth 1 -name '*-linux-gnu*' -printf '%p:' || true)
loader=$(find ${libraries//:/ } -maxdepth 1 -name 'ld-linux*' | head -n 1)
for program in $programs; do
    cp "root$program" bin
    # A static program has no interpreter.
    patch=("$loader" --library-path "${libraries%:}" root/usr/bin/patchelf "bin/${program##*/}")
    if "${patch[@]}" --print-interpreter; then
        # In one call or in the other order, patchelf breaks Python.
        "${patch[@]}" --force-rpath --set-rpath "${libraries%:}"
        "${patch[@]}" --set-interpreter "$loader"
    fi
done
rm -r apt
"""


def install(flavor: str, suite: str) -> Path:
    """Unpack Redis or Valkey unless it is present, and return the directory of its programs. Raises RuntimeError."""
    programs = [f"/usr/bin/{flavor}-{name}" for name in ("cli", "check-rdb", "check-aof")]
    directory = unpack(f"{flavor}-{suite}", suite, [f"{flavor}-tools"], programs)
    # As in the packages, the name under which the program starts selects its function.
    for name in ("server", "sentinel"):
        with contextlib.suppress(FileExistsError):
            (directory / f"{flavor}-{name}").symlink_to(f"{flavor}-check-rdb")
    return directory


def unpack(name: str, suite: str, packages: Iterable[str], programs: Iterable[str]) -> Path:
    """Unpack packages unless `name` is present, and return a directory with these programs. Raises RuntimeError."""
    prefix = DIRECTORY.resolve() / name
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # stages and pytest workers run in parallel
        if not (prefix / "complete").exists():
            shutil.rmtree(prefix, ignore_errors=True)
            prefix.mkdir()
            command = ["bash", "-c", UNPACK_SCRIPT, "unpack", suite, str(LAB), " ".join(packages), " ".join(programs)]
            done = subprocess.run(command, cwd=prefix, capture_output=True, text=True, check=False)
            if done.returncode:
                raise RuntimeError(f"Cannot unpack {name}:\n{done.stdout}{done.stderr}")
            (prefix / "complete").touch()
    return prefix / "bin"
