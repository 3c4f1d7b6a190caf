#!/usr/bin/python
"""Converge the PostgreSQL server of one Citus node: its cluster, its files, the settings it runs with."""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.citus.server import rollback
from ansible_collections.cistern.core.plugins.module_utils.citus.server.apply import apply, kept_data_prefix
from ansible_collections.cistern.core.plugins.module_utils.citus.server.contract import Step
from ansible_collections.cistern.core.plugins.module_utils.citus.server.drift import FAILURES, look, sentence
from ansible_collections.cistern.core.plugins.module_utils.citus.server.hazards import STEP_HAZARDS
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import folder
from ansible_collections.cistern.core.plugins.module_utils.citus.server.options import NODE
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import describe, notes, plan
from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.host.converge import each, settled
from ansible_collections.cistern.core.plugins.module_utils.host.safety import guard

DOCUMENTATION = r"""
module: citus_server
short_description: Converge the PostgreSQL server of one Citus node, by a reload where that is enough
description:
  - Makes a database cluster of its own, writes its settings, C(pg_hba.conf), C(pg_ident.conf) and certificates, and
    lets the server read them again.
  - Memory and connections follow from the machine and from the number of nodes; the inventory is laid over that.
  - New settings are read by the installed server, libraries included, before they replace anything.
  - A restart happens only where the server says that a setting waits for one.
  - If the server fails with a new configuration, the previous one is restored.
  - Replacing a lost data directory, reducing durability and blocking writes require O(confirm).
  - Used through the action of the same name, which renders the files.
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
  data_dir: {description: Folder of its data., type: path, required: true}
  port: {description: Its TCP port., type: int, required: true}
  address: {description: Address at which the other nodes reach it., type: str, required: true}
  addresses: {description: Addresses it listens on., type: list, elements: str, required: true}
  nodes: {description: How many nodes there are., type: int, required: true}
  clients: {description: Connections of the application to one node., type: int, required: true}
  layers:
    description: Settings that are laid over the baseline, in this order; null takes one away.
    type: list
    elements: dict
    default: []
  conf: {description: "The file of settings, with its header as content."}
  files: {description: Other files of the node; without content it is a folder.}
  tls:
    description:
      - Its certificate. C(ca), C(certificate) and C(key) are paths, C(ca_content) the CAs it trusts, C(authority) the
        one that signs, C(names) what the certificate has to name, C(days_left) when a new one is due, C(rotate) whether
        one is due in any case, and C(certificate_content) the one that the CA has given.
    type: dict
    required: true
  database: {description: "The application's C(name) and C(role).", type: dict, required: true}
  archive_command: {description: "What puts WAL into a repository; empty is no archive.", type: str, default: ''}
  password: {description: Password of the application's role., type: str, required: true}
  phase:
    description:
      - V(change) does everything but a restart, and tells in C(pending) what waits for one.
      - V(trust) writes the CAs that are trusted, and the names of nodes, so that all of them know what one will show.
      - V(restart) restarts if something waits for it, so that a play can let one node go after the other.
      - V(revert) restores the previous settings if the new ones still need a restart.
    type: str
    choices: [trust, change, restart, revert]
    default: change
  packages: {description: Packages to look for., type: list, elements: str, default: []}
  upgrades:
    description: Packages that apt is about to replace, each with the version that it C(gets).
    type: dict
    default: {}
  other_files: {description: Files to look for., type: list, elements: str, default: []}
  claims: {description: What the machine must have free., type: dict, default: {}}
"""
EXAMPLES = r"""
- name: Write the settings and make the server run with them
  cistern.core.citus_server: {version: '15', cluster: citus}  # the role passes the other options
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done, in order.", type: list, returned: always}
pending: {description: What waits for a restart., type: list, returned: always}
notes: {description: What differs and is not ours., type: list, returned: always}
"""

SPEC = {
    **NODE,
    "phase": {"type": "str", "choices": ["trust", "change", "restart", "revert"], "default": "change"},
    "upgrades": {"type": "dict", "default": {}},
}


def restarting(steps: list[Step], reports_only) -> list[Step]:
    """Return the steps of a restart, none where nothing restarts. After an upgrade its files may be due too.

    In check mode the first phase has reported them.
    """
    if not any(step["do"] == "restart" for step in steps):
        return []
    return [step for step in steps if step["do"] == "restart" or not (reports_only or step["do"] == "reload")]


def trusted(want, have):
    """Return the paths of the files by which a node knows another one: the CAs, and names where there is a cluster."""
    return [want["tls"]["ca"], *([f"{folder(want)}/pg_ident.conf"] if have["exists"] else [])]


def trust(module):
    """Write the CAs that are trusted, and for whom, and let a server that runs read them."""
    want, have = look(module.params)
    want["files"] = [file for file in want["files"] if file["path"] in trusted(want, have)]
    due = [file["path"] for file in want["files"] if files.differs(file, have["files"].get(file["path"]))]
    steps: list[Step] = [{"do": "write", "path": path} for path in due]
    if due and have["running"]:
        steps.append({"do": "reload"})
    if not module.check_mode:
        for step in steps:
            apply(step, want, have)
    module.exit_json(changed=bool(due), steps=[describe(step, want) for step in steps])


def revert(module):
    """Withdraw settings that another node failed to start with."""
    want, have = look(module.params)
    changed = bool(have["running"]) and not module.check_mode and rollback.restore({**want, "files": []}, have)
    if changed:
        apply({"do": "reload"}, want, have)
    module.exit_json(changed=changed, steps=["[CITUS_CONFIG_REVERT] restore the previous settings"] if changed else [])


def take(module):
    want, have = look(module.params)
    if module.check_mode and want["tls"]["authority"] and not have["tls"]["trusts"]:
        # the phase of trust has told of it
        want["files"] = [file for file in want["files"] if file["path"] not in trusted(want, have)]
    steps = plan(want, have)
    if want["restart"]:
        steps = restarting(steps, module.check_mode)
    confirmed = [risk.loss for risk in guard(steps, STEP_HAZARDS, want, have)]
    if not have["exists"] and have["data"]["has_files"]:
        confirmed.append(
            f"[CITUS_DATA_DIR_KEPT] The previous files are kept in {kept_data_prefix(have)}<time>. "
            f"To use them again, stop the server and move that directory back to {want['data_dir']}."
        )
    actions = [step for step in steps if step["do"] != "report"]
    _files, secret = files.revealed(module.params["files"])
    result = {
        "steps": [describe(step, want) for step in actions],
        "diff": [
            files.diff(file, have["files"].get(file["path"]))
            for file in [want["conf"], *want["files"]]
            if file["path"] not in secret and any(step.get("path") == file["path"] for step in actions)
        ],
        "notes": [*confirmed, *notes(want, have)],
    }
    if actions and not module.check_mode:
        each(lambda step: apply(step, want, have), lambda step: describe(step, want), FAILURES)(actions)
        module.params["tls"]["rotate"] = False
        want, have = look(module.params)
        steps = plan(want, have)
        left = [step for step in steps if step["do"] != "report"]
        settled(module, left, lambda step: describe(step, want), result)
        if not steps:
            rollback.discard(want)
    result["pending"] = [describe(step, want) for step in steps if step["do"] == "report"]
    module.exit_json(changed=bool(actions), **result)


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    try:
        {"trust": trust, "revert": revert}.get(module.params["phase"], take)(module)
    except FAILURES as error:
        module.fail_json(msg=sentence(error, module.params))


if __name__ == "__main__":
    main()
