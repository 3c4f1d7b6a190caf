"""The role in a user's own play, on a host without Redis: a first run, and a machine image."""

import json
import re

import faults
import plays
import pytest
from messages import Message, extract_messages

HOST = "ubuntu-facts"
ROLE = {"roles": ["cistern.core.redis"]}
IMAGE = {"tasks": [{"include_role": {"name": "cistern.core.redis", "tasks_from": "image"}}]}


@pytest.fixture
def instance(all_instances):
    instance = all_instances[HOST]
    instance.run(f"systemctl disable --now {instance.unit} && apt-get purge -qy redis-server redis-tools")
    instance.run("rm -rf /etc/redis /var/lib/redis /etc/systemd/system/redis*; systemctl daemon-reload")
    return instance


@pytest.fixture
def run(inventory, tmp_path):
    def run(play, fails=False):
        (tmp_path / "play.json").write_text(json.dumps([{"hosts": HOST, "become": True, **play}]))
        process = plays.Play([str(tmp_path / "play.json"), "--inventory", inventory])
        output = process.communicate(timeout=900)[0]
        assert (process.returncode != 0) == fails, output
        return output

    return run


def test_first_run_skips_at_most_four_tasks(instance, run):
    [skipped] = re.findall(r"skipped=(\d+)", run(ROLE))
    assert int(skipped) <= 4 and instance.redis().ping()


def test_image_starts_no_server_until_it_is_provisioned(instance, run):
    run(IMAGE)
    assert "changed=0" in run(IMAGE)
    assert instance.host.package("redis-server").is_installed
    assert instance.vars["redis_password"] not in instance.run("cat /etc/redis/*")
    # systemd applies the presets at a machine's first boot; see machine-id(5).
    instance.run(f"systemctl preset --preset-mode=enable-only {instance.unit}")
    faults.reboot_host(instance)
    instance.host.run("systemctl is-system-running --wait")
    assert instance.host.run("pgrep -x redis-server").failed and instance.run("ls -A /var/lib/redis") == ""

    run(ROLE)
    assert Message("REDIS_IMAGE_HAS_SERVER", HOST) in extract_messages(run(IMAGE, fails=True))
    assert instance.run(f"systemctl is-enabled {instance.unit}") == "enabled" and instance.redis().ping()
