"""Download an RDB file over the replication protocol, and validate it with redis-check-rdb."""

import os
import re
import subprocess
import time

from ...host import fs
from ...host.findings import Finding
from ...redis import flavors, tls
from ..errors import BackupFailed, Damaged

CLI, CHECK = map(flavors.LOCAL.format_program_path, ("cli", "check-rdb"))
# Assume a dead server after this long without data. It first forks and waits for other replicas.
STALLED_SECONDS = 300
PING_SECONDS = 0.05
# Bytes that must remain free after the download.
SPARE_BYTES = 256 << 20


def download_rdb(job, client, path):
    """Download an RDB snapshot with `redis-cli --rdb`, and return the server's PING latency during the download.

    The result has the `mean` and `worst` latency in seconds, and the number of PING replies (`answers`). The file is
    not validated.
    """
    host = client.connection_pool.connection_kwargs["host"]
    authorities = tls.find_ca_file(host, job.port)
    command = [CLI, "-h", host, "-p", str(job.port)]
    if authorities:
        command += ["--tls", "--cacert", authorities]
        for option, shown in zip(("--cert", "--key"), tls.find_client_certificate(authorities) or ()):
            command += [option, shown]
    command += ["--user", job.user, "--no-auth-warning", "--rdb", path]
    environment = {**os.environ, "REDISCLI_AUTH": job.secret("redis.password").rstrip("\n")}
    with subprocess.Popen(
        command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as copier:
        try:
            latencies = _monitor_rdb_download(copier, client, path)
            output = copier.stdout.read() if copier.stdout else ""
        finally:
            copier.kill()
    if copier.returncode:
        lines = [line for line in output.splitlines() if line.strip()]
        raise BackupFailed(
            Finding(
                "BACKUP_TRANSFER_FAILED", f"cannot download the RDB file: {lines[-1] if lines else copier.returncode}"
            )
        )
    return latencies


def _monitor_rdb_download(copier, client, path):
    """Measure PING latency until the RDB download ends, and raise BackupFailed if the download stalls.

    See download_rdb() for the result.
    """
    latencies, size, since = [], -1, time.monotonic()
    while copier.poll() is None:
        begun = time.perf_counter()
        client.ping()
        latencies.append(time.perf_counter() - begun)
        now = fs.stat(path).st_size if fs.exists(path) else -1
        if now != size:
            size, since = now, time.monotonic()
        elif time.monotonic() - since > STALLED_SECONDS:
            raise BackupFailed(Finding("BACKUP_TRANSFER_STALLED", f"the server sent no data for {STALLED_SECONDS} s"))
        time.sleep(PING_SECONDS)
    return {
        "mean": sum(latencies) / max(1, len(latencies)),
        "worst": max(latencies, default=0),
        "answers": len(latencies),
    }


def require_free_space(path, expected):
    """Raise BackupFailed unless the file system of `path` has `expected` bytes free, plus a safety margin."""
    free = fs.read_free_bytes(os.path.dirname(path))
    if free < expected + SPARE_BYTES:
        raise BackupFailed(
            Finding(
                "BACKUP_NO_SPACE",
                f"{os.path.dirname(path)} has {free >> 20} MiB free, but the backup may need "
                f"{(expected + SPARE_BYTES) >> 20} MiB; free disk space",
            )
        )


def validate_rdb(path):
    """Validate an RDB file with redis-check-rdb and return its statistics. Raises Damaged if it is corrupt.

    The result is {keys, expires, rdb (format version), bytes}. If Redis modules have saved state outside the keys,
    such as Search indexes, `module_state` lists their data types.
    """
    with fs.open(path, "rb") as file:
        magic = file.read(9)
    if not re.fullmatch(rb"(REDIS|VALKEY)\d{3,4}", magic):
        raise Damaged(Finding("BACKUP_RDB_HEADER_INVALID", "the backup is not an RDB file"))
    done = subprocess.run([CHECK, path], capture_output=True, text=True, errors="replace", check=False)
    output = done.stdout + done.stderr
    if done.returncode:
        found = re.findall(r"--- RDB ERROR DETECTED ---\n.*?\] (.*)", output)
        # A killed process prints nothing.
        reason = [*found, *output.splitlines()[-1:], f"exit status {done.returncode}"][0]
        newer = re.search(r"Can't handle RDB format version (\d+)", reason)
        if newer:
            raise BackupFailed(
                Finding(
                    "BACKUP_RDB_VERSION_UNSUPPORTED",
                    "the backup is from a newer Redis version; the installed version "
                    f"cannot read RDB format {newer[1]}",
                )
            )
        raise Damaged(Finding("BACKUP_RDB_CORRUPT", f"redis-check-rdb reports a corrupt file: {reason}"))
    module_state = sorted({*re.findall(r"MODULE AUX for: ([\w-]+)", output)})
    return {
        **({"module_state": module_state} if module_state else {}),
        "keys": _parse_count(r"(\d+) keys read", output),
        "expires": _parse_count(r"(\d+) expires", output),
        "rdb": int(re.findall(rb"\d+", magic)[0]),
        "bytes": fs.stat(path).st_size,
    }


def _parse_count(pattern, output):
    found = re.search(pattern, output)
    if not found:
        raise BackupFailed(
            Finding(
                "BACKUP_RDB_CHECK_UNPARSABLE",
                f"cannot parse the output of redis-check-rdb: it does not match the regular expression {pattern}",
            )
        )
    return int(found[1])
