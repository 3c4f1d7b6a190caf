"""Select the hosts that site.yml continues with after all hosts have been observed."""


def select_affected_hosts(hosts):
    """Return the hosts that need changes, plus the hosts that share a machine, deployment or cluster with them.

    `hosts` is {name: {needs_changes, shares}}, where `shares` identifies the host's machine, deployment and cluster.
    """
    found = {name for name, host in hosts.items() if host["needs_changes"]}
    while True:
        shared = {each for name in found for each in hosts[name]["shares"]}
        more = {name for name, host in hosts.items() if shared & set(host["shares"])}
        if more <= found:
            return [name for name in hosts if name in found]
        found |= more
