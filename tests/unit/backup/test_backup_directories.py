"""A run does not take the directory of an unmounted or lost repository for a new one."""

import json
import os
import pwd

import citus_specs
import doctor_evidence
import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata
from ansible_collections.cistern.core.plugins.module_utils.host import backup_repository, records
from ansible_collections.cistern.core.plugins.module_utils.host.backup_repository import DirectorySpec, DirectoryState
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check as citus_check
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_observation
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis import build_host_inspection_options
from ansible_collections.cistern.core.plugins.plugin_utils.redis import check as redis_check
from messages import Message

HOSTS = {"a": {"ansible_host": "192.0.2.1"}, "b": {"ansible_host": "192.0.2.2"}}
PATH = "/mnt/backup/chat"
CITUS = {"citus_backup": {"repository": {"path": PATH}, "password": "repository-password"}}
REDIS = {
    "redis_mode": "replication",
    "redis_deployment": "chat",
    "redis_backup": {"repository": PATH, "password": "repository-password"},
}
LOST, NOT_MOUNTED = "BACKUP_REPOSITORY_LOST", "BACKUP_REPOSITORY_NOT_MOUNTED"
SHARED = {"entries": ["a", "b"], "was_used": True, "volume": "/mnt/backup"}


@pytest.fixture
def observe(tmp_path, monkeypatch):
    """A function that inspects volume/repository, on a host with these lines in /etc/fstab and these mounts."""
    monkeypatch.setattr(backup_repository, "FSTAB", str(tmp_path / "fstab"))
    monkeypatch.setattr(backup_repository, "MOUNTS", str(tmp_path / "mounts"))

    def run(fstab="", mounts="", state=None):
        for name, text in (("fstab", fstab), ("mounts", mounts), ("facts.json", json.dumps(state or {}))):
            (tmp_path / name).write_text(text.replace("VOLUME", str(tmp_path / "volume")))
        (tmp_path / "job.json").write_text('# Header\n{"shown": "here"}')
        spec = DirectorySpec(
            path=str(tmp_path / "volume/repository"),
            index="archive",
            user=pwd.getpwuid(os.geteuid()).pw_name,
            location="here",
            state_file=str(tmp_path / "facts.json"),
            job_file=str(tmp_path / "job.json"),
        )
        return backup_repository.observe_directory(spec)

    return run


@pytest.mark.parametrize(
    ("fstab", "mounts", "is_unmounted"),
    [
        ("nas:/backup VOLUME/ nfs nofail 0 0", "/dev/sda1 / ext4 rw 0 0", True),
        ("nas:/backup VOLUME/repository nfs defaults", "", True),
        ("nas:/backup VOLUME nfs x-systemd.automount", "systemd-1 VOLUME autofs rw 0 0", True),
        ("nas:/backup VOLUME nfs defaults", "nas:/backup VOLUME nfs4 rw 0 0", False),
        ("#nas:/backup VOLUME nfs defaults\nnas:/other VOLUME/repo nfs defaults\n/swap none swap sw", "", False),
    ],
)
def test_directory_is_compared_with_fstab(observe, fstab, mounts, is_unmounted):
    assert bool(observe(fstab, mounts).unmounted) is is_unmounted


@pytest.mark.parametrize(
    ("state", "is_lost"),
    [({}, False), ({"repository": "here"}, True), ({"repository": "elsewhere"}, False), ({"backups": []}, True)],
    ids=["new", "used", "moved", "used by the previous release"],
)
def test_missing_directory_is_lost_only_if_the_jobs_have_used_it(observe, tmp_path, state, is_lost):
    assert observe(state=state).is_lost is is_lost
    (tmp_path / "volume/repository/archive/a").mkdir(parents=True)
    assert not observe(state=state).is_lost


def test_mount_that_does_not_respond_is_left_to_the_jobs(observe, monkeypatch):
    monkeypatch.setattr(backup_repository, "TIMEOUT_SECONDS", 0)
    assert observe(state={"repository": "here"}) == DirectoryState("here", None)


def check_citus(states, skips_tag=False, **request):
    node, coverage = {"metadata": Metadata()}, {"differs": False}
    registers = {
        host: {"__citus_observed": citus_specs.dump_observation(node, node_backup_directory=state, coverage=coverage)}
        for host, state in states.items()
    }
    inventory = citus_specs.build_inventory(HOSTS, registers=registers, **CITUS)
    tags = citus_check.TAGS[:-1] if skips_tag else citus_check.TAGS
    return citus_check.validate(
        inventory["a"], citus_check.Request(observed=Register.CITUS_OBSERVED, tags=tags, **request)
    )


def check_redis(states, skips_tag=False, **request):
    result = redis_specs.check(redis_specs.build_inventory(HOSTS, **REDIS))
    observed = {host: redis_specs.build_observation({}, backup_directory=state) for host, state in states.items()}
    registers = {host: {"__redis_check": result, "__redis_observed": records.dump(observed[host])} for host in HOSTS}
    inventory = redis_specs.build_inventory(HOSTS, registers=registers, **REDIS)
    request = redis_check.Request(machines=True, includes_backups=not skips_tag, **request)
    return redis_check.Check(inventory, request).find_problems(), None


def find(product, own, other=SHARED, **request):
    """Return the findings about the repository. `own` and `other` are the fields of DirectoryState on b and on a."""
    states = {host: {"location": PATH, "entries": [], **fields} for host, fields in (("a", other), ("b", own))}
    findings, _result = {"citus": check_citus, "redis": check_redis}[product](states, **request)
    return [each for each in findings if each.code in (LOST, NOT_MOUNTED)]


@pytest.mark.parametrize("product", ["citus", "redis"])
@pytest.mark.parametrize(
    ("own", "other", "code", "confirmation"),
    [
        (SHARED, SHARED, None, None),
        ({}, {}, None, None),
        ({"volume": "/mnt/backup"}, SHARED, None, None),
        ({"entries": ["a", "b"]}, SHARED, None, None),
        ({"entries": ["own"]}, SHARED, None, None),
        ({"entries": None, "was_used": True}, SHARED, None, None),
        ({"unmounted": "/mnt/backup"}, {}, NOT_MOUNTED, None),
        ({}, SHARED, NOT_MOUNTED, "b:repository"),
        ({"entries": ["b"], "was_used": True}, SHARED, NOT_MOUNTED, "b:repository"),
        ({"was_used": True}, SHARED, NOT_MOUNTED, "b:repository,chat:repository"),
        ({"was_used": True}, {"entries": ["a"]}, LOST, "chat:repository"),
        ({**SHARED, "entries": []}, {**SHARED, "entries": []}, LOST, "chat:repository"),
    ],
    ids=[
        *("mounted", "new", "new volume", "exporting host", "own repository", "unreadable", "in fstab", "new host"),
        *("stanza below the mount point", "unmounted", "deleted", "emptied"),
    ],
)
def test_run_is_refused_until_the_repository_is_back_or_confirmed(product, own, other, code, confirmation):
    found = find(product, own, other, confirmed=["chat", "b"])
    assert found == ([Message(code, PATH)] if code else []) and all(each.is_critical for each in found)
    if confirmation:
        assert found == [Message(code, f"cistern.core.{product} -e cistern_confirm={confirmation}")]
        assert find(product, own, other, confirmed=confirmation.split(",")) == []
    else:
        assert find(product, own, other, confirmed=["b:repository", "chat:repository"]) == found


@pytest.mark.parametrize("product", ["citus", "redis"])
def test_missing_repository_delays_no_restart_or_repair(product):
    own = {"unmounted": "/mnt/backup"}
    assert find(product, own) == [Message(NOT_MOUNTED, f"--skip-tags {product}_backup")]
    for request in ({"skips_tag": True}, {"operation": f"{product}_restart", "target": "chat"}):
        assert [each.is_critical for each in find(product, own, **request)] == [False]


@pytest.mark.parametrize("confirmed", [[], ["chat:repository"]])
def test_run_that_starts_a_new_citus_repository_ends_with_a_backup(confirmed):
    _findings, result = check_citus(dict.fromkeys(HOSTS), confirmed=confirmed)
    assert result.needs_backup is bool(confirmed)


@pytest.mark.parametrize("confirmation", ["chat", "other:repository", "chat:repository"])
def test_only_the_confirmation_deletes_the_record_of_the_repository(confirmation):
    nodes = citus_specs.build_cluster(HOSTS, **CITUS).members
    registers = dict.fromkeys(HOSTS, {"__citus_check": citus_specs.dump_check(nodes)})
    node = citus_specs.build_inventory(HOSTS, registers=registers, cistern_confirm=confirmation, **CITUS)["a"]
    request = citus_observation.build_request(node)
    registers = dict.fromkeys(HOSTS, {"__redis_check": redis_specs.check(redis_specs.build_inventory(HOSTS, **REDIS))})
    instance = redis_specs.build_inventory(HOSTS, registers=registers, cistern_confirm=confirmation, **REDIS)["a"]
    options = build_host_inspection_options(instance)
    for units, directory in (
        (request.node_backup, request.node_backup_directory),
        (options["backup"], options["backup_directory"]),
    ):
        is_deleted = any(file.path == directory.state_file and file.absent for file in units.files)
        assert is_deleted == (directory.state_file in units.units[0].files) == (confirmation == "chat:repository")
        assert units.recreated == [directory.state_file] * is_deleted


def test_doctor_inspects_the_directories():
    variables = {**HOSTS["a"], **citus_specs.VARIABLES, **CITUS, **REDIS, "redis_mode": "standalone"}
    variables |= {
        "redis_password": "password-of-the-test",
        "redis_backup": {**REDIS["redis_backup"], "repository": "/r"},
    }
    want = {"hosts": {"a": variables}, "groups": dict.fromkeys(("redis", "citus", "citus_coordinator"), ["a"])}
    probe = doctor_evidence.build_model(want).describe_probe()
    assert (probe.redis_repository.path, probe.citus_repository.path) == ("/r", PATH)
