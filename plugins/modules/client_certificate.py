#!/usr/bin/python
"""Check whether a client certificate needs renewal, or install a new one."""

import os
import typing

from ..module_utils.host import certificate
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: client_certificate
short_description: Check or install a TLS client certificate
description:
  - Without O(content), reports whether the certificate needs renewal.
  - With O(content), installs the certificate together with its key, which must exist at O(key) with the suffix C(.new).
    The two files are replaced in immediate succession, because the client may connect at any time.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  certificate: {description: Path of the certificate., type: path, required: true}
  key: {description: Path of the private key., type: path, required: true}
  authority: {description: PEM certificate of the signing CA., type: str, default: ''}
  common_name: {description: Common name that the certificate must have., type: str, default: ''}
  days_left: {description: Minimum remaining validity in days., type: int, default: 30}
  rotate: {description: Whether to require renewal even if the certificate is valid., type: bool, default: false}
  content: {description: The new PEM certificate. Nothing is changed if it is empty., type: str, default: ''}
  owner: {description: User and group that own both files., type: str, default: root}
"""
EXAMPLES = r"""
- name: Check whether the application's client certificate needs renewal
  cistern.core.client_certificate:
    certificate: /etc/ssl/cistern-redis/cache/application.crt
    key: /etc/ssl/cistern-redis/cache/application.key
    authority: "{{ lookup('ansible.builtin.file', '/srv/pki/redis/cache/ca.crt') }}"
    common_name: chat
  register: found
"""
RETURN = r"""
renewal_reason: {description: The reason for renewal. Empty if the certificate is valid., type: str, returned: always}
"""

SPEC = {
    "certificate": {"type": "path", "required": True},
    "key": {"type": "path", "required": True, "no_log": False},
    "authority": {"type": "str", "default": ""},
    "common_name": {"type": "str", "default": ""},
    "days_left": {"type": "int", "default": 30},
    "rotate": {"type": "bool", "default": False},
    "content": {"type": "str", "default": ""},
    "owner": {"type": "str", "default": "root"},
}


def main():
    os.umask(0o022)  # a stricter inherited umask could make new files unreadable for the client
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = typing.cast("certificate.Certificate", module.params)
    if not module.params["content"]:
        why = certificate.find_client_certificate_renewal_reason(
            {**params, "client": params}, module.params["common_name"]
        )
        module.exit_json(changed=False, renewal_reason=why)
    if not module.check_mode:
        certificate.install_certificate_and_key(
            {**params, "certificate_content": module.params["content"]}, module.params["owner"]
        )
    module.exit_json(changed=True, renewal_reason="")


if __name__ == "__main__":
    run_main(main)
