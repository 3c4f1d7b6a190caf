---
# The oldest ansible-core version that is tested.
requires_ansible: '>=2.19.0'
