"""Generate the reference of the collection's modules and filters."""

import yaml
from generator.markdown import HEADER, build_option_rows, convert_markup, format_table
from generator.sources import ROOT, load_yaml, read_constants, read_documentation

INTRODUCTION = """# cistern.core modules

Your tasks can call these modules, as the example application does. Their options and results may change in any
release, so pin the collection's version. The collection's other modules are only for its own roles and playbooks.
"""


def render_modules():
    text = HEADER.format("plugins/modules/") + INTRODUCTION
    for path in sorted((ROOT / "plugins/modules").glob("*.py")):
        found = read_constants(path)
        spec, returned = read_documentation(path), yaml.safe_load(found["RETURN"])
        if "B(Internal.)" in str(spec["description"]):
            continue
        text += _render_plugin(spec["module"], spec, found["EXAMPLES"])
        rows = [(f"`{name}`", value["type"], convert_markup(value["description"])) for name, value in returned.items()]
        if rows:
            text += "\nReturns:\n\n" + format_table(("Name", "Type", "Description"), *rows)
    return text


def render_filters():
    text = HEADER.format("plugins/filter/") + "# cistern.core filters\n"
    for path in sorted((ROOT / "plugins/filter").glob("*.yml")):
        found = load_yaml(path)
        spec, returned = found["DOCUMENTATION"], found["RETURN"]["_value"]
        text += _render_plugin(spec["name"], spec, found["EXAMPLES"])
        sample = yaml.safe_dump(returned["sample"], sort_keys=False, allow_unicode=True).removesuffix("...\n")
        text += f"\nReturns ({returned['type']}): {convert_markup(returned['description'])}\n\n```yaml\n{sample}```\n"
    return text


def _render_plugin(name, spec, examples):
    text = f"\n## {name}\n\n{spec['short_description']}.\n\n{convert_markup(spec['description'])}\n\n"
    if spec.get("options"):
        text += format_table(("Option", "Type and default", "Description"), *build_option_rows(spec["options"])) + "\n"
    return text + f"```yaml\n{examples.strip()}\n```\n"
