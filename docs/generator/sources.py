"""Read documentation sources from the repository without running Ansible. Paths are relative to ROOT."""

import ast
import importlib.util
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


def read_text(path):
    return (ROOT / path).read_text(encoding="utf-8")


def load_yaml(path):
    return yaml.safe_load(read_text(path))


def read_constants(path):
    """Return {name: value} for the documented constants of a Python file, without importing it."""
    names = ("MANAGED_DIRECTIVES", "MANAGED_SETTINGS", "DOCUMENTATION", "EXAMPLES", "RETURN")
    return {
        node.targets[0].id: ast.literal_eval(node.value)
        for node in ast.parse(read_text(path)).body
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name) and node.targets[0].id in names
    }


def read_documentation(path):
    """Return a module's parsed DOCUMENTATION, including the options of its documentation fragments."""
    spec = yaml.safe_load(read_constants(path)["DOCUMENTATION"])
    for name in spec.pop("extends_documentation_fragment", []):
        file, _dot, part = name.removeprefix("cistern.core.").partition(".")
        fragment = import_file(f"plugins/doc_fragments/{file}.py").ModuleDocFragment
        options = spec.setdefault("options", {})
        for option, facts in yaml.safe_load(getattr(fragment, part.upper() or "DOCUMENTATION"))["options"].items():
            options[option] = {**facts, **options.get(option, {})}
    return spec


def import_file(path):
    """Import a Python file by path. The file must not import Ansible."""
    spec = importlib.util.spec_from_file_location(Path(path).stem, ROOT / path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
