# Added to the scenario inventory to allow restore tests on sessions1.
all:
  children:
    redis_drill:
      hosts:
        sessions1:
