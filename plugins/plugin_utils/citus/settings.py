"""Validate the names and the basic form of a node's PostgreSQL settings. PostgreSQL checks the values on the host."""

from __future__ import annotations

import dataclasses
import pathlib
import re
from collections.abc import Iterator
from dataclasses import dataclass

from ...module_utils.citus.spec import list_preloaded_libraries
from ...module_utils.host import records, versions
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint, is_misspelling
from ..common import role_files
from .spec import LAYERS, Node, format_series

# {setting that Cistern manages: remedy}
MANAGED_SETTINGS = {
    "port": "Set citus_port instead",
    "listen_addresses": "Set citus_bind instead",
    "data_directory": "Set citus_data_dir instead",
    "hba_file": "Remove it, and add rules to citus_hba",
    "ident_file": "Remove it",
    "ssl": "Remove it, because TLS is always enabled",
    "ssl_ca_file": "Set citus_ca_dir instead",
    "ssl_cert_file": "Remove it, because the cluster's CA issues the certificates",
    "ssl_key_file": "Remove it, because the cluster's CA issues the certificates",
    "password_encryption": "Remove it, because passwords always use SCRAM",
    "wal_level": "Remove it, because shard moves need logical replication",
    "output_plugin_libraries": "Remove it, because it depends on the server version",
    "citus.node_conninfo": "Remove it, because nodes authenticate with certificates",
    "citus.local_hostname": "Set citus_address instead",
}
# WAL archiving settings, which Cistern manages if citus_backup is set.
ARCHIVE_SETTINGS = ("archive_mode", "archive_command", "archive_library")
# The Citus series that data/settings.yml describes.
SERIES_WITH_KNOWN_SETTINGS = ("12.1", "13.0", "13.1", "13.2", "14.0")


@dataclass(frozen=True)
class Availability:
    """The Citus series that added a setting, and the first series without it."""

    since: str = ""
    until: str = ""


# Loaded on import, before Ansible forks its workers.
KNOWN_SETTINGS = {
    name: records.load(Availability, entry)
    for name, entry in role_files.load_yaml_file(pathlib.Path(__file__).parent / "data/settings.yml")[
        "__citus_settings"
    ].items()
}


def validate_settings(node: Node) -> Iterator[Finding]:
    """Yield the errors and warnings about citus_config, citus_group_config and citus_host_config."""
    for layer in LAYERS:
        for key, value in (node.declared.values.get(layer) or {}).items():
            problem = (
                _validate_name(key, node) or _validate_value(key, value) or _check_is_known(key, node.citus_version)
            )
            if problem:
                yield problem.about(node.declared.locate((layer, key), f"{key} in {layer}"))


def _validate_name(key: object, node: Node) -> Finding | None:
    name, version = str(key), node.citus_version
    if name in ARCHIVE_SETTINGS and node.backup:
        return Finding(
            "CITUS_SETTING_MANAGED_BY_BACKUP",
            "this setting is managed by Cistern when citus_backup is set",
            "Remove the setting, or disable the backups",
        )
    if name in MANAGED_SETTINGS:
        return Finding("CITUS_SETTING_MANAGED", "this setting is managed by Cistern", MANAGED_SETTINGS[name])
    if not re.fullmatch(r"[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)?", name):
        remedy = f"Use {name.lower()}" if name.lower() != name else ""
        return Finding("CITUS_SETTING_NAME_INVALID", "is not a valid setting name", remedy)
    known, series = KNOWN_SETTINGS.get(name, Availability()), versions.parse_series(version)
    if format_series(version) in SERIES_WITH_KNOWN_SETTINGS and series < versions.parse(known.since):
        return Finding("CITUS_SETTING_TOO_NEW", f"requires Citus {known.since}, but citus_version is {version}")
    if known.until and series >= versions.parse(known.until):
        return Finding("CITUS_SETTING_REMOVED", f"was removed in Citus {known.until}, and citus_version is {version}")
    return None


def _validate_value(name: str, value: object) -> Finding | None:
    if name == "ssl_ciphers" and isinstance(value, str) and not _has_usable_cipher(value):
        problem = "matches no cipher, so the server would not start"
        return Finding("TLS_CIPHERS_UNUSABLE", problem, "List them with `openssl ciphers`")
    if name == "shared_preload_libraries" and list_preloaded_libraries(value)[:1] != ["citus"]:
        problem = "must start with citus, which has to be loaded first"
        return Finding("CITUS_PRELOAD_NOT_FIRST", problem, "Use [citus, ...]")
    parts = value if isinstance(value, list) else [value]
    if value is not None and not all(isinstance(part, (str, int, float)) and "\n" not in str(part) for part in parts):
        return Finding("CITUS_SETTING_VALUE_INVALID", "must be a plain value or a list of them, on one line")
    return None


def _check_is_known(name: str, version: str) -> Finding | None:
    """Return an error for an unknown Citus setting, or a warning if a series that is not described may have it."""
    if not name.startswith(("citus.", "columnar.")) or name in KNOWN_SETTINGS:
        return None
    error = Finding(
        "CITUS_SETTING_UNKNOWN", f"is not a known Citus setting{format_spelling_hint(name, KNOWN_SETTINGS)}"
    )
    if format_series(version) in SERIES_WITH_KNOWN_SETTINGS or is_misspelling(name, KNOWN_SETTINGS):
        return error
    release = f"Citus {version}" if version else "the installed Citus"
    problem = f"{error.problem} (PostgreSQL ignores it unless {release} has it)"
    return dataclasses.replace(error, problem=problem).as_warning()


def _has_usable_cipher(text: str) -> bool:
    """Whether an OpenSSL cipher list matches at least one cipher. Validation with `postgres -C` does not check this."""
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).set_ciphers(text)
    except ssl.SSLError:
        return False
    return True
