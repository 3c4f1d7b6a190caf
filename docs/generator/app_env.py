"""The keys that every application has: the baseline of the role app_env."""

from generator.markdown import code, table
from generator.sources import load

BASELINE = """
# Keys of the baseline

What `app_env` is laid over.

"""


def baseline():
    keys = load("plugins/plugin_utils/app_env/data/baseline.yml")
    return BASELINE + table(("key", "value"), *((f"`{key}`", code(value)) for key, value in keys.items()))
