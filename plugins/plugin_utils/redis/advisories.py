"""Find the known vulnerabilities of a Redis package by comparing data/advisories.yml with its changelog."""

import functools
import pathlib

from ansible_collections.cistern.core.plugins.module_utils.redis import modes, vulnerabilities
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import format_variable_with_location
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls

DATA = pathlib.Path(__file__).parent / "data/advisories.yml"
# The next run performs a rolling restart of the instances that still run the old binary.
UPGRADE_COMMAND = "apt-get install --only-upgrade {}"
BUS_REMEDY = "restrict access to the cluster bus (cistern_firewall or redis_tls), and upgrade when a fix is available"
CANDIDATE_REMEDY = (
    "make a newer version available first (apt-get update, or another redis_package_source), or set redis_tls: off"
)
# The `needs` value of vulnerabilities that require access to the cluster bus.
PEER = "peer"


@functools.cache
def load_advisories():
    """Return the list of known Redis vulnerabilities and its date, as {date, advisories}."""
    return role_files.load_yaml_file(DATA)


def find_unfixed_vulnerabilities(version, closed, bus=True):
    """Return the known vulnerabilities of a Redis package version, except the CVE IDs in `closed` (already fixed).

    Pass `bus=False` if the cluster bus is protected, to omit vulnerabilities that need access to it.
    """
    known = [each for each in load_advisories()["advisories"] if bus or each["needs"] != PEER]
    return vulnerabilities.find_unfixed_vulnerabilities(known, version, closed)


def list_hosts_with_exposed_cluster_bus(deployments):
    """Return the hosts whose cluster bus is protected by neither the firewall role nor TLS."""
    clusters = [each for each in deployments.values() if modes.get_deployment_mode(each).has_slots]
    plain = [each for each in clusters if not redis_tls.has_tls_between_servers(each.get("tls"))]
    return sorted(node["host"] for each in plain for node in each["nodes"] if not node["guarded"])


def find_vulnerabilities(host, buses=()):
    """Yield (is_error, message, hosts) if a host's Redis package has known vulnerabilities.

    It is an error if this run would expose a vulnerability by enabling TLS. Otherwise it is a warning. `host` is the
    Instance of a Redis or Sentinel host. `buses` lists the names of the hosts whose cluster bus is unprotected.
    """
    if not host.flavor.has_advisories:
        return
    facts = host.facts or {}
    name, version = get_installed_package(facts)
    upgrade = f"upgrade it ({UPGRADE_COMMAND.format(name)})"
    tls_vulnerability = describe_tls_vulnerability(facts)
    if tls_vulnerability and host.get_tls_setting() != "off" and (not version or host.observed_tls in ("off", "")):
        remedy = f"{upgrade} first" if version else CANDIDATE_REMEDY
        yield (
            True,
            f"[TLS_VULNERABLE_REDIS] {format_variable_with_location(host, 'redis_tls')}: TLS would expose a "
            f"vulnerability: {tls_vulnerability}; {remedy}",
            [host.name],
        )
    elif found := find_unfixed_vulnerabilities(version, facts.get("closed"), host.name in buses):
        details = "; ".join(f"{each['id']}: {each['what']}" for each in found)
        fix = BUS_REMEDY if all(each["needs"] == PEER for each in found) else upgrade
        text = (
            f"[REDIS_KNOWN_VULNERABILITIES] {name} {version} has known vulnerabilities as of "
            f"{load_advisories()['date']} ({details}); {fix}"
        )
        yield False, text, [host.name]


def needs_vulnerability_check_after_install(host):
    """Whether the check for Redis TLS vulnerabilities must wait until the package is installed.

    The check must wait if TLS is enabled and the version or changelog of APT's candidate package is unknown.
    """
    facts = host.facts
    is_assessed = facts is not None and host.flavor.has_advisories
    if not is_assessed or host.get_tls_setting() == "off" or get_installed_package(facts)[1]:
        return False
    return not _get_installed_or_candidate_version(facts)[0] or facts.get("closed") is None


def describe_tls_vulnerability(facts):
    """Describe the vulnerability that TLS would expose in the installed or candidate package, or return ""."""
    package, template = _get_installed_or_candidate_version(facts)
    by_tls = [each for each in find_unfixed_vulnerabilities(package, facts.get("closed")) if each.get("tls")]
    return f"with {template.format(package)}, {by_tls[0]['what']} ({by_tls[0]['id']})" if by_tls else ""


def get_installed_package(facts):
    """Return (name, version) of the server package. The version is "" if it is not installed."""
    packages = facts.get("packages", {})
    name = next((each for each in vulnerabilities.SERVERS if each in packages), vulnerabilities.SERVERS[0])
    return name, packages.get(name, {}).get("version", "")


def _get_installed_or_candidate_version(facts):
    """Return (version, message template) for the installed Redis package, or else for APT's candidate package.

    The template is a format string for the version, such as "the installed redis-server {}".
    """
    name, version = get_installed_package(facts)
    if version:
        return version, f"the installed {name} {{}}"
    # The candidate is unknown if the run will change the repository or the version pin.
    return "" if facts.get("differing_files") else facts.get("offered", ""), "the Redis {} that apt would install"
