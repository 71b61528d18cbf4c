"""Measures what waiting costs a client: python bench/waits.py [WAITS] [SECONDS]

It needs deliberd on the PATH. It fails if the waits take 2% of a core or more.
"""

import asyncio
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from deliberd import AsyncClient, Decision, Rule
from deliberd.testing import Cluster

LIMIT = 0.02
RULE: Rule = {"approvers": ["kim"]}

Measure = Callable[[list[str]], None]
"""Runs while the requests with these subjects wait, and then approves them."""


def wait_in_tasks(cluster: Cluster, waits: int, measure: Measure) -> list[Decision]:
    async def wait() -> list[Decision]:
        async with AsyncClient(cluster.nodes, cluster.env()["DELIBERD_AS"]) as client:
            handles = await asyncio.gather(*(client.request("refund", {}, id=str(number), **RULE) for number in range(waits)))
            decisions = asyncio.gather(*(handle.wait() for handle in handles))
            await asyncio.to_thread(measure, [handle.subject for handle in handles])
            return await decisions

    return asyncio.run(wait())


def wait_in_threads(cluster: Cluster, waits: int, measure: Measure) -> list[Decision]:
    client = cluster.client()
    with ThreadPoolExecutor(waits) as pool:
        handles = list(pool.map(lambda number: client.request("refund", {}, id=str(number), **RULE), range(waits)))
        decisions = [pool.submit(handle.wait) for handle in handles]
        measure([handle.subject for handle in handles])
        return [decision.result() for decision in decisions]


def share_of_a_core(seconds: float) -> float:
    """The CPU time of all threads of this process, over the wall time."""
    cpu, began = time.process_time(), time.monotonic()
    time.sleep(seconds)
    return (time.process_time() - cpu) / (time.monotonic() - began)


def benchmark(name: str, wait: Callable[[Cluster, int, Measure], list[Decision]], waits: int, seconds: float) -> float:
    share, approving_since = 1.0, 0.0

    def measure(subjects: list[str]) -> None:
        nonlocal share, approving_since
        for _ in range(60):  # each wait begins by looking at its request
            if share_of_a_core(2) < LIMIT:
                break
        share, approving_since, kim = share_of_a_core(seconds), time.monotonic(), cluster.client("kim")
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(lambda subject: kim.agora.vote(roundId=subject, choice="yes"), subjects))

    with Cluster() as cluster:
        if not all(wait(cluster, waits, measure)):
            sys.exit(f"{name}: a wait has ended without its approval")
        took = time.monotonic() - approving_since
    print(f"{name}: {waits} waits for {seconds} s: {share:.2%} of a core; all approved and verified in {took:.1f} s")
    return share


def main(waits: int = 1000, seconds: int = 60) -> None:
    shares = benchmark("AsyncClient", wait_in_tasks, waits, seconds), benchmark("Client", wait_in_threads, waits, seconds)
    if max(shares) >= LIMIT:
        sys.exit(f"waiting takes {LIMIT:.0%} of a core or more")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
