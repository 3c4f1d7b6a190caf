#!/usr/bin/python
"""Warm the key families of a cache from a database or from files."""

import os
import time

from ..module_utils.cache.warm import checkpoint, worker
from ..module_utils.cache.warm import job as warm_job
from ..module_utils.cache.warm.describe import describe_plan, describe_progress, describe_result, would_replace_keys
from ..module_utils.cache.warm.slots import Slots
from ..module_utils.host import fs
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.converge import report_changed_on_failure
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import connection

DOCUMENTATION = r"""
module: cache_warm
short_description: Warm the key families of a cache from a database or from files
description:
  - Runs on the host of an instance, and does nothing on replicas. In Redis Cluster, each primary receives the keys of
    its slots.
  - Waits for any running job, then starts a background job and polls it. The job continues if Ansible is interrupted.
    The next run resumes an interrupted job.
  - In check mode, reports the rows that would be read and how many sampled keys are missing from the cache.
  - The action plugin of the same name calls this module every O(poll) seconds and prints the progress.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  deployment: {description: Name of the deployment., type: str, required: true}
  name: {description: Name of the instance on its machine., type: str, required: true}
  host: {description: Address of the Redis server from its own host., type: str, required: true}
  port: {description: Port of the Redis server., type: int, required: true}
  password: {description: Redis password., type: str, required: true}
  families: {description: The key families to warm., type: dict, required: true}
  files: {description: "For each family, the path of its source file on the controller.", type: dict, default: {}}
  samples: {description: "For check mode, the C(rows) count and first C(keys) of each file.", type: dict, default: {}}
  database:
    description: The source database for SQL queries.
    type: dict
    default: {}
    suboptions:
      host: {description: Database host., type: str}
      port: {description: Database port or one comma-separated port per host., type: str, default: '5432'}
      name: {description: Database name., type: str}
      user: {description: Database user., type: str}
      password: {description: Database password., type: str}
      sslmode: {description: The libpq C(sslmode)., type: str, default: require}
      ca: {description: The CA certificate in PEM format., type: str, default: ''}
      seconds: {description: Statement timeout in seconds., type: int, default: 300}
  rate: {description: Maximum keys written per second. 0 is unlimited., type: int, default: 20000}
  maxmemory_ratio: {description: Fraction of maxmemory at which warming stops., type: float, default: 0.9}
  state_dir: {description: Directory for locks and checkpoints., type: path, default: /var/lib/cistern/cache-warm}
  data_dir: {description: Directory of the source files., type: path, default: /var/lib/cistern/cache-warm-data}
  stop: {description: Whether to stop a job that an earlier run started., type: bool, default: false}
  timeout: {description: "Timeout of the job in seconds, even if it is not polled.", type: int, default: 3600}
  poll: {description: Seconds after which the module returns to report progress., type: int, default: 3}
  follow: {description: ID of the running job to poll., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Warm the user profiles
  cistern.core.cache_warm:
    deployment: cache
    name: redis
    host: 127.0.0.1
    port: 6379
    password: "{{ redis_password }}"
    families:
      user_profile:
        key: user_profile:{user_id}
        type: string
        ttl: 1800
        jitter: 10
        warm: {sql: SELECT user_id, row_to_json(users) AS value FROM users}
    database: {host: db1, name: chat, user: cache_reader, password: "{{ cache_warm_password }}"}
"""
RETURN = r"""
steps: {description: "The result for each family, or the plan in check mode.", type: list, returned: always}
reports: {description: "Row counts, final state and its reason for each family.", type: list, returned: always}
primary: {description: Whether the instance is a primary., type: bool, returned: on success}
slots: {description: The slot ranges that the primary owns., type: list, elements: str, returned: on success}
progress:
  description: A progress C(message), and in C(follow) the options for the next call.
  type: dict
  returned: while the job is running
"""

SPEC = {
    "deployment": {"type": "str", "required": True},
    "name": {"type": "str", "required": True},
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "families": {"type": "dict", "required": True},
    "files": {"type": "dict", "default": {}},
    "samples": {"type": "dict", "default": {}},
    "database": {
        "type": "dict",
        "default": {},
        "options": {
            "host": {"type": "str"},
            "port": {"type": "str", "default": "5432"},
            "name": {"type": "str"},
            "user": {"type": "str"},
            "password": {"type": "str", "no_log": True},
            "sslmode": {"type": "str", "default": "require"},
            "ca": {"type": "str", "default": ""},
            "seconds": {"type": "int", "default": 300},
        },
    },
    "rate": {"type": "int", "default": 20000},
    "maxmemory_ratio": {"type": "float", "default": 0.9},
    "state_dir": {"type": "path", "default": "/var/lib/cistern/cache-warm"},
    "data_dir": {"type": "path", "default": "/var/lib/cistern/cache-warm-data"},
    "stop": {"type": "bool", "default": False},
    "timeout": {"type": "int", "default": 3600},
    "poll": {"type": "int", "default": 3},
    "follow": {"type": "str", "default": ""},
}
KEYS = ("deployment", "name", "host", "port", "password", "rate")


def build_warming_job(params):
    families = {
        name: {**family, "warm": {**family["warm"], "path": os.path.join(params["data_dir"], f"{name}.jsonl")}}
        for name, family in params["families"].items()
    }
    # The job configuration on hosts uses these names.
    limits = {"memory": params["maxmemory_ratio"], "seconds": params["timeout"]}
    return {
        **{key: params[key] for key in KEYS},
        **limits,
        "families": families,
        "database": dict(params["database"] or {}),
    }


def write_ca_file(job, directory):
    """Write the database's CA certificate to a file for libpq, and return the warming job with that file's path."""
    text = job["database"].pop("ca", "")
    if text:
        job["database"]["sslrootcert"] = os.path.join(directory, "database-ca.crt")
        checkpoint.write_text(job["database"]["sslrootcert"], text)
    return job


def exit_with_check_mode_preview(module, job):
    """Report in check mode what would be warmed, and exit. Writes only to the module's temporary directory."""
    # Access tmpdir only if needed, because Ansible warns when it creates the directory.
    directory = module.tmpdir if job["database"].get("ca") else ""
    found = warm_job.preview_warming(write_ca_file(job, directory), module.params["samples"])
    broken = [add_context_to_message(each["family"], each["why"]) for each in found or [] if each["why"]]
    steps = describe_plan(job, found or [], module.params["files"])
    result = {
        "steps": steps,
        "reports": found or [],
        "notes": [] if found is not None else [describe_skipped_replica(job)],
    }
    if broken:
        module.fail_json(msg=f"[CACHE_WARM_SOURCE_FAILED] Nothing was warmed. {'; '.join(broken)}.", **result)
    changed = any(each["missing"] or would_replace_keys(job, each) for each in found or [])
    with warm_job.connect_to_instance(job) as connection:
        slots = Slots(connection).format_ranges() if found is not None else []
    module.exit_json(changed=changed, primary=found is not None, slots=slots, **result)


def describe_skipped_replica(job):
    return f"[CACHE_WARM_REPLICA_SKIPPED] skipped this replica of {job['deployment']}; only primaries are warmed"


def start_or_poll_warming_job(module, job, directory):
    """Start a cache warming job or poll the running one, and return the module's result."""
    until = time.monotonic() + min(module.params["poll"], module.params["timeout"])
    name = module.params["follow"]
    has_timed_out = name and not module.params["timeout"]
    if not name:
        with warm_job.connect_to_instance(job) as connection:
            if not connection.is_primary():
                module.exit_json(
                    changed=False, steps=[], reports=[], notes=[describe_skipped_replica(job)], primary=False, slots=[]
                )
        create_state_directory(directory)
        name = _try_start_job(write_ca_file(job, directory), directory, until)
        if not name and not module.params["timeout"]:
            reason = "cache_warm_timeout expired while another run was warming this cache"
            module.fail_json(msg=f"[CACHE_WARM_LOCK_TIMEOUT] Nothing was warmed: {reason}.", steps=[])
        if not name:
            return {
                "steps": [],
                "progress": {"message": "[CACHE_WARM_LOCKED] waiting for another warming run to finish", "follow": {}},
            }
    report_changed_on_failure(module)
    found = (
        _finish_timed_out_job(module, directory, name)
        if has_timed_out
        else worker.poll_job_state(directory, name, until)
    )
    if not found["ended"]:
        return {"steps": [], "progress": {"message": describe_progress(found["reports"]), "follow": {"follow": name}}}
    if found["why"]:
        module.fail_json(msg=add_context_to_message("Warming stopped", f"{found['why']}."), steps=[])
    reports = found["reports"]
    steps = [describe_result(report) for report in reports]
    notes = (
        [f"[CACHE_WARM_KEYS_EVICTED] the server evicted {found['evicted']} keys during warming"]
        if found["evicted"]
        else []
    )
    result = {"steps": steps, "reports": reports, "notes": notes, "changed": any(each["written"] for each in reports)}
    result["slots"] = found["slots"] if found["primary"] else []
    if any(report["state"] in ("failed", "interrupted") for report in reports):
        names = [report["family"] for report in reports if report["state"] in ("failed", "interrupted")]
        module.fail_json(
            msg=f"[CACHE_WARM_INCOMPLETE] Warming did not finish for the key families {', '.join(names)}. "
            f"{'. '.join(steps)}.",
            **result,
        )
    return result


def _finish_timed_out_job(module, directory, name):
    """Return the final state of a job that has timed out, stopping it if needed. Fails if it does not stop."""
    found = worker.poll_job_state(directory, name, time.monotonic() + 2)
    if not found["ended"]:
        worker.request_job_stop(directory, name)
        found = worker.poll_job_state(directory, name, time.monotonic() + 10)
    if not found["ended"]:
        reason = (
            "cache_warm_timeout expired; the job was signalled to stop but is still waiting for its source or for Redis"
        )
        module.fail_json(msg=f"[CACHE_WARM_STOP_TIMEOUT] Warming did not finish: {reason}.", steps=[])
    return found


def create_state_directory(directory):
    """Create the directory for an instance's cache warming state, with the same owner as its parent directory.

    Other users cannot read either directory, because the saved progress contains Redis key names.
    """
    if not fs.isdir(directory):
        fs.makedirs(os.path.dirname(directory), 0o700)
        parent = fs.stat(os.path.dirname(directory))
        fs.makedirs(directory, 0o700, (parent.st_uid, parent.st_gid))


def _try_start_job(job, directory, until):
    """Start a cache warming job and return its ID.

    While another job is running, keep retrying. Give up and return None when time.monotonic() reaches `until`.
    """
    while True:
        try:
            return worker.start_background_job(job, directory)
        except warm_job.Busy:
            if time.monotonic() >= until:
                return None
            time.sleep(0.3)


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    directory = os.path.join(module.params["state_dir"], module.params["name"])
    job = build_warming_job(module.params)
    try:
        # Stopping must work even if the server does not respond.
        if module.params["stop"] and not module.params["follow"]:
            names = worker.list_running_jobs(directory)
            if not module.check_mode:
                worker.stop_and_wait(directory, names)
            steps = ["[CACHE_WARM_STOP] stop the running cache warming job"] if names else []
            module.exit_json(primary=True, steps=steps, changed=bool(names), reports=[])
        if module.check_mode:
            exit_with_check_mode_preview(module, job)
        module.exit_json(**{"changed": False, "primary": True, **start_or_poll_warming_job(module, job, directory)})
    except (connection.ErrorReply, connection.LibraryMissing, worker.JobLost, OSError) as error:
        module.fail_json(msg=add_default_error_code("[CACHE_WARM_FAILED]", f"{error}."), steps=[])


if __name__ == "__main__":
    run_main(main)
