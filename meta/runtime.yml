---
# The oldest ansible-core version that is tested.
requires_ansible: '>=2.16.0'
