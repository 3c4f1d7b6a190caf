#!/usr/bin/python
"""Warm the key families of a cache from a database or from files."""

from ..module_utils.cache.warm import control
from ..module_utils.cache.warm.worker import JobLost
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.connection import ErrorReply, LibraryMissing

DOCUMENTATION = r"""
module: cache_warm
short_description: Warm the key families of a cache from a database or from files
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the host of an instance, and does nothing on replicas. In Redis Cluster, each primary receives the keys of
    its slots.
  - Waits for any running job, then starts a background job and polls it. The job continues if Ansible is interrupted.
    The next run resumes an interrupted job.
  - In check mode, reports the rows that would be read and how many sampled keys are missing from the cache.
  - The action plugin of the same name calls this module every O(poll) seconds and prints the progress.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  deployment: {description: Name of the deployment., type: str, required: true}
  name: {description: Name of the instance on its machine., type: str, required: true}
  host: {description: Address of the Redis server from its own host., type: str, required: true}
  port: {description: Port of the Redis server., type: int, required: true}
  password: {description: Redis password., type: str, required: true}
  families: {description: The key families to warm., type: dict, required: true}
  samples: {description: "For check mode, the C(rows) count and first C(keys) of each file.", type: dict, default: {}}
  database:
    description: The source database for SQL queries.
    type: dict
    suboptions:
      host: {description: Database host., type: str, required: true}
      port: {description: Database port or one comma-separated port per host., type: str, required: true}
      name: {description: Database name., type: str, required: true}
      user: {description: Database user., type: str, required: true}
      password: {description: Database password., type: str, default: ''}
      sslmode: {description: The libpq C(sslmode)., type: str, required: true}
      ca: {description: The CA certificate in PEM format., type: str, default: ''}
      query_timeout: {description: Statement timeout in seconds., type: int, required: true}
  rate: {description: Maximum keys written per second. 0 is unlimited., type: int, required: true}
  maxmemory_ratio: {description: Fraction of maxmemory at which warming stops., type: float, required: true}
  state_dir: {description: Directory for locks and checkpoints., type: path, default: /var/lib/cistern/cache-warm}
  data_dir: {description: Directory of the source files., type: path, required: true}
  stop: {description: Whether to stop a job that an earlier run started., type: bool, default: false}
  timeout: {description: "Timeout of the job in seconds, even if it is not polled.", type: int, required: true}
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
        warm: {sql: "SELECT user_id, row_to_json(users) AS value FROM users"}
    database:
      host: db1
      port: 5432
      name: chat
      user: cache_reader
      password: "{{ cache_warm_password }}"
      sslmode: require
      query_timeout: 300
    data_dir: /var/lib/cistern/cache-warm-data/redis
    rate: 20000
    maxmemory_ratio: 0.9
    timeout: 3600
"""
RETURN = r"""
steps: {description: "The result for each family, or the plan in check mode.", type: list, returned: always}
reports: {description: "Row counts, final state and its reason for each family.", type: list, returned: always}
estimates: {description: The expected rows and missing keys of each family., type: list, returned: in check mode}
error: {description: The reason for the failure., type: dict, returned: on failure}
primary: {description: Whether the instance is a primary., type: bool, returned: on success}
slots: {description: The slot ranges that the primary owns., type: list, elements: str, returned: on success}
progress:
  description: A progress C(message), and in C(follow) the options for the next call.
  type: dict
  returned: while the job is running
"""

OPTIONS = control.Request


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    request = module.options
    try:
        # Stopping must work even if the server does not respond.
        if request.stop and not request.follow:
            result = control.stop_jobs(request, module.check_mode)
        elif module.check_mode:
            result = control.preview(request, lambda: module.tmpdir)
        else:
            result = control.start_or_poll_job(request, module.begin_changes)
    except (ErrorReply, LibraryMissing, JobLost, OSError) as error:
        result = control.Result(error=Finding.from_error("CACHE_WARM_FAILED", error))
    if result.error:
        module.fail_json(result.error, result)
    module.exit_json(result)


if __name__ == "__main__":
    run_main(main)
