"""A client that shares a network partition with a primary, and keeps writing to its address after a failover."""

import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import faults
import instances
from write_ledger import Write


class IsolatedClient:
    """Runs the load generator in a host's network namespace. After the block, `report` holds its JSON report."""

    def __init__(self, node):
        self.node = node
        self.report = None

    def __enter__(self):
        self.directory = tempfile.TemporaryDirectory(prefix="cistern-drill-")
        self.report_path = Path(self.directory.name) / "account.json"
        certificate = self.node.shown()
        self.process = subprocess.Popen(
            [
                *faults.build_netns_prefix(self.node, environment=["REDIS_PASSWORD"]),
                sys.executable,
                instances.ROOT / "tests" / "support" / "load.py",
                f"--address={self.node.address}:{self.node.port}",
                "--writers=2",
                "--rate=60",
                *([f"--ca={self.node.ca}"] if self.node.ca else []),
                *(["--cert", certificate["ssl_certfile"], "--key", certificate["ssl_keyfile"]] if certificate else []),
                *([f"--user={self.node.user}"] if self.node.user else []),
                f"--json={self.report_path}",
            ],
            env={**os.environ, "REDIS_PASSWORD": self.node.vars["redis_password"]},
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )
        return self

    def __exit__(self, *error):
        self.process.send_signal(signal.SIGTERM)
        stderr = self.process.communicate(timeout=60)[1]
        if error[0] is None:
            assert self.report_path.exists(), f"the client on {self.node} wrote no report: {stderr}"
            self.report = json.loads(self.report_path.read_text(encoding="utf-8"))
        self.directory.cleanup()

    def writes(self):
        return [Write(**each) for each in self.report["writes"]]
