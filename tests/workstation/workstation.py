"""A new user's machine: a minimal system without systemd, in a container, with a copy of this checkout."""

import contextlib
import dataclasses
import os
import re
import shlex
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import conda

ROOT = Path(__file__).resolve().parents[2]
PODMAN = ROOT / "lab/podman"
PYTHON_SERIES = (ROOT / ".python-version").read_text().strip()
USER = "dev"
PASSWORD = "throw-away"
# The prompts of sudo and of sudo-rs.
PROMPT = re.compile(rb"\[sudo\] password for \w+:|\[sudo: authenticate\] Password:")
CHECKOUT = f"/home/{USER}/my work/cistern"
CA_BUNDLE = "/etc/ssl/certs/ca-certificates.crt"
# The volume is necessary because an overlay file system cannot hold another one.
PRIVILEGED_OPTIONS = ("--privileged", "--cgroupns=private", "--volume=/var/lib/containers", "--tmpfs=/run")
# The machine trusts this machine's CAs, in case PyPI is reached through a proxy.
SET_UP = f"""
useradd --create-home --shell /bin/bash --groups sudo {USER}
echo {USER}:{PASSWORD} | chpasswd
cat > {CA_BUNDLE}
printf '[global]\\ncert = {CA_BUNDLE}\\n' > /etc/pip.conf
chmod -R a+rX /opt/python
ln -s /opt/python/bin/python{PYTHON_SERIES} /usr/local/bin
"""
UNPACK = f"umask 077; mkdir -p '{CHECKOUT}'; cd '{CHECKOUT}'; tar -x --no-same-owner --no-same-permissions; git init -q"


@dataclasses.dataclass(frozen=True)
class Result:
    exit_code: int
    output: str
    password_prompts: int


@dataclasses.dataclass(frozen=True)
class Workstation:
    name: str

    def feed(self, script: str, data: bytes, user: str = "root") -> None:
        """Run a shell script with `data` on its standard input."""
        subprocess.run([PODMAN, "exec", "-i", f"--user={user}", self.name, "sh", "-ec", script], input=data, check=True)

    def run(self, command: str, user: str = USER) -> Result:
        """Run a command in the checkout, on a new terminal with umask 077 and LANG=C. Answer sudo's prompts."""
        script = f"umask 077; export LANG=C; cd {shlex.quote(CHECKOUT)} && {command}"
        login = [PODMAN, "exec", "--interactive", "--tty", self.name, "runuser", "--login", user, "--session-command"]
        output, prompts = b"", 0
        with subprocess.Popen([*login, script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
            while chunk := process.stdout.read(4096):
                print(chunk.decode(errors="replace"), end="", flush=True)
                output += chunk
                if len(PROMPT.findall(output)) > prompts:
                    prompts += 1
                    process.stdin.write(f"{PASSWORD}\n".encode())
            return Result(exit_code=process.wait(), output=output.decode(errors="replace"), password_prompts=prompts)


def select_suite() -> str:
    """Return Ubuntu 26.04 or, with LAB_DEBIAN_TESTING, Debian testing."""
    return "forky" if os.environ.get("LAB_DEBIAN_TESTING") else "resolute"


def build_image(suite: str, packages: str = "apt,sudo,sudo-rs,make,git,python3,ca-certificates") -> str:
    """Return the name of an image with only these packages, building it if it is missing."""
    image = f"localhost/cistern-lab:workstation-{suite}"
    if subprocess.run([PODMAN, "image", "exists", image], check=False).returncode:
        sources = subprocess.check_output([ROOT / "lab/sources", suite])
        options = ["--quiet", "--variant=minbase", "--dpkgopt=force-unsafe-io", f"--include={packages}"]
        if suite == "forky":  # as in lab/image
            options.append('--aptopt=Acquire::Check-Valid-Until "false"')
        with tempfile.TemporaryDirectory() as directory:
            archive = f"{directory}/image.tar"
            subprocess.run([ROOT / "lab/root", "mmdebstrap", *options, suite, archive, "-"], input=sources, check=True)
            subprocess.run([PODMAN, "import", "--quiet", archive, image], check=True)
    return image


def create_network() -> str:
    """Return the name of a network for the machines. The Podman inside them needs the default subnet for itself."""
    name = "cistern-workstation"
    if subprocess.run([PODMAN, "network", "exists", name], check=False).returncode:
        options = ["--subnet=10.213.99.0/24", "--label=cistern.lab=network"]
        subprocess.run([PODMAN, "network", "create", *options, name], check=True)
    return name


def pack_checkout() -> bytes:
    names = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=ROOT)
    return subprocess.check_output(["tar", "-c", "--ignore-failed-read", "--null", "-T", "-"], input=names, cwd=ROOT)


@contextlib.contextmanager
def start(image: str, is_privileged: bool) -> Iterator[Workstation]:
    """Yield a running machine. Only a privileged one can run containers, on networks of its own."""
    machine = Workstation(f"cistern-workstation-{os.getpid()}-{int(is_privileged)}")
    options = [f"--network={create_network()}", *(PRIVILEGED_OPTIONS if is_privileged else ())]
    # The shell reaps orphans, as init would.
    command = [
        PODMAN,
        "run",
        "--detach",
        f"--name={machine.name}",
        *options,
        image,
        "sh",
        "-c",
        "sleep infinity & wait",
    ]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    try:
        python = conda.install("python", PYTHON_SERIES).parent
        subprocess.run([PODMAN, "cp", python, f"{machine.name}:/opt/python"], check=True)
        machine.feed(SET_UP, Path(CA_BUNDLE).read_bytes())
        machine.feed(UNPACK, pack_checkout(), user=USER)
        yield machine
    finally:
        subprocess.run(
            [PODMAN, "rm", "--force", "--volumes", "--time=0", machine.name], check=True, stdout=subprocess.DEVNULL
        )
