"""Run the code blocks of a documentation page against servers on loopback."""

import os
import subprocess
from pathlib import Path

import doc_pages
import yaml
from local_citus import APPLICATION, DATABASE

PASSWORD = "password-of-the-page"
# The answers to psql's \password.
NEW_PASSWORD = f"{PASSWORD}\n{PASSWORD}\n"


def read_blocks(page: str, kind: str) -> list[str]:
    """Return the code blocks in the language `kind` of a page in docs/citus."""
    text = doc_pages.text_of(doc_pages.ROOT / "docs/citus" / page)
    return [found["text"] for found in doc_pages.FENCED.finditer(text) if found["kind"] == kind]


def apply_variables(node, block: str) -> None:
    """Apply a YAML block's citus_config and citus_hba by a reload. The rules admit loopback, without TLS."""
    variables = yaml.safe_load(block)
    for name, value in variables.get("citus_config", {}).items():
        node.sql(f"ALTER SYSTEM SET {name} = {value}")
    rules = [f"host {rule['database']} {rule['user']} 127.0.0.0/8 scram-sha-256\n" for rule in variables["citus_hba"]]
    path = node.data_dir / "pg_hba.conf"
    path.write_text("".join(rules) + path.read_text())
    node.sql("SELECT pg_reload_conf()")


class Terminal:
    """An operator's shell in `directory`. DATABASE_URL names the coordinator, and `prelude` precedes each script."""

    def __init__(self, coordinator, directory: Path, prelude: str = "", **variables: str):
        self.coordinator = coordinator
        self.directory = directory
        self.prelude = prelude
        self.environment = {
            "PATH": f"{coordinator.bin_dir}:{os.environ['PATH']}",
            "DATABASE_URL": f"postgresql://{APPLICATION}@{coordinator.address}:{coordinator.port}/{DATABASE}",
            **variables,
        }

    def attempt(self, script: str, answers: str = "") -> subprocess.CompletedProcess[str]:
        """Run a shell script. It has no terminal, so prompts read `answers`."""
        return subprocess.run(
            ["bash", "-ec", self.prelude + script],
            cwd=self.directory,
            env=self.environment,
            input=answers,
            capture_output=True,
            text=True,
            start_new_session=True,
            timeout=120,
        )

    def run(self, script: str, answers: str = "") -> str:
        """Run a shell script, require success and return its output."""
        done = self.attempt(script, answers)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def run_as_superuser(self, statements: str, answers: str = "") -> str:
        """Run an SQL block in psql on the coordinator, with the superuser's stored settings."""
        (self.directory / "block.sql").write_text(statements)
        node = self.coordinator
        server = f"host={node.socket_dir} port={node.port} user={node.user} dbname={DATABASE}"
        return self.run(f"psql -XAt --set=ON_ERROR_STOP=1 --file=block.sql '{server}'", answers)
