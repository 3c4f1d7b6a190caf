"""Check that all machines of a deployment resolve each server's host name to an address that it listens on.

A target is a server that is addressed by a host name. It has these keys:
* name, host, machine: the DNS name, the inventory host, and its machine
* label, variable: the variable that contains the name, with and without its file and line
* bind, bind_variable: the listen addresses, and their variable
* first: whether clients try only the first address of a name, as Redis does
* shared: whether other machines connect to it

`observed` is {host: {machine, names, own}}. `names` is as in module_utils/host/names.py, and `own` lists the machine's
addresses.
"""

import ipaddress

from ...module_utils.host.claims.conflicts import WILDCARD_IP_VERSIONS, normalize_ip
from ...module_utils.host.endpoint import is_loopback, normalize_host_name
from ...module_utils.host.network import TIMED_OUT


def find_dns_resolution_problems(targets, observed):
    """Check how the servers' host names resolve, and return [(is_error, message, hosts)] without duplicates."""
    found: dict = {}
    for target in targets:
        answers = _collect_dns_answers(target, observed)
        for is_error, text, hosts in [
            *_find_failed_dns_lookups(target, answers),
            *_find_loopback_dns_answers(target, answers, observed),
            *_find_inconsistent_dns_answers(target, answers, observed),
            *_find_resolved_addresses_without_listener(target, answers, observed),
        ]:
            # A problem is an error if it breaks any server with this name, even if it is only a risk for another.
            found[text] = (is_error or found.get(text, (False, ()))[0], hosts)
    return [(is_error, text, hosts) for text, (is_error, hosts) in found.items()]


def _collect_dns_answers(target, observed):
    """Return {host: result of resolving the server's host name on that host}, using one host per machine."""
    found, seen = {}, set()
    # Prefer the target's own host for its machine.
    for host in sorted(observed, key=lambda host: host != target["host"]):
        names = {normalize_host_name(name): answer for name, answer in observed[host]["names"].items()}
        if normalize_host_name(target["name"]) in names and observed[host]["machine"] not in seen:
            seen.add(observed[host]["machine"])
            found[host] = names[normalize_host_name(target["name"])]
    return found


def _find_failed_dns_lookups(target, answers):
    for host, answer in answers.items():
        if answer["why"] == TIMED_OUT:
            yield (
                False,
                f"[HOST_DNS_TIMEOUT] {target['label']}: resolving {target['name']} on {host} times out "
                f"({answer['why']}), which blocks servers and playbook runs. "
                f"Set {target['variable']} to an IP address, or add the name to /etc/hosts there",
                [host],
            )
        elif not answer["addresses"]:
            yield (
                True,
                f"[HOST_NAME_UNRESOLVED] {target['label']}: {host} cannot resolve {target['name']} ({answer['why']}). "
                f"Set {target['variable']}: {_suggest_ip_address(target, answers)} for {target['host']}, or add "
                "the name to DNS "
                f"or to /etc/hosts on {host}",
                [host],
            )


def _find_loopback_dns_answers(target, answers, observed):
    """Yield a problem for each machine that resolves a server's host name to a loopback address.

    This is common on Debian, where /etc/hosts maps the machine's own name to 127.0.1.1.
    """
    for host, answer in answers.items():
        local = [address for address in answer["addresses"] if is_loopback(address)]
        if not local:
            continue
        where = " (/etc/hosts)" if answer["in_hosts"] else ""
        edit_hosts = "remove the line from /etc/hosts" if answer["in_hosts"] else ""
        if observed[host]["machine"] != target["machine"]:
            text = f"{host} resolves {target['name']}, the name of {target['host']}, to the loopback {local[0]}{where}"
            remedy = edit_hosts or "correct the DNS record"
            yield (
                True,
                f"[HOST_PEER_NAME_LOOPBACK] {target['label']}: {text}, so connections to that name would stay on the "
                f"local machine; {remedy}",
                [host],
            )
        elif target["shared"]:
            suggestion = _suggest_ip_address(target, answers, observed)
            remedy = edit_hosts or f"make the name resolve to {suggestion} there too"
            yield (
                # A server that listens on this loopback address still works.
                not _is_listening_on(target, local[0], observed),
                f"[HOST_OWN_NAME_LOOPBACK] {target['label']}: {host} resolves its own name {target['name']} to "
                f"{local[0]}{where}, which other machines cannot reach. "
                f"Set {target['variable']}: {suggestion}, or {remedy}",
                [host],
            )


def _suggest_ip_address(target, answers, observed=None):
    """Return an IP address to suggest instead of a server's host name.

    Prefer a listen address, then a resolved address, then any address of the machine.
    """
    others = [address for answer in answers.values() for address in answer["addresses"]]
    own = (observed or {}).get(target["host"], {}).get("own", [])
    for address in [*target["bind"], *others, *own]:
        if normalize_ip(address) and address not in WILDCARD_IP_VERSIONS and not is_loopback(address):
            return address
    return "<its IP address>"


def _find_inconsistent_dns_answers(target, answers, observed):
    """Yield a problem if machines resolve a server's host name to different addresses.

    The problem is an error if one of the addresses belongs to another machine. Otherwise it is a warning, because NAT
    may explain the difference.
    """
    by_address: dict = {}
    for host, answer in answers.items():
        addresses = sorted(address for address in answer["addresses"] if not is_loopback(address))
        if addresses:
            by_address.setdefault(", ".join(addresses), []).append(host)
    owners = _map_ip_addresses_to_machines(observed)
    for addresses, hosts in by_address.items():
        for address in addresses.split(", "):
            owner = owners.get(address, target["machine"])
            if owner != target["machine"] and observed.get(target["host"]):
                owner_host = next(host for host in observed if observed[host]["machine"] == owner)
                resolve = "resolve" if len(hosts) > 1 else "resolves"
                text = f"{' and '.join(hosts)} {resolve} {target['name']} to {address}, which belongs to {owner_host}"
                suggestion = _suggest_ip_address(
                    {**target, "bind": [*target["bind"], *observed[target["host"]]["own"]]}, {}
                )
                yield (
                    True,
                    f"[HOST_NAME_WRONG_MACHINE] {target['label']}: {text}. Set {target['variable']}: "
                    f"{suggestion} for {target['host']}, or correct the name in DNS or /etc/hosts",
                    hosts,
                )
                return
    if len(by_address) > 1:
        text = " and ".join(f"{addresses} on {', '.join(hosts)}" for addresses, hosts in by_address.items())
        yield (
            False,
            f"[HOST_NAME_INCONSISTENT] {target['label']}: {target['name']} resolves to {text}. "
            f"Set {target['variable']} to an IP address, or make DNS and /etc/hosts consistent on these hosts",
            sorted(answers),
        )


def _map_ip_addresses_to_machines(observed):
    """Return {IP address: machine}. Addresses that occur on several machines, such as on a bridge, are omitted."""
    found: dict = {}
    for host in observed.values():
        for address in host["own"]:
            found.setdefault(address, set()).add(host["machine"])
    return {address: next(iter(machines)) for address, machines in found.items() if len(machines) == 1}


def _find_resolved_addresses_without_listener(target, answers, observed):
    """Yield a problem if a server's host name resolves to an address that the server does not listen on."""
    here = observed.get(target["host"])
    if not here:
        return
    for host, answer in answers.items():
        # Ignore addresses that the machine does not have: NAT may translate them.
        local = [address for address in answer["addresses"] if address in here["own"]]
        bound = [address for address in local if _is_listening_on(target, address, observed)]
        if not local or bound == local:
            continue
        is_first_unbound = answer["addresses"][0] in local and answer["addresses"][0] not in bound
        is_error = not bound or target["first"] and is_first_unbound
        unbound = [address for address in local if address not in bound]
        if not is_error and not target["first"]:
            continue
        suggestion = bound[0] if bound else _suggest_ip_address(target, {})
        risk = "" if is_error else ", which a resolver may return first"
        yield (
            bool(is_error),
            f"[HOST_NAME_NOT_BOUND] {target['label']}: {host} resolves {target['name']} to "
            f"{', '.join(answer['addresses'])}, but {target['host']} does not listen on {', '.join(unbound)}{risk}. "
            f"Set {target['variable']}: {suggestion}, or "
            f"add {', '.join(unbound)} to {target['bind_variable']}",
            [host],
        )


def _is_listening_on(target, address, observed):
    family = ipaddress.ip_address(normalize_ip(address)).version
    for each in [str(each).lstrip("-") for each in target["bind"]]:
        if WILDCARD_IP_VERSIONS.get(each) == family or normalize_ip(each) == normalize_ip(address):
            return True
        if normalize_ip(each) is None:
            names = observed.get(target["host"], {}).get("names", {})
            # Redis listens on the first IPv4 address of a name.
            if address in names.get(each, {"addresses": []})["addresses"] and (family == 4 or not target["first"]):
                return True
    return False


# Targets of an inventory


def list_redis_servers_with_dns_names(instances, sentinel_hosts, deployments, is_name, label_of):
    """Return the name, host and listen addresses of each instance and Sentinel that is addressed by a host name."""
    hosts = {each.name: each for each in [*sentinel_hosts, *instances]}
    found = []
    for deployment in deployments.values():
        members = [*deployment["nodes"], *deployment["sentinels"]]
        shared = len({hosts[member["host"]].machine for member in members}) > 1
        for index, member in enumerate(members):
            each, is_sentinel = hosts[member["host"]], index >= len(deployment["nodes"])
            if is_name(member["address"]):
                found.append(
                    {
                        "name": member["address"],
                        "host": each.name,
                        "machine": each.machine,
                        "label": label_of(each, "redis_address"),
                        "variable": "redis_address",
                        "bind": each.list_sentinel_bind_addresses() if is_sentinel else each.list_bind_addresses(),
                        "bind_variable": "redis_sentinel_bind" if is_sentinel else "redis_bind",
                        "first": True,
                        "shared": shared,
                    }
                )
    return found


def list_citus_nodes_with_dns_names(nodes, citus_bind, is_name, label_of):
    return [
        {
            "name": node.get_address(),
            "host": node.name,
            "machine": node.machine,
            "label": label_of(node, "citus_address"),
            "variable": "citus_address",
            "bind": citus_bind(node),
            "bind_variable": "citus_bind",
            "first": False,
            "shared": len(nodes) > 1,
        }
        for node in nodes
        if is_name(node.get_address())
    ]
