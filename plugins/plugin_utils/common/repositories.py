"""APT repositories: the vendors' signing keys, and the rules for the keys that an inventory declares.

A repository is {uri, suite, components, key, fingerprints}. APT itself enforces the fingerprints: they follow the key
file in the source's Signed-By field, so any other key in that file is not trusted. See sources.list(5).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

# From the vendor's page "Install Redis Open Source on Linux" (github.com/redis/docs, install-stack/apt.md), December
# 2026. The vendor has revoked its earlier key, which it served at /gpg, as compromised.
REDIS_KEY = {"key": "https://packages.redis.io/keys/deb", "fingerprints": ["7D18B3118601AE8E7164060C1DAFBC586C45B649"]}
# The fingerprint of pgdg/apt.postgresql.org.asc in the package postgresql-common 248.
PGDG_KEY = {
    "key": "https://www.postgresql.org/media/keys/ACCC4CF8.asc",
    "fingerprints": ["B97B0AFCAA1A47F044F244A07FCC7D46ACCC4CF8"],
}
# No fingerprint is known from the vendor. The key in github.com/citusdata/packaging is not the repository's key.
CITUS_KEY = {"key": "https://repos.citusdata.com/community/gpgkey"}


def is_key_override(declared: Mapping) -> bool:
    """Whether a repository variable only replaces the key of the vendor's repository."""
    return bool(declared.get("fingerprints")) and not declared.get("uri")


def describe(variable: str, declared: Mapping | None, vendor: Mapping | None = None) -> dict:
    """Return the repository that a variable declares, or the vendor's repository with any key that it declares.

    The result has normalized `fingerprints`, and the name of the `variable` for error messages.
    """
    found = {name: value for name, value in (declared or {}).items() if value}
    if vendor:
        overrides = ("key", "fingerprints") if is_key_override(found) else ()
        found = {**vendor, **{name: found[name] for name in overrides if name in found}}
    return {**found, "fingerprints": [*map(_normalize, found.get("fingerprints", ()))], "variable": variable}


def is_url(key: str) -> bool:
    return bool(re.match("https?://", key, re.IGNORECASE))


def validate_key(label: str, declared: object) -> Iterator[str]:
    """Yield the errors in the key and fingerprints of a repository variable. `label` names the variable."""
    if not isinstance(declared, Mapping):
        return
    key, fingerprints = str(declared.get("key")), declared.get("fingerprints") or []
    for each in fingerprints if isinstance(fingerprints, list) else [None]:
        if not re.fullmatch("[0-9A-F]{40}", _normalize(each)):
            yield (
                f"[VAR_INVALID_FORMAT] {label}: fingerprints must be a list of full fingerprints with 40 hexadecimal "
                f"digits, as `gpg --show-keys` prints them, not {each or fingerprints!r}"
            )
    if key.lower().startswith("http://") and not fingerprints:
        yield (
            f"[APT_KEY_INSECURE] {label}: anyone on the network could replace the key {key}. Use an HTTPS URL or a "
            "file on the controller, or add the key's fingerprint as `fingerprints: [...]`"
        )


def _normalize(fingerprint: object) -> str:
    return str(fingerprint).replace(" ", "").upper()
