"""The cache policy of the lab's chat application, which is that of the Redis setup guide."""

from pathlib import Path

import yaml

PATH = Path(__file__).resolve().parents[2] / "inventories/lab/group_vars/cache/cache.yml"
# cache_families, cache_ttls and cache_events.
VARIABLES = yaml.safe_load(PATH.read_text(encoding="utf-8"))


def extend(variables):
    """Return VARIABLES with these variables. Entries of the policy are added, and key families are merged."""
    merged = {**variables, **{name: {**own, **variables.get(name, {})} for name, own in VARIABLES.items()}}
    for name, family in variables.get("cache_families", {}).items():
        if isinstance(family, dict):
            merged["cache_families"][name] = {**VARIABLES["cache_families"].get(name, {}), **family}
    return merged
