"""Validate many inventories in one process, because a run of playbooks/validate.yml takes seconds for each.

Reads {name: [inventory source]} as JSON from stdin, and prints {name: [error]}. It is a script, because Ansible's
plugin loader cannot use a collection that the tests have already imported.
"""

import gc
import ipaddress
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.loader import action_loader, init_plugin_loader, lookup_loader
from ansible.template import Templar
from ansible.utils.display import Display
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from example_passwords import VAULT_PASSWORD

ROOT = Path(__file__).resolve().parents[2]
VAULT_SECRETS = [("default", VaultSecret(VAULT_PASSWORD.encode()))]
SUITES = ("", "bullseye", "bookworm", "trixie", "forky", "jammy", "noble", "resolute")
RUN_OPTIONS = {"ansible_run_tags": ["all"], "ansible_skip_tags": [], "ansible_check_mode": False}
LAB_ADDRESS = re.compile(r"\b10\.213\.\d+\.\d+")


def find_validation_errors(loader: DataLoader, inventory: InventoryManager, manager: VariableManager) -> Iterator[str]:
    """Call the plugins of playbooks/validate.yml, on the first host of its play."""
    pattern = loader.load_from_file(str(ROOT / "playbooks/validate.yml"))[-1]["hosts"]
    if not any(group.get_hosts() for name, group in inventory.groups.items() if name in ("redis", "citus")):
        yield "[INVENTORY_GROUP_MISSING] no host is in the group redis or citus"
        return
    hosts = inventory.get_hosts(pattern)
    play = Play.load({"hosts": pattern}, manager, loader)
    variables = manager.get_vars(play=play, host=hosts[0]) | RUN_OPTIONS
    templar = Templar(loader, variables)
    lookup = lookup_loader.get("cistern.core.spec", loader=loader, templar=templar)
    [has] = lookup.run(["preflight.groups"], variables)
    for role, is_used in (
        ("redis", has["redis"]),
        ("cache", has["redis"]),
        ("citus", has["citus"]),
        ("monitoring", has["monitoring"]),
        ("firewall", True),
    ):
        if not is_used:
            continue
        task = Task()
        task.args = {"offline": True} if role == "redis" else {}
        action = action_loader.get(f"cistern.core.{role}_check", task, mock.Mock(), None, loader, templar, None)
        result = action.execute(task.args, variables)
        if result.get("failed"):
            yield from (text for texts in result["validation_errors"].values() for text in texts)
            return
        variables[f"__{role}_check"] = result
        for host in hosts:
            manager.set_nonpersistent_facts(host.name, {f"__{role}_check": result})
    if has["app"]:
        yield from lookup.run(["validation.env_errors"], variables)[0]


def find_lab_errors(hostvars: HostVars) -> Iterator[str]:
    """Each lab address must be in `lab_subnet`, and a host may bind and announce only its own."""
    for name in hostvars:
        variables = hostvars.raw_get(name)
        if missing := [key for key in ("lab_network", "lab_subnet") if not variables.get(key)]:
            if LAB_ADDRESS.match(str(variables.get("ansible_host"))):
                yield f"{name} has a lab address, but no {' or '.join(missing)}"
            continue
        if variables.get("lab_suite", "") not in SUITES:
            yield f"lab_suite of {name} is {variables['lab_suite']}, which is an unknown release"
        subnet = ipaddress.ip_network(variables["lab_subnet"])
        own = variables.get("ansible_host")
        if not own or ipaddress.ip_address(own) not in subnet:
            yield f"ansible_host of {name} is {own}, which is outside {subnet}"
        for variable in variables.keys() - {"vars", "hostvars"}:
            for address in set(LAB_ADDRESS.findall(str(variables[variable]))) - {own}:
                if variable.endswith(("_bind", "_address")) or ipaddress.ip_address(address) not in subnet:
                    yield f"{variable} of {name} ({own} in {subnet}) has the foreign address {address}"


def list_errors(sources: list[str]) -> list[str]:
    loader = DataLoader()
    loader.set_vault_secrets(VAULT_SECRETS)
    try:
        with mock.patch.object(Display(), "warning") as warning:  # Ansible only warns about a misspelled key
            inventory = InventoryManager(loader, sources)
        if warning.called:
            return [str(call) for call in warning.call_args_list]
        manager = VariableManager(loader, inventory)
        hostvars = HostVars(inventory, manager, loader)
        return [*find_lab_errors(hostvars), *find_validation_errors(loader, inventory, manager)]
    except AnsibleError as error:
        return [str(error)]


if __name__ == "__main__":
    gc.set_threshold(100_000)
    init_plugin_loader([str(ROOT / "collections")])
    print(json.dumps({name: list_errors(sources) for name, sources in json.load(sys.stdin).items()}))
