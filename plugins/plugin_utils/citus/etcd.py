"""The etcd cluster of a Citus cluster with high availability: validation, and the plan for the whole cluster. Pure.

`members` is [{name, address, client_port, peer_port, client_url, peer_url}], and `reports` is {name: the `etcd` part
of the observe module's result, with the host's `release`} for the members that this run inspected.
"""

import re
import types

from ...module_utils.etcd import plan as member_plan
from ...module_utils.etcd.options import DATA_DIR, UNIT
from ...module_utils.host.certificate import OTHER_CA
from ...module_utils.host.endpoint import is_loopback
from ...module_utils.host.quoting import format_extra_variable
from ..common import role_files
from ..common.validation import parse_integer_or_default, validate_variables

# Earlier releases do not serve the gRPC gateway at /v3.
MINIMUM_VERSION = (3, 4)
RELEASES_WITH_OLD_ETCD = ("bullseye", "focal", "jammy")
MAX_PORT = 65535
DEFAULT_PORTS = {"client": 2379, "peer": 2380}
NO_CHANGES: dict = {"is_due": False}


def read_members(inventory):
    """Read and validate the variables of the hosts in the inventory group citus_etcd. Return (etcd members, errors)."""
    options, members, errors = role_files.load_role_argument_spec("etcd"), [], []
    machines = {name: inventory.get_ssh_address_and_port(name) for name in inventory.groups["citus_etcd"]}
    for name, machine in machines.items():
        own = inventory.read(name, "etcd", ("etcd_",), ())
        errors += validate_variables(types.SimpleNamespace(name=name, **own), options, home="group_vars/citus_etcd")
        members.append(describe_member(name, own["values"].get("etcd_address") or machine[0], own["values"]))
    return members, list(dict.fromkeys([*errors, *validate_members(members, machines)]))


def describe_member(name, address, values):
    """Return an etcd member's name, address, ports and URLs. `values` contains the host's etcd_* variables."""
    member: dict = {"name": name, "address": str(address)}
    host = f"[{address}]" if ":" in str(address) else address
    for kind, default in DEFAULT_PORTS.items():
        port = parse_integer_or_default(values.get(f"etcd_{kind}_port"), default)
        member |= {f"{kind}_port": port, f"{kind}_url": f"https://{host}:{port}"}
    return member


def validate_members(members, machines):
    """Yield the errors in the etcd members' names, addresses and ports.

    `machines` is {member name: the machine that the member runs on}.
    """
    seen: dict = {}
    for member in members:
        name, address, ports = member["name"], member["address"], {member["client_port"], member["peer_port"]}
        if (
            not re.fullmatch(r"[A-Za-z0-9._:-]+", name + address)
            or is_loopback(address)
            or address in ("0.0.0.0", "::")
        ):
            yield (
                f"[ETCD_ADDRESS_INVALID] etcd_address: is {address} for {name}. Use an IP address or host name that "
                "the other hosts can reach. The host's inventory name may contain only letters, digits, dots, dashes "
                "and underscores"
            )
        if len(ports) == 1 or not all(0 < port <= MAX_PORT for port in ports):
            yield (
                "[VAR_OUT_OF_RANGE] etcd_client_port: must differ from etcd_peer_port, and both must be from 1 to "
                f"{MAX_PORT} on {name}"
            )
        for other in {seen.setdefault(key, name) for key in (machines[name], address)} - {name}:
            yield (
                f"[ETCD_MEMBERS_SHARE_MACHINE] citus_etcd: {other} and {name} are on one machine, so a failure of "
                "that machine would stop both etcd members. Put only one host per machine in the group"
            )


def plan_cluster(members, reports, confirm, new_cluster_id):
    """Plan the changes that make the etcd cluster match the inventory, and return (plan, errors).

    `new_cluster_id` is a unique string that identifies the cluster if it must be created.
    """
    excluded = [each["name"] for each in members if each["name"] not in reports]
    empty = [name for name, report in reports.items() if not report["has_data"]]
    is_new = len(empty) == len(members)
    want = {"members": members, "empty": empty, "confirm": confirm}
    listed: list = next((report["members"] for report in reports.values() if report["members"]), [])
    errors = [text for name, report in reports.items() for text in _check_etcd_version_and_ports(name, report)]
    errors += _check_members_with_data_are_registered(members, reports, listed)
    if empty and not is_new:
        errors += _check_empty_members_can_join(want, reports, listed, excluded)
    if not any(report["differs"] for report in reports.values()):
        return NO_CHANGES, errors
    may_remove = bool(empty or confirm) and not is_new
    return {
        "is_due": True,
        "hosts": list(reports),
        "new_cluster_id": new_cluster_id if is_new else "",
        "empty": [] if is_new else empty,
        "excluded": excluded,
        "changes_ca": any(report["why"] == OTHER_CA for report in reports.values()),
        "remover": min(reports, key=lambda name: name in empty) if may_remove else "",
    }, errors


def _check_etcd_version_and_ports(name, report):
    version = tuple(map(int, re.findall(r"\d+", report["version"].rpartition(":")[2])[:2]))
    if version < MINIMUM_VERSION and (version or report["release"] in RELEASES_WITH_OLD_ETCD):
        yield (
            f"[ETCD_TOO_OLD] citus_etcd: {name} has, or would get from its package repository, an etcd older than "
            "3.4. Run the etcd members on Debian 12 or later, or on Ubuntu 24.04 or later"
        )
    if report["listen_errors"]:
        yield (
            f"[ETCD_PORT_UNAVAILABLE] etcd cannot listen on {' and '.join(report['listen_errors'])} on {name}. Stop "
            "the service that uses the port, or change etcd_address, etcd_client_port and etcd_peer_port. To use an "
            "existing etcd cluster, set citus_etcd_endpoints"
        )


def _check_members_with_data_are_registered(members, reports, listed):
    urls = {each["peer_url"] for each in listed}
    for member in members:
        if urls and member["peer_url"] not in urls and reports.get(member["name"], {}).get("has_data"):
            yield (
                f"[ETCD_MEMBER_MISMATCH] {member['name']} has etcd data, but the cluster has no member at "
                f"{member['peer_url']}. Set etcd_address and etcd_peer_port back to their previous values. To add the "
                f"host as a new member instead, stop {UNIT} there, delete {DATA_DIR} and rerun"
            )


def _check_empty_members_can_join(want, reports, listed, excluded):
    """Yield the reasons why etcd members with an empty data directory cannot join the existing etcd cluster."""
    names = ", ".join(want["empty"])
    holders = [report for report in reports.values() if report["has_data"]]
    if not holders:
        # A member that still has its certificate can query the cluster, but a reinstalled one cannot.
        if not listed:
            yield (
                f"[ETCD_MEMBERS_EXCLUDED] The etcd members in this run ({names}) have no data, and the run excludes "
                f"{', '.join(excluded)}. Include all hosts of citus_etcd, or at least one running member"
            )
    elif not listed and all(report["is_running"] and not report["why"] for report in holders):
        yield (
            f"[ETCD_NO_QUORUM] {names} cannot join etcd, because the cluster has no quorum. Start the other members. "
            f"If most members have lost their data, stop {UNIT} and delete {DATA_DIR} on all members, then rerun"
        )
    removed = member_plan.select_members_to_remove(want, listed)
    repaired = {each["peer_url"] for each in want["members"] if each["name"] in reports}
    for each in listed:
        if not each["is_healthy"] and each not in removed and each["peer_url"] not in repaired:
            yield (
                f"[ETCD_JOIN_BLOCKED] {names} cannot join etcd while the member {each['name']} is down. Start that "
                "member, or remove it: delete it from the group citus_etcd and rerun with "
                f"{format_extra_variable('cistern_confirm', each['name'])}"
            )
