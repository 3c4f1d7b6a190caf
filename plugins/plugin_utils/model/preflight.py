"""Inventory checks that playbooks run before validation.

Do not import other models here: each worker would compile them.
"""

from __future__ import annotations

from ansible.errors import AnsibleError

from ..common.hostvars import HostVariables

GROUPS_OF_PLAYBOOKS = ("redis", "redis_sentinel", "citus", "citus_etcd", "app", "monitoring")


def check_groups_and_list_hosts_needing_facts(variables: HostVariables) -> list[str]:
    """Check the inventory groups, and return the hosts whose variables use Ansible facts not yet gathered.

    Raises AnsibleError in two cases:

    * All groups that the playbook runs on are empty.
    * cistern_groups maps a standard group, such as redis, to a group with hosts that the standard group lacks.
    """
    inventory, names = variables.inventory, variables["__cistern_groups"]
    actual = inventory.source.current["groups"]
    for name in GROUPS_OF_PLAYBOOKS:
        if hidden := {*inventory.groups[name]} - {*actual.get(name, [])}:
            raise AnsibleError(
                f"[INVENTORY_GROUP_MISSING] The playbooks run on the group {name}, but the host {min(hidden)} is only "
                f"in the group that you named in cistern_groups. Make your group a child of {name}, or apply the role "
                "in your own play."
            )
    if not any(map(actual.get, names)):
        raise AnsibleError(
            f"[INVENTORY_GROUP_MISSING] The inventory has no host in the group {' or '.join(names)}, so the playbook "
            "would do nothing. Check the -i option, add the group, or apply the role in your own play."
        )
    hosts = dict.fromkeys(host for name in GROUPS_OF_PLAYBOOKS for host in inventory.groups[name])
    return [host for host in hosts if inventory[host].needs_facts()]


def list_populated_groups(variables: HostVariables) -> dict[str, bool]:
    """Return whether each group has hosts. An existing Prometheus counts as a host of the group monitoring."""
    inventory = variables.inventory
    return {name: bool(hosts) for name, hosts in inventory.groups.items()} | {"monitoring": inventory.is_monitored}


SPECS = {"groups": list_populated_groups, "hosts_needing_facts": check_groups_and_list_hosts_needing_facts}
