"""Architecture rules: allowed imports, no import cycles, typed planners, and a single list of secrets."""

import ast
import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.host import secrets
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema as redis_schema

ROOT = Path(__file__).resolve().parents[2]
PLUGINS = ROOT / "plugins"
NAME = "ansible_collections.cistern.core.plugins."
SHARED = ("module_utils", "plugin_utils")
# Every domain may import itself, host/, common/ (on the controller), and the domain of the same name in module_utils.
# These are the additional imports allowed.
ALLOWED_IMPORTS = {
    # Backup jobs, cache jobs and the doctor query servers.
    "module_utils/backup": {"redis", "citus"},
    "module_utils/cache": {"redis"},
    "module_utils/doctor": {"redis", "citus"},
    "module_utils/monitoring": {"redis"},
    # The backup for a restore point is also selected on hosts. etcd is validated with the Citus cluster.
    "plugin_utils/citus": {"backup", "etcd"},
    "plugin_utils/cache": {"redis", "app_env"},  # A TTL can refer to a .env variable.
    "plugin_utils/app_env": {"redis"},  # Client settings depend on the deployment mode.
    "plugin_utils/firewall": {"redis", "citus"},
    "plugin_utils/doctor": {"redis", "citus", "app_env"},  # The doctor checks an application's .env.
    # The models are the top layer. No domain imports them.
    "plugin_utils/model": {
        "redis",
        "citus",
        "etcd",
        "cache",
        "backup",
        "app_env",
        "doctor",
        "monitoring",
    },
}


def modules():
    return {path: path.relative_to(PLUGINS).with_suffix("").parts for path in sorted(PLUGINS.rglob("*.py"))}


def imports(path, parts):
    """Yield the plugin modules that a file imports, as path tuples. `from package import module` yields the module."""
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if not isinstance(node, ast.ImportFrom):
            continue
        if node.level:
            base = [*parts[: len(parts) - node.level], *(node.module or "").split(".")]
        elif (node.module or "").startswith(NAME):
            base = node.module.removeprefix(NAME).split(".")
        else:
            continue
        base = [part for part in base if part]
        for alias in node.names:
            name = [*base, alias.name]
            yield tuple(name if PLUGINS.joinpath(*name).with_suffix(".py").exists() or _is_package(name) else base)


def _is_package(parts):
    return PLUGINS.joinpath(*parts).is_dir()


def test_plugin_packages_import_only_their_allowed_dependencies():
    violations = []
    for path, parts in modules().items():
        if parts[0] not in SHARED or len(parts) < 3:
            continue
        for target in imports(path, parts):
            kind, domain = target[:2]
            if parts[0] == "module_utils" and kind != "module_utils":
                violations.append((path.name, target))
            own = {parts[1], "host", *(["common", "ansible_compat"] if kind == "plugin_utils" else [])}
            if domain not in own | ALLOWED_IMPORTS.get("/".join(parts[:2]), set()):
                violations.append(("/".join(parts), "/".join(target)))
    assert violations == []


def test_shared_plugin_packages_do_not_import_feature_specific_packages():
    base_packages = {"module_utils/host": {"host"}, "plugin_utils/common": {"common", "host", "ansible_compat"}}
    violations = [
        ("/".join(parts), "/".join(target))
        for path, parts in modules().items()
        if "/".join(parts[:2]) in base_packages
        for target in imports(path, parts)
        if target[1] not in base_packages["/".join(parts[:2])]
    ]
    assert violations == []


def test_modules_have_no_top_level_import_of_community_collections():
    """Ansible bundles a module's top-level imports, and `observe` imports all domains, even for Redis alone."""
    violations = []
    for path, parts in modules().items():
        for node in ast.parse(path.read_text(encoding="utf-8")).body:
            name = getattr(node, "module", None) or ""
            if parts[0] in ("module_utils", "modules") and name.startswith("ansible_collections.community"):
                violations.append(("/".join(parts), name))
    assert violations == []


def test_union_annotations_are_postponed_for_python_3_9():
    """`X | None` fails on Python 3.9 without `from __future__ import annotations`."""
    violations = []
    for path, parts in modules().items():
        tree = ast.parse(path.read_text(encoding="utf-8"))
        is_postponed = any(getattr(node, "module", "") == "__future__" for node in tree.body)
        hints = [
            hint
            for node in ast.walk(tree)
            for hint in (getattr(node, "annotation", None), getattr(node, "returns", None))
        ]
        unions = [each for hint in hints if hint for each in ast.walk(hint) if isinstance(each, ast.BinOp)]
        violations += (
            ["/".join(parts)] if parts[0] in ("module_utils", "modules") and unions and not is_postponed else []
        )
    assert violations == []


def test_shared_plugin_code_is_in_subpackages_instead_of_top_level_modules():
    assert {path.stem for kind in SHARED for path in (PLUGINS / kind).glob("*.py")} <= {"__init__", "ansible_compat"}


def test_only_ansible_compat_uses_the_internals_of_ansible():
    pattern = re.compile(r"ansible\._internal|raw_get|_variable_manager|\._engine\b|import gc\b")
    assert [path.name for path in modules() if pattern.search(path.read_text("utf-8"))] == ["ansible_compat.py"]


def test_package_init_files_are_empty():
    """Ansible sends a package's __init__.py to the host with each module of the package."""
    assert [str(path) for path in PLUGINS.rglob("__init__.py") if path.read_text(encoding="utf-8")] == []


@pytest.mark.parametrize("level", ["modules", "packages"])
def test_imports_have_no_cycles(level):
    """Cycles between modules break imports. Cycles between packages make the code hard to follow."""
    edges = {}
    for path, parts in modules().items():
        for target in imports(path, parts):
            ends = [each if level == "modules" else each[:2] for each in (parts, target)]
            if ends[0] != ends[1] and ends[1][0] in SHARED:
                edges.setdefault(ends[0], set()).add(ends[1])
    assert find_cycle(edges) == []


def find_cycle(edges):
    """Return a cycle in the directed graph {node: targets}, or [] if there is none."""
    done = set()

    def walk(node, path):
        if node in path:
            return path[path.index(node) :]
        if node not in done:
            for target in sorted(edges.get(node, ())):
                found = walk(target, [*path, node])
                if found:
                    return found
            done.add(node)
        return []

    return next((found for node in sorted(edges) if (found := walk(node, []))), [])


def test_import_cycle_check_detects_a_cycle():
    assert find_cycle({"a": {"b"}, "b": {"c"}, "c": {"b"}}) == ["b", "c"]
    assert find_cycle({"a": {"b", "c"}, "b": {"c"}}) == []


# -- Planners

PLANNERS = sorted(PLUGINS.glob("module_utils/**/plan.py"))


@pytest.mark.parametrize("path", PLANNERS, ids=lambda path: str(path.parent.relative_to(PLUGINS / "module_utils")))
def test_every_plan_function_has_typed_input_and_output(path):
    """mypy checks the observed state against these types. They must not contain live connections."""
    shapes = ast.parse(path.with_name("contract.py").read_text(encoding="utf-8"))
    named = {node.name for node in shapes.body if isinstance(node, ast.ClassDef)}
    fields = {node.target.id for node in ast.walk(shapes) if isinstance(node, ast.AnnAssign)}
    assert {"Have", "Step"} <= named and not fields & {"client", "connection", "link", "servers"}
    functions = {node.name: node for node in ast.parse(path.read_text(encoding="utf-8")).body if hasattr(node, "args")}
    plan = next(node for name, node in functions.items() if name.startswith("plan_"))
    describe = functions.get("describe_step")
    assert [ast.unparse(each.annotation) for each in plan.args.args] == ["Want", "Have"]
    assert ast.unparse(plan.returns) == "list[Step]"
    assert not describe or ast.unparse(describe.args.args[0].annotation) == "Step"


# -- Secrets


def test_secret_directives_in_the_schema_match_the_list_in_the_secrets_module():
    schema = redis_schema.load_directives()
    names = {name for name, spec in schema.items() if spec.get("secret")}
    aliases = {name for name, spec in schema.items() if spec.get("alias") in names}
    assert names | aliases == set(secrets.REDIS)


def test_secret_directives_are_listed_only_in_the_secrets_module():
    """A second list would miss secrets that are added later."""
    own = PLUGINS / "module_utils/host/secrets.py"
    violations = []
    for path in modules():
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if path != own and isinstance(node, (ast.Tuple, ast.List, ast.Set)):
                texts = {each.value for each in node.elts if isinstance(each, ast.Constant)}
                violations += [path.name] if len(texts & {*secrets.REDIS, *secrets.SENTINEL} - {"user"}) > 1 else []
    assert violations == []


def test_names_of_secret_variables_end_in_a_suffix_that_marks_them_as_secret():
    """Validation masks values by the name of the variable."""
    for path in ROOT.glob("roles/*/meta/argument_specs.yml"):
        for spec in yaml.safe_load(path.read_text(encoding="utf-8"))["argument_specs"].values():
            for name, option in spec["options"].items():
                description = str(option["description"]).lower()
                if option["type"] == "str" and re.search(r"\b(password|passphrase|token|secret) of\b", description):
                    assert name.endswith(secrets.VARIABLES), name


@pytest.mark.parametrize("name", [*secrets.REDIS, *secrets.SENTINEL])
def test_secret_directive_values_are_masked(name):
    assert secrets.mask_setting(name, "geheim") == secrets.HIDDEN
    assert "geheim" not in secrets.mask_log_line(f"bad line: {name} cache geheim at line 3")
