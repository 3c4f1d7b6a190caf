"""Entry point of the backup services: `python3 -m cistern.backup.main SERVER OPERATION`."""

import importlib
import sys

# {server: {operation: module whose main(job) runs it}}. Each server's package also defines its Job class.
OPERATIONS = {
    "redis": {
        "init": "repository",
        "take": "take",
        # A manual backup.
        "now": "take",
        "verify": "verify",
        "list": "listing",
        "fetch": "fetch",
        "store": "store",
        "save": "save",
        "clean": "clean",
    },
    "citus": {
        "stanza": "stanza",
        "full": "take",
        "differential": "take",
        "point": "point",
        "check": "check",
        "verify": "verify",
        "list": "listing",
        "fetch": "fetch",
    },
}


def main() -> None:
    server, operation = [*sys.argv[1:3], "", ""][:2]
    if operation not in OPERATIONS.get(server, {}):
        known = " or ".join(f"{server} {'|'.join(operations)}" for server, operations in OPERATIONS.items())
        sys.exit(f"usage: python3 -m cistern.backup.main {known}")
    package = f"{__package__}.{server}"
    from .job import run_operation_and_write_result

    run_operation_and_write_result(
        operation,
        importlib.import_module(f"{package}.{OPERATIONS[server][operation]}").main,
        importlib.import_module(f"{package}.job").Job,
    )


if __name__ == "__main__":
    main()
