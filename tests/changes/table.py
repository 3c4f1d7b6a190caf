"""What the stage `changes` and the soak test do to each stack. docs/development/testing.md explains how to add a row.

The expected effect of an edit comes from the variable's reference entry, unless a row names an exception.
"""

from __future__ import annotations

import dataclasses
import enum
import functools
import hashlib
from collections.abc import Mapping, Sequence

from promises import Promise, get_entry
from stack import DELETE, REVERT

STANDALONE, SENTINEL, CLUSTER, CITUS = STACKS = ("standalone", "sentinel", "cluster", "citus")


class Effect(enum.Enum):
    """What a step may do. The reference calls a restart of the Sentinels live, because no client notices it."""

    LIVE = "live"
    SENTINEL_RESTART = "sentinel-restart"
    RESTART = "restart"
    REFUSED = "refused"


LIVE, SENTINEL_RESTART, RESTART, REFUSED = Effect
EFFECTS = {Promise.LIVE: LIVE, Promise.RESTART: RESTART}
EFFECTS |= dict.fromkeys((Promise.OPERATION, Promise.CONFIRMATION, Promise.FIXED), REFUSED)


@dataclasses.dataclass(frozen=True)
class Step:
    """Edit the inventory and make a routine run, or run an operation and then edit the inventory.

    `edits` is {variable: value} and {"group/host": host variables}. `shows` has the evidence for each edit: a string
    that no fact of probe.py contains before the step, and that one contains after it. The prefix `not ` reverses that,
    `*` matches any text, and `[CODE]` expects a warning instead. `prepare` is a shell command for the machine of node1.
    `runs` is the number of routine runs that the documentation prescribes. `arguments` are passed with -e.
    """

    effect: Effect
    edits: Mapping[str, object] = dataclasses.field(default_factory=dict)
    shows: Mapping[str, str] = dataclasses.field(default_factory=dict)
    operation: str = ""
    arguments: Mapping[str, object] = dataclasses.field(default_factory=dict)
    prepare: str = ""
    runs: int = 1


@dataclasses.dataclass(frozen=True)
class Case:
    """Steps that end with the stack's own inventory. The soak test interleaves the cases that are not `alone`."""

    name: str
    stack: str
    steps: Sequence[Step]
    alone: bool = True

    @property
    def variables(self) -> set[str]:
        """The variables that the steps edit, for a group or for a host."""
        edits = [edit for step in self.steps for edit in step.edits.items() if edit[1] != REVERT]
        return {name for key, value in edits for name in (value if "/" in key else [key])}


def change(stack: str, variable: str, *values, shows="", effect=None, alone=False, runs=1) -> Case:
    """Give a variable each of the values in turn, and then revert it. `{}` in `shows` stands for the value."""
    effect = effect or EFFECTS[get_entry(variable).promise]
    steps = [
        Step(effect, {variable: value}, {variable: shows.format(value)} if shows else {}, runs=runs) for value in values
    ]
    if effect != REFUSED:
        steps.append(Step(effect, {variable: REVERT}, runs=runs))
    name = "-".join([variable, *(["deleted"] if values == (DELETE,) else []), effect.value]).removesuffix("-live")
    return Case(name, stack, steps, alone or effect == REFUSED)


def operate(stack: str, operation: str, effect: Effect, target: str = "orders", **arguments) -> Case:
    step = Step(effect, operation=operation, arguments={"cistern_target": target, **arguments})
    return Case(operation, stack, [step])


def assign(effect: Effect, settings: Mapping[str, tuple[object, str]], **options) -> Step:
    """`settings` is {variable: (value, evidence)}."""
    edits = {key: value for key, (value, _) in settings.items()}
    return Step(effect, edits, {key: text for key, (_, text) in settings.items()}, **options)


def switch(stack: str, settings: Mapping[str, tuple[object, str]], effect=LIVE, alone=True, runs=1) -> Case:
    """Set variables that take effect only together, and delete them again."""
    steps = [assign(effect, settings, runs=runs), Step(effect, dict.fromkeys(settings, REVERT), runs=runs)]
    return Case(next(iter(settings)), stack, steps, alone)


SHOP = {"name": "shop", "password": "throw-away-1-of-the-shop"}
BILLING = {"name": "billing", "password": "throw-away-1-of-the-billing"}
REDIS_BILLING = BILLING | {"rules": "~load:* +@read +@write +@connection -@dangerous -@scripting +cluster|slots"}
CITUS_BILLING = BILLING | {"access": "read_write"}
AUDIT = {"name": "audit", "password": "throw-away-1-of-the-audit"}
FULL = {"maxmemory": "64mb", "maxmemory-policy": "noeviction", "appendonly": True}
COUNTRY = {"key": "country:{code}", "type": "string", "ttl": 1800}
WARMED = COUNTRY | {"warm": {"file": "INVENTORY/countries.jsonl", "every": "10min"}}
# The stack has no database, so no step may trigger this query.
QUERIED = COUNTRY | {"key": "city:{code}", "warm": {"sql": "SELECT 1 AS code, 'Graz' AS value", "after": ["restart"]}}
RECEIVER = {"name": "shop", "webhook_configs": [{"url": "http://127.0.0.1:9/alerts"}]}
SOURCE = (
    "systemd-run --collect --unit source redis-server --port 7000 --dir /tmp --requirepass throw-away-of-the-source"
)
COPY = {
    "ansible_host": "NET.11",
    "redis_deployment": "copy",
    "redis_instance": "copy",
    "redis_port": 6600,
    "redis_password": "throw-away-of-the-copy",
    "redis_config": {"maxmemory": "32mb"},
    "redis_external_primary": {"host": "NET.11", "port": 7000, "password": "throw-away-of-the-source"},
}
WORKERS = {f"citus_worker/node{number}": {"ansible_host": f"NET.1{number}", "citus_group": 2} for number in (5, 6)}

NAMES = (["orders.example.com"], "DNS:orders.example.com")
# A certificate is valid from the day before it is issued.
DAYS = (90, "valid for 91 days")
TLS = {"redis_tls": ("required", "redis: port 0"), "redis_certificate_names": NAMES, "redis_certificate_days": DAYS}
PGBOUNCER = {"citus_pgbouncer": (True, "unit cistern-pgbouncer"), "citus_pgbouncer_port": (6434, ":6434: open")}
POOL = {
    "citus_pgbouncer_pool_mode": ("transaction", ": pool_mode = transaction"),
    "citus_pgbouncer_pool_size": (23, "default_pool_size = 23"),
    "citus_pgbouncer_config": ({"max_client_conn": 345}, "max_client_conn = 345"),
}
RETENTION = {
    "monitoring_retention": ("7d", "retention.time=7d"),
    "monitoring_retention_size": ("2GB", "retention.size=2GB"),
}
WARMING = {
    "cache_families": ({"country": WARMED, "city": QUERIED}, "unit cistern-cache-warm-*@country.timer"),
    "cache_events": ({"country_renamed": ["code"]}, 'policy.json: "country_renamed"'),
    "cache_metrics_interval": ("17min", "OnUnitInactiveSec=17min"),
    "cache_metrics_rate": (1236, '"rate": 1236'),
    "cache_warm_database": ({"host": "NET.21", "name": "shop", "user": "reader"}, '"user": "reader"'),
    "cache_warm_maxmemory_ratio": (0.75, '"maxmemory_ratio": 0.75'),
    "cache_warm_password": ("throw-away-of-the-reader", "database-password: throw-away-of-the-reader"),
    "cache_warm_query_timeout": (123, '"query_timeout": 123'),
    "cache_warm_rate": (1234, '"rate": 1234'),
    "cache_warm_timeout": (1235, '"timeout": 1235'),
}


def list_standalone_cases() -> list[Case]:
    at = functools.partial(change, STANDALONE)
    everywhere = {"cistern_target": "all"}
    removal = {"cistern_target": "copy", "cistern_confirm": "copy", "redis_remove_data": True}
    return [
        at("redis_config", {"hz": 20}, {"hz": 30}, shows="redis: hz {0[hz]}", effect=LIVE),
        at("redis_group_config", FULL | {"maxmemory": "80mb"}, shows="redis: maxmemory 83886080", effect=LIVE),
        at("redis_host_config", {"timeout": 900}, shows="redis: timeout 900", effect=LIVE),
        at("redis_conf_template", "INVENTORY/redis.conf.j2", shows="redis: slowlog-max-len 77", effect=LIVE),
        Case("redis_users", STANDALONE, alone=False, steps=[
            Step(LIVE, {"redis_users": [SHOP, REDIS_BILLING, AUDIT]}, {"redis_users": "redis: user audit on"}),
            Step(LIVE, {"redis_users": REVERT}),
        ]),
        at("redis_version", "7.0", shows=r"Pin: version *7\.0", effect=LIVE),
        at("redis_package_hold", False, shows="not held: redis-server"),
        at("redis_unattended_upgrades", True, shows="not file /etc/apt/apt.conf.d/60cistern-redis:"),
        at("redis_tune_kernel", False, shows="not file /etc/sysctl.d/60-redis.conf:"),
        # The command runs only if the file changes.
        Case("app_env", STANDALONE, alone=False, steps=[
            assign(LIVE, {
                "app_env": ({"SHOP_THEME": "light"}, "SHOP_THEME=light"),
                "app_env_restart": ("touch /srv/shop/restarted", "file /srv/shop/restarted:"),
            }),
            assign(LIVE, {
                "app_env": ({"SHOP_THEME": "dark"}, "SHOP_THEME=dark"),
                "app_env_restart": ("rm -f /srv/shop/restarted", "not file /srv/shop/restarted:"),
            }),
            Step(LIVE, {"app_env": REVERT, "app_env_restart": REVERT}),
        ]),
        at("app_env_redis_user", "billing", shows="billing:throw-away"),
        at("app_env_redis_database", 3, shows=":6400/{}"),
        at("app_env_owner", "nobody", shows=".env: nobody:"),
        at("app_env_group", "nogroup", shows=".env: *:nogroup 6"),
        at("cache_ttls", {"CACHE_TTL_PRICE": 60}, shows="CACHE_TTL_PRICE=60"),
        at("firewall_allow", ["NET.1", "NET.98"], ["NET.1", "NET.99"], shows="firewall rules: *{0[1]}"),
        at("firewall_source_addresses", ["NET.96"], shows="firewall rules: *{0[0]}"),
        at("monitoring_node_exporter_port", 9200, 9201, shows=":{}: open"),
        at("monitoring_redis_exporter_port", 9221, 9222, shows=":{}: open"),
        at("monitoring_prometheus_port", 9290, 9291, shows=":{}: open"),
        at("monitoring_alertmanager_port", 9293, 9294, shows=":{}: open"),
        at("monitoring_bind", "NET.21", shows="/usr/bin/prometheus *listen-address={}:"),
        at("monitoring_environment", "blue", "green", shows='environment: "{}"'),
        at("monitoring_scrape_interval", "12s", shows="scrape_interval: {}"),
        at("monitoring_thresholds", {"evictions": 4321}, shows="threshold:evictions*4321"),
        at("monitoring_runbook_url", "https://wiki.example.com", shows="{}"),
        at("monitoring_rules", ["INVENTORY/rules.yml"], shows="ShopClosed"),
        at("monitoring_receivers", [RECEIVER], shows="127.0.0.1:9/alerts"),
        at("monitoring_route", {"group_wait": "17s"}, shows="group_wait: 17s"),
        at("redis_log_file", "/var/log/orders/redis.log", shows="redis: logfile {}"),
        at("redis_config", {"databases": 20}, shows="redis: databases 20", effect=RESTART),
        at("redis_port", 6402, shows="listener NET.11:{}", alone=True),
        at("redis_backup", DELETE, shows="not unit cistern-redis-backup*.timer", alone=True),
        at("cistern_firewall", False, shows="not firewall rules: table inet cistern", alone=True),
        at("app_env_path", "/srv/shop/new.env", shows="file {}", alone=True),
        switch(STANDALONE, WARMING),
        Case("redis_default_user", STANDALONE, [
            assign(LIVE, {"redis_default_user": (False, "redis: user default off")}),
            Step(LIVE, {"redis_default_user": REVERT}, runs=2),
        ]),
        Case("monitoring_retention", STANDALONE, [
            Step(REFUSED, {"monitoring_retention": "7d"}),
            assign(LIVE, RETENTION, arguments={"cistern_confirm": "app1"}),
            Step(LIVE, dict.fromkeys(RETENTION, REVERT)),
        ]),
        Case("cistern_monitoring", STANDALONE, [
            Step(REFUSED, {"cistern_monitoring": False}),
            Step(LIVE, {"cistern_monitoring": False}, operation="monitoring_remove", arguments=everywhere),
            Step(LIVE),
            Step(LIVE, {"cistern_monitoring": REVERT}),
        ]),
        Case("redis_promote", STANDALONE, [
            assign(LIVE, {"redis/copy1": (COPY, "replicaof NET.11 7000")}, prepare=f"systemctl stop source; {SOURCE}"),
            Step(LIVE, operation="redis_promote", arguments={"cistern_target": "copy"}),
            Step(LIVE, {"redis/copy1": REVERT}, operation="redis_remove", arguments=removal),
            Step(LIVE, prepare="systemctl stop source"),
        ]),
        at("redis_deployment", "sales"),
        at("redis_instance", "sales"),
        at("redis_data_dir", "/var/lib/redis/moved"),
        at("redis_flavor", "valkey"),
        at("redis_mode", "cluster"),
        at("redis_bind", DELETE, effect=REFUSED),
        at("redis_password", DELETE, effect=REFUSED),
        at("cistern_firewall", DELETE, effect=REFUSED),
        operate(STANDALONE, "redis_restart", RESTART),
    ]  # fmt: skip


def list_sentinel_cases() -> list[Case]:
    at = functools.partial(change, SENTINEL)
    on_sentinels = functools.partial(at, effect=SENTINEL_RESTART)
    sentinel_password = "throw-away-2-of-the-sentinels"
    digest = hashlib.sha256(sentinel_password.encode()).hexdigest()
    new_shop = SHOP | {"password": "throw-away-2-of-the-shop"}
    return [
        at("redis_config", {"hz": 20}, shows="redis: hz 20", effect=LIVE),
        # Alone, because this quorum prevents the failover from a dead machine.
        at("redis_sentinel_quorum", 3, shows="sentinel monitor orders * 6400 3", alone=True),
        at("redis_sentinel_config", {"failover-timeout": 45000}, shows="failover-timeout orders 45000"),
        at("redis_start_guard_timeout", 47, shows='"timeout": 47'),
        at("redis_proxy_max_connections", 1234, shows="maxconn 1334"),
        at("redis_proxy_drain_seconds", 7, shows="hard-stop-after {}"),
        at("redis_proxy_metrics_port", 8415, shows=":{}: open"),
        at("monitoring_scrape_sentinels", False, shows="not /sentinel.json: *:2640"),
        on_sentinels("redis_sentinel_log_file", "/var/log/orders/sentinel.log", shows="sentinel.conf: logfile {}"),
        on_sentinels("redis_sentinel_notification_script", "INVENTORY/notify.sh", shows="notification-script orders"),
        on_sentinels("redis_sentinel_reconfig_script", "INVENTORY/notify.sh", shows="reconfig-script orders"),
        on_sentinels("redis_sentinel_bind", ["127.0.0.2", "{{ ansible_host }}"], shows="127.0.0.2:2640"),
        at("redis_log_file", "/var/log/orders/redis.log", shows="redis: logfile {}"),
        at("redis_password", "throw-away-2-of-the-administrator", shows="redis: requirepass {}", alone=True),
        at("redis_sentinel_password", sentinel_password, shows=f"user default on *#{digest}", alone=True),
        at("redis_sentinel_admin_password", "throw-away-of-the-sentinel-admin", shows="{}", alone=True),
        at("redis_users", [new_shop, REDIS_BILLING], shows="shop:throw-away-2", alone=True),
        on_sentinels("redis_sentinel_port", 26401, shows="NET.11:{}: open", alone=True),
        on_sentinels("redis_sentinel_anonymous_discovery", True, shows="conf: user default on nopass", alone=True),
        at("redis_proxy_listeners", [{"deployment": "orders", "port": 6403}], shows=":6403: open", alone=True),
        at("redis_proxy_bind", "127.0.0.2", shows="app1 listener {}:640", alone=True),
        switch(SENTINEL, TLS, effect=SENTINEL_RESTART, runs=3),
        at("redis_mode", DELETE),
        at("redis_sentinel_master_name", "sales"),
        at("redis_port", 6402, effect=REFUSED),
        at("redis_announce_port", 6402, effect=REFUSED),
        operate(SENTINEL, "redis_restart", RESTART),
        operate(SENTINEL, "redis_switchover", LIVE),
        operate(SENTINEL, "redis_backup", LIVE),
    ]  # fmt: skip


def list_cluster_cases() -> list[Case]:
    at = functools.partial(change, CLUSTER)
    return [
        at("redis_config", {"cluster-node-timeout": 6000}, shows="redis: cluster-node-timeout 6000", effect=LIVE),
        at("redis_config", {"tcp-backlog": 256}, shows="redis: tcp-backlog 256", effect=RESTART),
        at("redis_password", "throw-away-2-of-the-administrator", shows="redis: requirepass {}", alone=True),
        at("redis_cluster_replicas", 0, shows="cluster_size 6", effect=LIVE, alone=True),
        at("redis_mode", DELETE),
        at("redis_port", 6402, effect=REFUSED),
        operate(CLUSTER, "redis_restart", RESTART),
        operate(CLUSTER, "redis_rebalance", LIVE, redis_rebalance_strategy="keys"),
    ]


def list_citus_cases() -> list[Case]:
    at = functools.partial(change, CITUS)
    regrouped = {f"citus_worker/node{number}": {"citus_group": 5} for number in (3, 4)}
    removed_user = {"name": "audit", "state": "absent"}
    leaving = {key: host | {"citus_node_state": "absent"} for key, host in WORKERS.items()}
    settings = {"shared_buffers": "32MB", "work_mem": "5MB"}
    # The probe cannot see lock_timeout, because the superuser's sessions disable it.
    limits = {"lock_timeout": "33s", "temp_file_limit": "3GB"}
    tables = {"messages": {"column": "conversation_id", "shard_count": 4}, "countries": {"type": "reference"}}
    return [
        at("citus_config", settings, shows="setting work_mem 5MB", effect=LIVE),
        at("citus_group_config", limits, shows="setting temp_file_limit 3GB", effect=LIVE),
        at("citus_host_config", {"temp_buffers": "9MB"}, shows="setting temp_buffers 9MB", effect=LIVE),
        at("citus_patroni_config", {"maximum_lag_on_failover": 123456}, shows="maximum_lag_on_failover 123456"),
        at("citus_client_networks", ["NET.21/32", "NET.98/32"], shows="/pg_hba.conf: *NET.98"),
        at("citus_hba", [{"user": "reader", "address": "NET.97/32"}], shows="/pg_hba.conf: *NET.97"),
        Case("citus_users", CITUS, alone=False, steps=[
            assign(LIVE, {"citus_users": ([CITUS_BILLING, AUDIT], "role audit login=true")}),
            assign(LIVE, {"citus_users": ([CITUS_BILLING, removed_user], "not role audit login=true")}),
            Step(LIVE, {"citus_users": REVERT}),
        ]),
        at("citus_extensions", [{"name": "pg_trgm"}], shows="extension pg_trgm"),
        at("citus_tables", tables, shows="table public.countries"),
        at("citus_package_hold", False, shows="not held: postgresql-17"),
        switch(CITUS, {"citus_certificate_names": NAMES, "citus_certificate_days": DAYS}, alone=False),
        at("etcd_metrics_port", 2391, shows=":{}: open"),
        at("citus_proxy_max_connections", 1234, shows="maxconn 1334"),
        at("citus_proxy_drain_seconds", 7, shows="hard-stop-after {}"),
        at("citus_proxy_metrics_port", 8416, shows=":{}: open"),
        at("monitoring_postgresql_exporter_port", 9287, shows=":{}: open"),
        at("app_env_database_urls", {"ASYNC_URL": "asyncpg"}, shows="ASYNC_URL="),
        at("app_env_database_sslmode", "verify-ca", shows="/.env: *={}"),
        Case("app_env_database_user", CITUS, alone=False, steps=[
            assign(LIVE, {"app_env_database_user": ("billing", "DATABASE_URL=*//billing:")}),
            assign(LIVE, {"app_env_database_user": ("cistern-data", "not DATABASE_URL=*//billing:")}),
            Step(LIVE, {"app_env_database_user": REVERT}),
        ]),
        at("app_env_migration_owner", "nobody", shows="/etc/cistern-migrate/*.env: nobody:"),
        at("citus_max_client_connections", 120, shows="setting citus.max_client_connections {}"),
        at("citus_writable_paths", ["/srv/shared/orders", "/var/local"], shows='ReadWritePaths="-{0[1]}"'),
        # Alone, because it would keep a new worker out of the repository.
        at("citus_postgres_uid", 544, shows="[CITUS_UID_NOT_APPLIED]", alone=True),
        at("citus_password", "throw-away-2-of-the-shop", shows="{}", alone=True),
        at("citus_proxy_port", 5442, shows="127.0.0.1:{}: open", alone=True),
        at("citus_backup", DELETE, shows="not unit cistern-citus-backup*.timer", effect=RESTART, alone=True),
        Case("citus_pgbouncer", CITUS, [
            assign(LIVE, PGBOUNCER),
            assign(LIVE, POOL),
            Step(REFUSED, {"citus_pgbouncer_port": 6433}),
            Step(LIVE, dict.fromkeys(POOL | PGBOUNCER, REVERT)),
        ]),
        Case("citus_node_state", CITUS, [
            Step(LIVE, WORKERS, dict.fromkeys(WORKERS, "m11 postgresql server: group 2")),
            Step(LIVE, leaving, dict.fromkeys(WORKERS, "not m11 postgresql server: group 2")),
            Step(LIVE, dict.fromkeys(WORKERS, REVERT)),
        ]),
        at("citus_user", "store"),
        at("citus_database", DELETE),
        at("citus_instance", DELETE),
        at("citus_port", DELETE),
        at("citus_ha", DELETE, effect=REFUSED),
        at("citus_data_dir", "/var/lib/postgresql/moved"),
        at("citus_locale", "en_US.UTF-8"),
        at("citus_patroni_scope", "sales"),
        at("citus_patroni_port", 8009),
        at("citus_version", "13.1"),
        at("postgresql_version", "16"),
        at("etcd_client_port", 2389),
        at("etcd_peer_port", 2390),
        Case("citus_group-refused", CITUS, [Step(REFUSED, regrouped)]),
        operate(CITUS, "citus_restart", RESTART),
        # Either member may be the primary at first, and the operation leaves a standby alone.
        Case("citus_switchover", CITUS, [
            Step(RESTART, operation="citus_switchover", arguments={"cistern_target": host})
            for host in ("node1", "node2")
        ]),
        operate(CITUS, "citus_backup", LIVE),
    ]  # fmt: skip


CASES = [*list_standalone_cases(), *list_sentinel_cases(), *list_cluster_cases(), *list_citus_cases()]

# The variables that no case changes, because their effect needs a situation that the stacks lack.
# These files change them on running servers, or set them for a run against such servers.
TESTED_ELSEWHERE = {
    "molecule/citus/joined.yml": ("citus_auto_rebalance",),
    "molecule/redis_packages/joined.yml": ("redis_sentinel_deployments",),
    "molecule/redis_recovery/replacing.yml": ("redis_cluster_replaces",),
    "tests/integration/citus/test_citus_results.py": ("citus_disposable_tables",),
    "tests/integration/instance/test_conversion.py": ("redis_initial_primary",),
    "tests/integration/instance/test_instance_modules.py": ("redis_packaged_modules",),
    "tests/integration/instance/test_instance_users.py": ("redis_users_policy",),
    "tests/integration/tls/test_tls_certificates.py": ("redis_tls_port",),
    "tests/scenarios/citus/test_node_certificates.py": ("citus_ca_dir",),
    "tests/scenarios/citus/test_topology.py": ("citus_restart_policy",),
    "tests/scenarios/redis_cluster/test_firewall.py": ("firewall_on_blocked_clients",),
    "tests/scenarios/redis_packages/test_5_repository.py": ("redis_package_source", "redis_apt_repository"),
    "tests/scenarios/redis_standalone/test_replicas.py": ("health_strict",),
    "tests/scenarios/redis_standalone/test_settings.py": ("redis_restart_policy",),
    "tests/scenarios/security/test_access.py": ("redis_tls_clients",),
    "tests/scenarios/security/test_certificates.py": ("redis_ca_dir",),
    "tests/scenarios/shared_machines/test_existing_prometheus.py": ("monitoring_manage_node_exporter",),
}
# The remaining ones, by reason.
UNTESTED = {
    "needs a second address or a mapped port": (
        "redis_address", "redis_sentinel_announce_port", "citus_address", "citus_bind", "etcd_address",
        "monitoring_address",
    ),
    "needs other package repositories": (
        "postgresql_package_source", "postgresql_apt_repository", "citus_package", "citus_apt_repository",
    ),
    "needs a second CA": (
        "redis_ca_certificate", "redis_ca_key", "redis_ca_passphrase", "citus_ca_certificate", "citus_ca_key",
        "citus_ca_passphrase",
    ),
    "needs further runs while TLS is required": ("redis_sentinel_tls_port",),
    "needs further runs while the cluster is unbalanced": ("redis_auto_rebalance", "redis_zone"),
    "needs a Prometheus or etcd that Cistern did not install": (
        "monitoring_external_addresses", "monitoring_external_dir", "citus_etcd_endpoints",
    ),
    "changes only the validation of maxmemory": ("redis_insufficient_memory_action", "redis_memory_headroom_percent"),
    "needs a second deployment that other machines can reach": ("app_env_deployment",),
    "needs replicas without Sentinel": ("app_env_primary",),
    "has no effect once the libraries are installed": ("app_env_doctor_libraries",),
    "has no effect in a container": ("redis_oom_score_adjust",),
    "changes only how long a run waits or what it reports": (
        "doctor_thresholds", "doctor_timeout", "reboot_timeout", "citus_shard_move_timeout",
        "patch_updates", "patch_deadline", "patch_parallel", "patch_timeout", "status_timeout",
    ),
}  # fmt: skip
