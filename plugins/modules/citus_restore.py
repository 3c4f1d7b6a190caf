#!/usr/bin/python
"""Restore one node of a Citus cluster, a phase at a time, so that all nodes go together."""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.citus import client as citus_sql
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal as journals
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.apply import Restore
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.describe import PHASES, describe
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.disk import observe_disk
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context, with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.programs import Programs

DOCUMENTATION = r"""
module: citus_restore
short_description: Restore one node of a Citus cluster, a phase at a time
description:
  - A cluster is restored to one moment of all its nodes. Until all of them have that data beside their own,
    and have counted it, no client notices anything. The data of before stays.
  - What cannot be done is returned as C(problem), so that the play can have all nodes as they were; then it fails.
  - Used through the action of the same name, which renders the files.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  phase:
    description:
      - V(observe) reads how far a restore is, and what there is to restore.
      - V(fetch) restores beside the data, V(close) stops the server, V(replace) starts it with the restored data,
        V(prove) asks the cluster, on its coordinator, and V(finish) lets clients in, or takes all back.
    type: str
    choices: [observe, fetch, close, replace, prove, finish]
    required: true
  node:
    description: C(version), C(cluster), C(data_dir), C(port), C(database), and C(roles) of the application.
    type: dict
    required: true
  password: {description: "That of the application, which it has before it is let in.", type: str, default: ''}
  unit: {description: "The units of the node's backups, without the verb.", type: str, required: true}
  state: {description: Their folder., type: path, required: true}
  plan: {description: What is meant for this node., type: dict, default: {}}
  source: {description: "The repository of another cluster: texts by the name of their file.", type: dict, default: {}}
  hba: {description: "The file C(pg_hba.conf), as C(open) and as C(closed).", type: dict, default: {}}
  problems: {description: "What came up; then V(finish) takes all back.", type: list, elements: str, default: []}
"""
EXAMPLES = r"""
- name: Observe what there is to restore
  cistern.core.citus_restore:
    phase: observe
    node:
      version: '15'
      cluster: citus
      data_dir: /var/lib/postgresql/15/citus
      port: 5432
      database: chat
      roles: [chat_app, chat_app_b]
    unit: cistern-citus-backup-citus
    state: /var/lib/cistern/citus-backup/citus
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done.", type: list, returned: always}
notes: {description: "What was found, and where the data of before lies.", type: list, returned: when taken}
problem: {description: "Why the phase could not be done, or empty.", type: str, returned: always}
journal: {description: How far a restore is on this node., type: dict, returned: always}
points: {description: "Restore points, the newest first.", type: list, returned: when observed}
backups: {description: "The backups of each node, by its stanza.", type: dict, returned: when observed}
disk: {description: "C(data_dir), C(is_mount) and the C(free) bytes next to it.", type: dict, returned: when observed}
away: {description: "Why the repository does not tell, or empty.", type: str, returned: when observed}
"""

SPEC = {
    "phase": {"type": "str", "choices": list(PHASES), "required": True},
    "node": {"type": "dict", "required": True},
    "password": {"type": "str", "default": "", "no_log": True},
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "plan": {"type": "dict", "default": {}},
    "source": {"type": "dict", "default": {}, "no_log": True},
    "hba": {"type": "dict", "default": {}},
    "problems": {"type": "list", "elements": "str", "default": []},
}
ERRORS = (Refused, Failed, RuntimeError, OSError, citus_sql.Error, citus_sql.Absent)


def observe(params, programs):
    """Return the journal, and what the repository has, or why nobody can tell; what is on the nodes needs none."""
    found = {"journal": journals.read(params["state"]), "points": [], "backups": {}, "away": ""}
    found["disk"] = observe_disk(params["node"]["data_dir"])
    try:
        listed = programs.run("list", {"source": params["source"]})
    except Refused as error:
        return {**found, "away": str(error)}
    return {**found, "points": listed["points"], "backups": listed["backups"]}


def take(params, programs):
    """Take a phase; return (steps, notes, problem)."""
    restore, phase = Restore(params["node"], programs, params["plan"], params["hba"]), params["phase"]
    if phase == "finish" and params["problems"]:
        if params["plan"].get("let_in"):
            problems = "; ".join(params["problems"])
            raise Failed(
                f"{problems}. [RESTORE_ROLLBACK_REFUSED] Other nodes have let clients in already, "
                "so nothing is taken back"
            )
        restore.take_back()
        return ["[RESTORE_ROLL_BACK] have everything as it was"], [], ""
    steps = [describe(phase, params["node"], params["plan"])]
    if phase == "prove":
        return steps, [], "; ".join(restore.prove())
    given = {"fetch": ["source"], "finish": ["password"]}.get(phase, [])
    notes = getattr(restore, phase)(*[params[name] for name in given])
    return steps, notes or [], ""


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    programs = Programs(params["unit"], params["state"], "citus.yml")
    result: dict = {"steps": [], "problem": ""}
    try:
        if params["phase"] == "observe":
            module.exit_json(changed=False, **result, **observe(params, programs))
        if module.check_mode:
            steps = [] if params["problems"] else [describe(params["phase"], params["node"], params["plan"])]
            module.exit_json(changed=bool(steps), steps=steps, problem="", journal={})
        result["steps"], result["notes"], result["problem"] = take(params, programs)
    except ERRORS as error:
        reason = citus_sql.sentence(error) if isinstance(error, citus_sql.Error) else error
        result["problem"] = with_default("[RESTORE_FAILED]", reason)
        if params["phase"] == "observe":
            module.fail_json(msg=with_context("Nothing was changed", result["problem"]), steps=[])
        if params["phase"] == "finish":
            module.fail_json(
                msg=f"{result['problem']}. [RESTORE_INCOMPLETE] Run this again, which goes on", changed=True, steps=[]
            )
    module.exit_json(changed=bool(result["steps"]), journal=journals.read(params["state"]), **result)


if __name__ == "__main__":
    main()
