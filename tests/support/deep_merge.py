"""Merge the overrides of a test case into default values."""


def deep_merge(base, change):
    """Return `base` overridden by `change`. Mappings are merged recursively; all other values are replaced."""
    if not isinstance(base, dict) or not isinstance(change, dict):
        return change
    return {**base, **{key: deep_merge(base.get(key), value) for key, value in change.items()}}
