"""Search text or a machine for leaked secrets, plain or encoded."""

import base64
import json
import shlex
from urllib.parse import quote, quote_plus

from apt_archive import run_with_input

# Commands that print the places where a secret could leak.
LEAK_SOURCES = {
    "arguments": "cat /proc/[0-9]*/cmdline",
    "environment": "cat /proc/[0-9]*/environ",
    "journal": "journalctl --all --no-pager",
    "units": "systemctl show '*'; cat /etc/systemd/system/*/*.conf /etc/default/prometheus*",
}


def list_encodings(secret):
    """Return the texts that reveal a secret: verbatim, escaped, percent-encoded, hexadecimal and in base64."""
    data, quoted = secret.encode(), repr(secret)[1:-1]
    forms = {secret, quoted, repr(quoted)[1:-1], repr(data)[2:-1], shlex.quote(secret), json.dumps(secret)[1:-1]}
    forms |= {quote(secret), quote(secret, safe=""), quote_plus(secret), data.hex(), data.hex().upper()}
    # Within longer data, the secret starts at any of three positions in a base64 group. Keep only the characters
    # whose six bits all come from the secret.
    for offset in range(3):
        for encode in (base64.b64encode, base64.urlsafe_b64encode):
            first, end = (offset * 8 + 5) // 6, (offset + len(data)) * 8 // 6
            forms.add(encode(bytes(offset) + data).decode()[first:end])
    return sorted(forms)


def has_secret(text, secret):
    return any(form in text for form in list_encodings(secret))


def count_occurrences(machine, secret, command):
    """Return the number of lines in a command's output that contain one of the secret's encodings.

    The patterns are sent on standard input, because sudo logs its command line.
    """
    search = f"({command}) < /dev/null 2> /dev/null | grep --text --count --fixed-strings --file /dev/fd/3"
    patterns = "\n".join(list_encodings(secret)).encode()
    return int(run_with_input(machine, f"cat | {{ {search} || test $? = 1; }} 3<&0", patterns))
