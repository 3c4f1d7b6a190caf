---
# A release is the application with its libraries, in a folder that is named after what is in it.

__app_example_dir: /opt/chat
__app_example_release: >-
  {{ __app_example_dir
     | cistern.core.program_release([role_path ~ '/../../examples/chat/app', role_path ~ '/../../examples/chat/migrate.py',
                                     role_path ~ '/../../examples/chat/requirements.lock', role_path ~ '/../../inventories/lab/chat.sql']) }}
__app_example_at: "{{ __app_example_release.path }}"
__app_example_user:
  template: etc/sysusers.d/chat.conf.j2
  path: /etc/sysusers.d/chat.conf
  owner: root
  group: root
  mode: '0644'
__app_example_release_args:
  files: "{{ [__app_example_user] + __app_example_release.files }}"
  users: ["{{ app_env_owner }}"]
  packages: [python3-venv]
  checks:
    - command: [python3, -c, "import sys; sys.exit(sys.version_info < (3, 11) and '[APP_PYTHON_TOO_OLD] The example needs Python 3.11 or later.')"]
      files: ["{{ __app_example_dir }}/"]
  claims: "{{ __app_example_claims }}"
# the port, and the names of its units
__app_example_claims:
  host: "{{ inventory_hostname }}"
  ours: [chat.service, chat.socket]
  ports: [{label: app_example_port, variable: app_example_port, port: "{{ app_example_port }}", addresses: ['0.0.0.0', '::']}]
  units:
    - {label: 'app_example', unit: chat.service, program: uvicorn, of: the example}
    - {label: 'app_example', unit: chat.socket, program: systemd, of: the example}
  folders: []
  binds: []
  names: []
  clusters: null

# A run that is killed leaves no `complete`, and the next one begins anew once the pip that it left has ended. It leads to the Python
# that all of it is for: without that, after an upgrade of the machine, the libraries come anew too.
__app_example_libraries: |
  umask 022
  cd {{ __app_example_at }}
  exec 9< .
  flock 9
  [ ! -e venv/complete/os.py ] || exit 0
  runuser --user {{ app_env_owner }} -- test -r {{ __app_example_at }}/requirements.lock || {
    echo '[APP_RELEASE_UNREADABLE] {{ app_env_owner }} cannot read {{ __app_example_at }}:' \
      'let others pass the folders above it (chmod o+x {{ __app_example_dir }}).' >&2
    exit 1
  }
  "$(readlink -f "$(command -v python3)")" -m venv --clear venv
  venv/bin/pip install --quiet --disable-pip-version-check --require-hashes --no-deps --requirement requirements.lock || {
    echo '[APP_PIP_INSTALL_FAILED] The libraries did not come. If this host does not reach PyPI, name a mirror as index-url in its /etc/pip.conf.' >&2
    exit 1
  }
  venv/bin/python -m compileall -q app
  ln -s "$(venv/bin/python -c 'import os; print(os.path.dirname(os.__file__))')" venv/complete
# as who the application is, where its .env is
__app_example_migration: >-
  {{ ['env', '--chdir', app_env_path | dirname, 'runuser', '--user', app_env_owner, '--']
     + ['venv/bin/python', 'migrate.py', 'chat.sql'] | map('regex_replace', '^', __app_example_at ~ '/') }}

# -- what the checks found
__app_example_errors: "{{ groups.app | cistern.core.app_example_errors(hostvars, groups) }}"
