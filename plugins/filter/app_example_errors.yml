---
DOCUMENTATION:
  name: app_example_errors
  short_description: What keeps hosts from running the example application
  description:
    - Each error is a sentence with the hosts that it is about.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: hostvars, groups
  options:
    _input:
      description: The hosts of the application.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    groups:
      description: The groups of the inventory, each with its hosts.
      type: dict
      required: true
EXAMPLES: |
  - name: Show what is wrong
    ansible.builtin.debug:
      msg: "{{ ['app1'] | cistern.core.app_example_errors(variables, {'redis': ['cache1'], 'citus_coordinator': ['db1']}) }}"
    vars:
      variables:
        app1: {app_example: true, app_env_owner: chat, app_env_path: /srv/chat.env, app_env: {SESSION_KEY: sixteen letters.}}
RETURN:
  _value:
    description: The errors; empty where there is none.
    type: list
    elements: str
    sample:
      - '[APP_EXAMPLE_ENV_MISNAMED] app_env_path: must end with /.env, which the example looks for [app1]'
