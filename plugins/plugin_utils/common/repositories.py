"""APT repositories: the vendors' signing keys, and the rules for the keys that an inventory declares.

APT itself enforces the fingerprints: they follow the key
file in the source's Signed-By field, so any other key in that file is not trusted. See sources.list(5).
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ...module_utils.host.findings import Finding
from ..ansible_compat import Variables


@dataclass(frozen=True)
class Repository:
    uri: str = ""
    # "" stands for the host's release.
    suite: str = ""
    components: str | list[str] = ""
    # A URL, or a file on the controller.
    key: str = ""
    fingerprints: list[str] = field(default_factory=list)
    # The variable to name in errors.
    variable: str = ""


# From the vendor's page "Install Redis Open Source on Linux" (github.com/redis/docs, install-stack/apt.md), December
# 2026. The vendor has revoked its earlier key, which it served at /gpg, as compromised.
REDIS_KEY = Repository(
    key="https://packages.redis.io/keys/deb", fingerprints=["7D18B3118601AE8E7164060C1DAFBC586C45B649"]
)
# The fingerprint of pgdg/apt.postgresql.org.asc in the package postgresql-common 248.
PGDG_KEY = Repository(
    key="https://www.postgresql.org/media/keys/ACCC4CF8.asc", fingerprints=["B97B0AFCAA1A47F044F244A07FCC7D46ACCC4CF8"]
)
# No fingerprint is known from the vendor. The key in github.com/citusdata/packaging is not the repository's key.
CITUS_KEY = Repository(key="https://repos.citusdata.com/community/gpgkey")


def overrides_only_signing_key(declared: Variables) -> bool:
    """Whether a repository variable only replaces the key of the vendor's repository."""
    return bool(declared.get("fingerprints")) and not declared.get("uri")


def describe(variable: str, declared: Variables | None, vendor: Repository | None = None) -> Repository:
    """Return the repository that a variable declares, or the vendor's repository with any key that it declares."""
    found = {name: value for name, value in (declared or {}).items() if value}
    if vendor:
        found = {
            name: found[name] for name in ("key", "fingerprints") if name in found and overrides_only_signing_key(found)
        }
    repository = dataclasses.replace(vendor or Repository(), **found, variable=variable)
    return dataclasses.replace(repository, fingerprints=[*map(_normalize, repository.fingerprints)])


def is_url(key: str) -> bool:
    return bool(re.match("https?://", key, re.IGNORECASE))


def validate_key(label: str, declared: object) -> Iterator[Finding]:
    """Yield the errors in the key and fingerprints of a repository variable. `label` names the variable."""
    if not isinstance(declared, Mapping):
        return
    key, fingerprints = str(declared.get("key")), declared.get("fingerprints") or []
    for each in fingerprints if isinstance(fingerprints, list) else [None]:
        if not re.fullmatch("[0-9A-F]{40}", _normalize(each)):
            yield (
                Finding(
                    "VAR_INVALID_FORMAT",
                    "fingerprints must be a list of full fingerprints with 40 hexadecimal digits, as `gpg "
                    f"--show-keys` prints them, not {each or fingerprints!r}",
                    subject=label,
                )
            )
    if key.lower().startswith("http://") and not fingerprints:
        yield (
            Finding(
                "APT_KEY_INSECURE",
                f"anyone on the network could replace the key {key}",
                "Use an HTTPS URL or a file on the controller, or add the key's fingerprint as `fingerprints: [...]`",
                subject=label,
            )
        )


def _normalize(fingerprint: object) -> str:
    return str(fingerprint).replace(" ", "").upper()
