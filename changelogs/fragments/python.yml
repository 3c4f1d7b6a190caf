---
changed:
  - >-
    `make setup` and the other targets of a checkout need Python 3.15, and install ansible-core 2.22. **Upgrade step:** install `python3.15`, or set `PYTHON` to
    its path. The requirements of the installed collection and of the managed hosts are unchanged.
