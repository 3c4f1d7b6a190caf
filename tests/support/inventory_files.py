"""Render the files of every host of some inventories, with Ansible's own variables and templates and without a host.

Reads a list of Requests as JSON from stdin, and prints a list of {"errors": [...], "files": {"HOST PATH": content}}.
It is a script for the same reason as inventory_check.py. Tests call render().
"""

import dataclasses
import gc
import importlib
import json
import os
import random
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.loader import init_plugin_loader, lookup_loader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from any_ansible import trust_as_template
from inventory_check import RUN_OPTIONS, VAULT_SECRETS, find_validation_errors

ROOT = Path(__file__).resolve().parents[2]
PLUGINS = "ansible_collections.cistern.core.plugins"
# The role with the templates of each component of the action observe.
ROLES = {
    **dict.fromkeys(("instance", "sentinel", "backup", "bus"), "redis"),
    **dict.fromkeys(("node", "pgbouncer", "node_backup"), "citus"),
    "etcd": "etcd",
    "cache": "cache",
    "exporters": "monitoring",
    "firewall": "firewall",
}


@dataclasses.dataclass(frozen=True)
class Request:
    sources: list[str]
    # Extra variables.
    variables: dict[str, Any] = dataclasses.field(default_factory=dict)
    # Shuffles the hosts, groups and keys in every file of the inventory. None keeps their order.
    seed: int | None = None
    # Groups that keep their order relative to each other.
    fixed_groups: list[str] = dataclasses.field(default_factory=list)
    # The controller's DNS records, as {name: addresses}. No other name resolves.
    dns: dict[str, list[str]] = dataclasses.field(default_factory=dict)


def render(*requests: Request) -> list[dict[str, Any]]:
    output = subprocess.check_output(
        [sys.executable, __file__],
        input=json.dumps([dataclasses.asdict(each) for each in requests], default=str),
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        text=True,
    )
    return json.loads(output)


def shuffle_keys(value: Any, generator: random.Random, fixed: list[str]) -> Any:
    if isinstance(value, dict):
        keys = fixed if value.keys() == {*fixed} else generator.sample(list(value), len(value))
        return {key: shuffle_keys(value[key], generator, fixed) for key in keys}
    return [shuffle_keys(each, generator, fixed) for each in value] if isinstance(value, list) else value


class ShufflingLoader(DataLoader):
    def __init__(self, request: Request) -> None:
        super().__init__()
        self.request, self.generator = request, random.Random(request.seed)

    def shuffle(self, data: Any) -> Any:
        return data if self.request.seed is None else shuffle_keys(data, self.generator, self.request.fixed_groups)

    def load_from_file(self, file_name: str, *args: Any, **options: Any) -> Any:
        return self.shuffle(super().load_from_file(file_name, *args, **options))


def iter_files(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict) and "template" in value and "path" in value:
        yield value
    elif isinstance(value, (dict, list)):
        for each in value.values() if isinstance(value, dict) else value:
            yield from iter_files(each)


def render_host(loader: DataLoader, variables: dict[str, Any], is_app: bool) -> Iterator[tuple[str, str]]:
    """Yield (path, content) of the host's files, and of the module options from which a host writes further files."""
    templar = Templar(loader, variables)
    rendering = importlib.import_module(f"{PLUGINS}.plugin_utils.common.rendering")
    action = mock.Mock(_templar=templar, _loader=loader)
    lookup = lookup_loader.get("cistern.core.spec", loader=loader, templar=templar)

    def derive(part: str, **more: str) -> Any:
        return lookup.run([part], variables | more)[0]

    def render_files(role: str, options: Any) -> Iterator[tuple[str, str]]:
        files = [file for file in iter_files(options) if not (file["absent"] or file["source"])]
        for file in rendering.render_file_templates(action, variables, files, role):
            yield file["path"], file.get("secret_content") or file["content"] or ""

    for request in derive("site.observations"):
        for name in ROLES.keys() & {key for key, options in request.items() if options}:
            yield from render_files(ROLES[name], request[name])
            for option in {"users", "layers", "certificate", "tls", "patroni", "members"} & request[name].keys():
                yield f"{name}.{option}", json.dumps(request[name][option])
    if is_app:
        env = derive("app_env.file")
        yield env["path"], env["assignments"]
        yield from ((file["path"], file["content"]) for file in env["files"])
        for service in ("redis", "citus"):
            yield from render_files("proxy", derive("proxy.units", __proxy_service=service))


def render_inventory(request: Request) -> dict[str, Any]:
    loader = ShufflingLoader(request)
    loader.set_vault_secrets(VAULT_SECRETS)
    inventory = InventoryManager(loader, request.sources)
    manager = VariableManager(loader, inventory)
    manager._extra_vars = loader.shuffle(loader.load(trust_as_template(json.dumps(request.variables))))
    HostVars(inventory, manager, loader)
    network = importlib.import_module(f"{PLUGINS}.module_utils.host.network")
    with mock.patch.object(network, "_resolve_host_name", lambda name: (request.dns.get(name, []), "")):
        if errors := list(find_validation_errors(loader, inventory, manager)):
            return {"errors": errors, "files": {}}
        play, files = Play.load({"hosts": "all"}, manager, loader), {}
        for host in inventory.get_hosts():
            variables = manager.get_vars(play=play, host=host, task=Task()) | RUN_OPTIONS
            found = render_host(loader, variables, "app" in variables["group_names"])
            files |= {f"{host.name} {path}": content for path, content in found}
    return {"errors": [], "files": files}


if __name__ == "__main__":
    gc.set_threshold(100_000)
    init_plugin_loader([str(ROOT / "collections")])
    print(json.dumps([render_inventory(Request(**each)) for each in json.load(sys.stdin)]))
