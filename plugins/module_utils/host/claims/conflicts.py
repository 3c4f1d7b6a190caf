"""Report ports, directories, systemd units and addresses that a deployment needs but cannot use on this host.

See observe.py for the shapes. Each message names the variable, its location, the conflict and the remedy.
"""

import ipaddress
import shlex

from . import unit_conflicts

# These programs listen on behalf of a container, in a unit that all containers share.
PROXIES = ("docker-proxy", "rootlessport")
# Unit types that systemctl can stop, unlike sessions and containers.
UNITS = (".service", ".socket")
WILDCARD_IP_VERSIONS = {"*": 4, "0.0.0.0": 4, "::": 6, "::*": 6}


def find_host_resource_conflicts(claims, found):
    """Return an error for each required port, directory, unit or address that is unavailable on the host.

    Missing prerequisite files are also reported.
    """
    if not claims or not found:
        return []
    messages = [
        *_find_postgres_cluster_port_conflicts(claims, found),
        *_find_port_conflicts(claims, found),
        *_find_directory_conflicts(claims, found),
        *_find_conflicts_at_next_boot(claims, found),
    ]
    messages += [
        *_find_unit_file_conflicts(claims, found),
        *unit_conflicts.find_override_conflicts(claims, found),
        *_find_unavailable_bind_addresses(claims, found),
    ]
    messages += [
        f"[HOST_PREREQUISITE_MISSING] {claims['host']} does not have {each['path']}; "
        f"run {each['made_by']} first to create it"
        for each in claims.get("needs", [])
        if each["path"] in found["lacks"]
    ]
    return list(dict.fromkeys(messages))


# -- ports


def _find_port_conflicts(claims, found):
    clusters = {_get_postgres_unit_name(cluster) for cluster in found["clusters"]}
    for claim in claims["ports"]:
        for each in found["listeners"]:
            if each["port"] != int(claim["port"]) or not has_address_overlap(claim["addresses"], each["address"]):
                continue
            if _is_listener_managed_by_cistern(each, claims) or (each["process"] or {}).get("unit") in clusters:
                continue
            text = (
                f"[HOST_PORT_IN_USE] {claim['label']}: port {each['port']} on {claims['host']} is used "
                f"by {_describe_listener(each)}"
            )
            yield (
                f"{text}; {_describe_conflict_remedy(each['process'], found, each['port'])}, "
                f"or change {claim['variable']}"
            )
            break


def has_address_overlap(wanted, address):
    """Return whether binding to any address in `wanted` conflicts with a listener on `address`."""
    if address in WILDCARD_IP_VERSIONS:
        # :: binds both address families unless IPV6_V6ONLY is set.
        return address == "::" or any(_get_ip_version(each) in (4, None) for each in wanted)
    for each in [str(each).lstrip("-") for each in wanted]:
        if each in WILDCARD_IP_VERSIONS and WILDCARD_IP_VERSIONS[each] == _get_ip_version(address):
            return True
        # A host name can resolve to any address.
        if _get_ip_version(each) is None or normalize_ip(each) == normalize_ip(address):
            return True
    return False


def normalize_ip(address):
    """Return the canonical form of an IP address, or None for a host name."""
    try:
        return str(ipaddress.ip_address(str(address).partition("%")[0]))
    except ValueError:
        return None


def _get_ip_version(address):
    address = str(address).lstrip("-")
    return WILDCARD_IP_VERSIONS.get(address) or (
        ipaddress.ip_address(normalize_ip(address)).version if normalize_ip(address) else None
    )


def _is_listener_managed_by_cistern(listener, claims):
    if listener["process"]:
        return listener["process"]["unit"] in claims["ours"]
    # If the process is not visible, only its user and that user's units are known.
    return bool(set(listener["suspects"]) & set(claims["ours"]))


def _describe_listener(listener):
    process = listener["process"]
    return _describe_process(process) if process else f"an unidentified process of user {listener['user']}"


def _describe_process(process):
    """Describe a process by its systemd unit (or PID), executable and data directory, for an error message."""
    name = process["unit"] if process["unit"].endswith(UNITS) else f"process {process['pid']}"
    # Prefer argv[0]: on Debian, /usr/bin/redis-server is a symlink to a program with another name.
    details = [process["name"] if process["name"].startswith("/") else process["program"] or process["name"]]
    if process["directory"] not in ("", "/"):
        details.append(f"data in {process['directory']}")
    return f"{name} ({', '.join(each for each in details if each)})" if any(details) else name


def _quote_unit(unit):
    """Quote a unit name for a shell. It is read from a control group, which a user's own processes can name."""
    return ("-- " if unit.startswith("-") else "") + shlex.quote(unit)


def _describe_conflict_remedy(process, found, port=None):
    if not process:
        return "stop it"
    if process["program"].endswith(PROXIES):
        return f"stop the container that publishes it (docker ps --filter publish={port})"
    if process["unit"].endswith(UNITS):
        text = f"stop and disable it (systemctl disable --now {_quote_unit(process['unit'])})"
    else:
        text = "stop it and disable whatever starts it"
    shares_directory = process["pid"] in [each["pid"] for each in found["servers"]]
    return f"{text} and move its data" if shares_directory else text


# -- PostgreSQL


def _get_postgres_unit_name(cluster):
    version, _sep, name = cluster["name"].partition("/")
    return f"postgresql@{version}-{name}.service"


def _find_postgres_cluster_port_conflicts(claims, found):
    """Yield an error for each unmanaged PostgreSQL cluster that uses a required port.

    Clusters on the same port share a Unix socket regardless of their addresses.
    """
    running = {(each["process"] or {}).get("unit") for each in found["listeners"]}
    ours = claims["clusters"] or []
    for cluster in found["clusters"]:
        is_running, starts_at_boot = _get_postgres_unit_name(cluster) in running, cluster["start"] == "auto"
        for claim in claims["ports"]:
            if cluster["name"] in ours or cluster["port"] != int(claim["port"]) or not (is_running or starts_at_boot):
                continue
            version, _sep, name = cluster["name"].partition("/")
            text = f"port {cluster['port']} on {claims['host']} is used by the PostgreSQL cluster {cluster['name']}"
            text += f" (data in {cluster['directory']})" + (
                "" if is_running else ", which is stopped but starts at boot"
            )
            wanted_versions = [each.split("/")[0] for each in ours if each.split("/")[1] == name]
            if wanted_versions:
                yield (
                    f"[HOST_POSTGRESQL_VERSION_MISMATCH] postgresql_version: {text}; Cistern does not migrate a "
                    f"cluster to PostgreSQL {wanted_versions[0]}. Set postgresql_version to '{version}' to keep using "
                    f"that cluster, or change citus_cluster and {claim['variable']} to create a separate one"
                )
                continue
            words = shlex.join([str(version), name])
            yield (
                f"[HOST_POSTGRESQL_PORT_CONFLICT] {claim['label']}: {text}; change {claim['variable']}, "
                "move that cluster to another port "
                f"(pg_conftool {words} set port N; pg_ctlcluster {words} restart), or drop it if "
                f"its data is not needed (pg_dropcluster --stop {words})"
            )


# -- directories and units


def _find_directory_conflicts(claims, found):
    ports = {int(each["port"]) for each in claims["ports"]}
    known = {each["process"]["pid"] for each in found["listeners"] if each["process"] and each["port"] in ports}
    for claim in claims["directories"]:
        for process in found["servers"]:
            if process["unit"] in claims["ours"]:
                continue
            # A Sentinel stores no data there. A process that also has the port is already reported.
            if process["is_sentinel"] or process["pid"] in known:
                continue
            yield (
                f"[HOST_DIRECTORY_IN_USE] {claim['label']}: {claim['path']} on {claims['host']} is used by "
                f"{_describe_process(process)}; {_describe_conflict_remedy(process, found)}, "
                f"or change {claim['variable']}"
            )
            break


def _find_conflicts_at_next_boot(claims, found):
    """Yield an error for each stopped but enabled Redis service that would take a needed port or directory at boot."""
    running = [each["unit"] for each in found["servers"]]
    running += [each["process"]["unit"] for each in found["listeners"] if each["process"]]
    for each in found["at_boot"]:
        if each["unit"] in running:
            continue
        claim = next((candidate for candidate in claims["directories"] if candidate["path"] == each["directory"]), None)
        resource = f"the data directory {each['directory']}"
        for candidate in claims["ports"]:
            if each["port"] == int(candidate["port"]) and any(
                has_address_overlap(candidate["addresses"], address) for address in each["addresses"]
            ):
                claim, resource = candidate, f"port {each['port']}"
        if claim:
            yield (
                f"[HOST_CONFLICT_AT_BOOT] {claim['label']}: {resource} on {claims['host']} "
                f"is also used by {each['unit']} "
                f"({each['program']} {each['conf']}), which is stopped but starts at boot; "
                f"disable it (systemctl disable {_quote_unit(each['unit'])}), or change {claim['variable']}"
            )


def _find_unit_file_conflicts(claims, found):
    for claim in claims["units"]:
        file = found["units"].get(claim["unit"])
        if file and file["program"] != claim["program"]:
            yield (
                f"[UNIT_FILE_OVERRIDDEN] {claim['label']}: {claims['host']} has a custom unit file, {file['path']}. "
                f"That file runs {file['program'] or 'nothing'} and overrides {claim['unit']} from "
                f"{claim.get('of', 'the package')}; stop the service and remove the file"
            )


# -- addresses


def _find_unavailable_bind_addresses(claims, found):
    for claim in claims["binds"]:
        missing = [each for each in claim["addresses"] if each in found["unusable"]]
        if not missing:
            continue
        available = ", ".join(found["own"]) or "only loopback addresses"
        problem = (
            f"[HOST_ADDRESS_MISSING] {claim['label']}: {claims['host']} does not have the address "
            f"{' or '.join(missing)} (it has {available})"
        )
        suggestions = [
            _suggest_local_address(each, found["own"]) if each in missing else each for each in claim["addresses"]
        ]
        suggestions = [each for each in dict.fromkeys(suggestions) if each]
        text = (
            f"[{', '.join(suggestions or ['127.0.0.1'])}]"
            if claim["is_list"]
            else (suggestions or ["<local address>"])[0]
        )
        yield f"{problem}; set {claim['variable']}: {text}"


def _suggest_local_address(address, own):
    same = [each for each in own if _get_ip_version(address) in (_get_ip_version(each), None)]
    return same[0] if same else None
