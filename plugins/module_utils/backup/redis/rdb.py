"""A copy of a server's data as an RDB file: fetched as a replica would, and looked at by the server's own tool."""

import os
import re
import shutil
import subprocess
import time

from ...redis import trust
from ..errors import BackupFailed, Damaged

CLI, CHECK = "/usr/bin/redis-cli", "/usr/bin/redis-check-rdb"
# A server that sends nothing for so long has gone away without a word; it forks and waits for others before it begins.
STALLED_SECONDS = 300
PING_SECONDS = 0.05
# What must stay free beside the copy: a full disk is everybody's trouble.
SPARE = 256 << 20


def fetch(job, client, path):
    """Copy the data of the instance into a file; return {mean, worst} of its answers meanwhile, in seconds.

    redis-cli asks by SYNC, so that the copy is of one moment, and nothing is written on the server's disk where
    repl-diskless-sync is on, as it is by default from 7.0 on. Whether the file is whole is told by check().
    """
    host = client.connection_pool.connection_kwargs["host"]
    authorities = trust.authorities(host, job.port)
    command = [CLI, "-h", host, "-p", str(job.port)]
    if authorities:
        command += ["--tls", "--cacert", authorities]
        for option, shown in zip(("--cert", "--key"), trust.own(authorities) or ()):
            command += [option, shown]
    command += ["--user", job.user, "--no-auth-warning", "--rdb", path]
    environment = {**os.environ, "REDISCLI_AUTH": job.secret("redis.password").rstrip("\n")}
    with subprocess.Popen(
        command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as copier:
        try:
            latencies = _watched(copier, client, path)
            output = copier.stdout.read() if copier.stdout else ""
        finally:
            copier.kill()
    if copier.returncode:
        lines = [line for line in output.splitlines() if line.strip()]
        raise BackupFailed(
            f"[BACKUP_TRANSFER_FAILED] the server did not give its data: {lines[-1] if lines else copier.returncode}"
        )
    return latencies


def _watched(copier, client, path):
    """Ask the server again and again while it is copied; returns {mean, worst, answers}."""
    took, size, since = [], -1, time.monotonic()
    while copier.poll() is None:
        begun = time.perf_counter()
        client.ping()
        took.append(time.perf_counter() - begun)
        now = os.path.getsize(path) if os.path.exists(path) else -1
        if now != size:
            size, since = now, time.monotonic()
        elif time.monotonic() - since > STALLED_SECONDS:
            raise BackupFailed(f"[BACKUP_TRANSFER_STALLED] the server has sent nothing for {STALLED_SECONDS} s")
        time.sleep(PING_SECONDS)
    return {"mean": sum(took) / max(1, len(took)), "worst": max(took, default=0), "answers": len(took)}


def room(path, expected):
    """Raise where a file of this size would not fit."""
    free = shutil.disk_usage(os.path.dirname(path)).free
    if free < expected + SPARE:
        raise BackupFailed(
            f"[BACKUP_NO_SPACE] {os.path.dirname(path)} has {free >> 20} MiB free, "
            f"and the copy may need {(expected + SPARE) >> 20} MiB"
        )


def check(path):
    """Return {keys, expires, rdb, bytes} of an RDB file, by redis-check-rdb; raises where it is not whole."""
    with open(path, "rb") as file:
        magic = file.read(9)
    if not re.fullmatch(rb"(REDIS|VALKEY)\d{3,4}", magic):
        raise Damaged("[BACKUP_RDB_HEADER_INVALID] the copy is no RDB file")
    done = subprocess.run([CHECK, path], capture_output=True, text=True, errors="replace", check=False)
    output = done.stdout + done.stderr
    if done.returncode:
        found = re.findall(r"--- RDB ERROR DETECTED ---\n.*?\] (.*)", output)
        # one that was killed says nothing
        why = [*found, *output.splitlines()[-1:], f"it ended with {done.returncode}"][0]
        newer = re.search(r"Can't handle RDB format version (\d+)", why)
        if newer:
            raise BackupFailed(
                "[BACKUP_RDB_VERSION_UNSUPPORTED] the backup is of a newer server: "
                f"this one does not read the format {newer[1]} of RDB"
            )
        raise Damaged(f"[BACKUP_RDB_CORRUPT] redis-check-rdb finds the file damaged: {why}")
    return {
        "keys": _number(r"(\d+) keys read", output),
        "expires": _number(r"(\d+) expires", output),
        "rdb": int(re.findall(rb"\d+", magic)[0]),
        "bytes": os.path.getsize(path),
    }


def _number(pattern, output):
    found = re.search(pattern, output)
    if not found:
        raise BackupFailed(f"[BACKUP_RDB_CHECK_UNPARSABLE] redis-check-rdb does not tell {pattern}")
    return int(found[1])
