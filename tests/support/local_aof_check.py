"""Run the command of the drop-in cistern-verify-aof.conf before each start of a local server, as systemd would."""

import shlex
import subprocess


def get_drop_in(server):
    return server.host.path(f"/etc/systemd/system/{server.unit}.d/cistern-verify-aof.conf")


def enable(server):
    """Make a start raise RuntimeError if the command fails. The command keeps the current user."""
    earlier = server.service.hook

    def hook(directive, environment):
        earlier(directive, environment)
        if directive == "ExecStartPre" and get_drop_in(server).exists():
            line = get_drop_in(server).read_text().partition("ExecStartPre=")[2]
            words = shlex.split(line.replace("$$", "$").replace("%%", "%"))
            done = subprocess.run(words[words.index("/bin/sh") :], capture_output=True, text=True)
            if done.returncode:
                raise RuntimeError(done.stderr)

    server.service.hook = hook
