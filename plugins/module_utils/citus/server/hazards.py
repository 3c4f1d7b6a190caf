"""Declare which changes to a Citus node's PostgreSQL server can lose data, reduce durability or block writes."""

import re

from ...host.safety import HARMLESS, Effect, Hazard, Risk
from ..membership import REBUILD
from .contract import Have, Step, Want

# PostgreSQL accepts any unambiguous prefix of a Boolean value.
ON, OFF = "on|t.*|y.*|1", "off?|f.*|no?|0"
DURABILITY, WRITES = "[CITUS_SETTING_REDUCES_DURABILITY]", "[CITUS_SETTING_BLOCKS_WRITES]"
# {setting: (pattern of unsafe values, code, consequence)}. All of these settings have safe defaults.
UNSAFE_SETTINGS = {
    "fsync": (OFF, DURABILITY, "a power failure can corrupt the whole database"),
    "full_page_writes": (OFF, DURABILITY, "a power failure can corrupt pages"),
    "synchronous_commit": (OFF, DURABILITY, "a crash loses the most recently committed transactions"),
    "data_sync_retry": (ON, DURABILITY, "a failed disk write can go unnoticed"),
    "zero_damaged_pages": (ON, DURABILITY, "all rows on a damaged page are discarded"),
    "ignore_checksum_failure": (ON, DURABILITY, "corruption can spread"),
    "ignore_invalid_pages": (ON, DURABILITY, "crash recovery can skip changes"),
    "citus.recover_2pc_interval": ("-1.*", DURABILITY, "a crash leaves distributed transactions partly committed"),
    "synchronous_standby_names": (".+", WRITES, "every commit waits for a standby; use citus_ha instead"),
    "default_transaction_read_only": (ON, WRITES, "writes fail"),
    "citus.use_secondary_nodes": ("always", WRITES, "writes to distributed tables fail"),
    "citus.max_client_connections": ("0", WRITES, "only superusers can connect"),
}


def _find_unsafe_settings(text) -> dict[str, str]:
    values = dict(re.findall(r"^(\S+) = '?(.*?)'?$", (text or "").lower(), re.MULTILINE))
    return {name: values[name] for name, rule in UNSAFE_SETTINGS.items() if re.fullmatch(rule[0], values.get(name, ""))}


def _find_risks_of_writing_config(step: Step, want: Want, have: Have):
    if step["path"] != want["conf"]["path"] or not (have["exists"] and have["data"]["has_databases"]):
        return
    current, database = have["files"].get(step["path"]), want["database"]["name"]
    accepted = _find_unsafe_settings(current["text"] if current else "")
    for name, value in _find_unsafe_settings(want["conf"]["content"]).items():
        if name not in accepted:
            _pattern, code, consequence = UNSAFE_SETTINGS[name]
            yield Risk(
                f"{code} With {name} = {value} on the existing database {database}, {consequence}.",
                "Remove the setting from the inventory.",
                database,
            )


def _find_risks_of_creating_cluster(_step: Step, want: Want, have: Have):
    if have["configured_data"]:
        yield Risk(
            f"[CITUS_DATA_DIR_MISSING] The data directory {have['configured_data']['path']} of {want['host']} "
            "is missing, empty or incomplete.",
            REBUILD,
            want["host"],
        )
    elif have["data"]["has_files"]:
        yield Risk(
            f"[CITUS_DATA_DIR_NOT_EMPTY] {want['data_dir']} on {want['host']} contains files, but the PostgreSQL "
            f"cluster {want['version']}/{want['cluster']} has no configuration on that host. Continuing would move "
            "these files aside and create a new, empty cluster there.",
            "Set another citus_data_dir, or reattach the data as described in docs/citus-recovery.md.",
            want["host"],
        )


def _find_risks_of_changing_patroni_settings(_step: Step, want: Want, have: Have):
    was_synchronous = (have["patroni"]["settings"] or {}).get("synchronous_mode")
    if was_synchronous and want["patroni"] and not want["patroni"]["settings"]["synchronous_mode"]:
        yield Risk(
            f"{DURABILITY} Without synchronous_mode, a failover can lose commits and leave distributed transactions "
            "partly committed.",
            "Remove synchronous_mode from citus_patroni_config.",
            want["database"]["name"],
        )


def _find_risks_of_restart(_step: Step, want: Want, have: Have):
    patroni, running = want.get("patroni"), have["running"]
    if patroni and patroni["is_moving_shards"] and running and not running["standby"]:
        yield Risk(
            f"[CITUS_SHARD_MOVE_RUNNING] Restarting the primary {want['host']} would abort the running shard move.",
            "Wait for it, or cancel it with playbooks/citus_rebalance.yml -e citus_rebalance_stop=true.",
        )


STEP_HAZARDS = {
    "create cluster": Hazard(Effect.DESTROYS_DATA, _find_risks_of_creating_cluster),
    "write": Hazard(Effect.REDUCES_DURABILITY | Effect.BLOCKS_WRITES, _find_risks_of_writing_config),
    "create configuration": HARMLESS,
    "start patroni": Hazard(
        Effect.DESTROYS_DATA, safeguard="Patroni rewinds a former primary only after another member has replaced it."
    ),
    "store settings": Hazard(Effect.REDUCES_DURABILITY, _find_risks_of_changing_patroni_settings),
    "remove": HARMLESS,
    "certificate": HARMLESS,
    "start": HARMLESS,
    "reload": Hazard(Effect.BLOCKS_WRITES, safeguard="A configuration that rejects new sessions is rolled back."),
    "restart": Hazard(
        Effect.BLOCKS_WRITES,
        _find_risks_of_restart,
        safeguard="Nodes restart one at a time; a configuration that fails is rolled back.",
    ),
    "report": HARMLESS,
}
