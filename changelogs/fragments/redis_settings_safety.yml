changed:
  - Redis settings that would evict keys, block writes or reduce the durability of existing data require ``cistern_confirm=<deployment>``.
  - A Redis configuration with which the server does not start is rolled back.
fixed:
  - A Redis restart hung on a full disk. It now requires free space and a successful save, and calls to systemctl have timeouts.
  - Disabling a command or removing a database could make the AOF unloadable. The AOF is now rewritten first.
  - A stopped Redis server lost its data if ``appendonly`` in redis.conf did not match its files.
  - A required command that ``rename-command`` disables on an existing server is reported with its file and line.
  - Switchovers failed if ``/etc/redis`` was owned by root.
