---
fixed:
  - >-
    A Citus restore point counts only if its backups and all WAL up to it are in the repository. A gap fails new points (`BACKUP_WAL_GAP`), and the
    next archive check takes a full backup. A restore omits the points behind a gap. No restart is needed.
changed:
  - >-
    A Redis or Citus backup repository that is not mounted is never initialized again. Runs and jobs stop with `BACKUP_REPOSITORY_NOT_MOUNTED` or
    `BACKUP_REPOSITORY_LOST`. After emptying or replacing a repository, run `cistern.core.citus` or `cistern.core.redis` with
    `-e cistern_confirm=<database or deployment>:repository`. Do the same after mounting the volume of a Citus node on which 1.0.0 has
    taken backups below the mount point.
