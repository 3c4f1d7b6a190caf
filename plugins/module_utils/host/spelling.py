"""Suggest corrections for misspelled names."""

import difflib


def find_closest_name(name, names, alike=0.6):
    """Return the most similar name, or None if none reaches the similarity `alike` (0 to 1)."""
    found = difflib.get_close_matches(str(name), list(names), 1, alike)
    return found[0] if found else None


def format_spelling_hint(name, names, alike=0.6):
    """Return "; did you mean X?", or "" if no name is similar."""
    found = find_closest_name(name, names, alike)
    return f"; did you mean {found}?" if found else ""
