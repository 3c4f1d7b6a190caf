"""Determine which applications have received their .env file during a password rotation."""

# The registered result of the restart task, which a host reaches only after its file is written.
RESTART_REGISTER = "__app_env_restarted"


def check_env_files_are_deployed(inventory, deployments=None):
    """Check that the application hosts received their .env file in this run and were restarted.

    Return {missing: the hosts that did not receive the file, restarted: whether all applications were restarted}. If
    `deployments` is given, check only the applications that use these Redis deployments.
    """
    hosts = inventory.groups["app"]
    if deployments is not None:
        # An application that names no deployment uses the only one.
        names = {"", *deployments}
        hosts = [host for host in hosts if (inventory[host]["app_env_deployment"] or "") in names]
    results = {host: inventory.get_registered_result(host, RESTART_REGISTER) for host in hosts}
    return {
        "missing": [
            host for host, last in results.items() if not last or last.get("failed") or last.get("unreachable")
        ],
        "restarted": bool(hosts) and all(last.get("rc") == 0 for last in results.values()),
    }
