changed:
  - Errors, warnings and steps start with a stable code such as ``[VAR_UNKNOWN]``. Scripts should match the code instead of the text.
  - "``make setup`` only creates ``.venv`` and no longer needs root. ``make setup-lab`` and ``make setup-test`` install the rest."
  - The lab and the tests use the vendor's Citus packages by default. ``CITUS_TEST_REQUIRE_REAL=1`` disables the fallback to the stand-in.
  - "``make test`` runs lint, unit, integration and smoke tests, and ``make test-all`` runs everything. A stage that did not run is a failure."
fixed:
  - With TLS, every member of a deployment took backups and scanned the cache, because the election probed peers in plain text.
  - The first run of ``site.yml`` failed when the cache is warmed from the inventory's Citus. Citus is now provisioned before the cache jobs.
  - A backup with an AOF from a newer Redis version was reported as corrupt.
  - "``make verify`` failed on the workers of a real Citus cluster, and on Redis hosts with both mTLS and backups."
  - Cache warming from a database over TLS failed because the CA file on the host ended with a literal backslash sequence.
  - The SSH key and host keys of ``citus_restore_backup`` were written with the same sequence.
  - "``make verify`` passed for an inventory without Redis or Citus hosts."
