"""Apply the steps of plan.py to this host's etcd member."""

import time

from ..host import certificate, files, fs, systemd
from ..host.findings import Finding
from . import api, observe, plan
from .options import DATA_DIR, FIRST_START_FILE, UNIT, USER

WAIT_SECONDS, POLL_SECONDS = 60, 0.3


def wait_until(is_done, goal):
    """Call `is_done` until it returns true, ignoring API errors. Raises RuntimeError after WAIT_SECONDS."""
    deadline, cause = time.monotonic() + WAIT_SECONDS, ""
    while time.monotonic() < deadline:
        try:
            if is_done():
                return
        except api.ApiError as error:
            cause = f" Last error: {str(error).partition('] ')[2]}."
        time.sleep(POLL_SECONDS)
    raise RuntimeError(
        Finding(
            "ETCD_TIMEOUT",
            f"Waited {WAIT_SECONDS} s for {goal}.{cause} Check that the members run and can reach each "
            f"other; see docs/citus-etcd.md\n{systemd.read_journal_tail(UNIT)}",
        )
    )


def wait_until_healthy(want):
    url = plan.get_local_member(want)["client_url"]
    wait_until(lambda: api.is_healthy(want["tls"], url), f"{want['name']} to become healthy")


def wait_until_restart_is_safe(want):
    """Wait until this etcd member can restart without the cluster losing its quorum, and return True.

    Return False at once if the restart is unsafe and an unhealthy member will not be repaired by this playbook run.
    """
    members = api.list_members(want)
    if plan.is_restart_safe(want, members):
        return True
    included = {each["peer_url"] for each in want["members"] if each["name"] not in want["excluded"]}
    included -= {each["peer_url"] for each in plan.select_members_to_remove(want, members)}
    if any(not each["is_healthy"] and each["peer_url"] not in included for each in members):
        return False
    wait_until(lambda: plan.is_restart_safe(want, api.list_members(want)), "the other members to become healthy")
    return True


def _enable(_want, _subject):
    systemd.run_systemctl("daemon-reload")
    systemd.run_systemctl("enable", UNIT)


def _restart(want, _subject):
    systemd.run_systemctl("restart", UNIT)
    wait_until_healthy(want)


def _start_without_data(members, state, token):
    """Start this etcd member for the first time, and wait until it has created its write-ahead log."""
    # A failed first start leaves a database without a write-ahead log.
    if fs.isdir(f"{DATA_DIR}/member"):
        fs.rmtree(f"{DATA_DIR}/member")
    cluster = ",".join(f"{each['name']}={each['peer_url']}" for each in members)
    text = f"ETCD_INITIAL_CLUSTER={cluster}\nETCD_INITIAL_CLUSTER_STATE={state}\nETCD_INITIAL_CLUSTER_TOKEN={token}\n"
    fs.write_text(FIRST_START_FILE, text, mode=0o644)
    try:
        systemd.run_systemctl("restart", UNIT)
        wait_until(observe.has_data, "etcd to create its data directory")
    finally:
        fs.unlink(FIRST_START_FILE, missing_ok=True)


def _bootstrap(want, _subject):
    _start_without_data(want["members"], "new", want["new_cluster_id"])


def _remove(want, member_id):
    def is_removed():
        members = api.list_members(want)
        if members and all(each["id"] != member_id for each in members):
            return True
        api.change_members(want, members, "remove", {"ID": member_id})
        return False

    wait_until(is_removed, "the removal of the member")


def _join(want, _subject):
    own = plan.get_local_member(want)
    others: list = []

    def is_added():
        members = api.list_members(want)
        others[:] = [each for each in members if each["peer_url"] != own["peer_url"]]
        if len(others) < len(members):
            return True
        # etcd rejects this until all members have been connected for five seconds.
        api.change_members(want, members, "add", {"peerURLs": [own["peer_url"]]})
        return False

    wait_until(is_added, "the cluster to accept a new member")
    _start_without_data([*others, own], "existing", "unused")
    wait_until_healthy(want)


# Each function takes (want, the step's subject).
OPERATIONS = {
    "write": lambda _want, file: files.write_managed_file(file),
    "enable": _enable,
    "certificate": lambda want, _subject: certificate.install_certificate_and_key(want["tls"], USER),
    "stop": lambda _want, _subject: systemd.run_systemctl("stop", UNIT),
    "start": lambda _want, _subject: systemd.run_systemctl("start", UNIT),
    "restart": _restart,
    "bootstrap": _bootstrap,
    "remove": _remove,
    "join": _join,
}


def run_phase(want, phase, is_check_mode, before_change):
    """Plan and apply this etcd member's steps for one phase, such as "join" or "restart".

    Return {changed, steps, pending}. In the phase "verify", the result also lists the cluster's problems in `health`.
    """
    if not is_check_mode and phase == "verify":
        wait_until_healthy(want)
    if not is_check_mode and phase == "remove":
        wait_until(lambda: api.list_members(want), "a quorum")
    have = observe.observe_member(want)
    steps = [step for step in plan.plan_member_changes(want, have) if step.phase == phase]
    result: dict = {"pending": []}
    if phase == "restart" and steps and not is_check_mode and not wait_until_restart_is_safe(want):
        if want["tls"]["changes_ca"]:
            raise RuntimeError(
                Finding(
                    "ETCD_RESTART_UNSAFE",
                    "etcd must restart to use the new CA, but would lose its quorum because another member is down",
                    "Restore the previous CA, repair or replace that member, and then change the CA",
                )
            )
        steps = []
        result["pending"] = [
            "[ETCD_RESTART_POSTPONED] etcd was not restarted: it would lose its quorum, because another member is down"
        ]
    for step in [] if is_check_mode else steps:
        before_change()
        OPERATIONS[step.operation](want, step.subject)
    if phase == "verify":
        result["health"] = plan.find_health_problems(want, have)
    return {**result, "changed": bool(steps), "steps": [step.text for step in steps]}
