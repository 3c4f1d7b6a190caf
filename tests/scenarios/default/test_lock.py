"""The playbooks respect a deployment lock that another run holds."""

import json
import os

from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.common import locking
from messages import Message
from waiting import wait_for

LOCK = "/run/cistern/locks/redis-cache"


def test_deployment_locked_by_another_run_is_not_changed(all_instances, playbook):
    [instance] = all_instances.values()
    # The run that provisioned the host has taken and released the lock.
    wait_for(lambda: instance.host.check_output("ls %s", LOCK) == "")
    now = float(instance.host.check_output("python3 -c 'import time; print(time.monotonic())'"))
    lease = {"holder": locking.build_lock_holder_record(os.getpid(), "other.yml"), "renewed": now, "duration": 600}
    instance.host.check_output("echo %s > %s/other.json", json.dumps(records.dump(lease)), LOCK)
    pid = instance.pid()
    try:
        assert playbook.run().changed == 0
        for name, request in {
            "redis": {"redis_config": {"hz": 20}},
            "redis_restart": {"cistern_target": "cache"},
        }.items():
            run = playbook.run(request, name=name, fails=True)
            assert Message("LOCK_HELD", "other.yml", os.getpid()) in run.messages and run.changed == 0
    finally:
        instance.host.check_output("rm %s/other.json", LOCK)
    assert instance.pid() == pid and instance.redis().config_get("hz") == {"hz": "10"}
