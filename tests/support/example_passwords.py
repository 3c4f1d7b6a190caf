"""The passwords that the example inventories need to pass validation."""

import json

VAULT_PASSWORD = "cistern-example"
# Validation rejects the published passwords.
OWN_PASSWORDS = json.dumps(
    {
        **{f"{name}_password": f"not-published-{name}" for name in ("redis", "redis_sentinel", "citus")},
        "redis_users": [{"name": "chat", "rules": "+ping", "password": "not-published-anywhere"}],
    }
)
