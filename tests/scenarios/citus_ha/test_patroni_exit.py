"""Patroni exits even if SIGTERM arrives while it logs a message."""

# Loads the launcher, and raises SystemExit, as Patroni's signal handler does, right after the logger thread is woken.
INTERRUPTED_LOGGING = """
import collections, contextlib, logging, runpy, sys, time
from patroni.log import PatroniLogger

sys.argv = [sys.argv[1], "--version"]
with contextlib.suppress(SystemExit):
    runpy.run_path(sys.argv[0])

class Waiters(collections.deque):
    def remove(self, waiter):
        del Waiters.remove
        sys.exit()

logger = PatroniLogger()
logger.reload_config({})
waiters = logger._queue_handler.queue.not_empty._waiters = Waiters()
logger.start()
while not waiters:
    time.sleep(0.01)
with contextlib.suppress(SystemExit):
    logging.info("interrupted")
while len(waiters) < 2:
    time.sleep(0.01)
logger.shutdown()
"""


def test_patroni_exits_after_a_signal_interrupted_its_logging(primaries):
    member = next(iter(primaries.values()))
    member.host.check_output("timeout 60 python3 -c %s /etc/patroni/*.bin/patroni", INTERRUPTED_LOGGING)


def test_patroni_does_not_depend_on_the_unit_type_of_its_package(primaries):
    member = next(iter(primaries.values()))
    unit = member.run("systemctl list-units --plain --no-legend 'patroni@*.service'").split()[0]
    drop_in = f"/run/systemd/system/{unit}.d/00-package.conf"
    member.run(f"printf '[Service]\\nType=notify\\n' | install -D /dev/stdin {drop_in} && systemctl daemon-reload")
    try:
        assert member.run(f"systemctl show --value --property Type {unit}") == "simple"
    finally:
        member.run(f"rm {drop_in} && systemctl daemon-reload")
