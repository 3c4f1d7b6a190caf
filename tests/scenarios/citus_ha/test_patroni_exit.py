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
