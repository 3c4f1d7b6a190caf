"""The Patroni groups of molecule/citus_ha: find their primaries, wait for them, and reinstall their machines."""

import contextlib
import json
import shlex
import subprocess
import sys
import time

import citus_transfers
import faults
import instances
import nodes
from waiting import wait_for

INVENTORY = str(instances.ROOT / "molecule/citus_ha/inventory.yml")
JOINED = ["--inventory", str(instances.ROOT / "molecule/citus_ha/joined.yml")]
COORDINATORS, WORKERS, SPARE_WORKERS = 0, 1, 2
ETCD_UNIT = "cistern-etcd.service"
CRASH_UNIT = "repeated-crashes.service"
STORE_CERTIFICATE = "/etc/ssl/store.crt"
TIMEOUT_SECONDS = 180
# More than Patroni's default lag limit of 1 MB, even after the standby has read what the sockets buffer.
FAR_BEHIND_BYTES = 24 << 20
# Moves etcd's leadership to a member. Arguments: the address of that member, and those of all members.
MOVE_LEADER_SCRIPT = """
import json, ssl, sys, urllib.request
context = ssl.create_default_context(cafile="/etc/ssl/cistern-citus/ca.crt")
context.verify_flags &= ~ssl.VERIFY_X509_STRICT
context.load_cert_chain("/etc/ssl/cistern-citus/node.crt", "/etc/ssl/cistern-citus/node.key")
def post(address, path, **body):
    url = f"https://{address}:2379/v3/maintenance/{path}"
    return json.load(urllib.request.urlopen(url, json.dumps(body).encode(), 10, context=context))
headers = {address: post(address, "status") for address in sys.argv[2:]}
[leader] = [address for address, each in headers.items() if each["leader"] == each["header"]["member_id"]]
post(leader, "transfer-leadership", targetID=headers[sys.argv[1]]["header"]["member_id"])
"""


def retry(check):
    """Call `check` until it raises no AssertionError, and return its result. SSH failures are also retried."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        # testinfra raises RuntimeError if SSH fails.
        with contextlib.suppress(AssertionError, RuntimeError):
            return check()
        time.sleep(1)
    return check()


def is_standby(node):
    return node.value("SELECT pg_is_in_recovery() AS v", "postgres")


def get_patroni_config_path(node):
    return f"/etc/patroni/{node.vars['postgresql_version']}-{node.vars['citus_instance']}.yml"


def run_patronictl(node, arguments):
    return node.run(f"cd /; runuser -u postgres -- patronictl -c {get_patroni_config_path(node)} {arguments}")


def wait_until_promoted(node):
    def check():
        assert not is_standby(node), f"{node} is still a standby"

    retry(check)


def move_etcd_leader(node, members):
    """Make the etcd member on this node the leader of `members`, which are Nodes too."""
    arguments = [MOVE_LEADER_SCRIPT, node.address, *(each.address for each in members)]
    retry(lambda: node.run(f"python3 -c {shlex.join(arguments)}"))


def start_crash_loop(node):
    """Crash PostgreSQL, and make its WAL files read-only, so that it crashes again at the end of each recovery."""
    directory = node.vars["citus_data_dir"]
    node.run(f"cd {directory}; chmod a-w pg_wal/0*; kill -QUIT $(head -n 1 postmaster.pid)")


def end_crash_loop(node):
    node.run(f"chmod u+w {node.vars['citus_data_dir']}/pg_wal/0*")


def start_repeated_crashes(node):
    """Kill the WAL writer every second. It runs only on a primary that has finished its recovery."""
    postmaster = f"$(head -n 1 {node.vars['citus_data_dir']}/postmaster.pid)"
    script = f'while sleep 1; do pkill -KILL --parent "{postmaster}" --full walwriter; done'
    node.run(f"systemd-run --collect --unit={CRASH_UNIT} sh -c {shlex.quote(script.replace('$', '$$'))}")


def end_repeated_crashes(node):
    node.run(f"systemctl stop {CRASH_UNIT}")


def crash_postgresql(node):
    node.run(f"pkill -KILL --parent $(head -n 1 {node.vars['citus_data_dir']}/postmaster.pid) --full walwriter")


@contextlib.contextmanager
def stall_replication(primary, standby):
    """Suspend the standby's WAL receiver. The block starts when a bulk load has left it far behind. Commits wait."""
    receiver = standby.value("SELECT pid FROM pg_stat_wal_receiver")
    standby.run(f"kill -STOP {receiver}")
    try:
        lag = "SELECT pg_current_wal_lsn() - flush_lsn AS v FROM pg_stat_replication"
        wait_for(lambda: primary.value(lag) > FAR_BEHIND_BYTES, 40)
        yield
    finally:
        standby.run(f"kill -CONT {receiver}")


@contextlib.contextmanager
def use_small_wal_disk(node):
    """Give the node's WAL a file system of its own. The node must be a standby at the start and at the end."""
    wal = f"{node.vars['citus_data_dir']}/pg_wal"
    node.run(f"systemctl stop {node.unit}")
    size_mb = int(node.run(f"du -sm {wal}").split()[0]) + 1024
    try:
        with faults.mount_small_disk(node, wal, f"{size_mb}m"):
            try:
                node.run(f"systemctl start {node.unit}")
                yield
            finally:
                node.run(f"rm -f {wal}/filler; systemctl stop {node.unit}; cp -a {wal} {wal}.kept")
        node.run(f"rm -r {wal} && mv {wal}.kept {wal}")
    finally:
        node.run(f"systemctl start {node.unit}")


def fill_wal_disk(node):
    """Fill the disk of use_small_wal_disk(), and return when the server has run out of WAL segments and stopped."""
    directory = node.vars["citus_data_dir"]
    fill = f"mountpoint -q {directory}/pg_wal && cd {directory}/pg_wal && {{ cat /dev/zero >> filler; true; }}"
    postmaster = node.run(f"head -n 1 {directory}/postmaster.pid")
    node.run(fill)
    # Recycled segments would postpone the crash. The next two stay, because the server may be about to open them.
    last = node.value("SELECT pg_walfile_name(pg_current_wal_lsn() + 2 * 16 * 1024 * 1024) AS v")
    node.run(f"cd {directory}/pg_wal; ls | awk 'length == 24 && $0 > \"{last}\"' | xargs -r rm; {fill}")
    node.run(f"timeout 60 tail --pid={postmaster} --sleep-interval=0.05 --follow /dev/null")


def free_wal_disk(node):
    node.run(f"rm {node.vars['citus_data_dir']}/pg_wal/filler")


def reinstall_machine(node, peer, inventory=INVENTORY):
    """Replace the node's machine with an empty one of the same name and address. It trusts `peer`'s object store."""
    faults.remove_machine(node)
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", "up", "--inventory", inventory], check=True)
    if not peer.vars["citus_backup"]:
        retry(lambda: node.run("true"))
        return
    certificate = shlex.quote(peer.run(f"cat {STORE_CERTIFICATE}"))
    retry(lambda: node.run(f"echo {certificate} > {STORE_CERTIFICATE}; chmod 644 {STORE_CERTIFICATE}"))


class Cluster:
    """The scenario's nodes. `nodes` is {name: Node}, and `groups` is {citus_group: [two Nodes]}."""

    def __init__(self, has_spare_workers=False, inventories=(INVENTORY,)):
        self.inventories = [*inventories, *(JOINED[1:] if has_spare_workers else [])]
        self.nodes = nodes.read_nodes(self.inventories)
        self.groups = {}
        for node in self.nodes.values():
            self.groups.setdefault(node.vars.get("citus_group", COORDINATORS), []).append(node)
        self.connection_options = citus_transfers.build_connection_options(self.groups[COORDINATORS])

    def create_load(self):
        return citus_transfers.Transfers(self.connection_options)

    def find_roles(self, group):
        """Return (primary, standby) of a group, as PostgreSQL reports them. Both must be running."""
        primaries = [node for node in self.groups[group] if not is_standby(node)]
        assert len(primaries) == 1, f"the primaries of group {group} are {primaries}"
        [standby] = [node for node in self.groups[group] if node not in primaries]
        return primaries[0], standby

    def promote(self, *names):
        """Make these members the primaries of their groups, without a playbook."""
        for node in (self.nodes[name] for name in names):
            if self.wait_until_redundant()[node.group] is not node:
                run_patronictl(node, f"switchover --group {node.group} --candidate {node.name} --force")
        assert set(names) <= {node.name for node in self.wait_until_redundant().values()}

    def list_patroni_members(self):
        """Return {name: {Group, Role, State, ...}} for the members that are registered in etcd."""
        members = json.loads(run_patronictl(self.groups[COORDINATORS][0], "list --format json"))
        return {member["Member"]: member for member in members}

    def wait_until_redundant(self):
        """Wait until each group can fail over and pg_dist_node has the primaries. Return {group: primary}."""
        return retry(self._check_redundancy)

    def _check_redundancy(self):
        for node in self.nodes.values():
            # A rewound standby accepts connections only after the primary has written more WAL.
            with contextlib.suppress(AssertionError):
                node.value("SELECT CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END AS v", "postgres")
        roles = {group: self.find_roles(group) for group in self.groups}
        for primary, standby in roles.values():
            streams = primary.rows("SELECT application_name FROM pg_stat_replication WHERE sync_state = 'sync'")
            assert streams == [{"application_name": standby.name}], f"{standby} is not a synchronous standby"
        for node in self.nodes.values():
            # Shard moves connect to this address, and Patroni overrides it when it starts.
            assert node.value("SELECT current_setting('citus.local_hostname') AS v") == node.address, node
        members = self.list_patroni_members()
        for primary, standby in roles.values():
            found = [members.get(node.name, {}).get("Role") for node in (primary, standby)]
            assert found == ["Leader", "Sync Standby"], members
            assert members[standby.name]["State"] == "streaming", members
        primaries = {group: primary for group, (primary, _standby) in roles.items()}
        expected = {(group, node.address, True) for group, node in primaries.items()}
        for node in primaries.values():
            rows = node.rows("SELECT groupid, nodename, isactive AND metadatasynced AS is_ready FROM pg_dist_node")
            assert {tuple(row.values()) for row in rows} == expected, f"pg_dist_node on {node} is {rows}"
        return primaries

    def clear_faults(self):
        for node in self.nodes.values():
            faults.clear_all_faults(node)
