"""The modules start on each Python from 3.9 to the newest of conda-forge, and name the Python that is too old."""

import json
import re
import subprocess

import conda
import pytest
import pythons
from messages import Message, extract_messages


def list_series() -> list[str]:
    command = ["micromamba", "search", "--json", "--override-channels", "--channel", "conda-forge", "python>=3.9"]
    versions = [each["version"] for each in json.loads(subprocess.check_output(command))["result"]["pkgs"]]
    newest = max(int(version.split(".")[1]) for version in versions if re.fullmatch(r"3\.\d+\.\d+", version))
    return [f"3.{minor}" for minor in range(pythons.OLDEST, newest + 1)]


@pytest.mark.parametrize("series", list_series())
def test_every_module_parses_its_arguments(series, tmp_path):
    pythons.assert_modules_start(str(conda.install("python", series) / "python"), tmp_path, may_download=True)


def test_error_names_a_python_that_is_too_old():
    python = conda.install("python", "3.8") / "python"
    command = [
        "ansible",
        "localhost",
        "-m",
        "cistern.core.observe",
        "-e",
        json.dumps({"ansible_python_interpreter": str(python)}),
    ]
    done = subprocess.run(command, cwd=pythons.ROOT, capture_output=True, text=True, check=False)
    # The ansible-core releases that no longer support this Python reject it themselves.
    is_rejected_by_ansible = "requires Python 3.9 or newer on the target. Current version: 3.8" in done.stdout
    messages = extract_messages(done.stdout + done.stderr)
    assert done.returncode
    assert is_rejected_by_ansible or Message("HOST_MODULE_FAILED", "Python 3.8") in messages, done.stdout
