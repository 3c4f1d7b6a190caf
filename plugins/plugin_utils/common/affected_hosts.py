"""Select the hosts that site.yml continues with after all hosts have been observed."""


def select_affected_hosts(hosts):
    """Return the hosts that need changes, and all hosts linked to them by a machine, deployment or cluster.

    `hosts` is {name: {needs_changes, shares}}. `shares` identifies its machine,
    deployment and cluster, on which a change by one role may affect another role.
    """
    found = {name for name, host in hosts.items() if host["needs_changes"]}
    while True:
        shared = {each for name in found for each in hosts[name]["shares"]}
        more = {name for name, host in hosts.items() if shared & set(host["shares"])}
        if more <= found:
            return [name for name in hosts if name in found]
        found |= more
