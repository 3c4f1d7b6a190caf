"""Helpers for the data and settings of several Redis instances, given as {name: Instance}."""

import time
import uuid

import redis
import workload


def replace_data(instance, keys=workload.KEYS, **options):
    """Replace an instance's keys with the workload, and return its Content."""
    instance.redis().flushall()
    return workload.write(instance, keys, **options)


def replace_with_new_values(instance, keys):
    """Replace an instance's keys with values that a backup repository cannot deduplicate."""
    return replace_data(instance, keys, prefix=uuid.uuid4().hex, value_bytes=250, functions=False)


def describe_data_size(instance):
    client = instance.redis()
    return f"{client.dbsize()} keys, {client.info('memory')['used_memory_human']} used_memory"


def read_config_values(all_instances, name):
    return {instance.redis().config_get(name)[name] for instance in all_instances.values()}


def restart_instances(all_instances):
    for instance in all_instances.values():
        instance.run(f"systemctl restart {instance.unit}")


def save_snapshot(instance, command="save"):
    """Run SAVE or BGSAVE, retrying while an automatic snapshot is in progress."""
    deadline = time.monotonic() + 10
    while True:
        try:
            return getattr(instance.redis(), command)()
        except redis.ResponseError as error:
            if "in progress" not in str(error) or time.monotonic() > deadline:
                raise
            time.sleep(0.1)
