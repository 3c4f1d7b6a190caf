"""Check that the module's Python interpreter can import the required libraries."""

import importlib.util
import os
import sys

# The directory of apt's python3-* packages, and the interpreter that they are built for.
PACKAGED, SYSTEM = "/usr/lib/python3/dist-packages", "/usr/bin/python3"


def check_python_libraries(names, packages):
    """Return a list with one error if Python libraries are missing and apt cannot supply them, otherwise [].

    apt can supply them only if Ansible uses a Python interpreter that imports the system's packages.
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
    return PACKAGED in sys.path and os.path.basename(os.path.realpath(SYSTEM)) == own


def find_missing_library_packages(packages):
    """Return the apt packages to install for the Python libraries that this interpreter is missing.

    `packages` is {import name: package}. Return [] if the interpreter cannot use apt's packages.
    """
    if not _is_system_python():
        return []
    return [package for name, package in packages.items() if importlib.util.find_spec(name) is None]
