"""A Redis backup job and its records, for tests that need neither restic nor a server."""

import dataclasses
import json

from ansible_collections.cistern.core.plugins.module_utils.backup.redis import job
from ansible_collections.cistern.core.plugins.module_utils.backup.redis.manifest import Keyspace, Manifest
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import Backup
from ansible_collections.cistern.core.plugins.module_utils.redis.modules import Modules

NOON = 1795867200  # 2026-11-28 12:00 UTC
CONFIG = job.Config(
    deployment="cache",
    host="redis2",
    series="cache",
    addresses=["192.0.2.2"],
    port=6379,
    user="cistern-backup",
    nodes=[],
    has_sentinels=False,
    has_slots=False,
    repository="/srv/backup",
    modules=Modules(),
    aof=None,
    keep={"daily": 7},
    schedule="hourly",
    verify="weekly",
    metrics="",
)
MANIFEST = Manifest(
    deployment="cache",
    host="redis2",
    at=NOON,
    seconds=1,
    role="replica",
    offset=0,
    redis="7.0.15",
    memory=1,
    keyspace=Keyspace({0: 7}, {0: 7}),
    sample=[],
    keys=7,
    expires=0,
    rdb=10,
    bytes=900,
)


def build_backup(name, at=NOON, **fields):
    return Backup(name, name, at, **fields)


class Job(job.Job):
    """Uses the real code for state files, locks and requests. Keyword arguments replace fields of CONFIG."""

    def __init__(self, directory="/nonexistent", restic=None, **config):
        super().__init__(dataclasses.replace(CONFIG, **config), "", str(directory))
        self.restic, self.operation, self.cleaned = restic, "take", 0

    def secret(self, name):
        access = {"repository": "/srv/backup", "environment": {}, "known_hosts": "", "cluster_password": "x"}
        return json.dumps(access) if name == "repository.json" else f"geheim of {name}\n"

    def clean(self):
        self.cleaned += 1
