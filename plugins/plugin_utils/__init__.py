"""Import the collection's libraries on the controller as ordinary Python files, with bytecode in __pycache__.

Ansible does so for plugins, but its collection loader compiles the files that they import again in every run. If the
collection's directory is read-only, or PYTHONDONTWRITEBYTECODE is set, Python writes nothing.
"""

from __future__ import annotations

import importlib.util
import os
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec

_LIBRARIES = tuple(f"{__name__.rpartition('.')[0]}.{name}." for name in ("module_utils", "plugin_utils"))


class LibraryFinder:
    """Finds the files of module_utils and plugin_utils. Packages and other collections are left to Ansible."""

    def find_spec(self, fullname: str, path: Sequence[str] | None, target: object = None) -> ModuleSpec | None:
        if not path or not fullname.startswith(_LIBRARIES):
            return None
        file = os.path.join(path[0], f"{fullname.rpartition('.')[2]}.py")
        return importlib.util.spec_from_file_location(fullname, file) if os.path.isfile(file) else None


# Finders that precede Ansible's, such as the one with which ansible-test restricts imports, keep their priority.
_FINDERS = [type(finder).__name__ for finder in sys.meta_path]
if "_AnsibleCollectionFinder" in _FINDERS:
    sys.meta_path.insert(_FINDERS.index("_AnsibleCollectionFinder"), LibraryFinder())
