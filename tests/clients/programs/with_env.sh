# Run a shell command with the variables of a .env file: sh with_env.sh FILE COMMAND
set -a
. "$1"
PATH=/opt/clients/venv/bin:/opt/clients/node/bin:$PATH
cd /opt/clients/programs
eval "exec $2"
