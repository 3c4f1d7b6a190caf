"""A client that continuously writes keys and reads them back."""

from background import Background


class Writer(Background):
    """Writes numbered keys to one instance during a `with` block, and records failures in `errors`."""

    def __init__(self, instance):
        super().__init__()
        self.client = instance.redis()
        self.client.ping()
        self.written = 0
        self.errors = []

    def _run(self):
        while not self._stop.is_set():
            key = f"written:{self.written}"
            try:
                self.client.set(key, self.written)
                if self.client.get(key) != str(self.written):
                    self.errors.append(f"{key} is missing")
                self.written += 1
                self._stop.wait(0.005)
            except Exception as error:  # Any error would be visible to an application.
                self.errors.append(repr(error))
                self._stop.wait(0.05)
