"""Boot the host of inventory.yml in qemu and provision it. Software emulation needs neither KVM nor root."""

import hashlib
import platform
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import instances
import pytest
from inventory import ROOT
from waiting import wait_for

HERE = Path(__file__).parent
INVENTORY = HERE / "inventory.yml"
BOOT_SECONDS = 900


def build_image():
    """Return the directory with the kernel, initrd and disk. They are rebuilt if the recipe or lab image changes."""
    base = subprocess.check_output([ROOT / "lab/image", "bookworm"], text=True).strip()
    recipe = (HERE / "build-disk").read_text()
    cache = ROOT / "lab/.state/vm"
    image = cache / hashlib.sha256((base + recipe).encode()).hexdigest()[:12]
    if not image.exists():
        shutil.rmtree(cache, ignore_errors=True)
        unfinished = cache / "unfinished"
        unfinished.mkdir(parents=True)
        podman = [ROOT / "lab/podman", "run", "--rm", "--network=host", f"--volume={unfinished}:/out"]
        subprocess.run([*podman, base, "sh", "-c", recipe], check=True)
        unfinished.rename(image)
    return image


class VirtualMachine(instances.Instance):
    """A Redis instance in a virtual machine, which runs on a copy of the image's disk in `directory`."""

    def __init__(self, image, directory):
        super().__init__("vm1", instances.read_instances(INVENTORY)["vm1"].vars)
        self.image, self.disk, self.console = image, directory / "disk", directory / "console.log"
        subprocess.run(["cp", "--sparse=always", image / "disk", self.disk], check=True)

    def power_on(self):
        """Start qemu. The guest cannot open connections to the outside."""
        forward = f"tcp:{self.address}:{self.vars['ansible_port']}-:22"
        self.qemu = subprocess.Popen(
            [
                *("qemu-system-x86_64", "-accel", "tcg", "-m", "1024", "-nodefaults", "-display", "none"),
                # The guest's clock counts instructions, so that slow emulation triggers no timeout in the guest.
                *("-icount", "shift=1"),
                *("-kernel", self.image / "kernel", "-initrd", self.image / "initrd"),
                *("-append", "root=/dev/vda rw console=ttyS0 quiet mitigations=off", "-serial", f"file:{self.console}"),
                *("-drive", f"file={self.disk},format=raw,if=virtio"),
                *("-nic", f"user,model=virtio-net-pci,restrict=on,hostfwd={forward}"),
            ]
        )
        self._wait_for_boot()

    def power_off(self):
        """Kill qemu. The guest loses its page cache; writes that reached the virtual disk remain."""
        self.qemu.kill()
        self.qemu.wait()
        instances.close_tunnels({self.name: self})

    def reboot(self):
        previous = self.run("cat /proc/sys/kernel/random/boot_id")
        self.host.run("systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
        instances.close_tunnels({self.name: self})
        self._wait_for_boot(previous)

    def read_kernel_settings(self):
        """Return [overcommit_memory, somaxconn, transparent huge page mode] of the running kernel."""
        sysctls = self.run("sysctl --values vm.overcommit_memory net.core.somaxconn").split()
        return [*sysctls, re.search(r"\[(\w+)\]", self.run("cat /sys/kernel/mm/transparent_hugepage/enabled"))[1]]

    def _wait_for_boot(self, previous_id=""):
        def has_booted():
            assert self.qemu.poll() is None, "qemu has exited"
            try:
                if self.run("cat /proc/sys/kernel/random/boot_id") == previous_id:
                    return False
                return self.host.run("systemctl is-system-running --wait").stdout.strip() in ("running", "degraded")
            except RuntimeError:  # ssh cannot connect yet
                return False

        try:
            wait_for(has_booted, BOOT_SECONDS)
        except AssertionError:
            print(self.console.read_text(errors="replace"))
            raise


@pytest.fixture(scope="session")
def vm():
    """The provisioned machine. `untuned` holds its kernel settings from before the playbook."""
    if platform.machine() != "x86_64":
        pytest.exit(f"The virtual machine requires an x86-64 machine, but this one is {platform.machine()}.", 1)
    if not shutil.which("qemu-system-x86_64"):
        pytest.exit("qemu is not installed. Run 'make test-vm'.", 1)
    with tempfile.TemporaryDirectory(prefix="cistern-vm-") as directory:
        machine = VirtualMachine(build_image(), Path(directory))
        try:
            machine.power_on()
            machine.untuned = machine.read_kernel_settings()
            playbooks = ["playbooks/redis.yml", "playbooks/monitoring.yml"]
            subprocess.run(["ansible-playbook", "-i", INVENTORY, "-l", machine.name, *playbooks], cwd=ROOT, check=True)
            yield machine
        finally:
            machine.power_off()
