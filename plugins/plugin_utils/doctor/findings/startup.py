"""Findings for a Redis server that `systemctl start` cannot start. Pure."""

from ....module_utils.redis import data_files, modes
from ..context import get_flavor, quote_shell_argument
from . import members, memory, replication


def describe_failed_pre_start_check(case, host, blocked):
    """Return the doctor finding for a Redis server that its pre-start data check (start guard) keeps from starting.

    No suggested command overrides the check, because that can overwrite the newest copy of the data.
    """
    fix = case.format_reprovision_command(host, "--check")
    recovery = "The command shows which data is at risk, and how to keep it or confirm its loss."
    if peers := [peer for peer in blocked["waits_for"] if "redis" in case.want["hosts"].get(peer, {})]:
        start = quote_shell_argument(
            f"systemctl start {quote_shell_argument(case.want['hosts'][peers[0]]['redis']['unit'])}"
        )
        fix = (
            f"ansible {case.want['inventory']} {quote_shell_argument(peers[0])} --become -m ansible.builtin.command -a "
            f"{start}"
        )
        recovery = f"Start {peers[0]}. systemd then retries the blocked start automatically."
    message = "The start guard has blocked the server's start, to protect newer data."
    return case.make_finding(
        "redis-start-blocked", host, message, {"reason": blocked["message"], "recovery": recovery}, fix
    )


def describe_corrupt_data_file(case, host, want, corruption):
    """Return the finding for a corrupt RDB or AOF file, with a recovery command.

    Any suggested command that changes the data files preserves the original files first.
    """
    unit, entries = quote_shell_argument(want["unit"]), " ".join(map(quote_shell_argument, corruption["entries"]))
    template = quote_shell_argument(f"{want['directory']}/{data_files.COPY_PREFIX}corrupt-XXXXXX")
    # As root, the commands would follow links that the server has planted.
    as_server = f"runuser -u {get_flavor(want).name} --"
    prepare, start = f"systemctl stop {unit} && kept=$({as_server} mktemp -d {template})", f"systemctl start {unit}"
    program = f"{as_server} {get_flavor(want).name}-check-{corruption['format']}"
    check = f"{program} {quote_shell_argument(corruption['file'])}"
    is_redundant = host in replication.find_replica_hosts(case)
    if modes.get_mode_by_name(want.get("mode")).linked and not is_redundant and not corruption["has_guard"]:
        fix = check
        recovery = "Without the start guard, this server could overwrite its replicas. Promote a replica first."
    elif _has_running_peer_with_data(case, host, is_redundant):
        fix = f'{prepare} && {as_server} mv {entries} "$kept" && {start}'
        recovery = "The command moves the files aside. The server then copies the data from a running member."
    elif corruption["format"] == "aof":
        aof = quote_shell_argument(corruption["file"])
        fix = f'{prepare} && {as_server} cp -a {entries} "$kept" && {program} --fix {aof} && {start}'
        recovery = (
            "The command keeps a copy and, after a prompt, truncates the AOF. All writes after the damaged position "
            "are lost. If a stopped member has the data, start it instead and rerun the doctor."
        )
    else:
        fix = check
        recovery = (
            "An RDB file cannot be repaired. Start a member that has the data and rerun the doctor, or move the "
            "files aside, start the server and restore a backup (docs/redis-restore.md)."
        )
    evidence = {"error": corruption["error"], "recovery": recovery}
    return case.make_finding("redis-data-corrupt", host, f"Redis cannot load {corruption['file']}.", evidence, fix)


def _has_running_peer_with_data(case, host, is_redundant):
    """Whether another running server in the deployment holds a copy of the data of the Redis server on `host`."""
    deployment = case.want["deployments"].get(case.want["hosts"][host]["redis"].get("deployment"))
    if not deployment or not (mode := modes.get_deployment_mode(deployment)).linked:
        return False
    if mode.has_slots:
        # A primary with a running replica becomes redundant at the automatic failover.
        own = [cluster for cluster in members.iter_redis_clusters(case) if cluster.name == deployment["name"]]
        return is_redundant and not any(cluster.find_uncovered_slots() for cluster in own)
    return any(memory.count_keys(info)[0] for info in replication.collect_redis_info_by_host(case, deployment).values())
