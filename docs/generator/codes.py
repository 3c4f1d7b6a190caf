"""Find the printed codes in the source code, with their messages and remedies, for the site and the tests."""

import ast
import functools
import re
from collections.abc import Iterator
from typing import NamedTuple

import yaml
from generator import doctor
from generator.sources import ROOT

CODE = r"[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+"
# {name of a call: its parameters after the code that hold the message and the remedy}
CALLS = {"Finding": ("problem", "remedy"), "Risk": ("loss", "alternative"), "from_error": ()}
# Where a remedy begins within a message.
REMEDY_START = re.compile(
    r"(?i)[.;]\s+(?=(?:add|allow|change|check|choose|configure|copy|correct|create|declare|disable|distribute|drop"
    r"|enable|encode|find|fix|free|give|grant|if|include|install|make|name|pass|quote|raise|remove|rename|rerun|reset"
    r"|restore|retry|run|save|see|select|separate|set|specify|start|stop|switch|to|unset|upgrade|use|write)\b)"
)
DOCTOR_REMEDY = "Run cistern.core.doctor, and then the command that it prints below the finding"
# Health and confirmation codes that find_stable_codes() cannot derive from the source.
EXTRA_STABLE_CODES = {
    # Health
    "CLUSTER_NODE_LOADING",
    "CLUSTER_NODE_MARKED_FAILED",
    "CLUSTER_NODE_UNREACHABLE",
    "CLUSTER_REPLICA_LINK_DOWN",
    "CLUSTER_SLOT_MAPS_DIFFER",
    "DOCTOR_CHECK_FAILED",
    "HEALTH_CHECK_FAILED",
    "REDIS_NEW_CONNECTION_REFUSED",
    "REDIS_PRIMARY_UNKNOWN",
    "REDIS_RECOVERY_IN_PROGRESS",
    "REDIS_REMOVED_WHILE_UNREACHABLE",
    "REDIS_REPLICA_UNREACHABLE",
    "SENTINEL_FAILOVER_PENDING",
    "SENTINEL_PRIMARY_DISAGREEMENT",
    "SENTINEL_PRIMARY_NOT_IN_INVENTORY",
    "SENTINEL_PROMOTION_PENDING",
    # Confirmation
    "BACKUP_SHRUNK",
    "CACHE_FLUSH_UNCONFIRMED",
    "ETCD_JOIN_BLOCKED",
    "REMOVAL_UNCONFIRMED",
}


class Text(NamedTuple):
    message: str
    remedy: str = ""


class Source:
    """Renders the string expressions of one Python file."""

    def __init__(self, tree: ast.Module) -> None:
        # {variable: [(line, value)]}
        self.assignments: dict[str, list[tuple[int, ast.expr]]] = {}
        self.functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
        for node in ast.walk(tree):
            if isinstance(node, ast.Assign):
                target, value = node.targets[0], node.value
                is_tuple = isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple)
                for name, each in zip(target.elts, value.elts, strict=False) if is_tuple else [(target, value)]:
                    self.assignments.setdefault(ast.unparse(name), []).append((node.lineno, each))
            elif isinstance(node, ast.NamedExpr):
                self.assignments.setdefault(node.target.id, []).append((node.lineno, node.value))

    def render(self, node: ast.expr | None) -> str:
        """Return the text of an expression, with a placeholder for each computed part."""
        match node:
            case None:
                return ""
            case ast.Constant(value):
                return str(value)
            case ast.JoinedStr(values):
                return "".join(map(self.render, values))
            case ast.FormattedValue(value):
                return self.render(value)
            case ast.BinOp(left, ast.Add(), right) if not isinstance(getattr(right, "value", None), int):
                return self.render(left) + self.render(right)
            case ast.Call(ast.Name("format_extra_variable"), [name, value]):
                return f"-e {self.render(name)}={self.render(value)}"
            case ast.IfExp(_, ast.Constant(int() | "on" as first), ast.Constant(second)):
                return f"<{first} or {second}>"
            case ast.IfExp(_, body, orelse):
                return self.render(body) or self.render(orelse)
            case ast.Name() if value := self._find_text(node):
                return self.render(value)
        return f"<{_name_value(node)}>"

    def _find_text(self, name: ast.Name) -> ast.expr | None:
        """Return the string that was last assigned to a constant, or to a variable within its function."""
        starts = [each.lineno for each in self.functions if each.lineno <= name.lineno <= each.end_lineno]
        first = 0 if name.id.isupper() else min(starts, default=0)
        earlier = [each for each in self.assignments.get(name.id, []) if first <= each[0] < name.lineno]
        value = max(earlier, key=lambda each: each[0])[1] if earlier else None
        has_text = any(isinstance(each, ast.Constant) and " " in str(each.value) for each in ast.walk(value or name))
        return value if has_text and isinstance(value, (ast.Constant, ast.JoinedStr, ast.BinOp, ast.IfExp)) else None


def _name_value(node: ast.expr) -> str:
    """Return the most descriptive identifier in an expression, such as "host" for format(node.host)."""
    match node:
        case ast.Name(name) | ast.Attribute(_, name):
            return name.strip("_").lower().replace("_", " ")
        case ast.Call(function, arguments):
            return _name_value(next((each for each in arguments if not isinstance(each, ast.Constant)), function))
        case ast.Subscript(value) | ast.BinOp(value) | ast.BoolOp(_, [value, *_]) | ast.GeneratorExp(value):
            return _name_value(value)
    return "value"


def _read_python(text: str) -> Iterator[tuple[str, Text]]:
    tree = ast.parse(text)
    source = Source(tree)
    for statement in (node for node in ast.walk(tree) if isinstance(node, ast.Raise)):
        for argument in getattr(statement.exc, "args", [])[:1]:
            yield from _split_coded_text(source.render(argument))
    for call in sorted((node for node in ast.walk(tree) if isinstance(node, ast.Call)), key=lambda node: node.lineno):
        parameters = CALLS.get(ast.unparse(call.func).rpartition(".")[2])
        if parameters is not None and call.args:
            given = dict(zip(parameters, call.args[1:], strict=False)) | {
                each.arg: each.value for each in call.keywords
            }
            texts = [source.render(given.get(name)) for name in parameters] or ["<the underlying error>"]
            texts[1:] = [re.sub(r"^<[^>]*>$", "Depends on the case", each) for each in texts[1:]]
            for code in re.findall(f"'({CODE})'", ast.unparse(call.args[0])):
                yield code, Text(*texts)


def _read_script(text: str) -> Iterator[tuple[str, Text]]:
    """Yield the errors that a role's standalone script prints."""
    tree = ast.parse(text)
    source = Source(tree)
    for function in source.functions:
        calls = [
            node for node in ast.walk(function) if isinstance(node, ast.Call) and ast.unparse(node.func) == "print"
        ]
        calls.sort(key=lambda call: call.lineno)
        yield from _split_coded_text(" ".join(source.render(each) for call in calls for each in call.args))


def _read_tasks(value: object) -> Iterator[tuple[str, Text]]:
    if isinstance(value, (dict, list)):
        for each in value.values() if isinstance(value, dict) else value:
            yield from _read_tasks(each)
    else:
        text = re.sub(r"(?s)\{\{[\s_(]*([\w.]*)(?:(?!\[[A-Z]).)*?\}\}", _name_jinja_value, str(value))
        # Within an expression, ~ joins strings and values.
        text = re.sub(r"'\s+~\s+(?:(\w+)\s+~\s+)?'", lambda found: f"<{found[1]}>" if found[1] else "", text)
        yield from _split_coded_text(re.sub(r"(?s)\{%.*?%\}|'\s+\}\}|'\s+if .*?\belse\s+'", "", text))


def _name_jinja_value(found: re.Match[str]) -> str:
    return f"<{re.split('[._]', found[1])[-1] or 'value'}>"


def _split_coded_text(text: str) -> Iterator[tuple[str, Text]]:
    for code, message in re.findall(rf"(?s)\[({CODE})\](.*?)(?=\[{CODE}\]|$)", text):
        yield code, Text(message)


def _has_literal_text(text: str) -> bool:
    return bool(re.search(r"\w", re.sub("<.*?>", "", text)))


@functools.cache
def find_public_codes() -> dict[str, list[Text]]:
    """Return the messages of each error, warning and health finding, sorted by code."""
    pairs = [pair for path in sorted(ROOT.glob("plugins/**/*.py")) for pair in _read_python(path.read_text("utf-8"))]
    for path in sorted([*ROOT.glob("roles/*/tasks/**/*.yml"), *ROOT.glob("playbooks/*.yml")]):
        pairs += _read_tasks(yaml.load(path.read_text("utf-8"), yaml.CSafeLoader))
    for path in sorted(ROOT.glob("roles/*/files/**/*.py")):
        pairs += _read_script(path.read_text("utf-8"))
    found: dict[str, list[Text]] = {}
    for code, text in dict.fromkeys(pairs):
        found.setdefault(code, []).append(text if text.remedy else Text(*REMEDY_START.split(text.message, maxsplit=1)))
    for code, each in doctor.load_findings().items():
        texts = [text for text in found.get(code, []) if _has_literal_text(text.message)] or [Text(each["means"])]
        found[code] = [Text(text.message, text.remedy or DOCTOR_REMEDY) for text in texts]
    return dict(sorted(found.items()))


def find_stable_codes() -> set[str]:
    """Return the codes of the doctor's findings, of each health.py, and of each Risk that can be confirmed."""
    codes = {*doctor.load_findings(), *EXTRA_STABLE_CODES}
    for path in ROOT.glob("plugins/**/*.py"):
        text = path.read_text("utf-8")
        if path.name == "health.py":
            codes.update(code for code, _text in _read_python(text))
        if "Risk(" in text:
            codes.update(_read_confirmable_risks(text))
    return codes


def _read_confirmable_risks(text: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(text)):
        match node:
            case ast.Call(ast.Name("Risk") | ast.Attribute(_, "Risk"), [ast.Constant(code), *arguments], keywords):
                if len(arguments) > len(CALLS["Risk"]) or any(each.arg == "target" for each in keywords):
                    yield code


def find_step_codes() -> set[str]:
    """Return the internal codes that identify steps in tests."""
    pattern = re.compile(rf'\b(?:code(?:, \w+)*(?:: \S+)? = \(?|Finding\.step\()\s*"({CODE})"')
    return {code for path in ROOT.glob("plugins/**/*.py") for code in pattern.findall(path.read_text("utf-8"))}
