"""Cache warming trusts the Citus CA, which does not exist until site.yml has run the Citus play once."""

import subprocess
import sys
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
SITE = yaml.safe_load((ROOT / "playbooks/site.yml").read_text(encoding="utf-8"))


def test_site_configures_citus_before_the_cache():
    imported = [play.get("ansible.builtin.import_playbook") for play in SITE]
    assert imported.index("citus.yml") < imported.index("cache.yml")


@pytest.mark.parametrize(
    ("play", "succeeds"),
    [({"vars": SITE[0]["vars"]}, True), ({"check_mode": True}, True), ({}, False)],
    ids=["observe", "check", "apply"],
)
def test_missing_ca_is_an_error_only_when_applying(tmp_path, play, succeeds):
    variables = {"__cache_warm_has_ca": True, "__cache_warm_where": {"sslrootcert": f"{tmp_path}/missing/ca.crt"}}
    task = {"ansible.builtin.debug": {"msg": "{{ __cache_warm_ca }}"}, "vars": variables}
    role_variables = [str(ROOT / "roles/cache/vars/main/warm.yml")]
    play = {**play, "hosts": "localhost", "gather_facts": False, "vars_files": role_variables, "tasks": [task]}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "localhost,", tmp_path / "play.yml"]
    command += ["--check"] if "check_mode" in play else []
    run = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (run.returncode == 0) is succeeds, run.stdout + run.stderr
    assert succeeds or "missing/ca.crt" in run.stdout + run.stderr
