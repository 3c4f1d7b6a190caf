"""Entry point of the cache services that systemd runs: `python3 -m cistern.cache OPERATION ...`."""

import importlib
import sys

# The module that implements each operation.
VERBS = {"warm": "warm.program", "warm-watch": "warm.program", "metrics": "inspect.program"}


def main():
    verb, arguments = (sys.argv[1:2] or [""])[0], sys.argv[2:]
    if verb not in VERBS:
        sys.exit(f"usage: python3 -m cistern.cache {'|'.join(VERBS)} ...")
    importlib.import_module(f".{VERBS[verb]}", __package__).main(verb, arguments)


if __name__ == "__main__":
    main()
