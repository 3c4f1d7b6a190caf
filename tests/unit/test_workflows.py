"""The GitHub workflows."""

import re

from instances import ROOT


def test_actions_are_pinned_by_commit():
    """The owner of an action can move its tags."""
    text = "".join(path.read_text("utf-8") for path in ROOT.glob(".github/workflows/*"))
    actions = re.findall(r"uses: (.*)", text)
    assert actions and [each for each in actions if not re.fullmatch(r"\S+@[0-9a-f]{40}  # v[\d.]+", each)] == []
