"""Observe the current use of the ports, directories, units, addresses and names that a run requires.

The required resources ("claims") are a dict:
  host      the machine's name in messages
  ours      units that Cistern manages on this machine, which never count as conflicts
  ports     [{label, variable, port, addresses}] to listen on
  directories   [{label, variable, path}], at most one data directory
  units     [{label, unit, program, conf, user, variables, of}], the expected command of each unit. Redis units also
  have `conf`, `user`, and `variables` to suggest for command-line options. `of` names the unit's origin if it is not a
  package.
  binds     [{label, variable, addresses, is_list}] to bind to
  clusters  managed PostgreSQL clusters as version/name, or None without PostgreSQL
  names     host names that must resolve
  needs     [{path, made_by}], files that another playbook must have created

`variable` is a variable's name, and `label` is that name with its location in the inventory.
"""

import re

from .. import addresses, fs, names
from . import at_boot, ports, postgresql, processes, unit_overrides

SERVERS = ("redis", "valkey", "keydb", "postgres")


def inspect_required_host_resources(claims):
    """Find out what currently uses the ports, directories, units and addresses that the playbook needs on this host.

    `claims` lists these resources. Return the findings by kind, such as `listeners` for ports, or {} without `claims`.
    """
    if not claims:
        return {}
    found = {
        "listeners": ports.list_listening_sockets([int(each["port"]) for each in claims["ports"]]),
        "servers": processes.find_by_working_directory([each["path"] for each in claims["directories"]], SERVERS),
        "at_boot": at_boot.list_unmanaged_redis_units_enabled_at_boot(
            claims["ours"], [each["path"] for each in claims["directories"]]
        ),
        "units": {each["unit"]: find_custom_unit_file(each["unit"]) for each in claims["units"]},
        "overrides": {
            each["unit"]: unit_overrides.find_custom_unit_overrides(each["unit"]) for each in claims["units"]
        },
        "unusable": addresses.find_unbindable_addresses(
            [each for bind in claims["binds"] for each in bind["addresses"]]
        ),
        "own": addresses.list_local_addresses(),
        "lacks": [each["path"] for each in claims.get("needs", []) if not fs.exists(each["path"])],
        "clusters": postgresql.list_postgres_clusters() if claims["clusters"] is not None else [],
    }
    # Do this last, because a resolver thread may be left running.
    found["names"] = names.resolve_host_names(claims["names"])
    found["unusable"] += [
        name for bind in claims["binds"] for name in bind["addresses"] if _resolves_to_no_local_address(name, found)
    ]
    return found


def _resolves_to_no_local_address(name, found):
    """Return True if none of a host name's IP addresses belongs to this machine, and False if the lookup timed out."""
    answer = found["names"].get(name, {"why": names.TIMED_OUT})
    return answer["why"] != names.TIMED_OUT and answer["addresses"] == addresses.find_unbindable_addresses(
        answer["addresses"]
    )


def find_custom_unit_file(name, directories=unit_overrides.DIRECTORIES):
    """Return the path and ExecStart program of a custom unit file that overrides a packaged unit, or None."""
    template = re.sub(r"@[^.]*\.", "@.", name)
    for path in [f"{directory}/{each}" for each in dict.fromkeys((name, template)) for directory in directories]:
        is_packaged = fs.realpath(path).startswith(unit_overrides.PACKAGED)
        if fs.isfile(path) and not is_packaged and not unit_overrides.is_managed_file(path):
            started = re.findall(r"^ExecStart\s*=\s*[-@:+!|]*(\S+)", fs.read_text_or_empty(path), re.MULTILINE)
            return {"path": path, "program": started[-1] if started else ""}
    return None
