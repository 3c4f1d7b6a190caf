"""Cache warming trusts the Citus CA, which does not exist until site.yml has run the Citus play once."""

from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
SITE = yaml.safe_load((ROOT / "playbooks/tasks/apply_roles.yml").read_text(encoding="utf-8"))


def test_site_playbook_runs_the_citus_role_before_the_cache_role():
    imported = [task["ansible.builtin.include_role"]["name"] for task in SITE if "run_once" not in task]
    assert imported.index("cistern.core.citus") < imported.index("cistern.core.cache")
