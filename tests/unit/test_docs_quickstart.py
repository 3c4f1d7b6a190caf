"""The quickstart's project describes the server that the README installs."""

import os
import subprocess
from pathlib import Path

import yaml
from doc_pages import FENCED, ROOT, read_readme_example, text_of

# Replaces `ansible-vault encrypt --output FILE`, and writes plain text.
FAKE_VAULT = 'ansible-vault() { cat > "$3"; }\n'


def create_project(directory: Path, **environment: str) -> int:
    """Run the quickstart's commands that precede the first playbook, and return their exit code."""
    page = text_of(ROOT / "docs/getting-started/quickstart.md")
    commands = "".join(found["text"] for found in FENCED.finditer(page) if found["kind"] == "sh")
    script = FAKE_VAULT + commands.partition("ansible-playbook")[0]
    environment = {"PATH": os.environ["PATH"], **environment}
    return subprocess.run(["bash", "-ec", script], cwd=directory, env=environment, check=False).returncode


def test_quickstart_keeps_the_variables_of_the_readme(tmp_path: Path) -> None:
    [play] = yaml.safe_load(read_readme_example()[0])
    readme = play["roles"][0]["vars"]
    assert create_project(tmp_path, REDIS_PASSWORD="exported in the README") == 0
    group_vars = tmp_path / "redis-project/inventory/group_vars"
    host = yaml.safe_load(text_of(group_vars.parent / "hosts.yml"))["redis"]["hosts"]["cache1"]
    project = yaml.safe_load(text_of(group_vars / "redis/main.yml").replace("{{ ansible_host }}", host["ansible_host"]))
    vault = yaml.safe_load(text_of(group_vars / "all/vault.yml"))

    assert "lookup('env', 'REDIS_PASSWORD')" in readme.pop("redis_password")
    assert vault[project.pop("redis_password").strip("{ }")] == "exported in the README"
    del project["redis_users"]
    assert project == readme


def test_quickstart_fails_without_the_password_of_the_readme_server(tmp_path: Path) -> None:
    assert create_project(tmp_path) != 0
