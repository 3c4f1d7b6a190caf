"""Run the backup units of a Redis instance on its host, and inspect the repository."""

import json
import re
import urllib.request
from xml.etree import ElementTree

import faults
from waiting import wait_for

STATE = "/var/lib/cistern/redis-backup"


class Backups:
    """The backup units of one instance. `unit` is their name prefix and `state` is their state directory."""

    def __init__(self, instance, store):
        self.instance, self.store = instance, store
        suffix = instance.vars["redis_instance"]
        self.name = f"redis-{suffix}" if suffix else "redis"
        self.unit, self.state = f"cistern-redis-backup-{self.name}", f"{STATE}/{self.name}"
        self.repository = instance.vars["redis_backup"]["repository"]

    def run(self, operation, fails=False):
        """Run a job to completion and return its JSON result. Assert that it fails exactly if `fails` is set."""
        output = self.sh(
            f"systemctl start {self.unit}@{operation} 2> /dev/null; echo $?; cat {self.state}/{operation}.json"
        )
        code, _, result = output.partition("\n")
        parsed = json.loads(result)
        assert (code != "0") == fails == (not parsed["ok"]), output
        return parsed

    def begin(self, operation):
        self.sh(f"systemctl start --no-block {self.unit}@{operation}")

    def start_and_kill(self, program, pattern):
        """Start a backup, and kill the whole unit when it runs this program with matching arguments."""
        self.sh(
            f"systemctl reset-failed '{self.unit}*'; systemctl start --no-block {self.unit}@take; "
            f"for i in $(seq 3000); do pkill -STOP -f '^/usr/bin/{program} .*{pattern}' && "
            f"exec systemctl kill --signal=KILL {self.unit}@take; sleep .02; done; exit 1"
        )

    def wait_until_idle(self, seconds=60):
        """Wait until none of the instance's backup units is starting or stopping."""
        command = f"systemctl list-units --no-legend --plain --state=activating,deactivating '{self.unit}*'; true"
        wait_for(lambda: not self.sh(command), seconds)

    def result(self, operation):
        return self.sh(f"systemctl show --property Result --value {self.unit}@{operation}")

    def sh(self, command):
        return faults.run_on_host(self.instance, command)

    def facts(self):
        return json.loads(self.sh(f"cat {self.state}/facts.json"))

    def leftovers(self):
        """Return the working directories on the host and the repository locks that jobs have left behind."""
        return [
            *self.sh(f"cd {self.state}; ls -d copy verify source restore 2> /dev/null || true").split(),
            *self.list_repository_files("locks"),
        ]

    def snapshots(self):
        return self.list_repository_files("snapshots")

    def list_repository_files(self, directory):
        """Return the file names in a repository directory, read directly from the SFTP or S3 storage."""
        if self.repository.startswith("sftp:"):
            return sorted(faults.run_on_host(self.store, f"ls {self.repository.split(':', 2)[2]}/{directory}").split())
        host, bucket, prefix = self.repository.removeprefix("s3:http://").split("/", 2)
        with urllib.request.urlopen(
            f"http://{host}/{bucket}?list-type=2&prefix={prefix}/{directory}/", timeout=20
        ) as response:
            listing = ElementTree.fromstring(response.read())
        return sorted(each.text for each in listing.iter() if each.tag.endswith("}Key"))


def find_primary(cache):
    [found] = [instance for instance in cache.values() if instance.role() == "master"]
    return found


def parse_metrics(text, deployment):
    """Return {name without prefix: value} of the backup metrics in a textfile collector file."""
    samples = re.findall(rf'^cistern_redis_backup_(\w+)\{{deployment="{deployment}"\}} (\S+)$', text, re.MULTILINE)
    return {name: float(value) for name, value in samples}
