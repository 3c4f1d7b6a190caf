---
__app_example_dir: /opt/chat

# {path in a release: file on the controller}
__app_example_sources: >-
  {%- set chat, found = role_path ~ '/../../chat/', {} -%}
  {%- for directory, pattern in [('app/', '*.py'), ('app/page/', '*'), ('', 'migrate.py'), ('', 'requirements.lock')] -%}
  {%-   for path in query('ansible.builtin.fileglob', chat ~ directory ~ pattern) | sort -%}
  {%-     set _ = found.update({directory ~ path | basename: path}) -%}
  {%-   endfor -%}
  {%- endfor -%}
  {{ found | combine({'chat.sql': role_path ~ '/../../../inventories/lab/chat.sql'}) }}
# Each release has its own directory, so the running one is untouched until the next one is complete.
__app_example_release: >-
  {{ __app_example_dir }}/{{
  ((__app_example_sources | list + query('ansible.builtin.file', *__app_example_sources.values())) | to_json | hash('sha256'))[:12] }}
__app_example_files: >-
  {%- set release, files = __app_example_release, [] -%}
  {%- for name, source in __app_example_sources.items() -%}
  {%-   set _ = files.append(dict(__app_example_file, path=release ~ '/' ~ name, source=source)) -%}
  {%- endfor -%}
  {{ files }}
__app_example_file: {owner: root, group: root, mode: '0644'}

# The app_env role has queried the coordinator and its standbys.
__app_example_coordinator: >-
  {{ (__app_env_login.results | selectattr('is_primary', 'defined') | selectattr('is_primary') + __app_env_login.results)[0].__app_env_coordinator }}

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
# The CA certificates and the cache policy that the .env file refers to.
__app_example_env_files: "{{ __app_env_file.files | map(attribute='path') | list }}"
