"""The backup job of a Redis instance, which uses restic."""

import contextlib
import json
import os

from ...host import fs
from .. import job
from ..restic import QUERY_TIMEOUT_SECONDS, Restic

# Working directories that a job deletes when it ends.
WORK_DIRS = ("copy", "verify", "source")
# Seconds to wait for a repository lock. The shards of a cluster share one repository.
REPOSITORY_LOCK_SECONDS = 1800


class Job(job.Job):
    """The configuration and state of an instance's backup job, with a restic client for the repository."""

    def __init__(self, declared, credentials, state):
        super().__init__(declared, credentials, state)
        where = json.loads(self.secret("repository.json"))
        if where["known_hosts"]:
            fs.write_text(self.path("known_hosts"), where["known_hosts"] + "\n", 0o600)
        self.restic = Restic(where, credentials, state)
        # True for Redis Cluster, where all nodes also accept a shared password for the backup user.
        self.has_slots = bool(declared.get("slots"))
        self.cluster_password = where.get("cluster_password", "")
        if self.has_slots:
            self.restic.timeout = REPOSITORY_LOCK_SECONDS

    def copy_for_remote_node(self, node):
        """Return a copy of this backup job that connects to another Redis Cluster node, with the cluster's password."""
        there = {"host": node["host"], "addresses": [node["address"]], "port": node["port"], "aof": {}}
        return _RemoteNodeJob({**self.declared, **there}, self._credentials, self.state)

    def open_source_repository(self, request):
        """Return (restic client, host name under which restic stored the snapshots) for the repository to restore from.

        This is the repository in request["source"] if that is set, otherwise this deployment's backup repository.
        """
        source = request.get("source")
        if not source:
            return self.restic, self.series
        directory = self.path("source")
        fs.makedirs(directory, mode=0o700)
        for name in ("repository.password", "ssh.key"):
            fs.write_text(os.path.join(directory, name), source[name], 0o600)
        fs.write_text(os.path.join(directory, "known_hosts"), source["known_hosts"] + "\n", 0o600)
        found = Restic(source, directory, directory)
        found.timeout = self.restic.timeout
        return found, source["series"]

    @contextlib.contextmanager
    def locked(self, name="lock", seconds=None):
        with super().locked(name, seconds):
            try:
                yield
            finally:
                # Delete the other repository's secrets.
                fs.rmtree(self.path("source"), ignore_errors=True)

    def clean(self):
        """Remove the working files and the repository lock of a killed job.

        `restic unlock` removes only old locks and locks of dead local processes.
        """
        for name in WORK_DIRS:
            fs.rmtree(self.path(name), ignore_errors=True)
        self.restic.call("unlock", seconds=QUERY_TIMEOUT_SECONDS)


class _RemoteNodeJob(Job):
    def secret(self, name):
        return self.cluster_password if name == "redis.password" else super().secret(name)
