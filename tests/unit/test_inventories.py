"""The contents of the example inventories. tests/integration/playbooks validates them with Ansible."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.redis import acl, users
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import LAYERS
from example_passwords import VAULT_PASSWORD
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
        if path.name != "vault.yml" and path.parent.name != "sessions":
            variables |= yaml.safe_load(path.read_text(encoding="utf-8"))
    [user] = [each for each in variables["redis_users"] if each["name"] == variables["app_env_redis_user"]]
    [declared] = users.build_declared_users(build_instance(redis_mode="sentinel", redis_users=[user]))
    assert not acl.list_admin_commands(declared.rules)
    assert not acl.can_announce_primary(declared.rules, True)


@pytest.mark.parametrize("environment", ["dev", "staging", "production"])
def test_example_inventory_can_be_copied_alone(environment):
    assert not [path for path in (ROOT / "inventories" / environment).rglob("*") if path.is_symlink()]


@pytest.mark.parametrize(
    ("path", "host", "maxmemory"),
    [
        ("staging/group_vars/all/redis.yml", "cache1.staging.example.com", 512 << 20),
        ("production/group_vars/all/redis.yml", "cache1", 4 << 30),
        ("production/group_vars/sessions/redis.yml", "sessions1", 1 << 30),
    ],
)
def test_override_in_the_readme_takes_effect_in_the_example_inventory(path, host, maxmemory, tmp_path):
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    [excerpt] = re.findall(rf"^# inventories/{re.escape(path)}\n(.*?)^```", readme, re.DOTALL | re.MULTILINE)
    [(layer, shown)] = yaml.safe_load(excerpt).items()
    shipped = yaml.safe_load((ROOT / "inventories" / path).read_text(encoding="utf-8"))
    assert shown.items() <= shipped[layer].items()

    (tmp_path / "password").write_text(VAULT_PASSWORD, encoding="utf-8")
    command = [Path(sys.executable).with_name("ansible-inventory"), "-i", f"inventories/{Path(path).parts[0]}"]
    command += ["--vault-password-file", tmp_path / "password", "--host", host]
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    variables = json.loads(done.stdout)
    instance = build_instance(**{name: variables[name] for name in LAYERS if name in variables})
    assert {instance.find_layer(directive) for directive in shown} == {layer}
    assert (instance.maxmemory, instance.directives["timeout"]) == (maxmemory, 300)
