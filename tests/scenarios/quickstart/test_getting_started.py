"""Run the shell blocks of the getting-started pages as written, as a new user with an empty home directory.

Only the values in the block marked `<!-- parameters -->` are replaced. SSH settings come from the environment.
"""

import os
import re
import shlex
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest
import yaml
from redis.sentinel import Sentinel

ROOT = Path(__file__).resolve().parents[3]
LAB_STATE = ROOT / "lab/.state"
SSH_OPTIONS = ["-i", f"{LAB_STATE}/id_ed25519", f"-oUserKnownHostsFile={LAB_STATE}/known_hosts", "-oIdentitiesOnly=yes"]
PARAMETERS = {
    "SERVER": "10.213.27.10",
    "SERVER1": "10.213.27.11",
    "SERVER2": "10.213.27.12",
    "SERVER3": "10.213.27.13",
    "SSH_USER": "ops",
}


def read_commands(page):
    """Return the `sh` blocks of a page in docs/ as one script, with the lab's values in the parameter block."""
    text = (ROOT / "docs/getting-started" / page).read_text(encoding="utf-8")
    blocks = re.findall(r"^(<!-- parameters -->\n)?```sh\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    return "".join(
        re.sub(r"(\w+)=.*", lambda match: f"{match[1]}={PARAMETERS[match[1]]}", block) if is_parameters else block
        for is_parameters, block in blocks
    )


def run_shell(script, home, directory):
    """Run a script in one shell, require every command to succeed and return the output."""
    environment = {
        "PATH": f"{Path(sys.executable).parent}:{os.defpath}",
        "HOME": str(home),
        "TMPDIR": str(home),
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_SSH_COMMON_ARGS": shlex.join(SSH_OPTIONS),
        # Hide the collections of the `ansible` package. The reader has only ansible-core.
        "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH": "false",
    }
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    command = ["bash", "-euo", "pipefail", "-c", script]
    done = subprocess.run(command, cwd=directory, env=environment, text=True, timeout=900, **pipes)
    assert done.returncode == 0, done.stdout
    return done.stdout


def count_changes_per_run(output):
    """Return the number of changes in each playbook run, summed over its hosts."""
    recaps = re.findall(r"^PLAY RECAP .*\n((?:.* changed=\d+ .*\n)+)", output, re.MULTILINE)
    return [sum(map(int, re.findall(r"changed=(\d+)", recap))) for recap in recaps]


def read_password(home, project, name):
    vault = run_shell("ansible-vault view inventory/group_vars/all/vault.yml", home, home / project)
    return yaml.safe_load(vault)[f"vault_{name}_password"]


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """A home directory after install.md. The dependencies are already installed, so Galaxy is not contacted."""
    home = tmp_path_factory.mktemp("home")
    for name in yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["dependencies"]:
        relative = Path("ansible_collections", *name.split("."))
        link = home / ".ansible/collections" / relative
        link.parent.mkdir(parents=True, exist_ok=True)
        link.symlink_to(sysconfig.get_path("purelib") / relative)
    output = run_shell(read_commands("install.md"), home, ROOT)
    assert re.search(r"^cistern\.core +\d", output, re.MULTILINE), output
    return home


def test_quickstart_installs_a_password_protected_server(home):
    output = run_shell(read_commands("quickstart.md"), home, home)
    dry_run, first_run, second_run, doctor = count_changes_per_run(output)
    assert dry_run and first_run and not second_run and not doctor, output

    password = read_password(home, "redis-project", "app")
    assert password not in output
    ssh = shlex.join(["ssh", *SSH_OPTIONS, "{SSH_USER}@{SERVER}".format(**PARAMETERS)])
    assert "PONG" in run_shell(f"echo {password} | {ssh} redis-cli --user app --askpass ping", home, home)
    assert "NOAUTH" in run_shell(f"{ssh} redis-cli ping", home, home)


def test_sentinel_tutorial_ends_with_the_second_host_promoted_to_primary(home):
    output = run_shell(read_commands("quickstart-sentinel.md"), home, home)
    dry_run, first_run, switchover, second_run = count_changes_per_run(output)
    assert dry_run and first_run and switchover and not second_run, output
    preview, rest = output.split("PLAY RECAP", 1)
    assert len(preview.splitlines()) < 390 and "+maxmemory 128mb" in preview, preview
    assert "nothing was changed" in preview and "nothing was changed" not in rest

    options, discovery = (
        {"password": read_password(home, "sentinel-project", name), "protocol": 2, "socket_timeout": 30}
        for name in ("app", "sentinel")
    )
    addresses = [(PARAMETERS[f"SERVER{number}"], 26379) for number in (1, 2, 3)]
    sentinels = Sentinel(addresses, min_other_sentinels=2, sentinel_kwargs=discovery, username="app", **options)
    assert sentinels.discover_master("cache") == (PARAMETERS["SERVER2"], 6379)
    primary = sentinels.master_for("cache")
    assert primary.set("key", "value") and len(sentinels.discover_slaves("cache")) == 2
