"""Read everything in which an upgraded installation must equal a new one, as {subject: lines}."""

import difflib
import json
import re
import shlex

# Prints {path: [mode and owner, content]}.
READ_FILES = """
import grp, hashlib, json, os, pathlib, pwd, stat
found = {}
for top in ("/etc", "/opt", "/srv", "/usr/local", "/var/lib/cistern"):
    for path in pathlib.Path(top).rglob("*"):
        info, data = path.lstat(), b""
        if path.is_symlink():
            data = os.readlink(path).encode()
        elif path.is_file():
            data = path.read_bytes()
        text = data.decode() if data.isascii() and len(data) < 200000 else hashlib.sha256(data).hexdigest()
        owner = pwd.getpwuid(info.st_uid).pw_name, grp.getgrgid(info.st_gid).gr_name
        found[str(path)] = [" ".join([stat.filemode(info.st_mode), *owner]), text]
print(json.dumps(found))
"""
COMMANDS = {
    "packages": "dpkg-query --show --showformat '${Package} ${db:Status-Abbrev}\\n'",
    "unit files": "systemctl list-unit-files --no-legend --plain",
    "active units": "systemctl list-units --no-legend --plain --type=service,socket,timer,path | cut -c1-200",
    "stale units": "systemctl show --property=Id,NeedDaemonReload '*' | grep -B1 =yes; true",
    "packet filter": "nft --stateless list ruleset 2> /dev/null; true",
    "accounts": "getent passwd | cut -d: -f1,6,7 | sort; getent group | cut -d: -f1,4 | sort",
}
# A scheduled job is in the state `start` while it runs.
PROCESSES = """
systemctl list-units --plain --no-legend --type=service --state=running | cut -d ' ' -f 1 |
  xargs systemctl show --property=Id,MainPID --
printf 'Id=postgres\\nMainPID=%s\\n' "$(pgrep --oldest --exact postgres)"
"""
PRIVILEGES = """
SELECT oid::regprocedure::text AS name, unnest(proacl)::text AS privilege FROM pg_proc ORDER BY 1, 2
"""
SETTINGS = "SELECT name, setting, pending_restart FROM pg_settings WHERE source NOT IN ('default', 'client')"
# The backup jobs' results, locks and caches, bytecode, Patroni's copies of the previous configuration, and the links
# of SysV init, which systemd does not use for these units.
IGNORED_SUBJECTS = re.compile(r"/var/lib/cistern/\w+-backup/[^/]+/|/__pycache__|\.conf\.backup$|/etc/rc\d\.d/")
# Only the owner and mode of these files are compared.
RANDOM_FILES = re.compile(r"(\.(crt|key|pem|password)|/machine-id)$")
# Servers, Sentinel and .env keep these lines in the order of their history.
UNORDERED_SUBJECTS = re.compile(r"(/sentinel\.conf|/\.env)$")
IGNORED_LINES = re.compile(
    # Which server is the primary.
    r"^(replicaof|slaveof|sentinel (known-replica|\w+-epoch))\b"
    r"|primary_conninfo|primary_slot_name|synchronous_standby_names|in_hot_standby|'transaction_read_only'"
    # Only a new cluster preloads pg_stat_statements, because that needs a restart.
    r"|shared_preload_libraries|pg_stat_statements"
    # A job that its timer has just started.
    r"|@\w+\.service +loaded +activating"
    # Units that run only at boot.
    r"|^(ldconfig|postgresql|systemd-(journal-catalog-update|sysusers|update-done))\.service +loaded"
    # A dump omits the privileges that existed when an extension's script last granted one. PRIVILEGES has them all.
    r"|^\\(un)?restrict |^GRANT ALL ON FUNCTION pg_catalog\."
)
# Hashes of generated passwords, the IDs and primaries of Sentinels, a timer's phase, the case of ISO, and the day on
# which an account was created.
RANDOM_TEXT = re.compile(
    r"(?<=#)[0-9a-f]{64}|\b[0-9a-f]{40}$|(?<=^sentinel monitor )(\S+) \S+"
    r"|(?<=\.timer loaded active )\w+|(?<=DateStyle\" TO ')(?i:iso)|(?:(?<=:[!*]:)|(?<=:!\*:))\d{5}(?=:)"
)


def read_state(site):
    found = {}
    for name, state in site.on_machines(_read_machine).items():
        found |= {f"{name}: {subject}": lines for subject, lines in state.items()}
    for members in site.redis.values():
        for name, instance in members.items():
            client = instance.redis()
            found[f"{name}: ACL"] = client.acl_list()
            found[f"{name}: CONFIG"] = sorted(map(" ".join, client.config_get("*").items()))
            found[f"{name}: Sentinel ACL"] = instance.sentinel_admin(30).acl_list()
    for name, node in site.citus.nodes.items():
        found[f"{name}: pg_settings"] = [*map(str, node.rows(SETTINGS))]
    for group, node in site.citus.wait_until_redundant().items():
        found[f"group {group}: privileges"] = [*map(str, node.rows(PRIVILEGES))]
        client = f"cd /; runuser -u postgres -- /usr/lib/postgresql/{node.vars['postgresql_version']}/bin"
        found[f"group {group}: dump"] = node.run(f"{client}/pg_dumpall --schema-only --no-role-passwords").splitlines()
    return found


def _read_machine(host):
    files = json.loads(host.run(f"python3 -c {shlex.quote(READ_FILES)}"))
    found = {subject: host.run(command).splitlines() for subject, command in COMMANDS.items()}
    return found | {path: [mode, *text.splitlines()] for path, (mode, text) in files.items()}


def without_citus_series(state, series):
    """Return a result of read_state() without all that citus_upgrade changes: numbers, functions and APT files."""
    number = re.compile(rf"\b({'|'.join(map(re.escape, series))})\b")
    return {
        subject: [number.sub("*", line) for line in lines if not re.search(r"pg_catalog\.|citus_internal\.|^--", line)]
        for subject, lines in state.items()
        if not re.search(r": privileges$|/etc/apt/.*/cistern-citus\.", subject)
    }


def list_differences(actual, expected):
    """Return the lines of a diff between two results of read_state(), apart from what is random or historical."""
    found = []
    for subject in sorted(name for name in {*actual, *expected} if not IGNORED_SUBJECTS.search(name)):
        count = 1 if RANDOM_FILES.search(subject) else None
        old, new = (_normalize(state.get(subject, [])[:count]) for state in (actual, expected))
        if UNORDERED_SUBJECTS.search(subject):
            old, new = sorted(old), sorted(new)
        found += difflib.unified_diff(old, new, subject, "new installation", n=0, lineterm="")
    return found


def _normalize(lines):
    return [
        RANDOM_TEXT.sub(r"\1*", " ".join(line.split())) for line in lines if line and not IGNORED_LINES.search(line)
    ]


def read_processes(site):
    """Return {(machine, service): process ID} for the running services and PostgreSQL."""
    return {
        (name, service): pid
        for name, output in site.on_machines(lambda host: host.run(PROCESSES)).items()
        for service, pid in re.findall(r"Id=(\S+)\nMainPID=([1-9]\d*)", output)
    }
