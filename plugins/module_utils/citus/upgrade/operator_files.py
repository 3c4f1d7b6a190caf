"""The operator's own files whose paths contain the version: systemd drop-ins, and the configuration directory's."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Iterator

from ...host import fs
from .. import sandbox
from ..patroni import spec as patroni_spec
from ..server.spec import ServerSpec, format_unit_name
from ..spec import SUPERUSER

# The new version gets its own. Names that begin like these are the copies that Cistern and Patroni keep.
_GENERATED = ("postgresql.conf", "postgresql.base.conf", "pg_hba.conf", "pg_ident.conf", "start.conf")
# Ends a loop of symbolic links.
MAX_DEPTH = 4


def _list_names(directory: str, node: ServerSpec, parent: str = "") -> Iterator[str]:
    """Yield the relative paths of the files that the server can read. Call it as the user postgres."""
    generated = (*_GENERATED, f"conf.d/{os.path.basename(node.conf.path)}")
    for name in (parent + each for each in sorted(fs.listdir(f"{directory}/{parent}"))):
        path = f"{directory}/{name}"
        if name.startswith(generated) or not os.access(path, os.R_OK, effective_ids=True):
            continue
        if fs.isfile(path):
            yield name
        elif fs.isdir(path) and name.count("/") < MAX_DEPTH:
            yield from _list_names(directory, node, f"{name}/")


def copy(source: str, target: str, node: ServerSpec) -> None:
    """Copy the files to another directory. A link becomes a copy, because its target may belong to the old version."""
    with fs.as_user(SUPERUSER):
        for name in _list_names(source, node):
            fs.makedirs(os.path.dirname(f"{target}/{name}"))
            fs.copy(f"{source}/{name}", f"{target}/{name}", mask=0o750)


def find_references(directory: str, node: ServerSpec) -> list[str]:
    """Return the files in conf.d that name an absolute path in this directory, which is deleted after the upgrade."""
    pattern = re.compile(rf"^[^#\n]*{re.escape(directory)}\b", re.MULTILINE)
    with fs.as_user(SUPERUSER):
        paths = [f"{directory}/{name}" for name in _list_names(directory, node) if re.match(r"conf.d/.*[.]conf$", name)]
        return [path for path in paths if pattern.search(fs.read_text_or_empty(path))]


def _list_missing_drop_ins(old_version: str, node: ServerSpec) -> Iterator[tuple[str, str]]:
    """Yield the old and the new path of each drop-in that only the old version's unit has."""
    for format_name in (format_unit_name, patroni_spec.format_unit_name):
        old, new = (f"{sandbox.UNIT_DIR}/{format_name(each, node.cluster)}.d" for each in (old_version, node.version))
        for name in sorted(map(os.path.basename, fs.glob(f"{glob.escape(old)}/*.conf"))):
            if not name.startswith("cistern") and fs.isfile(f"{old}/{name}") and not fs.exists(f"{new}/{name}"):
                yield f"{old}/{name}", f"{new}/{name}"


def copy_drop_ins(old_version: str, node: ServerSpec) -> None:
    """Give the new version's units the operator's drop-ins. The caller reloads systemd."""
    for source, target in _list_missing_drop_ins(old_version, node):
        fs.makedirs(os.path.dirname(target))
        fs.copy(source, target, mask=0o644)


def find_outdated_drop_ins(old_version: str, node: ServerSpec) -> dict[str, str]:
    """Return {old path: new path} for the drop-ins that cannot be copied, because they name the old version."""
    pattern = re.compile(
        rf"^[^#;\n]*(postgresql/{old_version}\b|\b{old_version}-{re.escape(node.cluster)})", re.MULTILINE
    )
    found = _list_missing_drop_ins(old_version, node)
    return {source: target for source, target in found if pattern.search(fs.read_text_or_empty(source))}
