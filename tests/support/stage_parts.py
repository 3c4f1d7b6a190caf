"""Split the longest stages of tests/run in two. tests/changes/parts.py splits the stage `changes`."""

import os
import shlex

# The files and directories of each stage's part 2. Part 1 has all others, including new ones.
SECOND_PARTS = {
    "integration": [f"tests/integration/{name}" for name in ("incidents", "citus", "playbooks", "roles")],
    "molecule:citus": ["tests/scenarios/citus/test_recovery.py", "tests/scenarios/citus/test_restore.py"],
    "molecule:citus_ha": ["tests/scenarios/citus_ha/test_unreachable_member.py"],
}
# Only part 1 runs the scenario's other steps, such as idempotence and verify.
ON_NEW_HOSTS = """
trap 'molecule destroy -s {scenario}' EXIT
molecule destroy -s {scenario}
molecule converge -s {scenario}
export ANSIBLE_CONFIG="$PWD/molecule/shared/ansible.cfg"
pytest --verbose --durations=15 --ansible-inventory="$PWD/molecule/{scenario}/inventory.yml" {paths}
"""


def split_stage(name: str, command: list[str]) -> dict[str, list[str]]:
    """Return the commands of a stage's parts by name. A stage that is not split is its only part."""
    if name not in SECOND_PARTS:
        return {name: command}
    paths = SECOND_PARTS[name]
    options = " ".join([os.environ.get("PYTEST_ADDOPTS", ""), *(f"--ignore={path}" for path in paths)])
    if command[0] == "molecule":
        second = ["bash", "-ec", ON_NEW_HOSTS.format(scenario=command[-1], paths=shlex.join(paths))]
    else:
        program, _directory, *arguments = command
        second = [program, *paths, *arguments]
    return {f"{name}:1": ["env", f"PYTEST_ADDOPTS={options}", *command], f"{name}:2": second}
