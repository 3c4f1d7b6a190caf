#!/usr/bin/python
"""Read how far a Redis instance has migrated to TLS and mTLS."""

from ..module_utils.host import files, fs, records
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.tls_state import TlsStateSpec, parse_state

DOCUMENTATION = r"""
module: redis_tls_state
short_description: Read the TLS settings of a Redis instance
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Enabling or disabling TLS takes several runs. Operations and the doctor read the current step first, so that they
    use the servers' ports instead of those that the inventory leads to. Changes nothing.
  - The action plugin supplies the option. It does not contact the host unless the deployment uses TLS or has a CA.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  conf: {description: Path of C(redis.conf)., type: path, required: true}
"""
EXAMPLES = r"""
- name: Read the current TLS settings
  cistern.core.redis_tls_state:
  register: __redis_tls_state
"""
RETURN = r"""
level:
  description: V(off), V(both), V(linked) or V(required). Empty if Cistern has not configured the instance.
  type: str
  returned: if the host was contacted
clients: {description: The value of C(tls-auth-clients)., type: str, returned: if the host was contacted}
"""

OPTIONS = TlsStateSpec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    conf = fs.read_text_or_empty(module.options.conf)
    module.exit_json(changed=False, **records.dump(parse_state(conf if files.HEADER_MARKER in conf else "")))


if __name__ == "__main__":
    run_main(main)
