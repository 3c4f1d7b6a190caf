"""Documentation of the option that confirms a risk to data."""


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  confirm:
    description:
      - Host, deployment or database names for which the data-safety guard accepts a risk.
      - A refusal states the name to use. The roles pass C(cistern_confirm).
    type: list
    elements: str
    default: []
"""
