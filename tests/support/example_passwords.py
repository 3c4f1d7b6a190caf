"""The passwords that the example inventories need to pass validation."""

import json

VAULT_PASSWORD = "cistern-example"
# Validation rejects the published passwords.
OWN_PASSWORDS = json.dumps(
    {
        **{f"{name}_password": f"not-published-{name}" for name in ("redis", "redis_sentinel", "citus")},
        **{f"vault_{name}_backup_password": f"not-published-backups-of-{name}" for name in ("redis", "citus")},
        **{f"vault_backup_{name}": f"not-published-{name}" for name in ("key", "key_secret")},
        "redis_users": [{"name": "chat", "rules": "+ping", "password": "not-published-anywhere"}],
    }
)
