"""The variables of the role certificates, which creates CAs and signs certificates."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ..common.certificates import Authority
from ..common.results import Register, Results


@dataclass(frozen=True)
class NamedAuthority(Authority):
    """The variable certificates_authority. It contains the CA's key."""

    name: str = ""


@dataclass(frozen=True)
class SigningRequest:
    """The variable certificates_server."""

    key: str
    names: list[str]
    owner: str
    common_name: str
    days: int
    # Where to install a client certificate. A server's module installs its own.
    certificate: str = ""


@dataclass(frozen=True)
class _Signed:
    certificate: str = ""


def name_authority(authority: Authority, name: str) -> NamedAuthority:
    return NamedAuthority(authority.dir, authority.certificate, authority.key, authority.passphrase, name)


def read_signed_certificate(results: Results) -> str:
    """Return the certificate that this run has last signed for this host, for any of its services, or ""."""
    return (results.get(Register.CERTIFICATES_SIGNED, _Signed) or _Signed()).certificate


def deduplicate_names(names: Iterable[str]) -> list[str]:
    """Return the names without case-insensitive duplicates, keeping the first of each."""
    spellings: dict[str, str] = {}
    for name in names:
        spellings.setdefault(name.lower(), name)
    return list(spellings.values())
