#!/usr/bin/python
"""Configure a Citus node's PostgreSQL server: its database cluster, files and active settings."""

import os

from ..module_utils.citus.patroni import apply as patroni
from ..module_utils.citus.patroni.drift import is_cloned_by_patroni, would_restart_lower_limits
from ..module_utils.citus.server import rollback
from ..module_utils.citus.server.apply import apply_server_step, get_old_data_directory_prefix, revert_settings
from ..module_utils.citus.server.contract import Step
from ..module_utils.citus.server.drift import FAILURES, format_node_error, inspect_node
from ..module_utils.citus.server.hazards import STEP_HAZARDS
from ..module_utils.citus.server.observe import get_config_dir
from ..module_utils.citus.server.options import NODE
from ..module_utils.citus.server.plan import collect_overridden_setting_warnings, describe_step, plan_server_changes
from ..module_utils.host import files
from ..module_utils.host.converge import fail_unless_converged, make_step_runner, report_changed_on_failure
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.safety import refuse_unconfirmed_risks

DOCUMENTATION = r"""
module: citus_server
short_description: Configure the PostgreSQL server of a Citus node
description:
  - Creates a dedicated database cluster, writes its settings, C(pg_hba.conf), C(pg_ident.conf) and certificates, and
    reloads the server.
  - Memory and connection settings are computed from the hardware and the node count. The inventory overrides them.
  - New settings and libraries are validated by the installed server before they are applied.
  - The server is restarted only if a changed setting, an upgraded package or a new writable path requires it.
  - If the server fails with a new configuration, the previous one is restored.
  - Replacing a lost data directory, reducing durability and blocking writes require O(confirm).
  - The action plugin of the same name renders the files.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.file.conf
  - cistern.core.file.beside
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
  conf: {description: The settings file. Its content is the header to which the settings are appended.}
  files: {description: Other files of the node. An entry without content is a directory.}
  tls:
    description:
      - The node's certificate. C(ca), C(certificate) and C(key) are paths. C(ca_content) holds the trusted CAs,
        C(authority) the signing CA, C(names) the required subject names, and C(certificate_content) a newly signed
        certificate. It is renewed C(days_left) days before expiry, or immediately if C(rotate) is true.
    type: dict
    required: true
  database: {description: The application database's C(name) and C(roles)., type: dict, required: true}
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
  packages: {description: Packages to inspect., type: list, elements: str, default: []}
  upgrades:
    description: Packages that APT is about to upgrade, each with its new version in C(gets).
    type: dict
    default: {}
  other_files: {description: Additional files to inspect., type: list, elements: str, default: []}
  claims: {description: Resources that the host must have available., type: dict, default: {}}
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

SPEC = {
    **NODE,
    "phase": {"type": "str", "choices": ["trust", "change", "restart", "revert"], "default": "change"},
    "upgrades": {"type": "dict", "default": {}},
    "force": {"type": "bool", "default": False},
}


def select_restart_steps(steps: list[Step], reports_only, has_patroni=False) -> list[Step]:
    """Return the planned steps to run when PostgreSQL restarts, or [] if no restart is planned.

    A restart makes reload steps unnecessary, so they are omitted. With Patroni they are kept, because Patroni itself is
    not restarted and must reread its configuration. If `reports_only` is true (check mode), only the restart step is
    returned.
    """
    if not any(step["do"] == "restart" for step in steps):
        return []
    if reports_only:
        return [step for step in steps if step["do"] == "restart"]
    return [step for step in steps if has_patroni or step["do"] != "reload"]


def list_ca_and_ident_files(want, have):
    """Return the paths of the files that authenticate other nodes: the CA bundle and pg_ident.conf.

    pg_ident.conf is omitted until the database cluster exists.
    """
    return [want["tls"]["ca"], *([f"{get_config_dir(want)}/pg_ident.conf"] if have["exists"] else [])]


def update_ca_bundle_and_pg_ident(module):
    """Update the CA bundle and pg_ident.conf, and reload PostgreSQL if it is running."""
    want, have = inspect_node(module.params)
    want["files"] = [file for file in want["files"] if file["path"] in list_ca_and_ident_files(want, have)]
    outdated = [file["path"] for file in want["files"] if files.list_differences(file, have["files"].get(file["path"]))]
    steps: list[Step] = [{"do": "write", "path": path} for path in outdated]
    if outdated and have["running"]:
        steps.append({"do": "reload"})
    if not module.check_mode:
        for step in steps:
            report_changed_on_failure(module)
            apply_server_step(step, want, have)
    module.exit_json(changed=bool(outdated), steps=[describe_step(step, want) for step in steps])


def revert_postgresql_settings(module):
    """Roll back this node's PostgreSQL settings after another node failed to start with the new ones."""
    want, have = inspect_node(module.params)
    changed = bool(have["running"]) and not module.check_mode and revert_settings({**want, "files": []}, have)
    if changed:
        report_changed_on_failure(module)
        apply_server_step({"do": "reload"}, want, have)
    module.exit_json(changed=changed, steps=["[CITUS_CONFIG_REVERT] restore the previous settings"] if changed else [])


def finish_patroni_start(module, want):
    """Wait until a node is ready after Patroni has started on it, then apply the changes that need Patroni running."""
    patroni.wait_until_member_is_ready(want)
    want, have = inspect_node(module.params)
    steps = [step for step in plan_server_changes(want, have) if step["do"] in ("reload", "store settings")]
    refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    for step in steps:
        apply_server_step(step, want, have)


def configure_postgresql_server(module):
    want, have = inspect_node(module.params)
    if module.check_mode and want["tls"]["authority"] and not have["tls"]["trusts"]:
        # The trust phase has already reported these files.
        want["files"] = [file for file in want["files"] if file["path"] not in list_ca_and_ident_files(want, have)]
    steps = plan_server_changes(want, have)
    if want["restart"]:
        steps = select_restart_steps(steps, module.check_mode, bool(want["patroni"]))
    confirmed = [risk.loss for risk in refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)]
    if not have["exists"] and have["data"]["has_files"] and not is_cloned_by_patroni(want, have):
        confirmed.append(
            f"[CITUS_DATA_DIR_KEPT] The previous files are kept in {get_old_data_directory_prefix(have)}<time>. "
            f"To use them again, stop the server and move that directory back to {want['data_dir']}."
        )
    actions = [step for step in steps if step["do"] != "report"]
    _files, secret = files.merge_secret_content(module.params["files"])
    result = {
        "steps": [describe_step(step, want) for step in actions],
        "diff": [
            files.build_file_diff(file, have["files"].get(file["path"]))
            for file in [want["conf"], *want["files"]]
            if file["path"] not in secret and any(step.get("path") == file["path"] for step in actions)
        ],
        "notes": [*confirmed, *collect_overridden_setting_warnings(want, have)],
    }
    if actions and not module.check_mode:
        report_changed_on_failure(module)
        make_step_runner(
            lambda step: apply_server_step(step, want, have), lambda step: describe_step(step, want), FAILURES
        )(actions)
        module.params["tls"]["rotate"] = module.params["force"] = False
        if {"do": "start patroni"} in actions:
            finish_patroni_start(module, want)
        want, have = inspect_node(module.params)
        steps = plan_server_changes(want, have)
        remaining = [step for step in steps if step["do"] != "report"]
        fail_unless_converged(module, remaining, lambda step: describe_step(step, want), result)
        if not steps:
            rollback.discard_settings_backup(want)
    result["pending"] = [describe_step(step, want) for step in steps if step["do"] == "report"]
    module.exit_json(changed=bool(actions), lowers_limits=would_restart_lower_limits(want, have), **result)


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    try:
        {"trust": update_ca_bundle_and_pg_ident, "revert": revert_postgresql_settings}.get(
            module.params["phase"], configure_postgresql_server
        )(module)
    except FAILURES as error:
        module.fail_json(msg=format_node_error(error, module.params))


if __name__ == "__main__":
    run_main(main)
