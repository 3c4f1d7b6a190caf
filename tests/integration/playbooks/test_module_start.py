"""An error while a module starts names its cause and the Python version."""

import json
import platform
import subprocess
import sys
from pathlib import Path

import pytest
from messages import Message, decode_results, extract_messages

ROOT = Path(__file__).resolve().parents[3]
# Makes one function fail when the collection calls it.
BREAK = """
import dataclasses, sys
original = dataclasses.{name}
def fail(*args, **kwargs):
    if "cistern" in sys._getframe(1).f_globals["__name__"]:
        raise {error}
    return original(*args, **kwargs)
dataclasses.{name} = fail
"""


@pytest.mark.parametrize(
    ("name", "error", "cause"),
    [("dataclass", "TypeError('no records')", "no records"), ("fields", "StopIteration", "StopIteration")],
    ids=["during an import", "before the arguments are parsed"],
)
def test_names_the_cause_and_the_python_version(name, error, cause, tmp_path):
    (tmp_path / "sitecustomize.py").write_text(BREAK.format(name=name, error=error))
    task = {"cistern.core.managed_files": {"files": []}, "environment": {"PYTHONPATH": str(tmp_path)}}
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "other,", tmp_path / "play.json"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    expected = Message("HOST_MODULE_FAILED", f"Python {platform.python_version()}", cause)
    assert expected in extract_messages(decode_results(done.stdout + done.stderr)), done.stdout + done.stderr
