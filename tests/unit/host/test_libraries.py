"""Detection of a Python interpreter that cannot import the libraries that apt installs."""

import sys

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import packages
from messages import Message


@pytest.fixture
def custom_python(monkeypatch):
    monkeypatch.setattr(packages, "PACKAGED", "/nowhere")
    monkeypatch.setattr(sys, "executable", "/opt/py/bin/python")


def test_reports_library_missing_from_a_custom_python(custom_python):
    [text] = packages.check_python_libraries(["json", "nobody_has_this"], ["python3-nobody"])
    assert text == Message(
        "HOST_PYTHON_LIBRARY_MISSING",
        "ansible_python_interpreter",
        "nobody_has_this",
        "python3-nobody",
        ["/opt/py/bin/python", "/usr/bin/python3"],
    )
    assert "json" not in str(text)


def test_accepts_custom_python_that_has_the_library(custom_python):
    assert packages.check_python_libraries(["json"], ["python3-json"]) == []


def test_accepts_system_python_that_will_get_the_library_from_apt(monkeypatch, tmp_path):
    system = tmp_path / f"python{sys.version_info[0]}.{sys.version_info[1]}"
    system.touch()
    monkeypatch.setattr(packages, "SYSTEM", str(system))
    monkeypatch.setattr(packages, "PACKAGED", "/packaged")
    monkeypatch.setattr(sys, "path", [*sys.path, "/packaged"])
    assert packages.check_python_libraries(["nobody_has_this"], ["python3-nobody"]) == []
    # Extensions built for another Python version cannot be imported.
    monkeypatch.setattr(packages, "SYSTEM", str(tmp_path / "python3.1"))
    assert packages.check_python_libraries(["nobody_has_this"], ["python3-nobody"]) != []


def test_apt_packages_for_missing_libraries_are_used_only_with_the_system_python(monkeypatch):
    names = {"json": "python3-json", "no_such_library": "python3-missing"}
    for is_system, expected in ((True, ["python3-missing"]), (False, [])):
        monkeypatch.setattr(packages, "_is_system_python", lambda answer=is_system: answer)
        assert packages.find_missing_library_packages(names) == expected
