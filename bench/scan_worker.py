"""Run the cache report's key scan on a lab host, for bench/cache_report.py.

Reads the job as one line of JSON from stdin; a second line stops the scan early. Prints the statistics as JSON.
"""

import json
import os
import select
import sys
import time

from ansible_collections.cistern.core.plugins.module_utils.cache.inspect.key_scan import Scan
from ansible_collections.cistern.core.plugins.module_utils.cache.inspect.key_stats import Tally
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Policy
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.redis import connection

job = json.loads(sys.stdin.readline())
os.nice(10)
client = connection.connect_to_first_address(job["addresses"], job["port"], job["password"])
scan = Scan(client, job["rate"])
started = time.perf_counter()
statistics = Tally(records.load(Policy, job["policy"]))
for page in scan.iter_key_batches(client):
    statistics.add_scanned_keys(page)
    if select.select([sys.stdin], [], [], 0)[0] and sys.stdin.readline():
        break
seconds = scan.seconds or time.perf_counter() - started
result = {"keys": scan.keys, "seconds": seconds, "pages": scan.pages, "busy": scan.busy}
print(json.dumps({**result, "processor": time.process_time()}))
