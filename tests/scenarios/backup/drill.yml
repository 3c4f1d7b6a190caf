# Added to the scenario inventory to allow restore tests on sessions1.
all:
  children:
    redis_restore_test:
      hosts:
        sessions1:
