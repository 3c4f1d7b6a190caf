"""Record the command lines of all processes, so that tests can check them for secrets."""

from pathlib import Path

from background import Background

# Sample each process several times: after fork(), it has its parent's arguments until it calls exec().
SAMPLES_PER_PROCESS = 20


class CommandLineRecorder(Background):
    """Polls /proc during a `with` block. This includes the processes of the lab hosts, which are containers.

    `seen` is the set of command lines, with arguments joined by spaces.
    """

    def __init__(self):
        super().__init__()
        self.seen = set()

    def _run(self):
        sample_counts: dict = {}
        while not self._stop.wait(0.01):
            processes = [path for path in Path("/proc").iterdir() if path.name.isdigit()]
            sample_counts = {path.name: sample_counts.get(path.name, 0) + 1 for path in processes}
            for path in processes:
                if sample_counts[path.name] <= SAMPLES_PER_PROCESS:
                    self._read(path)

    def _read(self, path):
        try:
            words = (path / "cmdline").read_bytes().rstrip(b"\0").split(b"\0")
        except OSError:  # The process has exited.
            return
        self.seen.add(b" ".join(words).decode(errors="replace"))
