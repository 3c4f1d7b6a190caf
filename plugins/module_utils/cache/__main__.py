"""Entry point of the cache services that systemd runs: `python3 -m cistern.cache OPERATION ...`."""

import importlib
import sys

# The module that implements each operation.
OPERATIONS = {"warm": "warm.program", "warm-watch": "warm.program", "metrics": "inspect.metrics"}


def main() -> None:
    operation, arguments = (sys.argv[1:2] or [""])[0], sys.argv[2:]
    if operation not in OPERATIONS:
        sys.exit(f"usage: python3 -m cistern.cache {'|'.join(OPERATIONS)} ...")
    importlib.import_module(f".{OPERATIONS[operation]}", __package__).main(operation, arguments)


if __name__ == "__main__":
    main()
