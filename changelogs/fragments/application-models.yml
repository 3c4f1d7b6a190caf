---
fixed:
  - The roles ``cache``, ``app_env``, ``app_example`` and ``doctor`` read and validate variables from every source, including play and role variables.
  - The role ``app_env`` refuses to run without Redis or Citus hosts. Previously only its playbook did.
removed:
  - The internal filters ``app_env_*``, ``app_example_errors``, ``env_lines`` and ``cache_*`` are removed.
