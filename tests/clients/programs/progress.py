"""Shared by the Python programs. Each success appends "<begin> <end>", in Unix time, to the file $PROGRESS."""

import os
import time

# Each client on each host has its own name for queues, keys and channels.
NAME = os.environ["NAME"]


def record(began):
    with open(os.environ["PROGRESS"], "a", encoding="ascii") as file:
        print(began, time.time(), file=file)


def repeat(request):
    """Call `request(begin)` once a second. As in a web server, an error fails only that request."""
    while True:
        try:
            request(time.time())
        except Exception as error:
            print(repr(error), flush=True)
        time.sleep(1)
