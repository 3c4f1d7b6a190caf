# The fast subset of `make test`. The hooks use the tools in .venv (`make setup`), so nothing is downloaded.
repos:
  - repo: local
    hooks:
      - id: yamllint
        name: yamllint
        entry: .venv/bin/yamllint --strict .
        language: system
        types: [yaml]
        pass_filenames: false
      - id: ruff
        name: ruff
        entry: .venv/bin/ruff check
        language: system
        types: [python]
      - id: mypy
        name: mypy
        entry: .venv/bin/mypy -p ansible_collections.cistern.core.plugins
        language: system
        types: [python]
        pass_filenames: false
      - id: ansible-lint
        name: ansible-lint
        entry: .venv/bin/ansible-lint --offline
        language: system
        types: [yaml]
        pass_filenames: false
      - id: reference
        name: generated reference
        entry: .venv/bin/python docs/generate.py --check
        language: system
        pass_filenames: false
      - id: unit
        name: unit tests
        entry: .venv/bin/pytest -q tests/unit
        language: system
        pass_filenames: false
