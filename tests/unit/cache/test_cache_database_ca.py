"""Cache warming trusts the Citus CA, which does not exist until site.yml has run the Citus play once."""

from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
SITE = yaml.safe_load((ROOT / "playbooks/site.yml").read_text(encoding="utf-8"))


def test_site_configures_citus_before_the_cache():
    imported = [play.get("ansible.builtin.import_playbook") for play in SITE]
    assert imported.index("citus.yml") < imported.index("cache.yml")
