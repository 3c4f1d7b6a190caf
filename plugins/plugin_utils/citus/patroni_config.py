"""The defaults and the validation of citus_patroni_config, which is Patroni's dynamic configuration. Pure.

Patroni stores any key and ignores those that it does not know (Config._safe_copy_dynamic_configuration).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...module_utils.citus.patroni.spec import PatroniSettings
from ...module_utils.host import records
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ..common.validation import Declared, convert_value, validate_value

VARIABLE = "citus_patroni_config"
DEFAULTS: dict[str, object] = {
    # Patroni's minimum.
    "ttl": 20,
    # After a worker's promotion, the coordinator updates pg_dist_node in its next loop.
    "loop_wait": 1,
    "retry_timeout": 5,
    # Any other value starts over whenever a primary that keeps crashing has accepted a connection.
    "primary_start_timeout": 0,
    "synchronous_mode": True,
    "synchronous_mode_strict": False,
    "failsafe_mode": True,
    # Patroni would drop replication slots that it did not create, such as those for change data capture.
    "ignore_slots": [{"type": "logical"}],
    "postgresql": {},
}
# Without a synchronous standby a failover can lose commits, so a crashed primary gets time to recover.
ASYNCHRONOUS_START_SECONDS = 30
# A synchronous standby has every commit, however much uncommitted WAL it lacks. Patroni's default is 1 MB in all modes.
SYNCHRONOUS_LAG_BYTES = 1 << 50
POSTGRESQL_DEFAULTS: dict[str, object] = {"use_pg_rewind": True}
# The keys that Cistern reads itself.
FIELDS = ("ttl", "loop_wait", "retry_timeout", "synchronous_mode", "synchronous_mode_strict")
# {documented key: type, or "" if Patroni also accepts units}. Any other key is passed on with a warning.
KNOWN = {
    **dict.fromkeys(("ttl", "loop_wait", "retry_timeout", "synchronous_node_count", "max_timelines_history"), "int"),
    **dict.fromkeys(("primary_start_timeout", "primary_stop_timeout"), "int"),
    **dict.fromkeys(("maximum_lag_on_failover", "maximum_lag_on_syncnode"), "int"),
    **dict.fromkeys(("synchronous_mode", "synchronous_mode_strict", "failsafe_mode", "check_timeline"), "bool"),
    "ignore_slots": "list",
    "slots": "dict",
    "postgresql": "dict",
    "member_slots_ttl": "",
}
IN_LOCAL_FILE = "Remove it. This key belongs in Patroni's local configuration file, which Cistern manages"
# {key: remedy}
MANAGED = {
    "pause": "Use patronictl pause instead",
    "standby_cluster": "Remove it, because it would make every primary a standby",
    "scope": "Set citus_patroni_scope instead",
    "restapi": "Set citus_patroni_port instead",
    "etcd3": "Set citus_etcd_endpoints instead",
    "citus": "Set citus_group and citus_database instead",
    **dict.fromkeys(("name", "namespace", "bootstrap", "ctl", "log", "tags", "watchdog"), IN_LOCAL_FILE),
}
MANAGED_IN_POSTGRESQL = {
    **dict.fromkeys(("parameters", "custom_conf"), "Set citus_config instead"),
    **dict.fromkeys(("pg_hba", "pg_ident"), "Set citus_hba instead"),
    "listen": "Set citus_bind and citus_port instead",
    "connect_address": "Set citus_address instead",
    "data_dir": "Set citus_data_dir instead",
    "recovery_conf": "Remove it, because citus_backup determines how standbys fetch WAL",
    **dict.fromkeys(("authentication", "basebackup", "bin_dir", "callbacks", "config_dir", "pgpass"), IN_LOCAL_FILE),
    "pre_promote": IN_LOCAL_FILE,
    **dict.fromkeys(
        ("use_unix_socket", "use_unix_socket_repl"), "Remove it, because nodes authenticate with certificates"
    ),
}


def resolve_settings(config: Mapping[str, object]) -> PatroniSettings:
    """Return the valid keys of citus_patroni_config, merged over the defaults. The PostgreSQL parameters are empty."""
    found = dict(DEFAULTS)
    for key, value in config.items():
        if not _find_error(key, value):
            found[key] = convert_value(value, {"type": KNOWN.get(key, "")})
    if not found["synchronous_mode"] and "primary_start_timeout" not in config:
        found["primary_start_timeout"] = ASYNCHRONOUS_START_SECONDS
    if found["synchronous_mode"]:
        found.setdefault("maximum_lag_on_failover", SYNCHRONOUS_LAG_BYTES)
    fields = {key: found.pop(key) for key in FIELDS}
    section = POSTGRESQL_DEFAULTS | records.load(dict[str, object], found.pop("postgresql"))
    postgresql = {"parameters": {}, "others": section}
    return records.load(PatroniSettings, {**fields, "postgresql": postgresql, "others": found})


def validate_config(declared: Declared) -> Iterator[Finding]:
    """Yield the errors in citus_patroni_config, and a warning for each key that Patroni may ignore."""
    config = declared.values.get(VARIABLE)
    for key, value in config.items() if isinstance(config, dict) else ():
        finding = _find_error(key, value)
        if not finding and key not in KNOWN:
            problem = f"is passed on, but Patroni ignores keys that it does not know{format_spelling_hint(key, KNOWN)}"
            finding = Finding("CITUS_SETTING_UNKNOWN", problem).as_warning()
        if finding:
            yield finding.about(declared.locate(VARIABLE, f"{key} in {VARIABLE}"))


def _find_error(key: str, value: object) -> Finding | None:
    if key in MANAGED:
        return Finding("CITUS_SETTING_MANAGED", "this setting is managed by Cistern", MANAGED[key])
    if KNOWN.get(key) and (error := validate_value(value, {"type": KNOWN[key]})):
        return error
    if not _is_json({key: value}):
        problem = "must contain only strings, numbers, booleans, lists and mappings with string keys"
        return Finding("CITUS_SETTING_VALUE_INVALID", problem, "Quote the value, or remove an empty one")
    if KNOWN.get(key) == "int" and key != "maximum_lag_on_syncnode" and str(value).startswith("-"):
        return Finding("VAR_OUT_OF_RANGE", "must not be negative")
    if key == "ignore_slots" and isinstance(value, list) and not all(isinstance(each, dict) for each in value):
        return Finding("VAR_WRONG_TYPE", "must be a list of mappings")
    for name, remedy in MANAGED_IN_POSTGRESQL.items() if key == "postgresql" else ():
        if isinstance(value, dict) and name in value:
            return Finding("CITUS_SETTING_MANAGED", f"its key {name} is managed by Cistern", remedy)
    return None


def _is_json(value: object) -> bool:
    """Whether Patroni would return the value unchanged. Otherwise, every run would store it again."""
    if isinstance(value, dict):
        return all(isinstance(key, str) and _is_json(each) for key, each in value.items())
    return all(map(_is_json, value)) if isinstance(value, list) else isinstance(value, (str, int, float))
