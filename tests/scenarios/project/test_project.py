"""The Redis role in someone else's project: installed collection, default ansible.cfg, variables in the play."""

import re

import apt_archive
import pytest
import redis
import temporary_files
from leaks import has_secret
from messages import Message, extract_messages
from projects import Project
from redis.sentinel import Sentinel

ADDRESSES = [f"10.213.19.{number}" for number in (11, 12, 13)]
PASSWORD = "a-{secret}-of-the-project"


def build_play(hosts="cache_servers", **variables):
    variables = {"redis_password": "{{ vault_redis_password }}", **variables}
    roles = [{"role": "cistern.core.redis", "vars": variables}]
    return {"hosts": hosts, "become": True, "vars_files": ["vault.yml"], "roles": roles}


def build_sentinel_play(**settings):
    return build_play(redis_mode="sentinel", redis_config={"maxmemory": "64mb", **settings})


def build_queue_play():
    variables = {"redis_instance": "queue", "redis_deployment": "queue", "redis_port": 6380}
    return build_play("h3", **variables, redis_bind=["{{ ansible_host }}"], redis_conf_template="own.j2")


@pytest.fixture(scope="module")
def project(tmp_path_factory, inventory):
    project = Project(tmp_path_factory.mktemp("project"), inventory, {"vault_redis_password": PASSWORD})
    project.first_output = project.run([build_sentinel_play()])
    return project


def connect(address, port=6379, password=PASSWORD):
    return redis.Redis(address, port, password=password, decode_responses=True, protocol=2, socket_timeout=30)


def count_changes(output):
    return sum(map(int, re.findall(r"changed=(\d+)", output)))


def test_redis_role_sets_up_sentinel_from_play_variables(project):
    options = {"password": PASSWORD, "protocol": 2, "socket_timeout": 30}
    sentinels = Sentinel([(address, 26379) for address in ADDRESSES], 2, sentinel_kwargs=options, **options)
    assert sentinels.master_for("redis").set("key", "value")
    assert [connect(address).config_get("maxmemory")["maxmemory"] for address in ADDRESSES] == [str(64 << 20)] * 3
    with pytest.raises(redis.AuthenticationError):
        connect(ADDRESSES[0], password=None).ping()


def test_redis_role_ignores_firewall_and_monitoring_variables_of_other_roles(project):
    """The firewall would block this test's connections, and monitoring would add a user."""
    assert connect(ADDRESSES[0]).acl_users() == ["default"]


def test_default_ansible_output_shows_the_changes_and_a_summary(project):
    assert re.search(r"^  h2: \[[A-Z_]+\]", project.first_output, re.MULTILINE)
    assert re.search(r"Primary +h1\n +Replicas +h2, h3\n", project.first_output)


def test_run_limited_to_one_host_changes_nothing_and_reports_a_healthy_deployment(project):
    output = project.run([build_sentinel_play()], "--limit", "h2")
    assert count_changes(output) == 0 and "healthy" in output


def test_default_callback_shows_a_pending_restart_in_check_mode(project):
    output = project.run([build_sentinel_play(databases=4)], "--check", "--diff", "-vvv")
    assert "+databases 4" in output
    assert re.search(r"^  h1: .*databases", output, re.MULTILINE)
    assert connect(ADDRESSES[0]).config_get("databases") == {"databases": "16"}


def test_second_play_adds_a_redis_instance_with_a_custom_template(project):
    (project.directory / "templates").mkdir()
    (project.directory / "templates/own.j2").write_text("{% include 'etc/redis/redis.conf.j2' %}\nhz 25\n")
    project.run([build_sentinel_play(), build_queue_play()])
    assert connect(ADDRESSES[2], 6380).config_get("hz") == {"hz": "25"}
    assert connect(ADDRESSES[2]).config_get("hz") == {"hz": "10"}


def test_operation_on_the_standalone_instance_passes_its_health_check(project):
    before = connect(ADDRESSES[2], 6380).info("server")["run_id"]
    play = build_queue_play()
    [role] = play.pop("roles")
    restart = {"name": role["role"], "tasks_from": "restart"}
    project.run([{**play, "tasks": [{"import_role": restart, "vars": role["vars"]}]}], "-e", "cistern_target=queue")
    assert connect(ADDRESSES[2], 6380).info("server")["run_id"] != before


def test_health_check_runs_when_the_role_is_selected_by_a_custom_tag(project):
    play = build_sentinel_play(timeout=200)
    play["roles"][0]["tags"] = ["db"]
    output = project.run([play], "--tags", "db", "--verbose")
    assert connect(ADDRESSES[0]).config_get("timeout") == {"timeout": "200"}
    assert '"scope": "deployment redis"' in output  # the result of redis_health


def test_role_fails_if_a_when_condition_skips_a_deployment_member(project):
    play = build_sentinel_play()
    [role] = play.pop("roles")
    task = {"include_role": {"name": role["role"]}, "vars": role["vars"], "when": "inventory_hostname != 'h3'"}
    output = project.run([{**play, "tasks": [task]}], fails=True)
    assert Message("ROLE_SKIPPED_ON_MEMBERS", "h3") in extract_messages(output) and count_changes(output) == 0


def test_role_writes_no_password_to_a_temporary_file_and_leaves_other_tasks_alone(project, inventory):
    [host] = apt_archive.read_hosts(inventory, "monitoring")
    temporary_files.start_watching(host, "sec[r]et}-of-the-project|own-t[a]sk")
    own_task = {"command": "sh -c 'sleep 1 # own-task'"}
    project.run([{**build_sentinel_play(timeout=300), "tasks": [own_task]}])
    assert [path.rpartition("/")[2] for path in temporary_files.list_matches(host)] == ["AnsiballZ_command.py"]


def test_requiretty_is_explained_and_its_remedy_works(project, inventory):
    [host] = apt_archive.read_hosts(inventory, "monitoring")
    play = build_sentinel_play(timeout=400)
    without_pipelining = {**play, "vars": {"ansible_ssh_pipelining": False}}
    rule = "/etc/sudoers.d/requiretty"
    host.run(f"echo 'Defaults requiretty' > {rule}")
    try:
        assert Message("HOST_TERMINAL_REQUIRED") in extract_messages(project.run([play], fails=True))
        project.run([without_pipelining])
    finally:
        project.run([{"hosts": "monitoring", "become": True, "tasks": [{"command": f"rm {rule}"}]}])
    assert connect(host.address).config_get("timeout") == {"timeout": "400"}


def test_output_of_the_runs_above_contains_no_password(project):
    log = (project.directory / "ansible.log").read_text()
    assert "PLAY RECAP" in log and not has_secret(log, PASSWORD)
