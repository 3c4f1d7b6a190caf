"""Read host variables from an inventory with Ansible, and connect to its hosts over SSH."""

import functools
import os
import sys
import tempfile
from pathlib import Path

import testinfra
import yaml
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import FileVaultSecret
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from any_ansible import trust_as_template

ROOT = Path(__file__).resolve().parents[2]
# Each host has one shared SSH connection per session. Control socket paths must be short.
CONTROL = tempfile.TemporaryDirectory(prefix="cistern-ssh-")
CONNECTION_PREFIXES = ("ansible_host", "ansible_user", "ansible_ssh", "ansible_port", "lab_", "cistern_")


@functools.cache
def _init_plugins():
    """Initialize Ansible's plugin loader, so that inventories can use lookups and filters."""
    # Ansible finds the collection's filters only in packages that its own loader has imported.
    for name in [name for name in sys.modules if name.partition(".")[0] == "ansible_collections"]:
        del sys.modules[name]
    init_plugin_loader([str(ROOT / "collections")])


def _trust_templates(value):
    if isinstance(value, dict):
        return {key: _trust_templates(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_trust_templates(item) for item in value]
    return trust_as_template(value) if isinstance(value, str) else value


def read_host_vars(inventory, group, role, prefixes):
    """Return {host: variables} for a group. `inventory` is a path or a list of paths.

    The result includes the connection variables and those that start with one of `prefixes`, with the defaults of
    `role`.
    """
    _init_plugins()
    loader = DataLoader()
    password_file = os.environ.get("ANSIBLE_VAULT_PASSWORD_FILE")
    if password_file:
        secret = FileVaultSecret(filename=password_file, loader=loader)
        secret.load()
        loader.set_vault_secrets([("default", secret)])
    hosts = InventoryManager(loader, sources=[str(inventory)] if isinstance(inventory, (str, Path)) else inventory)
    variables = VariableManager(loader, hosts)
    all_hostvars = HostVars(hosts, variables, loader)
    [path] = [*ROOT.glob(f"roles/{role}/defaults/main.yml"), *ROOT.glob(f"examples/roles/{role}/defaults/main.yml")]
    defaults = _trust_templates(yaml.safe_load(path.read_text(encoding="utf-8")))
    result = {}
    for host in hosts.get_hosts(group) if group in hosts.groups else []:
        host_vars = {**defaults, **variables.get_vars(host=host), "hostvars": all_hostvars}
        templar = Templar(loader, variables=host_vars)
        wanted = [name for name in host_vars if name.startswith((*prefixes, *CONNECTION_PREFIXES))]
        if "redis_deployment" not in host_vars:  # The default depends on it, and spare hosts have none.
            wanted = [name for name in wanted if name != "redis_ca_dir"]
        # Defaults come last, so that an error names the inventory's variable and not a default that refers to it.
        wanted.sort(key=lambda name: host_vars[name] is defaults.get(name))
        result[host.name] = {name: _evaluate(templar, host_vars[name], f"{name} of {host.name}") for name in wanted}
    return result


def _evaluate(templar, value, label):
    try:
        return templar.template(value)
    except AnsibleError as error:
        raise AnsibleError(f"{label} cannot be evaluated") from error


def connect_over_ssh(host_vars, address):
    """Return a testinfra host that runs commands as root."""
    return testinfra.get_host(
        f"ssh://{host_vars.get('ansible_user', 'root')}@{address}:{host_vars.get('ansible_port', 22)}",
        sudo=True,
        ssh_identity_file=host_vars.get("ansible_ssh_private_key_file"),
        ssh_extra_args=host_vars.get("ansible_ssh_common_args", ""),
        controlpersist=60,
        controlpath=f"{CONTROL.name}/%%C",
    )
