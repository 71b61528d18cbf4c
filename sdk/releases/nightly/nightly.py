"""A job of release 0.4.0 that uses one call id every night. Its day is the rule's timeout.

With 0.4.0 the node's clock ends the day, so it is real. If a night outlasts it, the job starts over with a longer one.
"""

import time

from deliberd import DeliberdError
from deliberd.testing import Cluster


def night(day: int) -> str | None:
    began = time.time()
    try:
        with cluster.voting(kim="yes"):
            decision = client.approve("vacuum", {"shard": 1}, call_id=f"every-{day}", approvers=["kim"], timeout=day)
        client.report(decision.require(), "ran")
    except DeliberdError:
        if time.time() - began < day:
            raise
        return None
    return decision.subject


with Cluster() as cluster:
    client = cluster.client()
    for day in 1, 4, 16, 64:
        if first := night(day):
            time.sleep(day)
            if second := night(day):
                print(first, second)
                break
