"""Find the ports and data directories of Redis servers that systemd starts at boot."""

import os
import re

from .. import fs

SERVERS = re.compile(r"(redis|valkey|keydb)-(server|sentinel)$")
ENABLED = "/etc/systemd/system/*.wants/*.service"


def list_unmanaged_redis_units_enabled_at_boot(ours, directories, pattern=ENABLED):
    """List the Redis and Sentinel systemd units that start at boot but are not managed by Cistern.

    Return [{unit, program, conf, port, addresses, directory}]. Units with an unreadable configuration file are omitted.

    `ours` names Cistern's own units, and `directories` lists their data directories. If another unit reaches one of
    these through a symlink, the result shows Cistern's path, so that the conflict is visible.
    """
    found = {os.path.basename(path): path for path in fs.glob(pattern)}
    units = [_parse_unit(name, path) for name, path in found.items() if name not in ours]
    by_real_path = {fs.realpath(directory): directory for directory in directories}
    for each in filter(None, units):
        # A relative path depends on the unit's working directory.
        if os.path.isabs(each["directory"]):
            each["directory"] = by_real_path.get(fs.realpath(each["directory"]), each["directory"])
    return [each for each in units if each]


def _parse_unit(name, path):
    command = _get_last_or_empty(
        re.findall(r"^ExecStart\s*=\s*[-@:+!|]*(\S.*)", fs.read_text_or_empty(path), re.MULTILINE)
    )
    words = command.split()
    if not words or not SERVERS.search(words[0]):
        return None
    instance = name.partition("@")[2].rpartition(".")[0]
    conf = next((word for word in words[1:2] if not word.startswith("-")), "")
    # Expand template specifiers. %i and %I differ only in escapes, which Redis units do not use.
    conf = conf.replace("%i", instance).replace("%I", instance)
    text = fs.read_text_or_empty(conf)
    if not text:
        return None
    settings = {key: value.strip("\"'") for key, value in re.findall(r"^\s*(\w+)[ \t]+(.*?)\s*$", text, re.MULTILINE)}
    settings.update(re.findall(r"--(port|dir|bind)\s+(\S+)", command))
    is_sentinel = words[0].endswith("sentinel")
    port = settings.get("port", "26379" if is_sentinel else "6379")
    if not port.isdigit():
        return None
    return {
        "unit": name,
        "program": words[0],
        "conf": conf,
        "port": int(port),
        "addresses": [address.lstrip("-") for address in settings.get("bind", "*").split()],
        "directory": "" if is_sentinel else settings.get("dir", ""),
    }


def _get_last_or_empty(values):
    return values[-1] if values else ""
