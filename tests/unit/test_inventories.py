"""The contents of the example inventories. tests/integration/playbooks validates them with Ansible."""

from pathlib import Path

import pytest
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.redis import acl, users
from redis_specs import build_instance

ROOT = Path(__file__).resolve().parents[2]
ENVIRONMENTS = sorted(path.name for path in ROOT.glob("inventories/*") if path.is_dir())


def test_repository_has_dev_lab_production_and_staging_inventories():
    assert ENVIRONMENTS == ["dev", "lab", "lab-all", "production", "staging"]


def test_production_inventory_has_a_standby_in_every_citus_group():
    hosts, variables = (
        yaml.safe_load((ROOT / "inventories/production" / path).read_text(encoding="utf-8"))
        for path in ("hosts.yml", "group_vars/citus/citus.yml")
    )
    groups = hosts["all"]["children"]
    members = [host for group in groups["citus"]["children"].values() for host in group["hosts"].values()]
    assert variables["citus_ha"] and len(groups["citus_etcd"]["hosts"]) == 3
    assert sorted(host.get("citus_group", 0) for host in members) == [0, 0, 1, 1, 2, 2]


@pytest.mark.parametrize("environment", ENVIRONMENTS)
def test_application_has_its_own_user_without_administrative_commands(environment):
    variables = {}
    for path in ROOT.glob(f"inventories/{environment}/group_vars/*/*.yml"):
        variables |= yaml.safe_load(path.read_text(encoding="utf-8")) if path.name != "vault.yml" else {}
    [user] = [each for each in variables["redis_users"] if each["name"] == variables["app_env_redis_user"]]
    [declared] = users.build_declared_users(build_instance(redis_mode="sentinel", redis_users=[user]))
    assert not acl.list_admin_commands(declared.rules)
    assert not acl.can_announce_primary(declared.rules, True)


@pytest.mark.parametrize("environment", ["dev", "staging"])
def test_example_inventory_can_be_copied_alone(environment):
    assert not [path for path in (ROOT / "inventories" / environment).rglob("*") if path.is_symlink()]
