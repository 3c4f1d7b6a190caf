"""Check that the module's Python interpreter can import the required libraries."""

import importlib.util
import os
import sys

from . import fs

# The directory of apt's python3-* packages, and the interpreter that they are built for.
PACKAGED, SYSTEM = "/usr/lib/python3/dist-packages", "/usr/bin/python3"


def check_python_libraries(names, packages):
    """Check that Ansible's Python interpreter can import the libraries in `names`. Return [error message] or [].

    The system Python always passes, because the playbook can install missing libraries for it with apt.
    """
    if _is_system_python():
        return []
    missing = [name for name in names if importlib.util.find_spec(name) is None]
    if not missing:
        return []
    return [
        "[HOST_PYTHON_LIBRARY_MISSING] ansible_python_interpreter: "
        f"{sys.executable} cannot import {' and '.join(missing)} and does not use the apt packages "
        f"({', '.join(packages)}); set it to {SYSTEM}, or install {' and '.join(missing)} for that interpreter"
    ]


def _is_system_python():
    """Return whether this interpreter has the system Python's version and imports libraries installed by apt."""
    own = f"python{sys.version_info[0]}.{sys.version_info[1]}"
    return PACKAGED in sys.path and os.path.basename(fs.realpath(SYSTEM)) == own


def find_missing_library_packages(packages):
    """Return the apt packages that provide the Python libraries which this interpreter cannot import.

    `packages` is {import name: apt package}. Return [] if the interpreter does not use libraries from apt, as in a
    virtual environment.
    """
    if not _is_system_python():
        return []
    return [package for name, package in packages.items() if importlib.util.find_spec(name) is None]
