"""Test configurations against the real redis-server of a host. Uses only the standard library.

The controller runs this file with `python3 -c`, sends a JSON request on stdin, and reads a JSON result from stdout:
  {"do": "start", "files": {name: text}, "candidates": [{"text": redis.conf, "ping": true}, ...]}
      Start a server with each candidate, in a temporary directory that replaces /WORKDIR in the text. The result has
      null for each server that accepted connections, and the error log for each that did not.
  {"do": "facts", "names": [...]}
      Return the version, CONFIG GET *, CONFIG GET of each name, and the reply to CONFIG SET with each current value.
  {"do": "read", "files": {}, "text": redis.conf, "password": password, "names": [...]}
      Start a server and return CONFIG GET of each name.

Parsing is not enough: ACL rules, TLS, cluster settings and, since Redis 8, unknown names are checked later in startup.
"""

import concurrent.futures
import contextlib
import json
import os
import pwd
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

# These errors are caused by the host, not by the configuration.
HOST_ERROR = re.compile(
    r"Cannot assign requested address|Permission denied|Name or service not known|"
    r"Address family not supported|Name does not resolve|Temporary failure in name resolution"
)
# Keep the server in the foreground and its log on stdout. All other settings come from the candidate.
FOREGROUND_OPTIONS = [
    "--daemonize",
    "no",
    "--supervised",
    "no",
    "--syslog-enabled",
    "no",
    "--logfile",
    "",
    "--loglevel",
    "notice",
]
READY = re.compile(r"[Rr]eady to accept connections")


def get_user_options():
    """Return the Popen arguments that run the server as `redis` or `nobody` if this process is root."""
    if os.geteuid():
        return {}
    for name in ("redis", "nobody"):
        try:
            user = pwd.getpwnam(name)
        except KeyError:
            continue
        return {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
    return {}


class Server:
    """A redis-server in a temporary directory. Both are removed at the end of the block."""

    def __init__(self, text, files, options=()):
        self.directory = tempfile.mkdtemp(prefix="conformance-")
        run_as = get_user_options()
        for name, content in {**files, "redis.conf": text}.items():
            with open(os.path.join(self.directory, name), "wb") as file:
                file.write(content.replace("/WORKDIR", self.directory).encode("utf-8", "surrogateescape"))
        for name in [".", *os.listdir(self.directory)]:
            os.chown(os.path.join(self.directory, name), run_as.get("user", -1), run_as.get("group", -1))
        self.socket = os.path.join(self.directory, "ping.sock")
        self.process = subprocess.Popen(
            [
                "redis-server",
                os.path.join(self.directory, "redis.conf"),
                *(self.socket if one == "@SOCKET@" else one for one in options),
            ],
            cwd=self.directory,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            **run_as,
        )
        self.output = b""

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.stdout.close()
        self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)

    def wait_for_start(self, seconds=20):
        """Return None once the server accepts connections, "" if it failed because of the host, or else its error."""
        timer = kill_after(self.process, seconds)
        try:
            for line in self.process.stdout:
                self.output += line
                if READY.search(line.decode("utf-8", "replace")):
                    return None
        finally:
            timer.cancel()
        text = self.output.decode("utf-8", "replace")
        return "" if HOST_ERROR.search(text) else extract_error(text)

    def call(self, *words, password=None):
        """Send one command over the Unix socket and return the parsed reply."""
        with socket.socket(socket.AF_UNIX) as link:
            link.settimeout(10)
            link.connect(self.socket)
            with link.makefile("rb") as stream:
                for command in ([("AUTH", password)] if password else []) + [words]:
                    raw = [word.encode("utf-8", "surrogateescape") for word in command]
                    link.sendall(b"*%d\r\n" % len(raw) + b"".join(b"$%d\r\n%s\r\n" % (len(one), one) for one in raw))
                    reply = read_reply(stream)
                return reply


def kill_after(process, seconds):
    """Start and return a timer that kills the process after `seconds`."""
    timer = threading.Timer(seconds, process.kill)
    timer.start()
    return timer


def read_reply(stream):
    """Parse one RESP reply into a string, a list or None. Errors are strings that start with "-"."""
    line = stream.readline().rstrip(b"\r\n")
    mark, rest = line[:1], line[1:]
    if mark == b"$":
        return stream.read(int(rest) + 2)[:-2].decode("utf-8", "replace") if int(rest) >= 0 else None
    if mark == b"*":
        return [read_reply(stream) for _ in range(int(rest))]
    return ("-" if mark == b"-" else "") + rest.decode("utf-8", "replace")


def extract_error(text):
    """Extract the cause of a startup failure from the server's log."""
    fatal = re.search(r"FATAL CONFIG FILE ERROR.*", text, re.S)
    lines = (fatal.group(0) if fatal else text).strip().splitlines()
    return " / ".join(line for line in lines[-6:])[-600:] or "exited without output"


def check_candidate(candidate, files):
    """Return the result of try_candidate, retrying if the port is in use."""
    for attempt in range(3):
        error = try_candidate(candidate, files)
        if not error or "Address already in use" not in error:
            break
        time.sleep(0.2 * (attempt + 1))
    return error


def try_candidate(candidate, files):
    """Return None if the server starts with this candidate, or else the error."""
    ping = candidate.get("ping")
    try:
        with Server(
            candidate["text"], files, FOREGROUND_OPTIONS + (["--unixsocket", "@SOCKET@"] if ping else [])
        ) as server:
            startup_error = server.wait_for_start()
            if startup_error is None and ping:
                # An error such as NOAUTH or MASTERDOWN also counts as a reply.
                return None if server.call("PING") else "no reply to PING"
            return startup_error or None
    except OSError as error:
        return f"cannot run the server: {error}"


def check_candidates(request):
    """Return None or an error for each candidate, in order. Progress is printed to stderr."""
    candidates, done, began = request["candidates"], 0, time.time()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count() or 1) as pool:
        verdicts = []
        for one in pool.map(lambda one: check_candidate(one, request["files"]), candidates):
            verdicts.append(one)
            done += 1
            if done % 500 == 0:
                print(f"  {done} of {len(candidates)} after {time.time() - began:.0f} s", file=sys.stderr, flush=True)
    return verdicts


def collect_facts(request):
    """Return {version, listed, known, set} for a server with the default configuration."""
    with Server("port 0\n", {}, ["--unixsocket", "@SOCKET@"]) as server:
        error = server.wait_for_start()
        if error:
            raise SystemExit(error)
        flat = server.call("CONFIG", "GET", "*")
        listed = dict(zip(flat[::2], flat[1::2]))
        known = {}
        for name in sorted({*request["names"], *listed}):
            pair = server.call("CONFIG", "GET", name)
            if len(pair) == 2:
                known[name] = pair[1]
        replies = {name: server.call("CONFIG", "SET", name, value) for name, value in known.items()}
        info = server.call("INFO", "server")
        found = re.search(r"(valkey)_version:(\S+)", info) or re.search(r"(redis)_version:(\S+)", info)
        version = " ".join(found.groups())
    return {"version": version, "listed": listed, "known": known, "set": replies}


def read_settings(request):
    """Start a server with a valid configuration, and return {name: CONFIG GET value}."""
    with Server(request["text"], request["files"], [*FOREGROUND_OPTIONS, "--unixsocket", "@SOCKET@"]) as server:
        error = server.wait_for_start()
        if error:
            raise SystemExit(error)
        pairs = {name: server.call("CONFIG", "GET", name, password=request["password"]) for name in request["names"]}
    return {name: pair[1] if len(pair) == 2 and not str(pair).startswith("-") else pair for name, pair in pairs.items()}


def main():
    """Read the request from stdin and write the result to stdout."""
    request = json.load(sys.stdin)
    json.dump(
        {"start": check_candidates, "facts": collect_facts, "read": read_settings}[request["do"]](request), sys.stdout
    )


if __name__ == "__main__":
    main()
