"""Exceptions of the Ansible modules. The class shows whether the host was changed before the error."""


class Refused(Exception):
    """The operation is unsafe or impossible, and nothing was changed. Each argument is a Finding."""

    def __str__(self) -> str:
        return "; ".join(map(str, self.args))


class LosesData(Refused):
    """The operation was refused because it would lose data."""


class Failed(Exception):
    """The operation started but did not complete. The message gives the cause and the resulting state."""


class ConfigRejected(Exception):
    """The server rejected a configuration. The message is the server's error."""


class FailedWithResult(Exception):
    """The operation failed, but has a record to return, for example with the steps that it has applied."""

    def __init__(self, problem: object, result: object) -> None:
        super().__init__(problem)
        self.result = result
