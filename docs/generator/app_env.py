"""Generate the table of default .env keys for the app_env role."""

from generator.markdown import code, table
from generator.sources import load

BASELINE = """
# Default keys

These keys are written to every `.env` file. Override them or add others with `app_env`.

"""


def baseline():
    keys = load("plugins/plugin_utils/app_env/data/baseline.yml")
    return BASELINE + table(("Key", "Value"), *((f"`{key}`", code(value)) for key, value in keys.items()))
