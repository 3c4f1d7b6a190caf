"""Which changes to a unit's files restart a Redis server or Sentinel."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.files import File, FileState
from ansible_collections.cistern.core.plugins.module_utils.host.systemd import UnitState
from ansible_collections.cistern.core.plugins.module_utils.redis import restarts

DROP_IN = "/etc/systemd/system/redis-server.service.d/cistern.conf"
OLD = "[Unit]\nStartLimitIntervalSec=0\n\n[Service]\nLimitNOFILE=65535\n"


@pytest.mark.parametrize(
    ("path", "old", "new", "needs_restart"),
    [
        (DROP_IN, OLD, f"# A comment\n{OLD}", False),
        (DROP_IN, OLD, OLD.replace("[Unit]", "[Unit]\nRequiresMountsFor=/var/lib/redis"), False),
        (DROP_IN, OLD, f"{OLD}[Install]\nWantedBy=multi-user.target\n", False),
        (DROP_IN, OLD, OLD.replace("65535", "70000"), True),
        (DROP_IN, OLD, f"{OLD}ReadWritePaths=/srv/redis\n", True),
        ("/etc/ssl/cistern-redis/cache/ca.crt", "one certificate", "another", True),
    ],
)
def test_restarts_only_if_the_settings_of_the_process_change(path, old, new, needs_restart):
    file = File(path, "root", "root", "0644", new, needs_restart=True)
    found = FileState(kind="file", text=old, owner="root", group="root", mode="0644", mtime=100)
    assert bool(restarts.find_unit_file_reasons([file], {path: found}, UnitState(started=200))) == needs_restart
    assert restarts.find_mtime_to_keep(file, found) == (None if needs_restart else 100)
