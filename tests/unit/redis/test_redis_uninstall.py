"""Removing a whole deployment: the refusals, and the components that each machine loses."""

import fnmatch

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Policy
from ansible_collections.cistern.core.plugins.plugin_utils.cache.policy import resolve_families
from ansible_collections.cistern.core.plugins.plugin_utils.cache.spec import CacheCheck
from ansible_collections.cistern.core.plugins.plugin_utils.common.rendering import FileTemplate
from ansible_collections.cistern.core.plugins.plugin_utils.model import cache, redis, redis_uninstall
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_backup import Backup
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_sentinel import Sentinel
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments, target_checks
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from local_role import resolve_host_variables
from messages import Message

CACHE = {"redis_deployment": "cache", "redis_mode": "sentinel"}
OTHER = {"redis_deployment": "other", "redis_instance": "other", "redis_port": 6380}
REDIS_EXPORTER, NODE_EXPORTER = "prometheus-redis-exporter.service", "prometheus-node-exporter.service"
UPGRADE_FILE = "/etc/apt/apt.conf.d/60cistern-redis"


def describe_hosts(prefix, machines, **variables):
    common = {"redis_password": "a password of the tests", "cistern_monitoring": True}
    return {f"{prefix}{each}": {"ansible_host": f"192.0.2.{each}", **common, **variables} for each in machines}


class Site:
    """Redis hosts and further groups ({name: hosts}), with Prometheus on its own machine."""

    def __init__(self, hosts, **groups):
        groups = {"redis": hosts, "monitoring": describe_hosts("watch", [9]), **groups}
        self.hosts = {name: each for members in groups.values() for name, each in members.items()}
        self.groups = {name: list(members) for name, members in groups.items()}
        known = resolve_host_variables("redis", next(iter(hosts)), self.hosts, self.groups).inventory
        self.spec = Spec.read(known)

    def split(self, *targets):
        return deployments.plan_removal(self.spec, targets)

    def validate(self, target, playing=None):
        return list(target_checks.validate_uninstall(self.split(target), playing or self.hosts))

    def resolve(self, host, targets=("cache",), registers=None, **play):
        inventory = resolve_host_variables("redis", host, self.hosts, self.groups).inventory
        check = redis_specs.check(inventory, operation="redis_remove", target=",".join(targets))
        machines = {name: {"is_owner": True, "protected_ports": []} for name in self.hosts}
        common = {"__redis_check": check, "__firewall_check": {"machines": machines}}
        registers = {name: {**common, **(registers or {}).get(name, {})} for name in self.hosts}
        return resolve_host_variables("redis", host, self.hosts, self.groups, registers, **play)

    def plan(self, host, **options):
        return redis_uninstall.SPECS["plan"](self.resolve(host, **options))

    def list_removed(self, host, **options):
        """Return the units, paths and path patterns that the whole playbook removes through one host."""
        removal = redis.SPECS["removal"](self.resolve(host, **options))
        found = [path for part in (removal.instance, removal.sentinel) if part for path in part.files]
        for service in filter(
            None, [removal.backup, *(each.service for each in self.plan(host, **options).components)]
        ):
            found += [file.path for file in service.files if file.absent]
            found += [unit.name for unit in service.units if unit.absent]
            found += service.remove_unlisted
            found += [name for each in service.removals for name in (*each.units, *each.paths)]
        return found


def list_installed_files(site, host):
    variables = site.resolve(host, targets=())
    model, services = Backup(variables), cache.Services(variables)
    services.check = CacheCheck(members={model.deployment_name: []})
    warm = {"file": "/srv/users.jsonl", "every": "1h", "after": ["restart"]}
    families = {"user": {"key": "user:<id>", "type": "hash", "ttl": 60, "warm": warm}}
    services.policy = Policy(model.deployment_name, resolve_families(families))
    files = [*model.files, *model.describe_systemd_units().files, *services.describe_systemd_units().files]
    files += Sentinel(variables).files if model.has_sentinel else []
    paths = [file.path for file in files if not file.absent and has_content(file)]
    paths += [model.certificate.key, f"{services.data_directory}/user.jsonl"]
    return {*paths, *(user.path for user in model.users if user.path)}


def has_content(file):
    return file.text is not None or (isinstance(file, FileTemplate) and bool(file.template or file.source))


def select_matching(paths, patterns):
    return {path for path in paths if any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)}


@pytest.fixture
def site(tmp_path):
    """Both deployments use every feature, and share the first machine."""
    features = {
        "redis_tls": "required",
        "redis_ca_dir": str(tmp_path),
        "redis_backup": {"repository": "/srv/backup", "password": "x"},
        "redis_sentinel_notification_script": "/srv/notify",
    }
    members = describe_hosts("cache", [1, 2, 3], **CACHE, **features, redis_log_file="/srv/log/redis.log")
    return Site(members | describe_hosts("other", [1], **OTHER, **features))


def test_uninstall_removes_every_installed_file_except_the_code_and_users_of_jobs(site):
    installed = list_installed_files(site, "cache2")
    kept = ["/usr/local/lib/cistern*.py", "/etc/sysusers.d/*", "/etc/tmpfiles.d/cistern-report.conf"]
    assert installed - select_matching(installed, site.list_removed("cache2")) == select_matching(installed, kept)


@pytest.mark.parametrize(("host", "target", "neighbor"), [("cache1", "cache", "other1"), ("other1", "other", "cache1")])
def test_uninstall_removes_nothing_that_another_instance_on_the_machine_uses(site, host, target, neighbor):
    removed = site.list_removed(host, targets=[target], redis_remove_data=True)
    guard_state = f"/var/lib/cistern-start-guard/{Backup(site.resolve(neighbor)).unit}.stopped"
    needed = {*list_installed_files(site, neighbor), UPGRADE_FILE, guard_state, REDIS_EXPORTER, NODE_EXPORTER}
    assert select_matching(needed, removed) == set()
    plan = site.plan(neighbor, targets=[target])
    assert plan.is_needed and plan.updates_firewall and plan.updates_monitoring and not plan.components


@pytest.mark.parametrize(("group", "has_node_exporter"), [("app", False), ("citus", True), ("monitoring", True)])
def test_node_exporter_is_kept_only_for_other_monitored_hosts_on_the_machine(group, has_node_exporter):
    removed = Site(describe_hosts("cache", [1], **CACHE), **{group: describe_hosts("x", [1])}).list_removed("cache1")
    assert REDIS_EXPORTER in removed and (NODE_EXPORTER not in removed) == has_node_exporter


def test_only_prometheus_takes_part_among_the_other_machines(site):
    plan = site.plan("watch9")
    assert plan.is_needed and plan.updates_monitoring and not plan.updates_firewall and not plan.components
    assert not site.plan("cache2", targets=["other"]).is_needed


def test_server_that_may_still_run_keeps_its_certificates_and_firewall_rules(site):
    registers = {"cache1": {"__redis_reached": {"unreachable": True}}}
    play = {"registers": registers, "ansible_play_hosts": ["cache2", "cache3", "other1", "watch9"]}
    plan = site.plan("other1", **play)
    assert not (plan.components or plan.updates_firewall or plan.updates_monitoring)
    assert site.plan("cache2", **play).components
    assert not site.plan("cache2", ansible_play_hosts=["cache2", "cache3", "other1", "watch9"]).is_needed


@pytest.mark.parametrize(
    ("target", "purge", "expected"), [("cache", "yes", True), ("cache", "no", False), ("cache2", "yes", False)]
)
def test_configuration_is_deleted_only_with_the_data_of_a_whole_deployment(site, target, purge, expected):
    removal = redis.SPECS["removal"](site.resolve("cache2", [target], redis_remove_data=purge))
    assert removal.instance.delete_conf == removal.sentinel.delete_conf == expected


def test_sentinels_of_an_uninstalled_deployment_do_not_take_over_another():
    members = describe_hosts("cache", [1, 2, 3], **CACHE)
    others = describe_hosts("other", [4, 5, 6], **OTHER, redis_mode="sentinel")
    removal = Site(members | others, redis_sentinel=members).split("cache")
    assert removal.leaving.sentinels == list(members)
    assert list(deployments.list_sentinels(removal.deployments)) == list(others)


@pytest.mark.parametrize(("assigned", "stopped"), [(["cache"], True), (["cache", "other"], False)])
def test_inventory_stays_valid_if_sentinels_name_the_uninstalled_deployment(assigned, stopped):
    common = {"redis_password": "long.enough.for.all"}
    members = describe_hosts("cache", [1, 2, 3], **CACHE, **common)
    members |= describe_hosts("other", [1, 2, 3], **OTHER, **common, redis_mode="sentinel")
    sentinels = describe_hosts("sentinel", [4, 5, 6], **common, redis_sentinel_deployments=assigned)
    removal = Site(members, redis_sentinel=sentinels).split("cache")
    assert redis_specs.validate(removal.spec)[0] == []
    assert removal.leaving.sentinels == (list(sentinels) if stopped else [])


def test_refuses_a_limit_that_excludes_a_member(site):
    assert site.validate("cache", ["cache1", "cache2"]) == [Message("REDIS_REMOVAL_PARTIAL", "cache", "cache3")]
    assert site.validate("cache3", ["cache3"]) == site.validate("other", ["other1"]) == []


@pytest.mark.parametrize(
    ("tls", "target", "count"), [("required", "cache", 1), ("required", "other", 0), ("off", "cache", 0)]
)
def test_refuses_to_delete_the_certificate_of_a_shared_sentinel(tls, target, count):
    members = describe_hosts("cache", [1], **CACHE, redis_tls=tls)
    site = Site(members | describe_hosts("other", [1], **OTHER, redis_mode="sentinel", redis_tls=tls))
    assert site.validate(target) == [Message("SENTINEL_CERTIFICATE_IN_USE", "cache1", "other")] * count
