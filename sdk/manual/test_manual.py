"""Follows docs/guide/programs.md and docs/reference/sdk.md with both packages, built and installed outside the checkout."""

import json
import os
import re
import shutil
import socket
import subprocess
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pytest

from deliberd import Client, PendingError
from deliberd.testing import Cluster

ROOT = Path(__file__).parents[2]
# The guide's last examples need a framework, and sdk/python/tests/adapters runs them.
GUIDE, _ = (ROOT / "docs/guide/programs.md").read_text().split("## Guard an agent's tools")
PAGES = GUIDE + (ROOT / "docs/reference/sdk.md").read_text()
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("DELIBERD_", "PYTHONPATH"))}
LANGUAGES = {"py": ".venv/bin/python", "mjs": "node"}


def blocks(language):
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", PAGES)


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    """A directory with the installed packages and the pages' programs. The clone is gone."""
    project = tmp_path_factory.mktemp("project")
    shutil.copytree(ROOT / "sdk", project / "deliberd/sdk", ignore=shutil.ignore_patterns("node_modules", "dist", ".*", "__pycache__"))
    subprocess.run(["bash", "-ec", blocks("sh")[0]], cwd=project, env=ENVIRONMENT, check=True)
    shutil.rmtree(project / "deliberd")
    for language, ending in (("python", "py"), ("js", "mjs")):
        for name, code in zip(("pay", "test_refusal", "methods", "agent"), blocks(language), strict=True):
            (project / f"{name}.{ending}").write_text(code)
    return project


@contextmanager
def running(project, name, ending, variables):
    command = [LANGUAGES[ending], f"{name}.{ending}"]
    with subprocess.Popen(command, cwd=project, env=ENVIRONMENT | variables, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def test_the_example_runs_on_the_local_node(project):
    variables = ENVIRONMENT | {"XDG_DATA_HOME": str(project / "share")}
    script = ". .venv/bin/activate; trap 'deliberd gate stop' EXIT\n" + "".join(blocks("sh")[1:])
    done = subprocess.run(["bash", "-ec", script], cwd=project, env=variables, stdout=subprocess.PIPE, text=True, check=True)
    assert done.stdout.count("paid 125000 for invoice-7") == 2


def free_addresses():
    """Their ports are below those that the system assigns, so that nothing takes one before its node does."""
    for port in range(9000 + os.getpid() % 900, 10_000):
        with suppress(OSError):
            socket.create_server(("127.0.0.1", port)).close()
            yield f"127.0.0.1:{port}"


@pytest.fixture
def four_processes():
    """A development cluster whose nodes run as processes of their own, by URL."""
    with Cluster(4) as cluster, ExitStack() as stack:
        cluster._process.terminate()
        cluster._process.wait()
        processes, addresses = {}, free_addresses()
        for number, node in enumerate(json.loads((cluster.dir / "cluster.json").read_text())["nodes"], 1):
            address = next(addresses)
            command = ["deliberd", "run", "--data", f"node{number}", "--listen", node["listen"], "--http", address]
            processes[f"http://{address}"] = process = stack.enter_context(subprocess.Popen(command, cwd=cluster.dir, env=ENVIRONMENT))
            stack.callback(process.kill)
        yield cluster, processes


def leader(cluster, processes):
    while all(process.poll() is None for process in processes.values()):
        for node in processes:
            command = ["deliberd", "status", "--json", "--node", node]
            if '"role":"leader"' in subprocess.run(command, env=ENVIRONMENT, capture_output=True, text=True, check=False).stdout:
                return node
    pytest.fail(f"a node in {cluster.dir} has ended")


@pytest.mark.parametrize("ending", LANGUAGES)
def test_two_people_approve_on_four_nodes_while_the_leader_is_killed(project, four_processes, ending):
    assert len((project / f"pay.{ending}").read_text().splitlines()) <= 15
    cluster, processes = four_processes
    nodes = [leader(cluster, processes), *processes]
    kim, lee = (Client(nodes, cluster.env(name)["DELIBERD_AS"], patience=120) for name in ("kim", "lee"))
    with running(project, "pay", ending, cluster.env() | {"DELIBERD_NODE": ",".join(nodes)}) as program:
        next(kim.inbox()).answer(choice="yes")
        processes[leader(cluster, processes)].kill()
        next(lee.inbox()).answer(choice="yes")
        assert (program.stdout.read(), program.wait()) == ("paid 125000 for invoice-7\n", 0)
    assert len(list(kim.agora.list())) == 1


def test_one_language_continues_the_request_of_the_other(project, deliberd_cluster):
    with pytest.raises(PendingError) as pending:
        Client().approve("pay", {"invoice": "invoice-7", "cents": 125_000}, approvers=["kim", "lee"], wait=0)
    for name in ("kim", "lee"):
        deliberd_cluster.client(name).agora.vote(roundId=pending.value.details["subject"], choice="yes")
    (project / "continue.mjs").write_text("""
        import { Client } from "deliberd";
        const rule = { approvers: ["kim", "lee"], waitMs: 0 };
        const decision = await new Client().approve("pay", { invoice: "invoice-7", cents: 125_000 }, rule);
        console.log(decision.approved, decision.subject);
    """)
    with running(project, "continue", "mjs", deliberd_cluster.env()) as program:
        assert program.stdout.read() == f"true {pending.value.details['subject']}\n"


@pytest.mark.parametrize("ending", LANGUAGES)
def test_the_agents_approve_the_round_of_the_methods_example(project, deliberd_cluster, ending):
    env = deliberd_cluster.env
    with (
        running(project, "agent", ending, env("ada")),
        running(project, "agent", ending, env("ben")),
        running(project, "methods", ending, env()) as program,
    ):
        assert re.search(r"\[ ?'ada', 'ben' ?\]", program.stdout.read()) and program.wait() == 0


def test_the_test_examples_pass(project):
    script = ".venv/bin/pip install -q pytest && .venv/bin/pytest -q test_refusal.py && node --test test_refusal.mjs"
    subprocess.run(["bash", "-ec", script], cwd=project, env=ENVIRONMENT, check=True)
