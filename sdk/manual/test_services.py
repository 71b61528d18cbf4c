"""Runs the refund service of docs/guide/services.md with two workers, and kills them at random points."""

import json
import os
import random
import re
import socket
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import quote

import httpx
import pytest

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/guide/services.md").read_text()
SEED = int(os.environ.get("DELIBERD_SEED", "1"))
PAIRS = [("py", "mjs")] + ([("py", "py"), ("mjs", "mjs")] if os.environ.get("DELIBERD_LONG") else [])

# The amount in cents, who votes how, and the status and the result that the request must end with.
FATES = [
    (5_000, {"kim": "yes"}, "approved", "ran"),
    (100_000, {"lee": "yes"}, "approved", "ran"),
    (100_001, {"kim": "yes", "lee": "yes"}, "approved", "ran"),
    (100_001, {"kim": "yes", "lee": "no"}, "rejected", "not_run"),
    (5_000, {"kim": "no", "lee": "no"}, "rejected", "not_run"),
    (5_000, {}, "withdrawn", "not_run"),
    (100_001, {"kim": "yes"}, "pending", None),
]


def blocks(language):
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", PAGE)


def free_port():
    """It is below the ports that the system assigns, so that no connection takes it while its worker is down."""
    while True:
        port = random.SystemRandom().randrange(10_000, 20_000)
        with suppress(OSError):
            socket.create_server(("127.0.0.1", port)).close()
            return port


class Worker:
    def __init__(self, project, ending, variables):
        self.port, self.project, self.kills = free_port(), project, 0
        self.variables = os.environ | variables | {"PORT": str(self.port)}
        python = [sys.executable, "-m", "uvicorn", "refunds:app", "--log-level", "warning", "--port", str(self.port)]
        self.command = python if ending == "py" else ["node", "refunds.mjs"]
        self.lock = threading.Lock()
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command, cwd=self.project, env=self.variables)

    def stop(self):
        assert self.process.poll() is None, "a worker has ended by itself"
        self.process.kill()
        self.process.wait()

    def crash(self):
        with self.lock:
            self.stop()
            self.kills += 1
            self.start()


class Provider(ThreadingHTTPServer):
    """Honours idempotency keys. `mishaps` says, by order, what happens at its first payment."""

    def __init__(self, mishaps):
        super().__init__(("127.0.0.1", 0), Payment)
        self.mishaps, self.workers, self.paid, self.calls = mishaps, [], {}, []


class Payment(BaseHTTPRequestHandler):
    def do_POST(self):
        provider = self.server
        with suppress(ValueError, ConnectionError):  # the worker has been killed
            refund = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            provider.calls.append(refund)
            mishap = provider.mishaps.pop(refund["order"], "")
            if not mishap.endswith("before"):
                provider.paid.setdefault(self.headers["Idempotency-Key"], refund)
            if mishap.startswith("kill"):
                provider.workers[int(self.path[1:])].crash()
            self.send_response(503 if mishap else 200)
            self.end_headers()

    def log_message(self, *_):
        pass


class Shop:
    """The two workers, their provider and their customers."""

    def __init__(self, stack, project, cluster, endings, mishaps):
        self.provider = stack.enter_context(Provider(mishaps))
        threading.Thread(target=self.provider.serve_forever, daemon=True).start()
        self.workers = self.provider.workers
        for number, ending in enumerate(endings):
            url = f"http://127.0.0.1:{self.provider.server_port}/{number}"
            self.workers.append(Worker(project, ending, cluster.env() | {"PROVIDER": url}))
            stack.callback(self.workers[-1].stop)
        stack.callback(self.provider.shutdown)
        self.http = stack.enter_context(httpx.Client(trust_env=False, timeout=60))

    def send(self, method, order, cents=0, first=0):
        """Tries the workers in turn until one responds, as a customer's browser would."""
        while True:
            first += 1
            with suppress(httpx.TransportError):
                port = self.workers[first % len(self.workers)].port
                url = f"http://127.0.0.1:{port}/refunds/{quote(order)}"
                return self.http.request(method, url, params={"cents": cents})
            time.sleep(0.02)

    def await_result(self, order, cents):
        while (refund := self.send("PUT", order, cents).json()).get("result") in (None, "unknown"):
            time.sleep(0.05)
        return refund


@pytest.fixture
def project(tmp_path):
    """The page's programs, which retry after a second."""
    (tmp_path / "refunds.py").write_text(blocks("python")[0].replace("RETRY = 30 ", "RETRY = 1 "))
    (tmp_path / "refunds.mjs").write_text(blocks("js")[0].replace("RETRY = 30_000", "RETRY = 1000"))
    (tmp_path / "node_modules").mkdir()
    (tmp_path / "node_modules/deliberd").symlink_to(ROOT / "sdk/typescript")
    return tmp_path


def test_the_service_has_about_forty_lines():
    assert len(blocks("python")[0].splitlines()) <= 42
    assert len(blocks("js")[0].splitlines()) <= 42


@pytest.mark.parametrize("endings", PAIRS, ids="-".join)
def test_every_approved_refund_is_paid_once_wherever_the_workers_are_killed(project, deliberd_cluster, endings):
    print(f"DELIBERD_SEED={SEED}")  # pytest shows it if the test fails
    chance = random.Random(SEED)
    fates = {f"eu:{order}": chance.choice(FATES) for order in range(200)}  # a URL escapes the colon
    due = {order: fate[0] for order, fate in fates.items() if fate[3] == "ran"}
    kinds = ["kill before", "kill after", "fail before", "fail after"] * 2
    mishaps = dict(zip(chance.sample(sorted(due), len(kinds)), kinds, strict=True))
    crashes = {order: (chance.randrange(2), chance.uniform(0, 0.2)) for order in chance.sample(sorted(fates), 10)}
    program, people = deliberd_cluster.client(), {name: deliberd_cluster.client(name) for name in ("kim", "lee")}

    def customer(order):
        cents, votes, status, _ = fates[order]
        for worker in (0, 1):  # an impatient customer
            assert shop.send("PUT", order, cents, worker).status_code == 200
        subject = program.query("gate.request", {"id": f"refund-{order}"})["subject"]
        for name, choice in votes.items():
            people[name].agora.vote(roundId=subject, choice=choice)
        if status == "withdrawn":
            assert shop.send("DELETE", order).status_code == 200

    def crash(order):
        worker, delay = crashes[order]
        time.sleep(delay)
        shop.workers[worker].crash()

    with ExitStack() as stack:
        shop = Shop(stack, project, deliberd_cluster, endings, mishaps)
        with ThreadPoolExecutor(6) as pool:
            jobs = [(job, order) for order in fates for job in ([crash, customer] if order in crashes else [customer])]
            for done in [pool.submit(*job) for job in jobs]:
                done.result()
        while program.query("gate.requests", {})["requests"]:
            time.sleep(0.1)
        assert shop.send("PUT", "eu:0", 1).json()["code"] == "other_call"

    refunds = [{"order": order, "cents": cents} for order, cents in due.items()]
    assert shop.provider.paid == {f"refund-{refund['order']}": refund for refund in refunds}
    assert all(call in refunds for call in shop.provider.calls)
    assert len(list(program.agora.list())) == len(fates)  # nobody was asked twice
    for order, (_, _, status, result) in fates.items():
        record = program.query("gate.request", {"id": f"refund-{order}"})
        assert (record["status"], record.get("result")) == (status, result), order
    assert not mishaps and sum(worker.kills for worker in shop.workers) == 14
    print(f"{len(due)} refunds were paid in {len(shop.provider.calls)} calls of the provider")


@pytest.mark.parametrize("ending", ["py", "mjs"])
def test_nobody_is_asked_about_an_amount_that_is_not_positive(project, deliberd_cluster, ending):
    with ExitStack() as stack:
        shop = Shop(stack, project, deliberd_cluster, [ending], {})
        for cents in (-125_000, 0):
            assert shop.send("PUT", "19", cents).is_error
    assert not list(deliberd_cluster.client().agora.list())


def test_a_corrected_refund_shows_its_history_and_is_paid(project, deliberd_cluster):
    kim = deliberd_cluster.client("kim")
    with ExitStack() as stack:
        shop = Shop(stack, project, deliberd_cluster, ["py"], {})
        assert shop.send("PUT", "18", 125_000).json() == {"status": "pending", "result": None}
        next(kim.inbox()).answer(choice="no", reason="only 400")
        assert shop.await_result("18", 125_000) == {"status": "rejected", "result": "not_run"}

        variables = os.environ | deliberd_cluster.env()
        printed = subprocess.check_output([sys.executable, "-c", blocks("python")[1]], env=variables, text=True)
        assert printed == "kim no only 400\n"
        again = next(kim.inbox())
        assert "(asked again, last rejected)" in again.call["summary"]
        again.answer(choice="yes")
        assert shop.await_result("18", 40_000) == {"status": "approved", "result": "ran"}
    assert shop.provider.paid == {"refund-18": {"order": "18", "cents": 40_000}}
