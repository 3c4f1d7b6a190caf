---
__app_example_dir: /opt/chat

# Derived values. See plugins/plugin_utils/model/app_example.py.
__app_example_errors: "{{ lookup('cistern.core.spec', 'app_example.errors') }}"
__app_example_coordinator: "{{ lookup('cistern.core.spec', 'app_example.coordinator') }}"
__app_example_release: "{{ lookup('cistern.core.spec', 'app_example.release') }}"

# An interrupted run leaves no `complete` link, so the next run waits for its pip process and starts again.
# The link points to the Python library, so a Python upgrade also rebuilds the virtual environment.
__app_example_libraries: |
  umask 022
  cd {{ __app_example_release }}
  exec 9< .
  flock 9
  [ ! -e venv/complete/os.py ] || exit 0
  runuser --user {{ app_env_owner }} -- test -r {{ __app_example_release }}/requirements.lock || {
    echo '[APP_RELEASE_UNREADABLE] {{ app_env_owner }} cannot read {{ __app_example_release }}:' \
      'make its parent directories searchable (chmod o+x {{ __app_example_dir }}).' >&2
    exit 1
  }
  "$(readlink -f "$(command -v python3)")" -m venv --clear venv
  venv/bin/pip install --quiet --disable-pip-version-check --require-hashes --no-deps --requirement requirements.lock || {
    echo '[APP_PIP_INSTALL_FAILED] pip could not install the libraries. If this host cannot reach PyPI, set index-url in /etc/pip.conf to a mirror.' >&2
    exit 1
  }
  venv/bin/python -m compileall -q app
  ln -s "$(venv/bin/python -c 'import os; print(os.path.dirname(os.__file__))')" venv/complete
