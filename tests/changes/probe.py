"""Print the state of a machine as JSON. Runs as root on the machine, and uses none of the collection's code.

facts     lines of the form `kind subject: detail`
starts    {server: a value that changes when it restarts}
roles     {server: "primary", "replica" (streaming) or "syncing"}, for the servers that respond
failed    the failed units
"""

import glob
import json
import os
import pwd
import re
import shlex
import ssl
import subprocess
from pathlib import Path

OWN_FILE = re.compile(r"cistern|^/etc/(redis|postgresql|patroni|systemd/system)/|^/srv/shop|^/opt/")
# A failover rewrites redis.conf in Redis's own style, so read_redis() queries the server instead.
UNREAD_FILE = re.compile(r"/dashboards/|^/etc/redis/redis[^/]*\.conf$")
OWN_UNIT = re.compile(r"cistern|redis|postgres|patroni|etcd|prometheus|haproxy|pgbouncer")
QUERY = """
SELECT 'setting ' || name || ' ' || current_setting(name) FROM pg_settings WHERE source NOT IN ('default', 'client')
UNION ALL SELECT 'role ' || rolname || ' login=' || rolcanlogin FROM pg_roles
UNION ALL SELECT 'extension ' || extname FROM pg_extension
UNION ALL SELECT 'table ' || logicalrelid::text FROM pg_dist_partition
UNION ALL SELECT 'group ' || groupid FROM pg_dist_node WHERE noderole = 'primary'
"""
STATUS = """
SELECT pg_postmaster_start_time(), CASE WHEN NOT pg_is_in_recovery() THEN 'primary'
    WHEN EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') THEN 'replica' ELSE 'syncing' END,
    (SELECT datname FROM pg_database WHERE NOT datistemplate ORDER BY datname = 'postgres' LIMIT 1)
"""
facts, starts, roles = [], {}, {}


def run(*command):
    try:
        return subprocess.run(command, capture_output=True, text=True, cwd="/").stdout.splitlines()
    except FileNotFoundError:
        return []


def add(kind, subject, details):
    for detail in filter(None, map(str.strip, details)):
        # Redis orders a user's rules differently after each start.
        if re.match(r"user \S+ (on|off) ", detail):
            words = detail.split()
            detail = " ".join([*words[:3], *sorted(word for word in words if word == "nopass" or word[0] == "#")])
        facts.append(f"{kind} {subject}: {detail}")


def read_certificate(path):
    lines = run("openssl", "x509", "-noout", "-dates", "-ext", "subjectAltName", "-in", path)
    dates = [line for line in lines if line.startswith(("notBefore=", "notAfter="))]
    add("line", path, [line for line in lines if line not in dates])
    if dates:
        start, end = (ssl.cert_time_to_seconds(line.partition("=")[2]) for line in dates)
        add("line", path, [f"valid for {round((end - start) / 86400)} days"])


def read_files():
    for top in ("/etc", "/srv", "/opt"):
        for directory, children, names in os.walk(top):
            children[:] = [child for child in children if child not in ("shared", "archive", "alternatives", "certs")]
            for path in (Path(directory, name) for name in names):
                if path.is_symlink():
                    # A package's SysV links stay with the package, and systemd uses its unit instead.
                    if OWN_UNIT.search(path.name) and not path.match("/etc/rc?.d/*"):
                        add("link", path, [os.readlink(path)])
                    continue
                text = path.read_text(errors="replace")
                lines = text.splitlines()
                if OWN_FILE.search(str(path)) or "Written by Cistern" in text[:500] or "/prometheus/" in str(path):
                    add("file", path, [f"{path.owner()}:{path.group()} {path.stat().st_mode & 0o7777:o}"])
                    if path.suffix == ".crt":
                        read_certificate(path)
                    elif path.name == "sentinel.conf":  # Sentinel rewrites the quotes and comments.
                        add("line", path, [" ".join(shlex.split(line, comments=line[:1] == "#")) for line in lines])
                    elif "-----BEGIN" not in text and not UNREAD_FILE.search(str(path)):
                        add("line", path, lines)


def read_redis(path):
    import redis

    lines = [shlex.split(line, comments=True) for line in Path(path).read_text().splitlines()]
    conf = {words[0]: words[1:] for words in lines if words}
    options = {"host": conf["bind"][0], "port": int(conf.get("port", [6379])[0]), "socket_timeout": 10}
    if not options["port"]:
        options.update(port=int(conf["tls-port"][0]), ssl=True, ssl_cert_reqs=None)
        options.update(ssl_certfile=conf["tls-cert-file"][0], ssl_keyfile=conf["tls-key-file"][0])
    name = Path(path).stem
    for user in ("default", "cistern-admin"):
        client = redis.Redis(**options, username=user, password=conf["requirepass"][0], decode_responses=True)
        try:
            info = client.info()
            add("redis", name, [f"{key} {value}" for key, value in client.config_get().items()] + client.acl_list())
            if info["cluster_enabled"]:
                add("redis", name, [f"cluster_size {client.execute_command('CLUSTER INFO')['cluster_size']}"])
        except redis.RedisError:
            continue
        starts[name] = info["run_id"]
        roles[name] = {None: "primary", "up": "replica"}.get(info.get("master_link_status"), "syncing")
        return


def read_postgresql(port):
    psql = ("runuser", "-u", "postgres", "--", *glob.glob("/usr/lib/postgresql/*/bin/psql"), "-XAtq", "-p", port)
    for line in run(*psql, "-c", STATUS):
        starts["postgresql"], roles["postgresql"], database = line.split("|")
        add("postgresql", "server", run(*psql, "-d", database, "-c", QUERY))


def read_system():
    """Return the failed units."""
    units = [line.split() for line in run("systemctl", "list-units", "--plain", "--no-legend", "--all")]
    for name, _, state, detail, *_ in units:
        if OWN_UNIT.search(name) and state == "active" and name.endswith((".service", ".timer")):
            add("unit", name, ["active" if name.endswith(".timer") else detail])
    for address in (line.split()[3] for line in run("ss", "--listening", "--tcp", "--numeric", "--no-header")):
        add("listener", address, ["open"])
    add("user", "system", [user.pw_name for user in pwd.getpwall()])
    add("firewall", "rules", run("nft", "--stateless", "list", "ruleset"))
    add("package", "held", [line.split()[0] for line in run("dpkg", "--get-selections") if line.endswith("hold")])
    return [unit[0] for unit in units if unit[2] == "failed" and OWN_UNIT.search(unit[0])]


def main():
    read_files()
    for path in glob.glob("/var/lib/cistern-start-guard/*.service.json"):
        add("line", path, Path(path).read_text().splitlines())
    for path in glob.glob("/etc/redis/redis*.conf"):
        if "Written by Cistern" in Path(path).read_text():
            read_redis(path)
    for pid in run("pidof", "redis-sentinel"):
        starts["sentinel"] = pid
    for path in glob.glob("/var/lib/postgresql/*/*/postmaster.pid"):
        read_postgresql(Path(path).read_text().splitlines()[3])
    for path in glob.glob("/var/lib/postgresql/*/*/patroni.dynamic.json"):
        settings = json.loads(Path(path).read_text())
        add("patroni", "configuration", [f"{key} {json.dumps(settings[key], sort_keys=True)}" for key in settings])
    failed = read_system()
    print(json.dumps({"facts": facts, "starts": starts, "roles": roles, "failed": failed}))


main()
