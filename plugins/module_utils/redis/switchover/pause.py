"""Make and undo the temporary changes that a switchover needs: setting replica priorities and pausing writes."""

import time
import typing

from ...host.errors import Failed
from ...host.findings import Finding
from .contract import Have
from .plan import LAG, PING, REPLICAS, TEMPORARY_OFFSET, supports_client_pause_write

# Milliseconds. A pause also blocks Sentinel's messages, so the first one is too short to trigger failure detection.
SHORT_PAUSE, LONG_PAUSE = 3000, 60000
# Seconds: the catch-up timeout, the timeout for Sentinel's INFO refresh, and the polling interval.
CATCH_UP_TIMEOUT_SECONDS, REFRESH_TIMEOUT_SECONDS, POLL_SECONDS = 1.0, 30, 0.02


class TemporaryChanges:
    """Changes replica priorities and pauses writes for a switchover, and records the original values for rollback.

    `changed` and `priorities` have the original values by endpoint.
    """

    def __init__(self, servers, have: Have):
        self.servers, self.have, self.hosts = servers, have, servers.hosts
        self.old = have["primary"] or ""
        self.began: typing.Optional[float] = None
        self.paused = False
        self.changed: dict = {}
        self.priorities: dict = {}

    def set_temporary_replica_priority(self, step):
        self.priorities[step["endpoint"]] = step["to"] % TEMPORARY_OFFSET
        self.servers.command(step["endpoint"], "CONFIG", "SET", "replica-priority", step["to"])

    def restore_replica_priority(self, step):
        # A promotion may have written the raised priority to redis.conf.
        self.servers.execute_transaction(
            step["endpoint"], ["CONFIG", "SET", "replica-priority", step["to"]], ["CONFIG", "REWRITE"]
        )
        self.priorities.pop(step["endpoint"], None)

    def restore_setting_after_interruption(self, step):
        """Clean up after an interrupted switchover: undo a temporary setting on one server and unpause its writes."""
        endpoint, setting = step["endpoint"], step["setting"]
        self.servers.execute_transaction(
            endpoint,
            *build_config_commands({setting: step["to"]}),
            ["CONFIG", "REWRITE"],
            *self.build_unpause_commands(endpoint),
        )
        self.have["nodes"][endpoint]["settings"][setting] = step["to"]

    def build_unpause_commands(self, endpoint):
        return [["CLIENT", "UNPAUSE"]] if supports_client_pause_write(self.have["nodes"][endpoint]["version"]) else []

    def restore_settings(self, endpoint):
        self.servers.execute_transaction(
            endpoint, *build_config_commands(self.changed[endpoint]), ["CONFIG", "REWRITE"]
        )
        self.changed.pop(endpoint)

    def change_settings_temporarily(self, endpoint, settings):
        """Change Redis settings for the duration of the switchover, and record their original values for rollback."""
        original = {name: self.have["nodes"][endpoint]["settings"][name] for name in settings}
        changes = {name: value for name, value in settings.items() if value != original[name]}
        if changes:
            self.changed[endpoint] = {
                **{name: original[name] % TEMPORARY_OFFSET for name in changes},
                **self.changed.get(endpoint, {}),
            }
            self.servers.execute_transaction(endpoint, *build_config_commands(changes))

    def set_min_replicas_to_write(self, endpoint, minimum):
        """Make a server reject writes unless it has at least `minimum` replicas.

        Redis ignores min-replicas-to-write if min-replicas-max-lag is 0, so that setting must be nonzero too.
        """
        settings = self.have["nodes"][endpoint]["settings"]
        required = max(minimum, settings[REPLICAS] % TEMPORARY_OFFSET)
        self.change_settings_temporarily(endpoint, {REPLICAS: required, LAG: settings[LAG] or 10})

    def disable_replication_pings(self, endpoint):
        """Stop the primary from pinging its replicas during a switchover.

        Pings advance the replication offset. If the new primary missed one, a full synchronization would be needed.
        """
        self.change_settings_temporarily(
            endpoint, {PING: TEMPORARY_OFFSET + self.have["nodes"][endpoint]["settings"][PING] % TEMPORARY_OFFSET}
        )

    def wait_until_sentinel_sees_priorities(self, step):
        """Wait until the Sentinel reports the changed replica-priority values. It refreshes them every 10 s."""
        until = time.monotonic() + REFRESH_TIMEOUT_SECONDS
        while True:
            known = self.servers.list_known_replicas(step["by"])
            if all(known.get(endpoint, {}).get("priority") == value for endpoint, value in step["priorities"].items()):
                return
            if time.monotonic() > until:
                name = self.servers.sentinels[step["by"]]
                raise Failed(
                    Finding(
                        "SWITCHOVER_PRIORITY_TIMEOUT",
                        f"the Sentinel on {name} has not seen the new replica priorities "
                        f"after {REFRESH_TIMEOUT_SECONDS} s",
                    )
                )
            time.sleep(0.1)

    # -- Pausing writes

    def _delay_pause_to_match_sentinel_poll(self, moment):
        """Delay the failover until shortly before Sentinel's next INFO poll, to keep the write pause short.

        Writes stay paused until Sentinel sees the promotion in an INFO reply. Sentinel polls once per second, and the
        promotion takes 0.2 s. A failover that starts 0.6 to 0.7 s after one poll is therefore complete just before the
        next.
        """
        until = time.monotonic() + REFRESH_TIMEOUT_SECONDS
        while moment and time.monotonic() < until:
            replica = self.servers.list_known_replicas(moment["by"]).get(moment["for"])
            if not replica or 600 <= replica["age"] <= 680:
                return
            time.sleep(POLL_SECONDS)

    def pause_writes(self, step):
        self._delay_pause_to_match_sentinel_poll(step["moment"])
        self.disable_replication_pings(step["endpoint"])
        self.began, self.paused = time.monotonic(), True
        self.servers.command(step["endpoint"], "CLIENT", "PAUSE", SHORT_PAUSE, "WRITE")

    def reject_writes_with_min_replicas(self, step):
        self._delay_pause_to_match_sentinel_poll(step["moment"])
        self.disable_replication_pings(step["endpoint"])
        self.began = time.monotonic()
        self.set_min_replicas_to_write(
            step["endpoint"],
            TEMPORARY_OFFSET + self.have["nodes"][step["endpoint"]]["settings"][REPLICAS] % TEMPORARY_OFFSET,
        )

    def wait_for_replicas_and_extend_pause(self, step):
        self._wait_until_replicas_catch_up(step["among"])
        if self.paused:
            # The short pause may have expired if this host stalled. Extend it, then check the offsets again.
            self.servers.command(self.old, "CLIENT", "PAUSE", LONG_PAUSE, "WRITE")
            self.set_min_replicas_to_write(self.old, 1)
        self._wait_until_replicas_catch_up(step["among"])

    def _wait_until_replicas_catch_up(self, replicas):
        primary_state, until = self.servers.query_instance_state(self.old), time.monotonic() + CATCH_UP_TIMEOUT_SECONDS
        if primary_state["role"] != "primary":
            raise Failed(Finding("SWITCHOVER_PRIMARY_DEMOTED", f"{self.hosts[self.old]} is no longer primary"))
        for endpoint in replicas:
            while True:
                state = self.servers.query_instance_state(endpoint)
                behind = primary_state["offset"] - state["offset"]
                if state["role"] == "replica" and state["history"][0] == primary_state["history"][0] and behind <= 0:
                    break
                if time.monotonic() > until:
                    lag = f"{self.hosts[endpoint]} is {behind} bytes behind {self.hosts[self.old]}"
                    raise Failed(
                        Finding(
                            "SWITCHOVER_CATCH_UP_TIMEOUT",
                            "the replica did not catch up within "
                            f"{CATCH_UP_TIMEOUT_SECONDS:.0f} s after writes were paused: {lag}",
                        )
                    )
                time.sleep(POLL_SECONDS)


def build_config_commands(settings):
    return [["CONFIG", "SET", name, value] for name, value in settings.items()]
