"""Entry point of the cache services that systemd runs: `python3 -m cistern.cache.main OPERATION ...`."""

import sys

from .inspect import metrics
from .warm import program


def main() -> None:
    operation, arguments = (sys.argv[1:2] or [""])[0], sys.argv[2:]
    if operation == "metrics":
        metrics.main()
    elif operation == "warm":
        sys.exit(0 if program.warm_cache_once(arguments) else 1)
    elif operation == "warm-watch":
        program.warm_cache_after_restart_or_failover()
    else:
        sys.exit("usage: python3 -m cistern.cache.main warm|warm-watch|metrics ...")


if __name__ == "__main__":
    main()
