"""Run a program on input that a service user controls, with no more rights than the service has.

Root starts the program in a transient systemd unit. The unit can write only a scratch directory, which no other process
of the service user can reach. The start guard and the backup jobs use this file, so its imports are relative.
"""

from __future__ import annotations

import contextlib
import errno
import functools
import json
import os
import pwd
import re
import shutil
import stat
import subprocess
import tempfile
import typing

from . import fs
from .findings import Finding

# Only tests change this: they have no systemd, and start the program as a plain child process.
USES_SYSTEMD = True
# The restrictions of Debian's redis-server.service and of Cistern's own units.
RESTRICTIONS = (
    "CapabilityBoundingSet=",
    "LockPersonality=true",
    "MemoryDenyWriteExecute=true",
    "NoNewPrivileges=true",
    "PrivateDevices=true",
    "PrivateMounts=true",
    "PrivateTmp=true",
    # The kernel also denies ptrace() and /proc/PID/{mem,root,fd} to the same user outside this user namespace.
    "PrivateUsers=true",
    "ProtectClock=true",
    "ProtectControlGroups=true",
    "ProtectHome=true",
    "ProtectHostname=true",
    "ProtectKernelLogs=true",
    "ProtectKernelModules=true",
    "ProtectKernelTunables=true",
    "ProtectProc=invisible",
    "ProtectSystem=strict",
    "RestrictNamespaces=true",
    "RestrictRealtime=true",
    "RestrictSUIDSGID=true",
    "SystemCallArchitectures=native",
    "SystemCallErrorNumber=EPERM",
    "SystemCallFilter=@system-service",
    "SystemCallFilter=~@privileged @resources",
    # ProtectSystem leaves these directories writable.
    "InaccessiblePaths=-/dev/shm -/dev/mqueue",
    # A core dump would contain passwords.
    "LimitCORE=0",
    "UMask=0077",
)
UNIT_PREFIX = "cistern-temporary-"
# The scratch directory, as the program sees it.
_MOUNT_POINT = "/tmp/work"
_MAX_OUTPUT_BYTES = 1 << 20
_LOCALE = "C.UTF-8"
# Stops the unit $0 when the caller has finished. If the caller was killed, it also removes the scratch directory $1.
_STOP_SCRIPT = 'trap "" TERM; read -r line; systemctl stop "$0"; [ "$line" ] || { rm -rf -- "$1"; rmdir -- "${1%/*}"; }'


class Unavailable(RuntimeError):
    """systemd could not start the program in its sandbox."""


class Limits(typing.NamedTuple):
    """The exceptions to a sandbox."""

    # the maximum run time; 0 means until the calling process exits
    seconds: int = 120
    has_network: bool = False
    # the directories, in addition to /usr/lib, from which the program may load code; None allows all
    libraries: tuple[str, ...] | None = ()
    # "Name=value" settings that extend or replace RESTRICTIONS
    overrides: tuple[str, ...] = ()


DEFAULT_LIMITS = Limits()


@contextlib.contextmanager
def create_scratch_directory(parent: str | None = None) -> typing.Iterator[str]:
    """Yield an empty directory for a Process, below a private directory in `parent`. Remove both afterwards.

    Add files only before the first Process starts. From then on, the content is untrusted.
    """
    private = fs.make_unique_directory(os.path.join(parent or tempfile.gettempdir(), UNIT_PREFIX))
    try:
        fs.mkdir(f"{private}/work", 0o700)
        yield f"{private}/work"
    finally:
        fs.rmtree(private, ignore_errors=True)


def copy_input(source: str, target: str, user: str) -> None:
    """Copy a file into a scratch directory, if `user` may read it. Raises OSError and fs.UnsafePath."""
    with contextlib.ExitStack() as stack:
        with fs.as_user(user):
            original = stack.enter_context(fs.open(source, "rb"))
        if not stat.S_ISREG(os.fstat(original.fileno()).st_mode):
            raise OSError(errno.EINVAL, "Not a regular file", source)
        fs.makedirs(os.path.dirname(target))
        shutil.copyfileobj(original, stack.enter_context(fs.open(target, "wb", permissions=0o600)))


def switch_user(user: str) -> None:
    """Make a root process run as `user`, with root as its saved ID for regain_root().

    The user's other processes cannot attach to it, unlike to a program that was started as that user.
    """
    if os.geteuid() == 0:
        account = pwd.getpwnam(user)
        os.initgroups(account.pw_name, account.pw_gid)
        os.setresgid(account.pw_gid, account.pw_gid, 0)
        os.setresuid(account.pw_uid, account.pw_uid, 0)


def give_up_root() -> None:
    """Make switch_user() permanent."""
    os.setresgid(*[os.getgid()] * 3)
    os.setresuid(*[os.getuid()] * 3)


@contextlib.contextmanager
def regain_root() -> typing.Iterator[None]:
    """Run the block as root after switch_user(). Only root can create a sandbox."""
    users, groups = os.getresuid(), os.getresgid()
    with contextlib.ExitStack() as undo:
        if users[1] != 0 and users[2] == 0:
            os.setresuid(0, 0, 0)
            undo.callback(os.setresuid, *users)
            os.setresgid(0, 0, 0)
            undo.callback(os.setresgid, *groups)
        yield


class Process:
    """A context manager that runs a program in `directory`. The program is killed on exit, and if the caller dies.

    `directory` comes from create_scratch_directory(). It has another path in the sandbox, so refer to its files by
    relative paths. `stdin` and the output stay in memory and never reach the journal; `command` must have no secrets.

    A job that already runs in a sandboxed unit passes None as `user`, and any directory. The program then inherits the
    job's user and sandbox, and `limits` has no effect.
    """

    def __init__(
        self, command: list[str], directory: str, user: str | None, stdin: str = "", limits: Limits = DEFAULT_LIMITS
    ):
        self._command, self._directory, self._user, self._stdin, self._limits = command, directory, user, stdin, limits
        self._unit = f"{UNIT_PREFIX}{os.urandom(8).hex()}.service" if user and USES_SYSTEMD else ""

    def __enter__(self) -> Process:
        with contextlib.ExitStack() as stack:
            self._files = [stack.enter_context(_create_memory_file(text)) for text in (self._stdin, "", "", "")]
            self._is_mounted = bool(self._unit) and _can_mount(self._user)
            if self._user and os.geteuid() == 0:
                _chown_scratch_directory(self._directory, pwd.getpwnam(self._user))
                fs.set_attributes(os.path.dirname(self._directory), mode=0o700 if self._is_mounted else 0o711)
            self._child = stack.enter_context(self._start_unit(stack) if self._unit else self._start_child())
            stack.callback(self._child.kill)
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def _start_child(self) -> subprocess.Popen[bytes]:
        account = pwd.getpwnam(self._user) if self._user and os.geteuid() == 0 else None
        switch = [f"--reuid={account.pw_uid}", f"--regid={account.pw_gid}", "--clear-groups"] if account else []
        stdin, stdout, stderr, _log = self._files
        command = ["setpriv", *switch, "--pdeathsig", "KILL", *self._command]
        environment = {**os.environ, "LC_ALL": _LOCALE}
        return subprocess.Popen(
            command, stdin=stdin, stdout=stdout, stderr=stderr, cwd=self._directory, env=environment
        )

    def _start_unit(self, stack: contextlib.ExitStack) -> subprocess.Popen[bytes]:
        *streams, log = self._files
        stopper = stack.enter_context(
            subprocess.Popen(
                ["sh", "-c", _STOP_SCRIPT, self._unit, self._directory],
                stdin=subprocess.PIPE,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                pass_fds=streams,
                start_new_session=True,
            )
        )
        stack.callback(stopper.communicate, b"done\n")
        # `systemd-run --pipe` and `--wait` need D-Bus, which minimal hosts lack. It waits for a oneshot unit anyway.
        properties = [
            f"Standard{name}=file:/proc/{stopper.pid}/fd/{descriptor}"
            for name, descriptor in zip(("Input", "Output", "Error"), streams)
        ]
        properties += [
            "KillSignal=SIGKILL",
            f"TimeoutStartSec={self._limits.seconds or 'infinity'}",
            f"User={self._user}",
            f"Environment=LC_ALL={_LOCALE}",
            *_list_restrictions(self._command[0], self._limits),
        ]
        if self._is_mounted:
            # If namespaces fail, systemd skips most restrictions, but it refuses to skip a bind mount.
            properties += [f"BindPaths={_quote(self._directory)}:{_MOUNT_POINT}", f"WorkingDirectory={_MOUNT_POINT}"]
        else:
            properties += [f"WorkingDirectory={self._directory}"]
        command = _build_command(self._unit, properties, self._command)
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def find_socket(self, name: str) -> str:
        """Return a path to the Unix socket `name` in the directory, which the program cannot redirect afterwards.

        Raises OSError if there is no such socket, also if `name` is a link to one.
        """
        handle = os.open(os.path.join(self._directory, name), os.O_PATH | os.O_NOFOLLOW)
        if not stat.S_ISSOCK(os.fstat(handle).st_mode):
            os.close(handle)
            raise OSError(errno.ENOTSOCK, os.strerror(errno.ENOTSOCK), name)
        self._cleanup.callback(os.close, handle)
        return f"/proc/self/fd/{handle}"

    def has_exited(self) -> bool:
        return self._child.poll() is not None

    def wait(self) -> subprocess.CompletedProcess[str]:
        """Wait until the program exits. Return the end of its output, and a status that is 0 only after success.

        Raises Unavailable if the program did not start in its sandbox, or failed without any output.
        """
        status = self._child.wait()
        stdout, stderr, log = map(_read_memory_file, self._files[1:])
        if self._unit and status and not stdout and not stderr:
            raise Unavailable(
                Finding(
                    "HOST_SANDBOX_FAILED",
                    f"{self._command[0]} did not run as {self._user} in a systemd sandbox, or failed "
                    f"without output. See `journalctl -u {self._unit}`. The sandbox needs root, and a kernel "
                    "that allows "
                    f"user and mount namespaces. {log.strip()}",
                )
            )
        return subprocess.CompletedProcess(self._command, status, stdout, stderr)


def run(
    command: list[str], user: str, stdin: str = "", limits: Limits = DEFAULT_LIMITS
) -> subprocess.CompletedProcess[str]:
    """Run a Process in an empty directory until it exits; see Process.wait()."""
    with create_scratch_directory() as directory, Process(command, directory, user, stdin, limits) as process:
        return process.wait()


def _build_command(unit: str, properties: list[str], command: list[str]) -> list[str]:
    return [
        *("systemd-run", "--quiet", "--collect", "--no-ask-password", f"--unit={unit}"),
        f"--description=Cistern: temporary {os.path.basename(command[0])}",
        *(f"--property={each}" for each in ("Type=oneshot", "DefaultDependencies=no", *properties)),
        *("--", *(word.replace("$", "$$") for word in command)),
    ]


@functools.cache
def _can_mount(user: str) -> bool:
    """Return False in a container that denies mount namespaces. There, systemd also runs the real service without."""
    if not fs.exists("/run/systemd/container"):
        return True
    properties = [f"User={user}", "PrivateUsers=true", "BindReadOnlyPaths=/usr:/tmp"]
    command = _build_command(f"{UNIT_PREFIX}{os.urandom(8).hex()}.service", properties, ["/bin/true"])
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def _list_restrictions(program: str, limits: Limits) -> list[str]:
    found = [*RESTRICTIONS, *limits.overrides]
    if limits.has_network:
        found += ["RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX"]
    else:
        found += ["RestrictAddressFamilies=AF_UNIX", "PrivateNetwork=true"]
    if limits.libraries is not None and _read_systemd_version() >= 248:
        allowed = (shutil.which(program) or program, "/usr/lib", "/lib", *limits.libraries)
        found += [
            f"NoExecPaths=/ /tmp /var/tmp -{_MOUNT_POINT}",
            "ExecPaths=" + " ".join(_quote(f"-{path}") for path in allowed),
        ]
    return found


@functools.cache
def _read_systemd_version() -> int:
    output = subprocess.run(["systemd-run", "--version"], capture_output=True, text=True, check=False).stdout
    return int(re.findall(r"\d+", output)[0])


def _quote(path: str) -> str:
    return json.dumps(path, ensure_ascii=False)


def _chown_scratch_directory(directory: str, account: pwd.struct_passwd) -> None:
    """Recursively chown a scratch directory. Skip one that `account` already owns, as it may contain planted links."""
    if fs.stat(directory).st_uid == account.pw_uid:
        return
    for _path, _directories, names, descriptor in os.fwalk(directory, topdown=False):
        for name in (*names, "."):
            os.chown(name, account.pw_uid, account.pw_gid, dir_fd=descriptor, follow_symlinks=False)


@contextlib.contextmanager
def _create_memory_file(text: str) -> typing.Iterator[int]:
    # An interpreter that was built against an old C library, such as conda-forge's, has no memfd_create().
    with (
        os.fdopen(os.memfd_create("sandbox"), "w+b")
        if hasattr(os, "memfd_create")
        else tempfile.TemporaryFile(dir="/dev/shm")
    ) as file:
        file.write(text.encode("utf-8", "surrogateescape"))
        file.seek(0)
        yield file.fileno()


def _read_memory_file(descriptor: int) -> str:
    start = max(0, os.fstat(descriptor).st_size - _MAX_OUTPUT_BYTES)
    return os.pread(descriptor, _MAX_OUTPUT_BYTES, start).decode(errors="replace")
