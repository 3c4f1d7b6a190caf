"""Generate the variable reference of a role from its argument specification."""

from generator.markdown import HEADER, build_option_rows, convert_markup, format_table, summarize_option
from generator.sources import load_yaml


def render_variables(role):
    path = f"roles/{role}/meta/argument_specs.yml"
    specs = load_yaml(path)["argument_specs"]
    text = HEADER.format(path) + f"# Variables of the {role} role\n\n{convert_markup(specs['main']['description'])}\n"
    text += "".join(render_variable(name, option) for name, option in specs["main"]["options"].items())
    for entry_point in (spec for name, spec in specs.items() if name != "main"):
        text += f"\n# {entry_point['short_description']}\n\n{convert_markup(entry_point['description'])}\n"
        text += "".join(render_variable(name, option) for name, option in entry_point["options"].items())
    return text


def render_variable(name, option):
    text = f"\n## {name}\n\n{summarize_option(option)}\n\n{convert_markup(option['description'])}\n"
    inner = list(build_option_rows(option.get("options", {})))
    return text + ("\n" + format_table(("Key", "Type and default", "Description"), *inner) if inner else "")
