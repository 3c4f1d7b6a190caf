"""Generate the table of default .env keys for the app_env role."""

from generator.markdown import format_code, format_table
from generator.sources import load_yaml

BASELINE = """
# Default keys

These keys are written to every `.env` file. Override them or add others with `app_env`.

"""


def render_default_keys():
    keys = load_yaml("plugins/plugin_utils/app_env/data/baseline.yml")
    return BASELINE + format_table(("Key", "Value"), *((f"`{key}`", format_code(value)) for key, value in keys.items()))
