"""Follow the README, the tutorials and the pages that continue them as written, as a user with an empty home directory.

Only the values in the block marked `<!-- parameters -->` are replaced, and the README's address and SSH user.
SSH settings come from the environment. The tests run in order, as a reader would follow the pages.
"""

import json
import os
import re
import shlex
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest
import yaml
from doc_pages import read_readme_example
from redis import Redis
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
# The host on which a reader starts with the quickstart instead of the README.
FRESH_SERVER = "10.213.27.14"


def read_commands(page: str, server: str = PARAMETERS["SERVER"]) -> str:
    """Return a page in docs/ as one script, with the lab's values in the parameter block.

    The script runs the `sh` blocks, and writes each `yaml` block whose first line is a comment with the file's path.
    It omits a block marked `<!-- readme-server -->` if `server` is not the README's.
    """
    values = {**PARAMETERS, "SERVER": server}
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    script = ""
    for marker, kind, block in re.findall(r"^(?:<!-- ([\w-]+) -->\n)?```(sh|yaml)\n(.*?)^```$", text, re.M | re.S):
        if marker == "readme-server" and server != PARAMETERS["SERVER"]:
            continue
        if marker == "parameters":
            script += re.sub(r"(\w+)=.*", lambda match: f"{match[1]}={values[match[1]]}", block)
        elif kind == "sh":
            script += block
        elif path := re.match(r"# (\S+)/\S+\.yml\n", block):
            script += f"mkdir -p {path[1]} && printf %s {shlex.quote(block)} > {path[0][2:]}"
    return script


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


def follow_page(page, home):
    """Run a page in the quickstart's project."""
    return run_shell(read_commands(page), home, home / "redis-project")


def run_on_server(command, home, text=""):
    """Run a shell command as root on the quickstart's server, with `text` as its input."""
    ssh = ["ssh", *SSH_OPTIONS, "{SSH_USER}@{SERVER}".format(**PARAMETERS), f"sudo sh -c {shlex.quote(command)}"]
    return run_shell(f"printf %s {shlex.quote(text)} | {shlex.join(ssh)}", home, home)


def query(home, line):
    """Send a Redis command as the application does, with the URL in its .env file, and return the reply."""
    command = "runuser -u www-data -- sh -c '. /srv/app/.env && redis-cli --no-auth-warning -u \"$REDIS_URL\"'"
    return run_on_server(command, home, f"{line}\n").strip()


def count_changes_per_run(output):
    """Return the number of changes in each playbook run, summed over its hosts."""
    recaps = re.findall(r"^PLAY RECAP .*\n((?:.* changed=\d+ .*\n)+)", output, re.MULTILINE)
    return [sum(map(int, re.findall(r"changed=(\d+)", recap))) for recap in recaps]


def read_password(home, project, name):
    vault = run_shell("ansible-vault view inventory/group_vars/all/vault.yml 2> /dev/null", home, home / project)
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
    output = run_shell(read_commands("getting-started/install.md"), home, ROOT)
    assert re.search(r"^cistern\.core +\d", output, re.MULTILINE), output
    return home


def connect_to_readme_server(password: str) -> Redis:
    """Connect from another machine, as a client that was set up after the README does."""
    return Redis(PARAMETERS["SERVER"], password=password, protocol=2, socket_timeout=30, decode_responses=True)


def check_quickstart(home: Path, directory: Path, server: str, exports: str = "") -> None:
    """Follow the quickstart in a directory, and check the results that the page describes."""
    output = run_shell(exports + read_commands("getting-started/quickstart.md", server), home, directory)
    dry_run, first_run, second_run, doctor = count_changes_per_run(output)
    assert dry_run and first_run and not second_run and not doctor, output

    password = read_password(home, directory / "redis-project", "app")
    assert password not in output and read_password(home, directory / "redis-project", "redis") not in output
    ssh = shlex.join(["ssh", *SSH_OPTIONS, f"{PARAMETERS['SSH_USER']}@{server}"])
    assert "PONG" in run_shell(f"echo {password} | {ssh} redis-cli --user app --askpass ping", home, home)
    assert "NOAUTH" in run_shell(f"{ssh} redis-cli ping", home, home)


def test_readme_installs_a_password_protected_server(home: Path) -> None:
    play, commands = (
        block.replace("192.0.2.11", PARAMETERS["SERVER"]).replace("-u admin", f"-u {PARAMETERS['SSH_USER']}")
        for block in read_readme_example()
    )
    (home / "site.yml").write_text(play, encoding="utf-8")
    store_password = 'printf %s "$REDIS_PASSWORD" > stored-password\n'
    output = run_shell(commands + store_password + commands.splitlines()[-1], home, home)
    dry_run, first_run, second_run = count_changes_per_run(output)
    assert dry_run and first_run and not second_run, output

    password = (home / "stored-password").read_text(encoding="utf-8")
    assert password not in output
    assert connect_to_readme_server(password).ping()
    assert "NOAUTH" in run_on_server("redis-cli ping", home)


def test_quickstart_keeps_the_data_password_address_and_settings_of_the_readme_server(home: Path) -> None:
    password = (home / "stored-password").read_text(encoding="utf-8")
    with connect_to_readme_server(password) as before:
        before.set("written-before", "the quickstart")
        settings = before.config_get("maxmemory*")

    check_quickstart(home, home, PARAMETERS["SERVER"], f"export REDIS_PASSWORD={password}\n")

    assert read_password(home, "redis-project", "redis") == password
    with connect_to_readme_server(password) as after:
        assert after.get("written-before") == "the quickstart"
        assert after.config_get("maxmemory*") == settings
        after.delete("written-before")


def test_quickstart_installs_a_password_protected_server_without_the_readme(home: Path, tmp_path: Path) -> None:
    check_quickstart(home, tmp_path, FRESH_SERVER)


def test_env_page_adds_working_credentials_to_an_existing_file(home):
    own = "# Django\nSECRET_KEY='keep me'\nexport DATABASE_URL=postgresql://db.example.org/shop\n"
    run_on_server("mkdir /srv/app && cat > /srv/app/.env", home, own)
    output = follow_page("applications/app-env.md", home)
    dry_run, run, doctor = count_changes_per_run(output)
    assert dry_run and run and not doctor, output
    assert "keep me" not in output and read_password(home, "redis-project", "app") not in output
    assert own in run_on_server("cat /srv/app/.env", home)
    assert query(home, "PING") == "PONG"


def test_cache_page_invalidates_the_keys_of_one_user(home):
    query(home, "MSET user_profile:42 a user:42:settings b user:421:settings c")
    follow_page("applications/cache.md", home)
    assert query(home, "EXISTS user_profile:42 user:42:settings") == "0"
    assert query(home, "GET user:421:settings") == "c"


def test_warming_page_loads_the_keys_and_schedules_their_renewal(home):
    follow_page("applications/cache-warm.md", home)
    assert json.loads(query(home, "GET user_profile:42")) == {"name": "Grace"}
    assert 0 < int(query(home, "TTL user_profile:7")) <= 1800
    assert "user_profile" in run_on_server("systemctl list-timers 'cistern-cache-*'", home)


def test_report_page_writes_private_files_without_key_names_into_the_project(home):
    query(home, "SET sess:f00dfeed1234 x")
    output = follow_page("applications/cache-report.md", home)
    reports = sorted(home.glob("redis-project/reports/inventory/cache.*"))
    assert [(path.suffix, path.stat().st_mode & 0o777) for path in reports] == [(".html", 0o600), (".json", 0o600)]
    for text in (output, *(path.read_text(encoding="utf-8") for path in reports)):
        assert "user_profile" in text and "f00dfeed1234" not in text


def test_testinfra_page_passes_and_its_nightly_job_fails_on_drift(home):
    assert count_changes_per_run(follow_page("integration/testinfra.md", home)) == [0, 0, 0]
    password = read_password(home, "redis-project", "redis")
    run_on_server("redis-cli", home, f"AUTH {password}\nCONFIG SET maxmemory 100mb\n")
    output = run_shell("! ./check-drift", home, home / "redis-project")
    assert "maxmemory" in output and password not in output


def test_logs_of_the_quickstart_server_are_rotated(home):
    run_on_server("systemctl is-enabled logrotate.timer && logrotate --force /etc/logrotate.conf", home)
    assert "redis-server.log.1" in run_on_server("ls /var/log/redis", home)


def test_sentinel_tutorial_ends_with_the_second_host_promoted_to_primary(home):
    output = run_shell(read_commands("getting-started/quickstart-sentinel.md"), home, home)
    dry_run, first_run, switchover, second_run = count_changes_per_run(output)
    assert dry_run and first_run and switchover and not second_run, output
    preview, rest = output.split("PLAY RECAP", 1)
    assert len(preview.partition("PLAY [")[2].splitlines()) < 400 and "+maxmemory 128mb" in preview, preview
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
