"""The Python interpreters with which the tests start the modules."""

import glob
import os
import re
import subprocess
import sys
from pathlib import Path

import ansible
import pytest

ROOT = Path(__file__).resolve().parents[2]
OLDEST = 9


def find_installed() -> dict[str, str]:
    """Return {series: path} for the supported Pythons in PATH, of pyenv, and that earlier tests have installed."""
    others = [os.path.expanduser("~/.pyenv/versions/*/bin"), f"{glob.escape(str(ROOT))}/lab/.state/conda/python-*/bin"]
    found = {f"3.{sys.version_info.minor}": sys.executable}
    for directory in [*map(glob.escape, os.get_exec_path()), *others]:
        for path in glob.glob(f"{directory}/python3.*"):
            match = re.search(r"python(3\.(\d+))$", path)
            # A shim of pyenv exists also for the versions that are not selected.
            if match and int(match[2]) >= OLDEST and "/shims/" not in path:
                found.setdefault(match[1], path)
    return found


def assert_modules_start(python: str, directory: Path, may_download: bool = False) -> None:
    """Run start_modules.py. Of the controller's libraries, it gets only Ansible, through a link in `directory`.

    If this ansible-core cannot run on that Python, install the newest one there, or else skip the test.
    """
    (directory / "ansible").symlink_to(Path(ansible.__file__).parent)
    environment = {**os.environ, "PYTHONPATH": f"{directory}:{ROOT}/collections"}
    probe = [python, "-S", "-c", "import ansible.module_utils.basic"]
    if subprocess.run(probe, env=environment, capture_output=True, check=False).returncode:
        if not may_download:
            pytest.skip("this ansible-core cannot run on that Python; the stage pythons tests it")
        (directory / "ansible").unlink()
        subprocess.run([python, "-m", "pip", "install", "--no-deps", "--target", directory, "ansible-core"], check=True)
    command = [python, "-S", ROOT / "tests/support/start_modules.py"]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    modules = [path for path in ROOT.glob("plugins/modules/*.py") if "__main__" in path.read_text(encoding="utf-8")]
    assert set(re.findall(r"^started (\w+)", done.stdout, re.MULTILINE)) == {path.stem for path in modules}
