"""Unpack the Redis or Valkey programs of another Debian release below lab/.state, with that release's libraries."""

import fcntl
import shutil
import subprocess
from pathlib import Path

LAB = Path(__file__).resolve().parents[2] / "lab"
DIRECTORY = LAB / ".state/debian"

# An empty status file makes APT download every dependency. patchelf makes the programs load these libraries.
UNPACK_SCRIPT = """
set -eu
suite=$1 flavor=$2
mkdir -p apt/lists/partial apt/archives/partial root bin
: > apt/status
"$3/sources" "$suite" > apt/sources.list
options=(-qq -o "Dir::Etc::SourceList=$PWD/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "Dir::State::Lists=$PWD/apt/lists" -o "Dir::State::status=$PWD/apt/status" -o "Dir::Cache=$PWD/apt"
    -o "APT::Sandbox::User=$(id -un)" -o Debug::NoLocking=true)
apt-get "${options[@]}" update --error-on=any
apt-get "${options[@]}" install --download-only --no-install-recommends "$flavor-tools" patchelf
for package in apt/archives/*.deb; do dpkg-deb --extract "$package" root; done
libraries=$(find "$PWD/root/lib" "$PWD/root/usr/lib" -maxdepth 1 -name '*-linux-gnu*' -printf '%p:' || true)
loader=$(find ${libraries//:/ } -maxdepth 1 -name 'ld-linux*' | head -n 1)
for name in cli check-rdb check-aof; do
    cp "root/usr/bin/$flavor-$name" bin
    "$loader" --library-path "${libraries%:}" root/usr/bin/patchelf --set-interpreter "$loader" \
        --force-rpath --set-rpath "${libraries%:}" "bin/$flavor-$name"
done
# As in the packages, the name under which the program starts selects its function.
ln -s "$flavor-check-rdb" "bin/$flavor-server"
ln -s "$flavor-check-rdb" "bin/$flavor-sentinel"
"bin/$flavor-server" --version
rm -r apt
"""


def install(flavor: str, suite: str) -> Path:
    """Unpack the programs unless they are present, and return their directory. Raises RuntimeError."""
    prefix = DIRECTORY.resolve() / f"{flavor}-{suite}"
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # stages and pytest workers run in parallel
        if not (prefix / "complete").exists():
            shutil.rmtree(prefix, ignore_errors=True)
            prefix.mkdir()
            command = ["bash", "-c", UNPACK_SCRIPT, "unpack", suite, flavor, str(LAB)]
            done = subprocess.run(command, cwd=prefix, capture_output=True, text=True, check=False)
            if done.returncode:
                raise RuntimeError(f"Cannot unpack {flavor} from Debian {suite}:\n{done.stdout}{done.stderr}")
            (prefix / "complete").touch()
    return prefix / "bin"
