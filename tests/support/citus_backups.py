"""Run the backup units of a Citus node on its host."""

import contextlib
import json
from concurrent.futures import ThreadPoolExecutor

import faults

STATE = "/var/lib/cistern/citus-backup"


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
