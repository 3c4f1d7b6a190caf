added:
  - "``redis_conf_template`` selects your own template for redis.conf. It is refused if it omits or changes a managed directive."
changed:
  - redis.conf has commented sections. An existing file gets them with the next change of a setting, so upgrading restarts nothing.
  - A file named by ``include`` now overrides the Redis baseline, such as ``maxmemory-policy``. If an included file sets such a directive,
    the first run after the upgrade applies it, with a restart for ``databases``. Preview it with ``--check``.
  - Redis save points no longer add up. ``save`` in the inventory replaces that of included files, which replaces the baseline.
fixed:
  - Save points that ``CONFIG REWRITE`` appended after an ``include`` were evaluated differently than Redis 7 reads them.
