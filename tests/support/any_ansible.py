"""Test helpers that ansible-core has only from 2.19. Scripts import this file without the collection."""

import json
from unittest import mock

try:
    from ansible.module_utils.testing import patch_module_args
    from ansible.template import trust_as_template
except ImportError:
    trust_as_template = str

    def patch_module_args(arguments):
        encoded = json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode()
        return mock.patch("ansible.module_utils.basic._ANSIBLE_ARGS", encoded)


__all__ = ["patch_module_args", "trust_as_template"]
