# Dump a distributed table every few seconds.
while sleep 3; do
    began=$(date +%s.%N)
    pg_dump --table visits "$DATABASE_URL" > /dev/null && echo "$began $(date +%s.%N)" >> "$PROGRESS"
done
