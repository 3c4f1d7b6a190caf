"""Suggest corrections for misspelled names."""

import difflib


def find_closest_name(name, names, alike=0.6):
    """Return the most similar name, or None if none reaches the similarity `alike` (0 to 1)."""
    found = difflib.get_close_matches(str(name), list(names), 1, alike)
    return found[0] if found else None


def is_misspelling(name: str, names) -> bool:
    """Whether an unknown name is one typing error away from a known one, and so is unlikely to be a new name."""
    found = find_closest_name(name, names, 0.7)
    return found is not None and sum(line[0] != " " for line in difflib.ndiff(name, found)) <= 2


def format_spelling_hint(name, names, alike=0.6):
    """Return "; did you mean X?", or "" if no name is similar."""
    found = find_closest_name(name, names, alike)
    return f"; did you mean {found}?" if found else ""
