"""Run the backup units of a Citus node on its host, and inspect the repository."""

import contextlib
import json
import re
from concurrent.futures import ThreadPoolExecutor

import faults

STATE = "/var/lib/cistern/citus-backup"
# The address of the object store on its own host.
STORE = "http://127.0.0.1:5000"


class Backups:
    def __init__(self, node):
        self.node, cluster = node, node.vars["citus_instance"]
        self.unit, self.state = f"cistern-citus-backup-{cluster}", f"{STATE}/{cluster}"

    def run(self, operation, fails=False):
        """Run a job to completion and return its JSON result. Assert that it fails exactly if `fails` is set."""
        wait_until_stopped = (
            f"while [ $(systemctl is-active {self.unit}@{operation}) = deactivating ]; do sleep .2; done"
        )
        start = f"systemctl start {self.unit}@{operation} 2> /dev/null; echo $?; cat {self.state}/{operation}.json"
        output = faults.run_on_host(self.node, f"{wait_until_stopped}; {start}")
        code, _, result = output.partition("\n")
        parsed = json.loads(result)
        assert (code != "0") == fails == (not parsed["ok"]), output
        return parsed

    @contextlib.contextmanager
    def watching_for(self, state):
        """Yield a predicate that becomes true when a restore reaches this state. Polling on the host is fastest."""
        wait = f"for i in $(seq 3000); do grep -qsw {state} {self.state}/journal.json && exit; sleep .05; done; exit 1"
        with ThreadPoolExecutor() as pool:
            watcher = pool.submit(faults.run_on_host, self.node, wait)
            yield watcher.done
            watcher.result()


class Store:
    """The objects of the S3 repository. `instance` is the host that runs the object store."""

    def __init__(self, instance, repository):
        self.instance = instance
        self.bucket, self.path = repository["s3-bucket"], repository["path"].strip("/")

    def objects(self, directory):
        """Return {name: size in bytes} of the first 1,000 objects below a repository directory."""
        listed = self._python(f"read('{STORE}/{self.bucket}?list-type=2&prefix={self.path}/{directory}').decode()")
        found = re.findall(r"<Key>([^<]+)</Key>.*?<Size>(\d+)</Size>", listed, re.DOTALL)
        return {name: int(size) for name, size in found}

    def remove(self, name):
        self._python(f"urlopen(Request('{STORE}/{self.bucket}/{name}', method='DELETE', headers=who)).status")

    def _python(self, expression):
        program = f"""
import sys
from urllib.request import Request, urlopen
# The server requires an Authorization header but does not verify it.
who = {{"Authorization": "AWS4-HMAC-SHA256 Credential=x/20260101/x/s3/aws4_request", "Content-Type": "a/b"}}
read = lambda where: urlopen(Request(where, headers=who)).read()
sys.stdout.write(str({expression}))
"""
        return faults.run_on_host(self.instance, f"python3 - <<'PROGRAM'\n{program}\nPROGRAM")
