"""Promote a local deployment that follows an external primary, and disturb its members."""

import shutil
from unittest import mock

from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis import describe_promotion


def promote(deployment, check=False, confirm=()):
    first = deployment.instances[0]
    options = records.dump(describe_promotion(first.role_variables()))
    with mock.patch("signal.signal"):  # The module would replace pytest's signal handlers.
        return first.host.run("redis_promote", {**options, "password": first.password, "confirm": [*confirm]}, check)


def assert_settled(deployment):
    for report in (each.observe() for each in deployment.instances):
        assert (report.differs, report.errors, report.health.instance, report.health.deployment) == (False, [], [], [])
    assert not any(each.observe().differs for each in deployment.sentinels)
    assert deployment.health(timeout=30).findings == []


def restart(instance):
    instance.service.stop()
    instance.service.start()


def replace_machine(instance):
    instance.service.kill()
    instance.config_file.unlink()
    shutil.rmtree(instance.data_directory)
