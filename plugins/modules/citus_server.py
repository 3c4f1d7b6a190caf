#!/usr/bin/python
"""Configure a Citus node's PostgreSQL server: its database cluster, files and active settings."""

from ..module_utils.citus.server.apply import FAILURES, describe_failure, run_phase
from ..module_utils.citus.server.spec import ServerRequest
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: citus_server
short_description: Configure the PostgreSQL server of a Citus node
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Creates a dedicated database cluster, writes its settings, C(pg_hba.conf), C(pg_ident.conf) and certificates, and
    reloads the server.
  - Memory and connection settings are computed from the hardware and the node count. The inventory overrides them.
  - New settings and libraries are validated by the installed server before they are applied.
  - The server is restarted only if a changed setting, an upgraded package or a new writable path requires it.
  - If the server fails with a new configuration, the previous one is restored.
  - Replacing a lost data directory, reducing durability and blocking writes require O(confirm).
  - The action plugin of the same name renders the files.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment:
  - cistern.core.file.server
  - cistern.core.confirm
options:
  host: {description: Inventory name of the node., type: str, required: true}
  version: {description: Major version of PostgreSQL., type: str, required: true}
  cluster: {description: Name of the database cluster., type: str, required: true}
  data_dir: {description: Data directory., type: path, required: true}
  port: {description: TCP port., type: int, required: true}
  address: {description: Address at which the other nodes reach this node., type: str, required: true}
  addresses: {description: Addresses to listen on., type: list, elements: str, required: true}
  nodes: {description: Number of nodes in the cluster., type: int, required: true}
  clients: {description: Maximum application connections per node., type: int, required: true}
  layers:
    description: Settings that override the baseline, in order. A null value removes a setting.
    type: list
    elements: dict
    default: []
  peers_preload_statistics:
    description: Whether the installed nodes preload C(pg_stat_statements). A new node follows them by default.
    type: bool
  peers_time_zone: {description: "The time zone of the installed nodes, which a new node follows.", type: str}
  group_volumes: {description: The volume sizes of the group's members in MB., type: dict, default: {}}
  conf: {description: The settings file. Its content is the header to which the settings are appended.}
  files: {description: Other files of the node. An entry without content is a directory.}
  tls:
    description:
      - The node's certificate. C(ca), C(certificate) and C(key) are paths. C(ca_content) holds the trusted CAs,
        C(authority) the signing CA, C(names) the required subject names, and C(certificate_content) a newly signed
        certificate. It is renewed in the last third of its lifetime, or immediately if C(rotate) is true.
    type: dict
    required: true
  database: {description: "The database's C(name), C(roles) and other properties.", type: dict, required: true}
  packages:
    description:
      - The APT packages with the extensions and the locale. While one is missing, the inspection accepts a missing
        library or locale. The module does not install them.
    type: list
    elements: str
    default: []
  repository_dir: {description: The directory of a C(posix) backup repository., type: str, default: ''}
  archive_command: {description: PostgreSQL's C(archive_command). Empty disables archiving., type: str, default: ''}
  password: {description: Password of the application's role., type: str, required: true}
  phase:
    description:
      - V(change) applies everything except a restart, and returns the changes that need one in C(pending).
      - V(trust) writes the trusted CAs and node names, so that all nodes accept a new certificate before it is used.
      - V(restart) restarts the server if needed. It is a separate phase so that a play can restart one node at a time.
      - V(revert) restores the previous settings if the new ones still need a restart.
    type: str
    choices: [trust, change, restart, revert]
    default: change
  force: {description: Whether V(restart) restarts even if no change requires it., type: bool, default: false}
  patroni:
    description:
      - The node's Patroni service, if the cluster has high availability. Patroni then restarts the server. A
        primary is restarted by a switchover. M(cistern.core.citus_patroni) starts Patroni for the first time.
    type: dict
  writable_paths:
    description:
      - The paths that the server may write in its systemd sandbox, apart from the data directory and its parent.
        Without this option, the sandbox is not managed.
    type: list
    elements: str
  upgrades:
    description: Packages that APT is about to upgrade, each with its C(installed) and C(candidate) version.
    type: dict
    default: {}
"""
EXAMPLES = r"""
- name: Apply the settings
  cistern.core.citus_server: {version: '15', cluster: citus}  # the role passes the other options
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
pending: {description: Changes that need a restart., type: list, returned: always}
lowers_limits:
  description: Whether this primary must restart with lower connection limits before its standbys can.
  type: bool
  returned: success
notes: {description: Confirmed risks and settings overridden outside the inventory., type: list, returned: always}
"""

OPTIONS = ServerRequest


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(run_phase(module.options, module.check_mode, module.begin_changes))
    except FAILURES as error:
        module.fail_json(describe_failure(error, module.options))


if __name__ == "__main__":
    run_main(main)
