"""Run a module's main() in the test's process, without Ansible."""

import types
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records


def run_module(module, options, check_mode=False):
    """Return the module's result as plain data, with `failed`."""

    def end(result, **fields):
        raise SystemExit({**records.dump(result or {}), **records.dump(fields)})

    fake = types.SimpleNamespace(
        options=records.load(module.OPTIONS, options),
        check_mode=check_mode,
        exit_json=lambda result=None, **fields: end(result, **fields, failed=False),
        fail_json=lambda msg, result=None, **fields: end(result, **fields, msg=str(msg), failed=True),
    )
    with mock.patch.object(module, "AnsibleModule", return_value=fake), pytest.raises(SystemExit) as ended:
        module.main()
    return ended.value.code
