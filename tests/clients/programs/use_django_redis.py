"""Use Django's cache and a lock through django-redis."""

import os

from django.conf import settings
from django.core.cache import cache
from progress import NAME, record, repeat


def request(began):
    with cache.lock(f"{NAME}:{began}"):
        cache.set(NAME, began)
        record(cache.get(NAME))


settings.configure(
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}}
)
repeat(request)
