"""Apply the steps that redis/instance/plan.py has planned."""

import time

from ...host import certificate, files, fs, kernel, systemd
from ...host.codes import add_context_to_message, add_default_error_code, strip_error_code
from ...host.errors import Failed
from ...host.findings import Finding
from .. import acl, configuration, connection, flavors, modes, runtime, tls, topology
from ..cluster import gate, observe
from ..connection import Link, RedisError, WrongPassword
from ..start_guard import state
from . import endpoint_change, persistence, replication_risks, rollback
from .access import CERTIFICATES
from .contract import Have, Step, Want
from .describe import describe_step
from .observe import describe_stuck_shutdown, query_instances_and_sentinels
from .plan import select_restart_steps
from .setting_risks import get_settings_after_change

# A restarted replica reconnects within seconds, unless it needs a full synchronization.
IN_SYNC_SECONDS = 120
# How long to wait for other replicas to switch ports. They do so within a second, unless they are not in the run.
PORT_SWITCH_WAIT_SECONDS = 5
FULL_SYNC_TIMEOUT_SECONDS = 3600
# In addition to the time for the final save and for waiting for replicas.
SHUTDOWN_TIMEOUT_SECONDS = 60
STEP_FAILURES = (RedisError, Failed, OSError, RuntimeError)


def apply_steps(steps: list[Step], want: Want, have: Have, replan, link: Link):
    """Apply the planned changes to a Redis instance. Raises RuntimeError, or its subclass rollback.StartFailed.

    Before and after a restart, wait until the replicas are in sync. `link.client` is the connection to the server. A
    switchover changes the instance's role, so `replan(want, link)` is then called to get (new state, remaining steps).
    """
    if want["restart"]:
        wait_until_replicas_in_sync(want, have, link, seconds=30)
    if link.client:
        rollback.record_running_config(want, have, link.client)
    for step in steps:
        try:
            apply_instance_step(step, want, have, link)
        except STEP_FAILURES as error:
            cause = add_default_error_code("[HOST_STEP_FAILED]", error)
            has_not_started = isinstance(error, (rollback.StartFailed, systemd.Timeout))
            failure = rollback.StartFailed if has_not_started and step["do"] in ("start", "restart") else RuntimeError
            raise failure(add_context_to_message(strip_error_code(describe_step(step)), cause)) from error
        if step["do"] == "switch over":
            have, remaining = replan(want, link)
            apply_steps(select_restart_steps(remaining, want), want, have, replan, link)
            return
    if want["restart"]:
        wait_until_replicas_in_sync(want, have, link)


def apply_instance_step(step: Step, want: Want, have: Have, link: Link):
    """Apply one planned change to a Redis instance, such as writing a file, CONFIG SET or a restart."""
    do = step["do"]
    if do == "kernel":
        kernel.set_kernel_setting(step["name"], step["want"])
    elif do in ("write", "remove"):
        files.write_shared_file_if_changed(_build_file_to_write(step, want, have), step.get("modified"))
    elif do == "reload units":
        systemd.run_systemctl("daemon-reload")
    elif do == "enable":
        systemd.run_systemctl("enable", step["unit"])
    elif do == "start":
        with state.provide_start_override_file(want["unit"], replication_risks.select_start_mode(want, have)):
            _start_or_roll_back(want, have)
    elif do == "rewrite aof":
        persistence.rewrite_aof(link.client, have["current"], have["wanted"])
    elif do == "set":
        _set_config(step["want"], want, have, link)
    elif do == "append only":
        runtime.set_appendonly_and_wait(link.client or _reconnect_to_server(want), step["to"])
    elif do == "make password":
        acl.apply_acl_user_step(step, want["users"], None)
    elif do in ("user", "remove user"):
        acl.apply_acl_user_step(step, want["users"], link.client or _reconnect_to_server(want))
    elif do == "default password":
        if have["acl_file"]:
            # Make sure that the ACL file is writable before changing the password.
            _run_acl_save(link.client, have["acl_file"])
        rules = ["resetpass", "#" + acl.hash_password(want["password"])]
        link.client.execute_command("ACL", "SETUSER", acl.DEFAULT, *rules)
    elif do == "certificate" and want["certificate"]:
        certificate.install_certificate_and_key(want["certificate"], flavors.USER)
    elif do == "read certificates":
        _set_config({name: (have["running"] or {})[name] for name in CERTIFICATES}, want, have, link)
    elif do == "leave alone":
        _suspend_sentinel_reconfiguration(want)
    elif do == "write users":
        _write_users_to_acl_file(want, step["path"])
    elif do == "close default":
        link.client.execute_command("ACL", "SETUSER", acl.DEFAULT, *acl.DISABLED_RULES.split())
    elif do == "open default":
        everything = {"name": acl.DEFAULT, "rules": "~* &* +@all", "path": "", "digests": []}
        [user] = acl.remove_unsupported_acl_rules([everything], have["running_version"])
        words = ["on", "resetpass", "#" + acl.hash_password(want["password"]), *user["rules"].split()]
        link.client.execute_command("ACL", "SETUSER", acl.DEFAULT, *words)
    elif do == "save users":
        _run_acl_save(link.client or _reconnect_to_server(want), step["path"])
    elif do == "replicate":
        if step["have"].split(" ")[0] == step["of"].split(" ")[0]:
            _wait_for_replicas_earlier_in_inventory(want["deployment"], step["of"], have["passwords"])
        link.client.execute_command("REPLICAOF", *step["of"].split(" "))
    elif do == "reconnect":
        endpoint_change.reconnect_to_primary(step, want, have, link.client)
    elif do == "switch over":
        _switch_over_to_replica(want, have)
    elif do == "restart":
        _restart_or_roll_back(step, want, have, link)


def _switch_over_to_replica(want: Want, have: Have):
    # Import lazily: few runs switch over, and every host would otherwise compile five more files.
    deployment = want["deployment"]
    if modes.get_deployment_mode(deployment).has_slots:
        from ..cluster import failover

        failover.fail_over_to_best_replica(deployment, have["passwords"])
        return
    from ..switchover import apply

    apply.switch_over_to_replica(deployment, have["passwords"], want["sentinel_passwords"])


def _wait_for_replicas_earlier_in_inventory(deployment, primary, passwords):
    """Wait briefly until the replicas listed earlier in the inventory have switched to the primary's new port.

    If all switched at once, the primary would have no replica and would reject writes (min-replicas-to-write).
    """
    nodes = {topology.get_endpoint(node): node for node in deployment["nodes"]}
    before = {*list(nodes)[: list(nodes).index(deployment["me"])]} - {primary}
    until = time.monotonic() + PORT_SWITCH_WAIT_SECONDS
    while before and time.monotonic() < until:
        before -= {*topology.query_instance_state(nodes[primary], passwords).get("replicas", [])}
        time.sleep(0.05)


def _suspend_sentinel_reconfiguration(want: Want):
    """Stop the Sentinels from reconfiguring replicas. Try both ports of each Sentinel, and skip unreachable ones."""
    for each in want["deployment"]["sentinels"]:
        for endpoint in (topology.get_endpoint(each), each.get("other", "")):
            try:
                address, port = endpoint.rsplit(" ", 1)
                client = connection.connect_remote(
                    address, port, [*want["sentinel_passwords"], want["password"]], 2, True
                )
                client.execute_command(
                    "SENTINEL", "SET", topology.get_monitor_name(want["deployment"]), *tls.MIGRATION_FAILOVER_TIMEOUT
                )
            except (ValueError, OSError, WrongPassword, RedisError):
                # Another instance may already have done this.
                continue


def _write_users_to_acl_file(want: Want, path):
    text = acl.replace_managed_users(acl.read_acl_file(path), want["users"], want["remove_users"])
    existing = files.read_file_states([path])[path] or {}
    files.write_managed_file({**existing, "path": fs.realpath(path), "content": text})


def _set_config(values, want: Want, have: Have, link: Link):
    """Apply settings with CONFIG SET. Setting a certificate path, even an unchanged one, reloads the file."""
    began = time.time()
    runtime.set_config_at_runtime(link.client, values, have["running_version"])
    if {*CERTIFICATES} & {*values}:
        systemd.record_reload_time(want["unit"], began)


def _run_acl_save(client, path):
    try:
        client.execute_command("ACL", "SAVE")
    except RedisError as error:
        raise RuntimeError(
            Finding(
                "ACL_FILE_UNWRITABLE",
                f"the server cannot write {path} ({error}). The file's directory must be writable for "
                f"{flavors.USER} and listed in ReadWritePaths of the unit; /etc/{flavors.USER} meets both "
                "conditions",
            )
        ) from error


def _build_file_to_write(step: Step, want: Want, have: Have):
    if step["path"] != want["conf"]["path"]:
        return next(file for file in want["files"] if file["path"] == step["path"])
    on_disk = have["files"][step["path"]]
    text = want["conf"]["content"] or ""
    if "appendonly" in step:
        text = configuration.remove_directives(text, ["appendonly"]) + f"appendonly {step['appendonly']}\n"
    # With an ACL file, redis.conf must not contain users.
    text += "".join(acl.format_acl_user_line(user) + "\n" for user in want["users"] if not have["acl_file"])
    text += "" if want["default_user"] else f"user {acl.DEFAULT} {acl.DISABLED_RULES}\n"
    primary = step.get("replicaof")
    if on_disk is None:
        return {**want["conf"], "content": configuration.preserve_lines_written_by_redis(text, "", primary)}
    existing = on_disk["text"] or ""
    if configuration.HEADER_MARKER not in existing and not files.is_unmodified_package_conffile(step["path"], existing):
        # Keep one backup of a hand-written file.
        original = step["path"] + ".before-cistern"
        if not fs.lexists(original):
            fs.copy(step["path"], original, 0o640)
    previous_acl_file = (have["running"] or have["on_disk"] or {}).get("aclfile", "")
    before = acl.adjust_user_lines_for_acl_file_change(existing, previous_acl_file, have["acl_file"])
    managed_users = acl.list_managed_users(acl.parse_users(before), want["users"], want["remove_users"])
    return {
        **want["conf"],
        "content": configuration.preserve_lines_written_by_redis(text, before, primary, managed_users),
    }


def _reconnect_to_server(want: Want):
    client = connection.connect_to_server(want["addresses"][:1], [want["port"]], [want["password"]])
    runtime.wait_until_loaded(client)
    return client


def _run_unit(operation: str, unit: str, log: str, **options) -> None:
    systemd.start_or_restart_unit(operation, unit, log, flavors.USER, notifies=True, **options)


def _start_or_roll_back(want: Want, have: Have):
    """Start a stopped server. If that fails, start it with its previous configuration and raise RuntimeError."""

    def start_server(settings):
        _run_unit("start", want["unit"], settings.get("logfile", ""))

    try:
        start_server(have["wanted"])
    except systemd.Timeout:  # The server may still be loading its data.
        raise
    except RuntimeError as error:
        previous = rollback.build_rollback_files_for_start(want, have)
        raise rollback.restore_previous_config(
            want["unit"], previous, lambda: start_server(have["current"]), error
        ) from error


def _restart_or_roll_back(step: Step, want: Want, have: Have, link: Link):
    """Restart a server once it has saved successfully. If it does not start, roll back and raise RuntimeError."""
    unit, old, new = step["unit"], have["current"], get_settings_after_change(want, have)
    previous, began = rollback.build_rollback_files_for_restart(want, have, link.client), time.monotonic()
    persistence.save_data_before_restart(link.client, unit, old, new, step.get("carry"))
    stop_seconds = SHUTDOWN_TIMEOUT_SECONDS + 3 * int(time.monotonic() - began) + int(old.get("shutdown-timeout", 0))
    # The server saves again at shutdown, after it has served the last client.
    if step.get("carry"):
        link.client.execute_command("CONFIG", "SET", "save", persistence.TEMPORARY_SAVE_POINT)
    if "nosave" in old.get("shutdown-on-sigterm", ""):
        link.client.execute_command("CONFIG", "SET", "shutdown-on-sigterm", "default")

    def start_with_previous_config():
        _run_unit("start", unit, old["logfile"])
        addresses = old["bind"].split()[:1] + want["addresses"][:1]
        runtime.wait_until_loaded(connection.connect_to_server(addresses, runtime.list_ports(old), have["passwords"]))

    with persistence.discard_temporary_snapshot(old):
        try:
            with state.provide_start_override_file(unit, state.RESTART):
                _restart_unit(unit, have["unit"]["pid"], new["logfile"], stop_seconds)
            link.client = _reconnect_to_server(want)
            return
        except systemd.Timeout:
            raise
        except (RuntimeError, ConnectionError) as error:
            failure = rollback.restore_previous_config(unit, previous, start_with_previous_config, error)
    raise failure


def _restart_unit(unit, pid, log, stop_seconds):
    """Restart a systemd unit, with separate timeouts for stopping and starting.

    The restart is a single systemd job, which survives an interrupted run.
    """
    try:
        _run_unit("restart", unit, log, seconds=stop_seconds)
    except systemd.NotNotified:
        raise
    except systemd.Timeout as error:
        if systemd.read_unit_state(unit)["pid"] == pid:
            raise systemd.Timeout(f"{describe_stuck_shutdown(unit, pid)}\n{strip_error_code(error)}") from error
        _run_unit("start", unit, log)


def wait_until_replicas_in_sync(want: Want, have: Have, link: Link, seconds=IN_SYNC_SECONDS):
    """Wait until the whole deployment is in sync, so that the next instance can be restarted."""
    deployment = want["deployment"]
    if deployment and modes.get_deployment_mode(deployment).has_slots:
        nodes = observe.Nodes(deployment["nodes"], have["passwords"])
        gate.wait_until_healthy(nodes, deployment["replicas"], seconds=seconds)
    elif deployment:
        _seen, decision = topology.wait_for_primary(lambda: query_instances_and_sentinels(want, have, link), deployment)
        topology.wait_until_replicas_in_sync(
            lambda: query_instances_and_sentinels(want, have, link), deployment, decision.primary, seconds
        )


def wait_for_replica_link(client, seconds=60):
    """If this instance is a replica, wait until it has synchronized with its primary. Raises TimeoutError."""
    until, sync_deadline = time.monotonic() + seconds, time.monotonic() + FULL_SYNC_TIMEOUT_SECONDS
    while True:
        state = topology.parse_node_state(client.info())
        if state["role"] == "primary" or (state["link"] and not state["syncs"]):
            return
        if time.monotonic() > sync_deadline:
            raise TimeoutError(
                Finding(
                    "REDIS_SYNC_TIMEOUT",
                    f"Synchronization with {state['of']} did not finish within "
                    f"{FULL_SYNC_TIMEOUT_SECONDS} s. If the synchronization keeps restarting, raise "
                    "client-output-buffer-limit for replicas.",
                )
            )
        if state["syncs"]:
            until = time.monotonic() + seconds
        if time.monotonic() > until:
            raise TimeoutError(
                Finding(
                    "REDIS_REPLICA_LINK_TIMEOUT",
                    f"the replica has not connected to its primary {state['of']} after {seconds} s; see its log",
                )
            )
        time.sleep(0.2)
