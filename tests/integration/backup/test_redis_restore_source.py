"""Restoring the backup of another deployment."""

import pytest
import workload
from local_backups import build_backup_settings, install_backups
from local_deployment import Deployment
from local_host import ModuleFailed


def deploy(network, name):
    deployment = Deployment(network, 1, redis_backup=build_backup_settings(network, name)).converge()
    [job] = install_backups(deployment).values()
    return deployment.instances[0].client(), job


def test_restore_writes_nothing_into_the_directory_of_another_deployment(network):
    """The job's sandbox allows writes only to its own repository."""
    source_client, source = deploy(network, "source")
    expected = workload.write(source_client)
    source.run("take")
    client, job = deploy(network, "target")

    def read_modification_times():
        return {path: path.stat().st_mtime_ns for path in source.repository.rglob("*")}

    before = read_modification_times()
    job.restore(redis_restore_backup=build_backup_settings(network, "source"))
    workload.assert_content(client, expected)
    assert read_modification_times() == before


def test_restore_names_the_deployment_that_has_no_backup(network):
    _, source = deploy(network, "source")
    source.run("take")
    _, job = deploy(network, "target")
    with pytest.raises(ModuleFailed, match="BACKUP_REPOSITORY_EMPTY.*sesions"):
        job.restore(redis_restore_backup=build_backup_settings(network, "source"), redis_restore_source="sesions")
