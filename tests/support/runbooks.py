"""The commands of the alert runbooks."""

import os
import re
import subprocess

from inventory import ROOT
from monitoring import Machine


def collect_commands() -> dict[str, list[str]]:
    """Return {command: names of the runbooks that contain it} for all indented code lines."""
    pages_by_command = {}
    for page in sorted(ROOT.glob("docs/alerts/*.md")):
        for line in re.findall(r"^    (.+)$", page.read_text(encoding="utf-8"), re.MULTILINE):
            pages_by_command.setdefault(re.sub(r"\s{2,}# .*$", "", line), []).append(page.stem)
    return pages_by_command


RUNBOOKS_BY_COMMAND = collect_commands()
PLAYBOOKS = [command for command in RUNBOOKS_BY_COMMAND if command.startswith("ansible-playbook ")]
# The scenario shared_machines has these services, and the scenario monitoring runs all other commands.
HA_COMMANDS = [command for command in RUNBOOKS_BY_COMMAND if re.search("patroni|etcd|-proxy", command)]
HOST_COMMANDS = [command for command in RUNBOOKS_BY_COMMAND if command not in PLAYBOOKS + HA_COMMANDS]


def run_runbook_command(host: Machine, command: str) -> subprocess.CompletedProcess:
    """Substitute the placeholders of a runbook command and run it with the password in REDISCLI_AUTH.

    This avoids sudo, which would log the password in the journal.
    """
    filled = command.replace("ssh <address> ", "").replace("<address>", host.address)
    filled = filled.replace("<deployment>", "cache").replace("<database>", "chat").replace("<unit>", "redis-server")
    filled = filled.replace("<pattern of the family>", "user_profile:*").replace("<member>", host.address)
    filled = filled.replace("<path of the alert>", "/etc/ssl/cistern-citus/node.crt")
    assert not re.search(r"<[a-z ]+>", filled), f"unknown placeholder in: {filled}"
    if filled.startswith("psql"):
        filled = f"cd /; runuser -u postgres -- {filled}"
    password = host.vars.get("redis_sentinel_password" if "-p 26379" in filled else "redis_password", "")
    arguments = ["exec", "--env", "REDISCLI_AUTH", host.vars["lab_container"], "sh", "-c", filled]
    environment = {**os.environ, "REDISCLI_AUTH": password}
    return subprocess.run(
        [ROOT / "lab/podman", *arguments], env=environment, capture_output=True, text=True, check=False
    )
