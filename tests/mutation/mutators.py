"""Mutation operators for Python source and YAML data. Each mutant differs from the original in one place."""

import ast
import re

import yaml

COMPARISON_SWAPS = {
    ast.Eq: "!=",
    ast.NotEq: "==",
    ast.Lt: "<=",
    ast.LtE: "<",
    ast.Gt: ">=",
    ast.GtE: ">",
    ast.In: "not in",
    ast.NotIn: "in",
    ast.Is: "is not",
    ast.IsNot: "is",
}
OPERATOR_SWAPS = {ast.Add: "-", ast.Sub: "+", ast.Mult: "//", ast.FloorDiv: "*", ast.Mod: "*"}


def mutate_python(text):
    """Return [(line number, description, mutated source)] for a Python module."""
    tree, lines = ast.parse(text), Lines(text)
    found = []
    for node in ast.walk(tree):
        for description, begin, end, other in _find_mutations(node, text, lines):
            found.append((node.lineno, description, text[:begin] + other + text[end:]))
    return found


class Lines:
    """Converts ast positions (line, byte column) to string offsets."""

    def __init__(self, text):
        self.lines = text.splitlines(keepends=True)
        self.starts = [0]
        for line in self.lines:
            self.starts.append(self.starts[-1] + len(line))

    def at(self, line, column):
        return self.starts[line - 1] + len(self.lines[line - 1].encode()[:column].decode())

    def of(self, node):
        return self.at(node.lineno, node.col_offset), self.at(node.end_lineno, node.end_col_offset)


def _find_mutations(node, text, lines):
    if isinstance(node, ast.Compare) and len(node.ops) == 1 and type(node.ops[0]) in COMPARISON_SWAPS:
        begin, end = lines.of(node.left)[1], lines.of(node.comparators[0])[0]
        match = re.search(r"not in|is not|in|is|[=!<>]=?", text[begin:end])
        if match:
            other = COMPARISON_SWAPS[type(node.ops[0])]
            yield f"{match[0]} -> {other}", begin + match.start(), begin + match.end(), other
    elif isinstance(node, ast.BoolOp):
        begin, end = lines.of(node.values[0])[1], lines.of(node.values[1])[0]
        match = re.search(r"\b(and|or)\b", text[begin:end])
        if match:
            other = "or" if match[0] == "and" else "and"
            yield f"{match[0]} -> {other}", begin + match.start(), begin + match.end(), other
    elif isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
        begin, end = lines.of(node)
        yield "remove not", begin, begin + len("not "), ""
    elif isinstance(node, ast.BinOp) and type(node.op) in OPERATOR_SWAPS and not isinstance(node.left, ast.Constant):
        begin, end = lines.of(node.left)[1], lines.of(node.right)[0]
        match = re.search(r"//|[-+*%]", text[begin:end])
        if match:
            other = OPERATOR_SWAPS[type(node.op)]
            yield f"{match[0]} -> {other}", begin + match.start(), begin + match.end(), other
    elif isinstance(node, ast.Constant) and isinstance(node.value, bool):
        yield f"{node.value} -> {not node.value}", *lines.of(node), str(not node.value)
    elif isinstance(node, ast.Constant) and isinstance(node.value, int):
        yield f"{node.value} -> {node.value + 1}", *lines.of(node), str(node.value + 1)
    elif isinstance(node, (ast.If, ast.IfExp)):
        begin, end = lines.of(node.test)
        yield "negate condition", begin, end, f"(not ({text[begin:end]}))"
    elif isinstance(node, ast.Return) and node.value is not None and ast.unparse(node.value) != "None":
        begin, end = lines.of(node.value)
        yield "return None", begin, end, "None"


def mutate_yaml(text):
    """Return [(line number, description, mutated source)] for YAML, with one value changed or one entry removed."""
    found = []
    for number, line in enumerate(text.splitlines(), start=1):
        bare = line.split(" #")[0]
        for match in re.finditer(r"(?<=: )(true|false|-?\d+)(?=$|[,}\] ])", bare):
            other = {"true": "false", "false": "true"}.get(match[0]) or str(int(match[0]) + 1)
            found.append((number, f"{match[0]} -> {other}", _replace_match(text, number, match, other)))
        for match in re.finditer(r"(?<=\[)([a-z][\w-]*), |, ([a-z][\w-]*)(?=\])", bare):
            found.append((number, f"remove {match[1] or match[2]}", _replace_match(text, number, match, "")))
        for match in re.finditer(r", ([a-z_]+: [\w.-]+)(?=[,}])", bare):
            found.append((number, f"remove {match[1]}", _replace_match(text, number, match, "")))
    return [each for each in found if _is_different(text, each[2])]


def _replace_match(text, number, match, other):
    lines = text.splitlines(keepends=True)
    line = lines[number - 1]
    lines[number - 1] = line[: match.start()] + other + line[match.end() :]
    return "".join(lines)


def _is_different(text, changed):
    """Return whether `changed` is valid YAML with a different value than `text`."""
    try:
        return yaml.safe_load(changed) != yaml.safe_load(text)
    except yaml.YAMLError:
        return False
