"""Read documentation sources from the repository without running Ansible. Paths are relative to ROOT."""

import ast
import importlib.util
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


def text_of(path):
    return (ROOT / path).read_text(encoding="utf-8")


def load(path):
    return yaml.safe_load(text_of(path))


def assigned(path):
    """Return {name: value} for COMPUTED, DOCUMENTATION, EXAMPLES and RETURN in a Python file, without importing it."""
    names = ("COMPUTED", "DOCUMENTATION", "EXAMPLES", "RETURN")
    return {
        node.targets[0].id: ast.literal_eval(node.value)
        for node in ast.parse(text_of(path)).body
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name) and node.targets[0].id in names
    }


def documentation(path):
    """Return a module's parsed DOCUMENTATION, including the options of its documentation fragments."""
    spec = yaml.safe_load(assigned(path)["DOCUMENTATION"])
    for name in spec.pop("extends_documentation_fragment", []):
        file, _dot, part = name.removeprefix("cistern.core.").partition(".")
        fragment = run(f"plugins/doc_fragments/{file}.py").ModuleDocFragment
        options = spec.setdefault("options", {})
        for option, facts in yaml.safe_load(getattr(fragment, part.upper() or "DOCUMENTATION"))["options"].items():
            options[option] = {**facts, **options.get(option, {})}
    return spec


def run(path):
    """Import a Python file by path. The file must not import Ansible."""
    spec = importlib.util.spec_from_file_location(Path(path).stem, ROOT / path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
