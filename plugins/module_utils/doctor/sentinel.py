"""Inspect a Sentinel: its unit, its sentinel.conf and its view of each monitored primary. Read-only."""

from ..redis import configuration, flavors
from ..redis.sentinel import conf, observe
from ..redis.topology import normalize_endpoint
from . import redis_queries, service


def collect_sentinel_state(want, sockets):
    """Return the state of a Sentinel, without secrets. `sockets` lists the machine's listening TCP sockets."""
    unit = service.collect_unit_state_and_logs(want["unit"], want["log"])
    file = service.read_config_file(want["conf"])
    text = file.pop("text")
    file["problem"] = ""
    if any(args is None for _name, args, _line in configuration.parse_directives(text)):
        file["problem"] = "unbalanced quotes"
    found = {
        "unit": unit,
        "file": file,
        "sockets": [each for each in sockets if each["port"] == want["port"] or each["pid"] == unit["pid"] > 0],
        "endpoints": {},
        "installed": observe.read_installed_version(),
        "updates": service.query_redis_updates(),
        "login": "",
        "answers": False,
        "why": "",
        "monitors": {},
    }
    fallback = conf.parse_config(text)["own"].get("sentinel-pass")
    passwords = [want["password"], fallback or configuration.get_directive_value(text, "requirepass", "")]
    passwords = list(dict.fromkeys(passwords))
    for address in want["addresses"]:
        found["endpoints"][f"{address} {want['port']}"] = redis_queries.probe_endpoint(
            found, address, want["port"], passwords, _query_running_sentinel_state
        )
    return found


def _query_running_sentinel_state(connection: redis_queries.Connection):
    read = redis_queries.parse_info(connection.call("INFO"))
    monitors = {}
    for entry in connection.call("SENTINEL", "MASTERS"):
        master = redis_queries.parse_pairs(entry)
        name = master["name"]
        try:
            quorum = [True, connection.call("SENTINEL", "CKQUORUM", name)]
        except redis_queries.ErrorReply as error:
            quorum = [False, str(error)]
        monitors[name] = {
            "primary": normalize_endpoint(master["ip"], master["port"]),
            "flags": master["flags"].split(","),
            "quorum": int(master["quorum"]),
            "ckquorum": quorum[0],
            "ckquorum_says": quorum[1],
            "replicas": _parse_flags_by_endpoint(connection.call("SENTINEL", "REPLICAS", name)),
            "sentinels": _parse_flags_by_endpoint(connection.call("SENTINEL", "SENTINELS", name)),
        }
    return {
        "version": flavors.get_server_version(read),
        "tilt": read.get("sentinel_tilt") == "1",
        "monitors": monitors,
        # The discovery login may not run this command, and Sentinel 6.0 lacks it.
        "unrestricted": connection.call_or_none("ACL", "WHOAMI") == "default",
    }


def _parse_flags_by_endpoint(entries):
    """Return {endpoint: flags} for a reply to SENTINEL REPLICAS or SENTINEL SENTINELS."""
    known = map(redis_queries.parse_pairs, entries)
    return {normalize_endpoint(each["ip"], each["port"]): each["flags"].split(",") for each in known}
