"""Which known holes a Redis has: data/advisories.yml held against what its package has closed. Pure."""

import functools
import pathlib

from ansible_collections.cistern.core.plugins.module_utils.redis import holes, modes
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import label_of
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls

DATA = pathlib.Path(__file__).parent / "data/advisories.yml"
# A run restarts what still runs the old program, one instance after the other.
UPGRADE = "apt-get install --only-upgrade {}"
BUS = "keep others from the bus (cistern_firewall, redis_tls), and upgrade it when there is a newer one"
OFFER = "let apt see a newer one first (apt-get update, or another redis_package_source), or write redis_tls: off"
# What only those can use who reach the bus of a cluster.
PEER = "peer"


@functools.cache
def load():
    """Return {date, advisories} of the file."""
    return role_files.load(DATA)


def open_in(version, closed, bus=True):
    """Return the advisories that a package has not closed, as holes.open_in() does.

    Without a `bus` that others reach than the nodes of a cluster, those that need it do not matter.
    """
    known = [each for each in load()["advisories"] if bus or each["needs"] != PEER]
    return holes.open_in(known, version, closed)


def open_buses(deployments):
    """Return the hosts with such a bus: neither the role firewall nor certificates keep it to the nodes."""
    clusters = [each for each in deployments.values() if modes.of_deployment(each).has_slots]
    plain = [each for each in clusters if not redis_tls.links(each.get("tls"))]
    return sorted(node["host"] for each in plain for node in each["nodes"] if not node["guarded"])


def problems(host, buses=()):
    """Yield (refuse, sentence, names): what is known of the server that is installed, and TLS where that opens it.

    On a machine without one it is the server that apt would install. `host` is an Instance, also of a Sentinel alone;
    `buses` is open_buses().
    """
    facts = host.facts or {}
    name, version = installed(facts)
    upgrade = f"upgrade it ({UPGRADE.format(name)})"
    opened = opened_by_tls(facts)
    if opened and host.tls() != "off" and (not version or host.tls_found in ("off", "")):
        first = f"{upgrade} first" if version else OFFER
        yield True, f"[TLS_VULNERABLE_REDIS] {label_of(host, 'redis_tls')}: {opened}; {first}", [host.name]
    elif found := open_in(version, facts.get("closed"), host.name in buses):
        each_text = "; ".join(f"{each['id']}: {each['what']}" for each in found)
        fix = BUS if all(each["needs"] == PEER for each in found) else upgrade
        text = (
            f"[REDIS_KNOWN_VULNERABILITIES] {name} {version} has holes that were known on {load()['date']} "
            f"({each_text}); {fix}"
        )
        yield False, text, [host.name]


def is_unjudged(host):
    """Whether a server is to start with TLS of which nobody knows the package, or its changelog, before it has come."""
    facts = host.facts
    if facts is None or host.tls() == "off" or installed(facts)[1]:
        return False
    return not _package(facts)[0] or facts.get("closed") is None


def opened_by_tls(facts):
    """Return what TLS would open with the server that a machine has, or would get; '' where nothing is known of it."""
    package, which = _package(facts)
    by_tls = [each for each in open_in(package, facts.get("closed")) if each.get("tls")]
    return f"with {which.format(package)}, {by_tls[0]['what']} ({by_tls[0]['id']})" if by_tls else ""


def installed(facts):
    """Return (name, version) of the package of a machine's server, the version '' where it has none."""
    packages = facts.get("packages", {})
    name = next((each for each in holes.SERVERS if each in packages), holes.SERVERS[0])
    return name, packages.get(name, {}).get("version", "")


def _package(facts):
    """Return the version of the server that is installed, else of the one that apt would install, and which it is."""
    name, version = installed(facts)
    if version:
        return version, f"the installed {name} {{}}"
    # of a source or a version that the run has still to write, another one comes
    return "" if facts.get("differing_files") else facts.get("offered", ""), "the Redis {} that apt would install"
