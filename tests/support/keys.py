"""Write and count test keys on several Redis instances, given as {name: Instance}."""

import time

import redis

KEYS = 10_000


def write_test_keys(all_instances, count=KEYS):
    for instance in all_instances.values():
        client = instance.redis()
        client.flushall()
        pipeline = client.pipeline(transaction=False)
        for number in range(count):
            pipeline.set(f"user_profile:{number}", number)
        pipeline.execute()


def count_keys(all_instances):
    return {name: instance.redis().dbsize() for name, instance in all_instances.items()}


def describe_data_size(instance):
    client = instance.redis()
    return f"{client.dbsize()} keys, {client.info('memory')['used_memory_human']} used_memory"


def build_expected_counts(all_instances, count=KEYS):
    return dict.fromkeys(all_instances, count)


def read_config_values(all_instances, name):
    return {instance.redis().config_get(name)[name] for instance in all_instances.values()}


def restart_instances(all_instances):
    for instance in all_instances.values():
        instance.run(f"systemctl restart {instance.unit}")


def save_snapshot(instance, command="save"):
    """Run SAVE or BGSAVE, retrying while an automatic snapshot is in progress. 10,000 new keys trigger one."""
    deadline = time.monotonic() + 10
    while True:
        try:
            return getattr(instance.redis(), command)()
        except redis.ResponseError as error:
            if "in progress" not in str(error) or time.monotonic() > deadline:
                raise
            time.sleep(0.1)
