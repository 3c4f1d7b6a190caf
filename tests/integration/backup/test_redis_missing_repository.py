"""No Redis job starts a repository in place of one that is not mounted, and the remedy for a lost one works."""

import shutil
from dataclasses import replace

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import backup_repository, records
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_backup import Backup
from local_backups import build_backup_settings, install_backups
from local_deployment import Deployment
from local_host import USER, ModuleFailed, run_module
from messages import Message, raises


@pytest.fixture
def job(network):
    """The jobs of a server that has one backup."""
    [created] = install_backups(Deployment(network, redis_backup=build_backup_settings(network)).converge()).values()
    created.content = workload.write(created.instance, 200, functions=False)
    created.run("take")
    return created


def is_lost(job):
    spec = Backup(job.instance.role_variables()).describe_directory()
    spec = replace(spec, user=USER, state_file=str(job.state / "facts.json"))
    result = job.host.run("observe", {"backup_directory": records.dump(spec)})
    return records.load(backup_repository.DirectoryState, result["backup_directory"]).is_lost


def test_no_job_writes_to_the_bare_mount_point_and_the_backups_return_with_the_mount(job):
    volume = job.repository.rename(job.repository.with_name("volume"))
    job.repository.mkdir()
    assert is_lost(job)
    assert job.run("init", fails=True)["text"] == Message("BACKUP_REPOSITORY_LOST", "cistern_confirm=cache:repository")
    for operation in ("take", "verify", "list"):
        assert job.run(operation, fails=True)["text"] == Message("BACKUP_REPOSITORY_MISSING")
    with pytest.raises(ModuleFailed):
        job.restore()
    assert list(job.repository.iterdir()) == []

    volume.rename(job.repository)
    assert not is_lost(job)
    job.run("init")
    job.instance.call("SET", "later", 1)
    job.restore()
    workload.assert_content(job.instance, job.content)


def test_confirmed_run_starts_a_new_repository(job):
    shutil.rmtree(job.repository)
    job.run("init", fails=True)
    units = Backup(job.instance.role_variables(cistern_confirm="cache:repository")).describe_systemd_units()
    [record] = [file.path for file in units.files if file.absent and file.path in units.units[0].files[-1:]]
    job.host.path(record).unlink()
    assert job.run("init")["text"] == Message("BACKUP_CREATE_REPOSITORY")
    job.run("take")
    assert not is_lost(job)
    job.instance.call("SET", "later", 1)
    job.restore()
    workload.assert_content(job.instance, job.content)


def test_jobs_are_not_installed_below_a_mount_point_of_fstab(job, tmp_path, monkeypatch):
    (tmp_path / "fstab").write_text(f"nas:/backup {job.repository} nfs defaults 0 0\n")
    monkeypatch.setattr(backup_repository, "FSTAB", str(tmp_path / "fstab"))
    spec = Backup(job.instance.role_variables()).describe_probe()
    with raises(ModuleFailed, "BACKUP_REPOSITORY_NOT_MOUNTED", f"mount {job.repository}"):
        run_module("backup_probe", {"repository": records.dump(spec), "enforce": True})
