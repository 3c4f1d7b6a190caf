"""Test access to a machine's files and services as each of its users, and to the ports of other machines.

tests/support/access_checks.py runs this script as root. It only opens files and queries servers, and changes nothing.
"""

import glob
import json
import os
import pwd
import socket
import ssl
import subprocess
import time
import urllib.request

SYSTEM_DIRECTORIES = ("/", "/etc", "/usr", "/boot", "/root", "/home")
UNIT_PROPERTIES = ("ProtectSystem", "ProtectHome", "Restart", "TimeoutStartUSec", "User")


def run_access_checks(request):
    """Run the checks in `request` and return their results. Users that do not exist are skipped."""
    users = [name for name in request["users"] if _has_os_user(name)]
    paths = {}
    for number, pattern in enumerate(request["files"]):
        for path in glob.glob(pattern, recursive=True):
            paths.setdefault(path, number)
    return {
        "paths": paths,
        "files": {user: call_as_user(user, lambda: check_file_access(paths)) for user in users},
        "listening": sorted(line for user in ["root", *users] for line in call_as_user(user, list_listeners)),
        "units": {unit: inspect_unit(unit) for unit in [*request["units"], *list_job_units("service")]},
        "timers": {
            unit: _run_command(["systemctl", "show", "--property", "ActiveState", "--value", unit]).strip()
            for unit in list_job_units("timer")
        },
        "psql": {
            name: run_psql(**arguments)
            for name, arguments in request["psql"].items()
            if _has_os_user(arguments["user"])
        },
        "asked": {name: send_commands(*arguments) for name, arguments in request["asked"].items()},
        "local": {
            name: send_commands_as(*arguments)
            for name, arguments in request["local"].items()
            if os.path.exists(_get_password_path(arguments[0]))
        },
        "pages": {url: fetch_page(url) for url in request["pages"]},
        "comes_from": {address: find_source_address(address) for address in request["comes_from"]},
    }


def _has_os_user(user):
    return user in {entry.pw_name for entry in pwd.getpwall()}


def call_as_user(user, function):
    """Call `function` in a child process that runs as `user` with only that user's groups. Return its result."""
    read, write = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            entry = pwd.getpwnam(user)
            os.initgroups(user, entry.pw_gid)
            os.setgid(entry.pw_gid)
            os.setuid(entry.pw_uid)
            os.chdir("/")
            with os.fdopen(write, "w") as pipe:
                json.dump(function(), pipe)
        finally:
            os._exit(0)
    os.close(write)
    with os.fdopen(read) as pipe:
        result = json.load(pipe)
    os.waitpid(child, 0)
    return result


def check_file_access(paths):
    """Return {path: "r", "w", "rw" or ""} for the current user. For directories, r is listing and w is creating."""
    modes = (("r", os.O_RDONLY), ("w", os.O_WRONLY))
    return {path: "".join(letter for letter, mode in modes if _can_open(path, mode)) for path in paths}


def _can_open(path, mode):
    try:
        if os.path.isdir(path):
            return os.access(path, os.W_OK | os.X_OK) if mode else bool(os.listdir(path) or True)
        if not os.path.isfile(path):
            return False
        os.close(os.open(path, mode | os.O_NONBLOCK))
    except OSError:
        return False
    return True


def list_listeners():
    """Return [[program, address:port]] for the listening sockets whose process is visible to the current user."""
    command = ["ss", "--listening", "--tcp", "--udp", "--numeric", "--processes", "--no-header"]
    rows = [line.split() for line in _run_command(command).splitlines()]
    return [[row[-1].split('"')[1], row[4]] for row in rows if '"' in row[-1]]


def list_job_units(kind):
    """Return the cache and backup units of a kind, with one instance of each template unit."""
    paths = [
        path for name in ("cache", "redis-backup") for path in glob.glob(f"/etc/systemd/system/cistern-{name}-*.{kind}")
    ]
    return [os.path.basename(path).replace("@.", "@probe.") for path in sorted(paths)]


def inspect_unit(unit):
    """Return a unit's systemd properties and sandbox options and, if it is running, its process's privileges."""
    words = ["systemctl", "show", "--property", ",".join(UNIT_PROPERTIES), unit]
    properties = dict(line.split("=", 1) for line in _run_command(words).splitlines())
    analysis = [
        line.split() for line in _run_command(["systemd-analyze", "security", "--no-pager", unit], False).splitlines()
    ]
    result = {
        "properties": {name: properties[name] for name in UNIT_PROPERTIES},
        # The restrictions that are in effect. Before systemd 250, the user namespace was listed as CLONE_NEWUSER.
        "closed": [words[1].replace("CLONE_NEWUSER", "user") for words in analysis if words[:1] == ["✓"]],
    }
    for _try in range(100):
        pid = _run_command(["systemctl", "show", "--property", "MainPID", "--value", unit]).strip()
        if pid == "0":
            break
        try:
            # The process name is in parentheses until systemd has dropped privileges and executed the program.
            with open(f"/proc/{pid}/comm") as file:
                if not file.read().startswith("("):
                    return {**result, **_inspect_process(pid)}
        except OSError:
            pass  # A periodic job has exited in the meantime.
        time.sleep(0.1)
    return result


def _inspect_process(pid):
    """Return a process's user, capabilities and file system access, as reported by the kernel."""
    with open(f"/proc/{pid}/status") as file:
        status = dict(line.rstrip("\n").split(":\t", 1) for line in file if ":\t" in line)
    mounts, system_mounts = _read_mounts(pid), _read_mounts("1")
    return {
        "user": pwd.getpwuid(int(status["Uid"].split()[0])).pw_name,
        "gains": status["NoNewPrivs"] != "1",
        "may": int(status["CapBnd"], 16),
        "any_call": status["Seccomp"] == "0",
        # In a container that may not mount, services get no private mount namespace.
        "sees_all": mounts == system_mounts,
        "writes": [path for path in SYSTEM_DIRECTORIES if _is_writable(mounts, path)],
        "sees_home": "inaccessible" not in mounts.get("/home", ("", ""))[0],
    }


def _run_command(command, check=True):
    # systemd-analyze prints its check marks only in a UTF-8 locale.
    environment = {**os.environ, "LC_ALL": "C.UTF-8"}
    return subprocess.run(command, env=environment, stdout=subprocess.PIPE, encoding="utf-8", check=check).stdout


def _read_mounts(pid):
    """Return {mount point: (root, options)}, using the last mount at each path."""
    with open(f"/proc/{pid}/mountinfo") as file:
        rows = [line.split() for line in file]
    return {row[4]: (row[3], row[5].split(",")) for row in rows}


def _is_writable(mounts, path):
    parents = [
        mount_point
        for mount_point in mounts
        if mount_point == "/" or path == mount_point or path.startswith(f"{mount_point}/")
    ]
    return "rw" in mounts[max(parents, key=len)][1]


def run_psql(user, program, port, role, database, password):
    """Connect over the Unix socket as a system user. Return "1" on success, or psql's error message."""
    command = [
        program,
        "-XAtqw",
        "-h",
        "/var/run/postgresql",
        "-p",
        str(port),
        "-U",
        role,
        "-d",
        database,
        "-c",
        "SELECT 1",
    ]
    password_env = {"PGPASSWORD": password} if password else {}
    environment = {"PATH": os.environ["PATH"], "LC_ALL": "C", "PGCONNECT_TIMEOUT": "5", **password_env}

    def run():
        done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return done.stdout.strip()

    return call_as_user(user, run)


def send_commands(host, port, commands, certificate=None):
    """Return a Redis server's replies to `commands`, ["open"] if there are none, or ["closed: <error>"].

    A host of the form tls://HOST uses TLS without certificate verification.
    """
    try:
        with open_connection(host, port, certificate) as connection, connection.makefile("rwb") as stream:
            return [_execute_command(stream, command) for command in commands] or ["open"]
    except OSError as error:
        return [f"closed: {error}"]


def open_connection(host, port, certificate=None):
    connection = socket.create_connection((host.split("//")[-1], port), timeout=3)
    if not host.startswith("tls://"):
        return connection
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if certificate:
        context.load_cert_chain(certificate, certificate.removesuffix(".crt") + ".key")
    return context.wrap_socket(connection)


def send_commands_as(user, host, port, commands):
    """Log in as one of the collection's ACL users, whose password is in /etc/cistern, and return the replies."""
    with open(_get_password_path(user), "rb") as file:
        password = file.read().strip()
    # With mTLS, the host has one client certificate per deployment.
    for certificate in glob.glob("/etc/ssl/cistern-redis/*/client.crt") or [None]:
        replies = send_commands(host, port, [[b"AUTH", user.encode(), password], *commands], certificate)
        if not replies[0].startswith("closed: "):
            break
    return replies


def _get_password_path(user):
    return f"/etc/cistern/{user}.password"


def _execute_command(stream, words):
    """Send a command, read the whole reply and return its first line."""
    words = [each if isinstance(each, bytes) else each.encode() for each in words]
    stream.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(each), each) for each in words))
    stream.flush()
    return _read_reply(stream)


def _read_reply(stream):
    line = stream.readline().strip().decode(errors="replace")
    if not line:
        return "closed: no answer"
    if line[0] == "$" and line != "$-1":
        stream.read(int(line[1:]) + 2)
    if line[0] == "*":
        for _each in range(max(int(line[1:]), 0)):
            _read_reply(stream)
    return line


def fetch_page(url):
    """Return the body of an unauthenticated HTTP request."""
    with urllib.request.urlopen(url, timeout=20) as response:
        return response.read().decode(errors="replace")


def find_source_address(address):
    """Return the source address that this machine uses to reach `address`, or None if it cannot be reached."""
    try:
        address = socket.getaddrinfo(address, None)[0][4][0]
    except OSError:
        return None
    words = _run_command(["ip", "-o", "route", "get", address], False).split()
    return words[words.index("src") + 1] if "src" in words else None
