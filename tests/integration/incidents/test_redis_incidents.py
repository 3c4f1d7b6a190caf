"""The table of Redis incidents. tests/support/incidents.py makes the checks; the rows of a site share its servers."""

import contextlib
import shutil
import socket

import pytest
import redis
from background import Background
from certificates import HOUR
from disk_faults import fail_snapshot, full_disks
from incidents import WAIT_SECONDS, Client, Incident, check_incident
from local_host import LocalNetwork
from redis_sites import TLS_DIRECTORY, USER, RedisSite
from waiting import wait_for

AOF = {"appendonly": True}
FAILOVER = {"down-after-milliseconds": 4000, "failover-timeout": 10000}
SITES = {
    "standalone": {"mode": "standalone", "size": 1, "redis_config": {**AOF, "maxmemory-policy": "noeviction"}},
    "replication": {"mode": "replication", "size": 2, "redis_config": {"min-replicas-to-write": 0}},
    "replication-tls": {"mode": "replication", "size": 2, "tls": True, "redis_config": {"min-replicas-to-write": 1}},
    "sentinel-proxy": {"mode": "sentinel", "proxy": True, "redis_sentinel_config": FAILOVER},
    "sentinel-tls": {"mode": "sentinel", "tls": True, "redis_config": AOF},
    "cluster": {"mode": "cluster", "redis_cluster_replicas": 0, "redis_config": AOF},
}
BALLAST = "ballast"


# -- Faults


def command(*words):
    """Return the fault of a command that an administrator runs on the primary."""

    def fault(site):
        primary = site.primary
        primary.call(*words)
        return primary

    return fault


def change_user(*rules):
    def fault(site):
        site.primary.call("ACL", "SETUSER", USER, *rules)

    return fault


def restrict_default_user(*rules):
    """The application has its own user, and is still served."""

    def fault(site):
        primary = command("ACL", "SETUSER", "default", *rules)(site)
        primary.call("CONFIG", "REWRITE")
        return primary

    return Incident(fault, "ACL_DEFAULT_USER_RESTRICTED", "", "", is_critical=True)


def delete_proxy_user(site):
    for server in site.instances:
        server.call("ACL", "DELUSER", "cistern-proxy")
    return site.primary


def bar_replicas(site):
    for server in site.instances:
        server.call("CONFIG", "SET", "replica-priority", 0)
    site.undo.callback(site.run_playbook)


def declare(site, server, settings):
    """Put settings into the inventory and into the server, so that a run does not end the incident."""
    variables = site.deployment.variables
    site.undo.callback(site.run_playbook)
    site.undo.callback(variables.__setitem__, "redis_config", variables["redis_config"])
    variables["redis_config"] = variables["redis_config"] | settings
    assert site.run_playbook() == ""
    return server


def add_ballast(site, size):
    site.primary.call("SET", BALLAST, b"".join(number.to_bytes(4, "big") for number in range(size // 4)))
    site.undo.callback(lambda: site.primary.call("DEL", BALLAST))


def fill_memory(site):
    primary = declare(site, site.primary, {"maxmemory": "16mb"})
    # A command is admitted while the server is below its limit.
    primary.call("SETRANGE", BALLAST, 17 << 20, "x")
    site.undo.callback(primary.call, "DEL", BALLAST)
    return primary


def leak_connections(site):
    primary = declare(site, site.primary, {"maxclients": 40})
    site.leak = site.undo.enter_context(contextlib.ExitStack())
    endpoint, source = (primary.address, site.get_port(primary)), (site.app.address, 0)
    # Exceed the limit, so that no connection becomes free when another client leaves.
    with primary.client(single_connection_client=True) as administrator:
        administrator.config_set("maxclients", 1000)
        for _number in range(60):
            site.leak.enter_context(socket.create_connection(endpoint, source_address=source))
        wait_for(lambda: administrator.info("clients")["connected_clients"] > 60)
        administrator.config_set("maxclients", 40)
    return primary


def stop_leaking_application(site, _server, finding):
    assert finding["evidence"]["connections by client"][0].startswith(f"{site.app.address}: ")
    assert site.run_fix(finding["fix"], finding["host"]).stdout.split()[1] == site.app.address
    site.leak.close()


def run_script(script):
    def fault(site):
        primary = site.primary
        connection = primary.client().connection_pool.get_connection()
        site.undo.callback(connection.disconnect)
        connection.send_command("EVAL", script, 0)
        wait_for(lambda: is_busy(primary), WAIT_SECONDS)
        if site.sentinels:
            others = [each for each in site.instances if each is not primary]
            wait_for(lambda: any(each.is_replica_of(other) for each in others for other in others), WAIT_SECONDS)
        return primary

    return fault


def is_busy(server):
    try:
        return not server.call("PING")
    except redis.ResponseError as error:
        return str(error).startswith("BUSY")


def freeze(select):
    def fault(site):
        server = select(site)
        server.service.freeze()
        site.undo.callback(server.service.thaw)
        return server

    return fault


def stop(select):
    def fault(site):
        servers = select(site)
        for server in servers:
            server.service.stop()
        return servers[0]

    return fault


def fill_disks(select, fails_snapshot=True):
    def fault(site):
        add_ballast(site, 1 << 20)
        site.wait_until_healthy()
        servers = select(site)
        site.disks = site.undo.enter_context(contextlib.ExitStack())
        site.disks.enter_context(full_disks(*servers))
        for server in reversed(servers) if fails_snapshot else ():
            fail_snapshot(server)
        return servers[0]

    return fault


def free_space(site, _server, _finding):
    site.disks.close()


def repair_all_disks(site, _server, finding):
    """Apply the fixes in the report's order. Sentinel can promote a replica that recovers before the primary."""
    site.disks.close()
    site.run_fix(finding["fix"], finding["host"])
    wait_for(lambda: site.deployment.read_monitor_values("flags") == {"master"}, WAIT_SECONDS)
    found = site.diagnose()
    for replica in site.replicas:
        if replica.call("INFO", "persistence")["rdb_last_bgsave_status"] == "err":
            site.run_fix(found.get_fix("REDIS_PERSISTENCE_FAILED", replica.name), replica.name)


def change_password(site):
    primary = site.primary
    primary.call("CONFIG", "SET", "requirepass", "a password that nobody wrote down")
    return primary


def break_replication_password(site):
    [replica] = site.replicas
    replica.call("CONFIG", "SET", "masterauth", "wrong")
    site.primary.call("CLIENT", "KILL", "TYPE", "replica")
    return replica


def promote_replica(site):
    [replica] = site.replicas
    replica.call("REPLICAOF", "NO", "ONE")
    # A run would demote a primary without writes of its own.
    replica.call("CONFIG", "SET", "min-replicas-to-write", 0)
    replica.call("SET", "diverged", 1)
    replica.call("CONFIG", "SET", "min-replicas-to-write", 1)


def keep_first_primary(site, _server, finding):
    server = site.instances[1]
    [choice] = [value for label, value in finding["evidence"].items() if f"discard that of {server.name}" in label]
    site.run_fix(choice, server.name)


class BulkWriter(Background):
    def __init__(self, primary):
        super().__init__()
        self.primary = primary

    def _run(self):
        while not self._stop.wait(0.1):
            self.primary.call("SET", BALLAST, "x" * 200_000)


def overflow_replication_buffer(site):
    primary, [replica] = site.primary, site.replicas
    before = primary.call("INFO", "stats")["sync_full"]
    primary.call("CONFIG", "SET", "repl-backlog-size", "16kb", "client-output-buffer-limit", "replica 16kb 0 0")
    site.undo.enter_context(BulkWriter(primary))
    wait_for(lambda: primary.call("INFO", "stats")["sync_full"] > before + 3, WAIT_SECONDS)
    return replica


def raise_buffer_limit(site, _server, finding):
    assert "client-output-buffer-limit" in finding["evidence"].values()
    site.primary.call("CONFIG", "SET", "client-output-buffer-limit", "replica 256mb 0 0")


def change_address(site):
    primary = site.primary
    primary.call("CONFIG", "SET", "bind", f"{site.deployment.network.prefix}.200")
    return primary


def remove_monitors(site):
    for sentinel in site.sentinels:
        sentinel.call("SENTINEL", "REMOVE", "cache")


def expire_sentinel_certificates(site):
    for sentinel in site.sentinels:
        pair = site.sign(sentinel, since=-2 * HOUR, until=-HOUR)
        shutil.copyfile(pair["sslcert"], sentinel.host.path(f"{TLS_DIRECTORY}/sentinel.crt"))
        shutil.copyfile(pair["sslkey"], sentinel.host.path(f"{TLS_DIRECTORY}/sentinel.key"))
        sentinel.service.restart()
        site.issue_certificate(sentinel)


def start_second_sentinel(site, _server, _finding):
    """The report has the same finding, with its own fix, for each stopped Sentinel."""
    second = site.sentinels[2]
    site.run_fix(site.diagnose().get_fix("SENTINEL_STOPPED", second.name), second.name)


def delete_slot(site):
    slot = site.instances[0].call("CLUSTER", "KEYSLOT", "{b}")
    for node in site.instances:
        node.call("CLUSTER", "DELSLOTS", slot)


ENDLESS, ENDLESS_WRITE = "while true do end", "redis.call('set', 'x', 1) while true do end"
REJECTED = "RedisInstanceDown RedisRejectedConnections"
# fmt: off
INCIDENTS = {
    "standalone": {
        "noeviction at maxmemory": Incident(fill_memory, "REDIS_OUT_OF_MEMORY", "maxmemory", "RedisOutOfMemory"),
        "maxclients": Incident(
            leak_connections, "REDIS_MAX_CLIENTS", "max number of clients|Connection", REJECTED,
            decide=stop_leaking_application,
        ),
        "endless script": Incident(run_script(ENDLESS), "REDIS_BUSY", "BUSY", "RedisInstanceDown"),
        "frozen server": Incident(freeze(lambda site: site.primary), "REDIS_HANGS", "Timeout", "RedisInstanceDown"),
        "paused writes": Incident(command("CLIENT", "PAUSE", 600000, "WRITE"), "REDIS_NOT_SERVING", "Timeout", ""),
        "paused clients": Incident(command("CLIENT", "PAUSE", 600000), "REDIS_PAUSED", "Timeout", "RedisInstanceDown"),
        "AOF write error": Incident(
            fill_disks(lambda site: [site.primary], fails_snapshot=False), "REDIS_DISK_ERROR", "MISCONF",
            "RedisAofFailing", decide=free_space,
        ),
        "disabled user": Incident(change_user("off"), "ENV_PASSWORD_REFUSED", "invalid username-password", ""),
        "user without writes": Incident(change_user("-@write"), "CLIENT_PROBE_FAILED", "NoPermission", ""),
        "default user without writes": restrict_default_user("-@write"),
        "default user without reads": restrict_default_user("-@read"),
        "default user without keys": restrict_default_user("resetkeys"),
        "password changed by hand": Incident(change_password, "REDIS_PASSWORD_REFUSED", "", "", is_critical=True),
        "min-replicas-to-write set by hand": Incident(
            command("CONFIG", "SET", "min-replicas-to-write", 1), "REDIS_TOO_FEW_REPLICAS", "NOREPLICAS",
            "RedisWritesRefused",
        ),
        "bind changed by hand": Incident(change_address, "REDIS_NOT_LISTENING", "Connection", "RedisNoPrimary"),
    },
    "replication": {
        "full-sync loop": Incident(
            overflow_replication_buffer, "REPLICATION_FULL_SYNC_REPEATED", "", "RedisFullSyncRepeated",
            decide=raise_buffer_limit, ends_with_run=True,
        ),
    },
    "replication-tls": {
        "too few replicas": Incident(
            stop(lambda site: site.replicas), "REDIS_STOPPED", "NOREPLICAS", "RedisWritesRefused", ends_with_run=True
        ),
        "frozen replica": Incident(
            freeze(lambda site: site.replicas[0]), "REDIS_HANGS", "NOREPLICAS", "RedisInstanceDown"
        ),
        "maxclients": Incident(
            leak_connections, "REDIS_MAX_CLIENTS", "Connection", REJECTED, decide=stop_leaking_application
        ),
        "masterauth changed by hand": Incident(
            break_replication_password, "REDIS_REPLICA_LINK_DOWN", "NOREPLICAS", "RedisReplicationLinkDown"
        ),
        "REPLICAOF NO ONE on the replica": Incident(
            promote_replica, "REDIS_MULTIPLE_PRIMARIES", "NOREPLICAS", "RedisMultiplePrimaries",
            decide=keep_first_primary,
        ),
        "REPLICAOF on the primary": Incident(
            command("REPLICAOF", "127.0.0.1", 1), "REDIS_PRIMARY_UNAVAILABLE", "ReadOnly", "RedisNoPrimary"
        ),
        "full disk on the primary": Incident(
            fill_disks(lambda site: [site.primary]), "REDIS_DISK_ERROR", "MISCONF", "RedisSnapshotFailed",
            decide=free_space,
        ),
    },
    "sentinel-proxy": {
        "user without writes": Incident(change_user("-@write"), "CLIENT_PROBE_FAILED", "NoPermission", ""),
        "proxy's user deleted": Incident(delete_proxy_user, "ACL_PROXY_USER_MISSING", "Timeout|Connection", ""),
        "replica-priority 0 everywhere": Incident(
            bar_replicas, "REDIS_NO_PROMOTABLE_REPLICA", "", "", ends_with_run=True
        ),
        # Clients that were connected to the old primary stay there.
        "endless script that has written": Incident(
            run_script(ENDLESS_WRITE), "REDIS_BUSY", "", "RedisInstanceDown", is_critical=True, loses_unreplicated=True
        ),
        "full disks everywhere": Incident(
            fill_disks(lambda site: [site.primary, *site.replicas]), "REDIS_DISK_ERROR", "MISCONF",
            "RedisSnapshotFailed", decide=repair_all_disks,
        ),
    },
    "sentinel-tls": {
        "stopped quorum": Incident(
            stop(lambda site: site.sentinels[1:]), "SENTINEL_STOPPED", "", "RedisSentinelQuorumLost", is_critical=True,
            decide=start_second_sentinel, ends_with_run=True,
        ),
        "SENTINEL REMOVE": Incident(
            remove_monitors, "SENTINEL_NOT_MONITORING", "MasterNotFound", "RedisSentinelQuorumLost"
        ),
        "expired Sentinel certificates": Incident(
            expire_sentinel_certificates, "CERTIFICATE_EXPIRED", "MasterNotFound", "CertificateExpiring"
        ),
    },
    "cluster": {
        "dead shard": Incident(
            stop(lambda site: site.instances[1:2]), "REDIS_STOPPED", "Connection|ClusterDown", "RedisSlotsUnserved",
            ends_with_run=True,
        ),
        "CLUSTER DELSLOTS": Incident(delete_slot, "CLUSTER_SLOTS_UNCOVERED", "ClusterDown", "RedisSlotsUnserved"),
        "paused writes": Incident(command("CLIENT", "PAUSE", 600000, "WRITE"), "REDIS_NOT_SERVING", "Timeout", ""),
        "user without writes": Incident(change_user("-@write"), "CLIENT_PROBE_FAILED", "NoPermission", ""),
    },
}
# fmt: on


class Sites(contextlib.ExitStack):
    """Keeps one site running. A row that fails may leave it broken, so the next row gets a new one."""

    name = site = None

    @contextlib.contextmanager
    def use(self, name):
        if name != self.name:
            self.close()
            self.name = None
            self.site = RedisSite(self.enter_context(LocalNetwork()), **SITES[name])
        self.name = None
        try:
            yield self.site
        except AssertionError:
            print(self.site.diagnose().output)
            raise
        self.name = name


@pytest.fixture(scope="module")
def sites():
    with Sites() as created:
        yield created


def check_busy_site(site):
    """A full cache that evicts keys is healthy. Its notes describe it, and report no fault."""
    with contextlib.ExitStack() as site.undo, Client(site) as client:
        if site.mode == "standalone":
            site.deployment.variables["cistern_confirm"] = ["cache"]
            site.undo.callback(site.deployment.variables.pop, "cistern_confirm")
            primary = declare(site, site.primary, {"maxmemory": "16mb", "maxmemory-policy": "allkeys-lru"})
            site.undo.callback(primary.call, "FLUSHALL")
            with primary.client() as filler:
                for number in range(400):
                    filler.set(f"page:{number}", "x" * 50000, ex=600)
            assert primary.call("INFO", "stats")["evicted_keys"] > 0
        client.wait_for("")
        found = site.diagnose()
    codes = {each["id"] for each in found.document["findings"]}
    assert not found.critical and not found.of("warning"), found.output
    assert codes <= {"MEMORY_AT_LIMIT", "MEMORY_EVICTING", "CLUSTER_BUS_OPEN"}, found.output


@pytest.mark.parametrize(("name", "row"), [(name, row) for name in SITES for row in ("healthy", *INCIDENTS[name])])
def test_incident(sites, name, row):
    with sites.use(name) as site:
        check_busy_site(site) if row == "healthy" else check_incident(site, INCIDENTS[name][row])
