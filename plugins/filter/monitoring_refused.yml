---
DOCUMENTATION:
  name: monitoring_refused
  short_description: What is in the way on the machines, as one message
  description:
    - A line for each sentence.
  author: Cistern (@cistern)
  version_added: 0.1.0
  options:
    _input:
      description: The sentences.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Show what is in the way
    ansible.builtin.debug:
      msg: "{{ ['port 9090: nginx.service listens there [mon1]'] | cistern.core.monitoring_refused }}"
RETURN:
  _value:
    description: The message.
    type: str
    sample: |-
      [INVENTORY_INVALID] The inventory has 1 error. Where it has one nothing was touched, and packages were installed nowhere.
      - port 9090: nginx.service listens there [mon1]
