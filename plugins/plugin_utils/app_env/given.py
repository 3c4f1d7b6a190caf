"""Which applications have got their .env in this run, so that nobody has a former password any more."""

from ansible_collections.cistern.core.plugins.plugin_utils.app_env.hostvars import read
from ansible_collections.cistern.core.plugins.plugin_utils.common.hostvars import raw

# The register of the last task of the role, which a host comes to when its file is written.
LAST = "__app_env_restarted"


def check_delivery(inventory, deployments=None):
    """Return {missing, restarted} for the application hosts, or for those that use one of these Redis deployments.

    `missing` lists the hosts that have not received their .env file in this run. `restarted` is true if every
    application was restarted after it received the file. `inventory` is a hostvars.Inventory.
    """
    hosts = inventory.groups["app"]
    if deployments is not None:
        # An application that names no deployment uses the only one.
        names = {"", *deployments}
        hosts = [host for host in hosts if (inventory[host]["app_env_deployment"] or "") in names]
    results = {host: inventory.get_result(host, LAST) for host in hosts}
    return {
        "missing": [
            host for host, last in results.items() if not last or last.get("failed") or last.get("unreachable")
        ],
        "restarted": bool(hosts) and all(last.get("rc") == 0 for last in results.values()),
    }


def given(hosts, hostvars, deployments=None):
    """Return {missing, restarted} of application hosts, of those alone that use one of the deployments, if given."""
    # one that names none uses the only one there is
    names = None if deployments is None else {"", *deployments}
    used = [host for host in hosts if names is None or read(hostvars, host, "app_env_deployment", "") in names]
    last = {host: raw(hostvars, host).get(LAST, {"failed": True}) for host in used}
    return {
        "missing": [host for host, result in last.items() if result.get("failed") or result.get("unreachable")],
        "restarted": bool(used) and all(result.get("rc") == 0 for result in last.values()),
    }
