"""Search a machine for leaked secrets."""

import base64
from urllib.parse import quote

# Commands that print the places where a secret could leak.
LEAK_SOURCES = {
    "arguments": "ps -ewwo args",
    "environment": "cat /proc/[0-9]*/environ",
    "journal": "journalctl --boot --no-pager",
    "units": "systemctl show '*'; cat /etc/systemd/system/*/*.conf /etc/default/prometheus*",
}


def count_occurrences(machine, secret, command):
    """Return the number of lines in a command's output that contain the secret, verbatim, escaped or URL-encoded.

    The secret is sent in base64, so that the search itself does not leak it.
    """
    quoted = repr(secret)[1:-1]
    forms = {secret, quoted, repr(quoted)[1:-1], quote(secret, safe="")}
    pattern = base64.b64encode("\n".join(forms).encode()).decode()
    result = machine.host.run(
        f"pattern=$(mktemp) && echo {pattern} | base64 -d > $pattern"
        f" && ({command}) 2> /dev/null | grep --text --count --fixed-strings --file $pattern; rm $pattern"
    )
    return int(result.stdout.strip())
