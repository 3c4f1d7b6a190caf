#!/usr/bin/python
"""Check whether a client certificate needs renewal, or install a new one."""

import stat
from dataclasses import dataclass
from typing import Annotated

from ..module_utils.host import certificate, fs
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.records import NOT_SECRET, PATH, FilePath

DOCUMENTATION = r"""
module: client_certificate
short_description: Check or install a TLS client certificate
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Without O(content), reports whether the certificate needs renewal.
  - With O(content), installs the certificate together with its key, which must exist at O(key) with the suffix C(.new).
    The two files are replaced in immediate succession, because the client may connect at any time.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  certificate: {description: Path of the certificate., type: path, required: true}
  key: {description: Path of the private key., type: path, required: true}
  authority: {description: PEM certificate of the signing CA., type: str, default: ''}
  common_name: {description: Common name that the certificate must have., type: str, default: ''}
  rotate: {description: Whether to require renewal even if the certificate is valid., type: bool, default: false}
  content: {description: The new PEM certificate. Nothing is changed if it is empty., type: str, default: ''}
  owner: {description: User and group that own both files., type: str, required: true}
"""
EXAMPLES = r"""
- name: Check whether the application's client certificate needs renewal
  cistern.core.client_certificate:
    certificate: /etc/ssl/cistern-redis/cache/application.crt
    key: /etc/ssl/cistern-redis/cache/application.key
    authority: "{{ lookup('ansible.builtin.file', '/srv/pki/redis/cache/ca.crt') }}"
    common_name: chat
    owner: chat
  register: found
"""
RETURN = r"""
renewal_reason: {description: The reason for renewal. Empty if the certificate is valid., type: str, returned: always}
"""


@dataclass(frozen=True)
class Options:
    certificate: FilePath
    key: Annotated[str, PATH, NOT_SECRET]
    owner: str
    authority: str = ""
    common_name: str = ""
    rotate: bool = False
    content: str = ""


OPTIONS = Options


def _can_read(user: str, path: str) -> bool:
    try:
        return fs.has_permission(fs.stat(path), fs.get_owner(user)[0], stat.S_IRUSR)
    except KeyError:
        return False


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    options = module.options
    tls = certificate.Certificate(
        certificate=options.certificate,
        key=options.key,
        ca="",
        authority=options.authority,
        rotate=options.rotate,
        certificate_content=options.content,
        client=certificate.Pair(options.certificate, options.key),
    )
    if not options.content:
        reason = certificate.find_client_certificate_renewal_reason(tls, options.common_name)
        if not reason and not _can_read(options.owner, options.key):
            reason = Finding("TLS_KEY_WRONG_OWNER", f"{options.owner} cannot read the private key")
        module.exit_json(changed=False, renewal_reason=str(reason or ""))
    if not module.check_mode:
        certificate.install_certificate_and_key(tls, options.owner)
    module.exit_json(changed=True, renewal_reason="")


if __name__ == "__main__":
    run_main(main)
