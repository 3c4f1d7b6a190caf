"""Module options that describe tables."""

from ..options import CONNECTION

TABLES = {**CONNECTION, "tables": {"type": "dict", "required": True}}
