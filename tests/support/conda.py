"""Install programs that are newer than the distribution's from conda-forge, below lab/.state."""

import fcntl
import shutil
import subprocess
from pathlib import Path

DIRECTORY = Path(__file__).resolve().parents[2] / "lab/.state/conda"
VERSIONS = {"redis-server": "8.8.0", "valkey-server": "9.1.0", "nodejs": "26.10.0"}


def install(package: str, version: str = "") -> Path:
    """Install a package unless it is present, and return the directory of its programs.

    `version` defaults to the one in VERSIONS. Raises RuntimeError if micromamba is missing or fails.
    """
    version = version or VERSIONS[package]
    spec = f"{package}={version}"
    prefix = DIRECTORY / f"{package}-{version}"
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    with open(DIRECTORY / f"{package}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # stages and pytest workers run in parallel
        if not (prefix / "complete").exists():
            _create_environment(spec, prefix)
            (prefix / "complete").touch()
    return prefix / "bin"


def _create_environment(spec: str, prefix: Path) -> None:
    if not shutil.which("micromamba"):
        raise RuntimeError(
            f"This test needs {spec} from conda-forge, but micromamba is not in PATH. Install micromamba "
            "(https://mamba.readthedocs.io) and rerun."
        )
    shutil.rmtree(prefix, ignore_errors=True)
    options = ["--yes", "--quiet", "--prefix", str(prefix), "--override-channels", "--channel", "conda-forge"]
    done = subprocess.run(["micromamba", "create", *options, spec], capture_output=True, text=True, check=False)
    if done.returncode:
        raise RuntimeError(f"micromamba cannot install {spec} from conda-forge:\n{done.stdout}{done.stderr}")
