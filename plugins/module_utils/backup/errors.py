"""Exceptions of the backup jobs. The argument of each is a one-line Finding for the operator."""


class BackupFailed(Exception):
    """A backup operation failed. Existing backups are unaffected."""


class Damaged(BackupFailed):
    """A backup is corrupt or unreadable."""


class NotReachable(BackupFailed):
    """The repository is unreachable or denies access."""


class OtherCluster(BackupFailed):
    """The pgBackRest stanza in the repository belongs to a different PostgreSQL cluster."""


class NoRepository(BackupFailed):
    """The repository or stanza does not exist."""


class Locked(BackupFailed):
    """Another job holds an exclusive lock on the repository."""


class AlreadyInitialized(BackupFailed):
    """The repository to be created exists."""
