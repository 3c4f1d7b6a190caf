"""Store the warming progress of each cache key family. Writes are atomic, so the file survives a killed run."""

import json
import os
import time

from ...host import atomic


def write_json_file(path, positions):
    """Atomically replace a file with JSON."""
    write_text(path, json.dumps(positions))


def write_text(path, text, mode=0o644):
    """Atomically replace a file with text.

    A private file written by root gets the directory's owner, so that the systemd services can read it.
    """
    owner = None
    if not mode & 0o004 and os.geteuid() == 0:
        directory = os.stat(os.path.dirname(path))
        owner = (directory.st_uid, directory.st_gid)
    atomic.write_atomically(path, text, mode, owner=owner)


def read_json_file(path):
    """Return the content of a JSON file, or {} if it is missing or invalid."""
    try:
        with open(path, encoding="utf-8") as file:
            return json.load(file)
    except (OSError, ValueError):
        return {}


class Checkpoint:
    """The saved positions from which interrupted cache warming resumes, one per cache key family.

    A position is valid while the source and the server are unchanged and no key can have expired. `server` is the
    server's run ID. A restarted server may have lost the keys.
    """

    def __init__(self, path, server="", now=time.time):
        self._path, self.server, self._now, self._began = path, server, now, {}

    def get_resume_position(self, name, digest, shortest):
        """Return the source position at which warming resumes, or None to start over.

        `shortest` is the minimum TTL in seconds.
        """
        positions = self._get_valid_entry(read_json_file(self._path), name, digest)
        return tuple(positions["position"]) if positions and self._now() - positions["began"] <= shortest else None

    def get_first_keys(self, name):
        """Return the first keys that were warmed for a cache key family, to check that the cache still has them.

        If one is missing, the saved position cannot be trusted.
        """
        return read_json_file(self._path).get(name, {}).get("first", [])

    def begin_family(self, name):
        """Discard the saved position of a cache key family, and record when its warming starts.

        Key expiry is calculated from that time.
        """
        self.discard_position(name)
        self._began[name] = self._now()

    def save_position(self, name, digest, position, first=()):
        positions = read_json_file(self._path)
        before = self._get_valid_entry(positions, name, digest) or {
            "source": digest,
            "server": self.server,
            "began": self._began.get(name) or self._now(),
            "first": list(first),
        }
        positions[name] = {**before, "position": list(position)}
        # Key names can be secret, for example session IDs.
        write_text(self._path, json.dumps(positions), mode=0o600)

    def discard_position(self, name):
        positions = read_json_file(self._path)
        if positions.pop(name, None) is not None:
            write_text(self._path, json.dumps(positions), mode=0o600)

    def _get_valid_entry(self, positions, name, digest):
        found = positions.get(name)
        same = isinstance(found, dict) and (found.get("source"), found.get("server")) == (digest, self.server)
        return found if same else None
