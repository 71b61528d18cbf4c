"""A job of release 0.4.0 that uses one call id every night. Its day is the rule's timeout."""

import time

from deliberd.testing import Cluster

DAY = 4

with Cluster() as cluster:
    client = cluster.client()
    for pause in 0, DAY:
        time.sleep(pause)
        with cluster.voting(kim="yes"):
            decision = client.approve("vacuum", {"shard": 1}, call_id="shard-1", approvers=["kim"], timeout=DAY)
        if decision.approved:
            client.report(decision, "ran")
            print(decision.subject)
