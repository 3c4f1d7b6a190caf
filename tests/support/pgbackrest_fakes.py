"""A fake pgBackRest repository, with the `info --output=json` format of version 2.45."""

import json

from ansible_collections.cistern.core.plugins.module_utils.backup.errors import NoRepository
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import parse_stanza

NOON = 1795867200  # 2026-11-28 12:00 UTC


def make_backup(label, at=NOON, timeline=1, lsn="0/2000100", size=23213879, **overrides):
    """Return a backup entry that ended at Unix time `at` and at the WAL position `lsn`."""
    segment = f"{timeline:08X}000000000000000{int(lsn.partition('/')[2], 16) >> 24:X}"
    return {
        "annotation": None,
        "archive": {"start": segment, "stop": segment},
        "database": {"id": 1, "repo-key": 1},
        "error": False,
        "info": {"delta": size, "repository": {"delta": 3088368, "size": 3088368}, "size": size},
        "label": label,
        "lsn": {"start": "0/2000028", "stop": lsn},
        "timestamp": {"start": at - 3, "stop": at},
        "type": {"F": "full", "D": "diff"}[label[-1]],
        **overrides,
    }


def make_stanza(name, *backups, code=0, message="ok"):
    """Return a node's stanza entry. A `code` above 2 means that it is unreadable, and `message` gives the reason."""
    repository = {"cipher": "aes-256-cbc", "key": 1, "status": {"code": code, "message": message}}
    status = {"code": code, "message": "other" if code == 99 else message}
    archive = [{"database": {"id": 1, "repo-key": 1}, "id": "15-1", "max": None, "min": None}]
    return {"name": name, "backup": list(backups), "archive": archive, "db": [], "repo": [repository], "status": status}


class Repository:
    """Replaces PgBackRest for the stanza `own`. `found` are the existing stanzas; `fails` is {command: exception}."""

    def __init__(self, own, *found, **fails):
        self.config, self.stanza, self.found, self.fails, self.calls = "/etc/x.conf", own, list(found), fails, []

    def info(self):
        if "info" in self.fails:
            raise self.fails["info"]
        return {each["name"]: parse_stanza(each) for each in self.found}

    def _list(self, path):
        """All backups exist, and so do the first WAL segments of the first timelines."""
        if path.startswith("backup/"):
            return [backup["label"] for stanza in self.found for backup in stanza["backup"]]
        segments = [f"{timeline:08X}{number:016X}-checksum.gz" for timeline in (1, 2, 3) for number in range(16)]
        return [*segments, "00000002.history", "00000003.history"]

    def call(self, command, *options, path="", **_more):
        if command == "repo-ls":
            return json.dumps({name: {} for name in self._list(path)})
        self.calls.append((command, *options))
        if command.replace("-", "_") in self.fails:
            raise self.fails[command.replace("-", "_")]
        if command == "stanza-create":
            self.fails = {name: error for name, error in self.fails.items() if not isinstance(error, NoRepository)}
        return ""
