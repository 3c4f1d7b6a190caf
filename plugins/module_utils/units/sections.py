"""Change only some sections of a file that several deployments share, such as haproxy.cfg or the firewall rules.

A section starts with an empty line and the comment `# ---- NAME`. Sections are sorted by name. The text before the
first section, and the text from a comment without a name, belongs to none.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection

from ..host import files, fs
from ..host.files import File
from .spec import UnitsSpec

_START = re.compile(r"^(?=\n[ \t]*# ---- ?(.*)$)", re.MULTILINE)


def merge_sections(wanted: str, installed: str, names: Collection[str]) -> str:
    """Return `installed` with the sections in `names` as they are in `wanted`. `installed` is "" for a new file."""
    (new_head, new), (old_head, old) = _split(wanted), _split(installed)
    head, tail = (old_head, old.get("", "")) if old else (new_head, new.get("", ""))
    sections = {name: text for name, text in old.items() if name and name not in names}
    sections.update({name: new[name] for name in names if name in new})
    return "".join([head, *(sections[name] for name in sorted(sections)), tail])


def _split(text: str) -> tuple[str, dict[str, str]]:
    head, *parts = _START.split(text)
    return head, dict(zip(parts[::2], parts[1::2]))


def keep_other_sections(spec: UnitsSpec) -> UnitsSpec:
    """Return the spec with the installed text of the sections that `only_sections` omits.

    These sections may refer to files that match `remove_unlisted`, so those are kept too, and are available to checks.
    """
    if not spec.only_sections:
        return spec
    unlisted = {path for pattern in spec.remove_unlisted for path in fs.glob(pattern)}
    unlisted -= {file.path for file in spec.files}
    found = files.read_file_states([*spec.only_sections, *sorted(unlisted)])
    wanted = []
    for file in spec.files:
        if file.path in spec.only_sections and file.text is not None:
            state = found[file.path]
            installed = (state and state.text) or ""
            wanted.append(file.with_text(merge_sections(file.text, installed, spec.only_sections[file.path])))
        else:
            wanted.append(file)
    kept = [
        File(path, state.owner, state.group, state.mode, state.text)
        for path, state in found.items()
        if state and path in unlisted
    ]
    return dataclasses.replace(spec, files=[*wanted, *kept])
