"""The stage `changes` creates the hosts of one stack at a time, and removes them afterwards."""

from pathlib import Path

from parts import PARTS
from promises import ROOT


def pytest_addoption(parser):
    parser.addoption("--collection", type=Path, default=ROOT, help="the checkout from which to build the collection")
    parser.addoption("--keep", action="store_true", help="reuse and keep the hosts")
    parser.addoption("--part", choices=list(PARTS), help="run only this part of the stage")
    parser.addoption("--row", action="append", metavar="STACK:NAME", help="run only this row of table.py; repeatable")
    parser.addoption("--ignore-edits", action="store_true", help="require each --row to fail without its first edits")
