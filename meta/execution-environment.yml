---
# Dependencies of an execution environment that contains this collection.
version: 1
dependencies:
  python: meta/ee-requirements.txt
  system: bindep.txt
