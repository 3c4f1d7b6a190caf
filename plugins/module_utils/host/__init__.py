"""Shorten the imports of a module on a host. Nearly all other code imports this package first.

Ansible sends a module as source files in a zip archive. Python compiles each of them twice, because
zipimporter.get_filename() compiles a file only to return its name (Lib/zipimport.py).
"""

from __future__ import annotations

import gc
import os
import sys
import zipimport


class SourceImporter(zipimport.zipimporter):
    """Imports from an archive that has only source files, and compiles each file once."""

    def get_filename(self, fullname: str) -> str:
        suffix = "/__init__.py" if self.is_package(fullname) else ".py"
        return os.path.join(self.archive, self.prefix, fullname.rpartition(".")[2] + suffix)


if isinstance(__spec__.loader, zipimport.zipimporter):
    sys.path_hooks.insert(0, SourceImporter)
    sys.path_importer_cache.clear()
    # Imports create many objects and little garbage.
    gc.set_threshold(100_000)
