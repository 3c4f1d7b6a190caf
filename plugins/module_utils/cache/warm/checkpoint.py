"""Save the progress of cache warming in a file, so that an interrupted run can resume where it stopped."""

import json
import os
import time

from ...host import fs


def write_json_file(path, positions):
    """Atomically replace a file with JSON."""
    write_text(path, json.dumps(positions))


def write_text(path, text, mode=0o644):
    """Atomically replace a file with text.

    If root writes a file that is not world-readable, the file gets the same owner as its directory, so that the cache
    warming services can read it.
    """
    owner = None
    if not mode & 0o004 and os.geteuid() == 0:
        directory = fs.stat(os.path.dirname(path))
        owner = (directory.st_uid, directory.st_gid)
    fs.write_text(path, text, mode, owner=owner)


def read_json_file(path):
    """Return the content of a JSON file, or {} if it is missing or invalid."""
    try:
        with fs.open(path, encoding="utf-8") as file:
            return json.load(file)
    except (OSError, ValueError):
        return {}


class Checkpoint:
    """Stores how far cache warming has read each data source, so that an interrupted run can resume there.

    A saved position is discarded if the source has changed, if warmed keys may have expired, or if Redis has restarted
    and may have lost them. `server` is the Redis run ID.
    """

    def __init__(self, path, server="", now=time.time):
        self._path, self.server, self._now, self._began = path, server, now, {}

    def get_resume_position(self, name, digest, shortest):
        """Return the position in the data source at which cache warming resumes, or None to start from the beginning.

        `shortest` is the shortest TTL of the warmed keys, in seconds. If warming began longer ago than that, keys may
        have expired, so the result is None.
        """
        positions = self._get_checkpoint_if_still_valid(read_json_file(self._path), name, digest)
        return tuple(positions["position"]) if positions and self._now() - positions["began"] <= shortest else None

    def get_first_warmed_keys(self, name):
        """Return the names of the first few keys that an interrupted cache warming wrote for the key family `name`.

        The caller checks that these keys still exist in Redis before it resumes warming.
        """
        return read_json_file(self._path).get(name, {}).get("first", [])

    def reset_progress_of_key_family(self, name):
        """Start warming a key family from the beginning: discard its saved position and record the start time.

        The start time is later used to determine whether warmed keys may have expired.
        """
        self.discard_resume_position(name)
        self._began[name] = self._now()

    def save_resume_position(self, name, digest, position, first=()):
        positions = read_json_file(self._path)
        before = self._get_checkpoint_if_still_valid(positions, name, digest) or {
            "source": digest,
            "server": self.server,
            "began": self._began.get(name) or self._now(),
            "first": list(first),
        }
        positions[name] = {**before, "position": list(position)}
        # Key names can be secret, for example session IDs.
        write_text(self._path, json.dumps(positions), mode=0o600)

    def discard_resume_position(self, name):
        positions = read_json_file(self._path)
        if positions.pop(name, None) is not None:
            write_text(self._path, json.dumps(positions), mode=0o600)

    def _get_checkpoint_if_still_valid(self, positions, name, digest):
        found = positions.get(name)
        same = isinstance(found, dict) and (found.get("source"), found.get("server")) == (digest, self.server)
        return found if same else None
