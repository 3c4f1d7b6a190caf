"""Validate the doctor_* variables."""

import os
import typing

from ..common import validation
from ..common.validation import format_variable_with_location, parse_integer_or_default


class Host(typing.NamedTuple):
    """The variables of one inventory host, from hostvars.Inventory.read()."""

    name: str
    values: dict
    origins: dict
    broken: dict


def validate_doctor_variables(hosts, options, thresholds):
    """Validate the doctor_* variables of all hosts, and return the errors without duplicates."""
    errors = [text for host in hosts for text in _validate_host(host, options, thresholds)]
    return list(dict.fromkeys(errors))


def _validate_host(host, options, thresholds):
    yield from validation.validate_variables(host, options, home="group_vars/all")
    yield from validation.validate_thresholds(host, "doctor_thresholds", thresholds)
    seconds = host.values.get("doctor_timeout", 1)
    if parse_integer_or_default(seconds, 1) < 1:
        yield (
            f"[VAR_OUT_OF_RANGE] {format_variable_with_location(host, 'doctor_timeout')}: must be at least 1 second, "
            f"not {seconds}"
        )
    path = host.values.get("doctor_json")
    if not isinstance(path, str) or not path:
        return
    label, directory = (
        format_variable_with_location(host, "doctor_json"),
        os.path.dirname(os.path.abspath(os.path.expanduser(path))),
    )
    if not os.path.isdir(directory):
        yield (
            f"[DOCTOR_OUTPUT_DIR_MISSING] {label}: the directory {directory} does not exist on the controller; "
            "create it or use another path"
        )
    elif not os.access(directory, os.W_OK):
        yield f"[DOCTOR_OUTPUT_DIR_NOT_WRITABLE] {label}: the directory {directory} is not writable; use another path"
