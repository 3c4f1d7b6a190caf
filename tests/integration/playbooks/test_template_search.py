"""A custom template of redis.conf is found and rendered by Ansible's rules."""

import json
import os
import subprocess
import sys
from pathlib import Path

from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_template
from local_role import ROOT, render_file
from messages import Message

MANAGED = {
    "bind": ["127.0.0.1", "-::1"],
    "port": 0,
    "dir": "/srv/a b",
    "logfile": "",
    **dict.fromkeys(("requirepass", "masterauth"), 'se "cr" \\ {{ et }} #ä'),
}


def render_default(settings):
    file = {"template": "etc/redis/redis.conf.j2", "vars": {"settings": settings}}
    return render_file("redis", {"redis_deployment": "cache"}, file)["content"]


ACTION = """
from ansible.plugins.action import ActionBase
from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_template
import json

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        args = self._task.args
        variables = {"settings": args["settings"]}
        results = {name: conf_template.build_validated_conf(self, name, variables, {}, "a") for name in args["names"]}
        with open(args["output"], "w") as file:
            json.dump(results, file, default=str)
        return {}
"""


def test_finds_and_renders_templates_as_the_template_module_does(tmp_path):
    extended = "{% include 'etc/redis/redis.conf.j2' %}\nhz {{ frequency }}\n"
    plain = "# {{ ansible_managed }}\n{{ settings | cistern.core.redis_lines | join('\n') }}"
    names = ["playbook.j2", "role.j2", f"{tmp_path}/absolute.j2", "missing.j2", "undefined.j2", "empty.j2"]
    task = {"build": {"names": names, "settings": "{{ managed }}", "output": f"{tmp_path}/output"}}
    variables = {"redis_deployment": "cache", "frequency": "{{ 4 * 5 }}"}
    play = {"hosts": "localhost", "gather_facts": False, "vars": variables, "vars_files": ["managed.yml"]}
    files = {
        "action_plugins/build.py": ACTION,
        "play.yml": json.dumps([{**play, "roles": ["caller"]}]),
        "managed.yml": f"managed: {json.dumps(MANAGED)}".replace('"se ', '!unsafe "se '),
        "roles/caller/tasks/main.yml": json.dumps([{"include_role": {"name": "called"}}]),
        "roles/called/tasks/main.yml": json.dumps([task]),
        "templates/playbook.j2": extended,
        "roles/caller/templates/role.j2": extended,
        "absolute.j2": plain,
        "templates/undefined.j2": "{{ nothing }}",
        "templates/empty.j2": "",
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "localhost,", tmp_path / "play.yml"]
    environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr

    playbook, role, absolute, missing, undefined, empty = json.loads((tmp_path / "output").read_text()).values()
    assert playbook == role and role[1] == absolute[1] == []
    assert role[0].split() == [*render_default(MANAGED).split(), "hz", "20"]
    assert absolute[0].startswith(conf_template.HEADER.format("a")) and absolute[0].endswith("\n")
    assert missing[1] == [Message("REDIS_TEMPLATE_FAILED", "missing.j2")]
    assert undefined[1] == [Message("REDIS_TEMPLATE_FAILED", "nothing")]
    assert Message("REDIS_TEMPLATE_MISMATCH", "requirepass") in empty[1]
