"""Start every module with this Python, up to the parsing of its arguments. Print each failure, and exit with 1.

The directories of `ansible` and `ansible_collections` must be in PYTHONPATH. Like host code, this runs on Python 3.9.
"""

import contextlib
import importlib
import json
import sys
import traceback
from pathlib import Path
from unittest import mock

from ansible.module_utils import basic
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.module import AnsibleModule

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"
SAMPLES = {"str": "text", "path": "/text", "int": 1, "float": 1.0, "bool": True, "raw": "text"}
# Code that only runs where Cistern has installed one of these packages may import it at once.
LIBRARIES = ("redis", "psycopg2", "cryptography", "prometheus_client", "yaml", "dotenv")
PARSE = AnsibleModule.__init__


class Parsed(BaseException):
    """Ends a module before it does anything."""


def build_value(option):
    """Return a valid value with the required suboptions."""
    if option["type"] == "list":
        return [build_value({**option, "type": option["elements"]})] if "options" in option else []
    if option["type"] == "dict":
        return {name: build_value(each) for name, each in option.get("options", {}).items() if each.get("required")}
    return option["choices"][0] if "choices" in option else SAMPLES[option["type"]]


def parse_and_stop(module, options_type, **settings):
    arguments = build_value({"type": "dict", "options": records.build_argument_spec(options_type)})
    supported = {"supports_check_mode": settings.get("supports_check_mode", False)}
    # Ansible's helper for this needs the controller's libraries.
    basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode()
    basic._ANSIBLE_PROFILE = "legacy"
    # The sample of an option without documented suboptions is empty, which the record rejects after Ansible's parser.
    with contextlib.suppress(records.InvalidRecord):
        PARSE(module, options_type, needs_root=False, **supported)
    raise Parsed


def start(path):
    name = ".".join(path.relative_to(PLUGINS).with_suffix("").parts)
    try:
        module = importlib.import_module(f"ansible_collections.cistern.core.plugins.{name}")
    except ModuleNotFoundError as error:
        if error.name not in LIBRARIES or name.startswith("modules."):
            raise
        return
    if hasattr(module, "ARGUMENTS"):  # this module parses plain JSON, without Ansible's class
        print(f"started {path.stem}")
    elif name.startswith("modules.") and hasattr(module, "main"):
        try:
            with mock.patch.object(AnsibleModule, "__init__", parse_and_stop):
                module.main()
        except Parsed:
            print(f"started {path.stem}")


def main():
    failed = False
    for path in sorted([*PLUGINS.glob("modules/*.py"), *PLUGINS.glob("module_utils/**/[!_]*.py")]):
        try:
            start(path)
        except (Exception, SystemExit):  # noqa: BLE001 - reported, so that one run lists all failures
            failed = True
            print(f"{path.name} failed on Python {sys.version}:\n{traceback.format_exc()}")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
