"""Changing some sections of a file that several deployments share."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from ansible_collections.cistern.core.plugins.module_utils.units.sections import keep_other_sections, merge_sections
from ansible_collections.cistern.core.plugins.module_utils.units.spec import UnitsSpec


def render(frame, **sections):
    body = "".join(f"\n\t# ---- {name}\n\t{text}\n\n\tmore\n" for name, text in sections.items())
    return f"head {frame}\n{body}\n\t# ----\ntail {frame}\n"


@pytest.mark.parametrize(
    ("wanted", "installed", "expected"),
    [
        (render(2, a=2, b=2, c=2), render(1, a=1, b=1, d=1), render(1, a=1, b=2, d=1)),
        (render(2, b=2), render(1, a=1, c=1), render(1, a=1, b=2, c=1)),
        (render(2, a=2), render(1, a=1, b=1), render(1, a=1)),
        (render(2, a=2, b=2), "", render(2, b=2)),
    ],
    ids=["changed", "added", "removed", "new file"],
)
def test_changes_only_the_named_section(wanted, installed, expected):
    assert merge_sections(wanted, installed, ["b"]) == expected


def test_keeps_the_files_that_other_sections_may_use(tmp_path):
    for name in ("a.pem", "b.pem"):
        (tmp_path / name).write_text(name)
    files = [
        File(f"{tmp_path}/shared", "root", "root", "0640", secret_content=render(2, a=2, b=2)),
        File(f"{tmp_path}/b.pem", "root", "root", "0644", absent=True),
    ]
    spec = UnitsSpec(files, remove_unlisted=[f"{tmp_path}/*.pem"], only_sections={files[0].path: ["b"]})
    assert [each.text for each in keep_other_sections(spec).files] == [render(2, b=2), None, "a.pem"]
