"""Base class for work that runs in a thread during a `with` block."""

import threading


class Background:
    """Subclasses implement `_run`, which must return when `self._stop` is set at the end of the block."""

    def __init__(self):
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_error):
        self._stop.set()
        self._thread.join()

    def _run(self):
        raise NotImplementedError
