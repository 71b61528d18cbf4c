"""Runs the programs of docs/reference/sdk-rounds.md."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from hashlib import sha256
from pathlib import Path

import pytest

from deliberd import ProofError, Verifier
from deliberd.testing import Cluster

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/reference/sdk-rounds.md").read_text()
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("DELIBERD_")}
RUNNERS = {"python": [sys.executable, "-c"], "js": ["node", "--input-type=module", "-e"]}


def blocks(language: str) -> list[str]:
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", PAGE)


@contextmanager
def running(language: str, code: str, variables: dict[str, str]) -> Iterator["subprocess.Popen[str]"]:
    package = ROOT / "sdk/typescript"  # within it, "deliberd" resolves to the package itself
    command = [*RUNNERS[language], code]
    with subprocess.Popen(command, cwd=package, env=ENVIRONMENT | variables, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def test_agents_in_both_languages_decide_the_rounds_that_both_open(deliberd_cluster: Cluster) -> None:
    env = deliberd_cluster.env
    with ExitStack() as stack:
        for language, name in (("python", "ada"), ("js", "ben"), ("js", "cyd")):
            stack.enter_context(running(language, blocks(language)[1], env(name)))
        openers = [stack.enter_context(running(language, blocks(language)[0], env())) for language in RUNNERS]
        assert [opener.communicate()[0] for opener in openers] == ["Which queue? postgres\n"] * 2


def test_a_program_quotes_checks_and_measures_and_its_inbox_skips_those_requests(deliberd_cluster: Cluster) -> None:
    ada, witness = deliberd_cluster.client("ada"), deliberd_cluster.client("cyd")
    quote = "retries = 0"
    document = sha256(quote.encode()).hexdigest()
    subject = ada.deliberatic.open(
        title="Is it safe?",
        participants=["ada", "ben"],
        minimum=2,
        windows={"collect_ms": 3_600_000},
        method="merit",
        documents=[{"name": "diff", "sha256": document}],
        checker="cyd",
        evaluators=["cyd"],
    ).result["round"]
    argument = ada.deliberatic.position(round=subject, answer="no", evidence=[{"type": "external", "quote": quote}]).action_id
    assert {asked["ask"] for asked in witness.agent.inbox()["asks"] or []} == {"check", "measure"}
    assert not list(witness.inbox(wait=False))

    sought = sha256((document + quote).encode()).hexdigest()
    witness.deliberatic.check(round=subject, findings=[{"argument": argument, "item": 0, "found": True, "sha256": sought}])
    witness.deliberatic.measure(round=subject, answer="no")
    assert [each["weight_nano"] for each in ada.deliberatic.explain(round=subject)["arguments"] or []] == [3_000_000_000]


def ask(directory: Path, *answers: str) -> "subprocess.CompletedProcess[str]":
    """Runs the example with a panel of commands that give these answers."""
    models = [{"id": f"seat{seat}", "command": f"echo {answer}"} for seat, answer in enumerate(answers)]
    (directory / "panel.yaml").write_text(json.dumps({"models": models}))
    command = [*RUNNERS["python"], blocks("python")[2] + "print(result['proof']['file'])"]
    variables = ENVIRONMENT | {"XDG_DATA_HOME": str(directory)}
    return subprocess.run(command, cwd=directory, env=variables, capture_output=True, text=True, check=False)


def test_a_program_gets_a_panels_verdict_or_learns_why_there_is_none(tmp_path: Path, deliberd_cluster: Cluster) -> None:
    verdict, export = ask(tmp_path, "no", "no", "yes").stdout.splitlines()
    assert verdict == "no"
    with pytest.raises(ProofError, match="export of a Deliberatic round.*deliberd evidence verify"):
        Verifier(deliberd_cluster.client().membership.genesis()["genesis"]).verify(Path(export).read_bytes())
    assert ask(tmp_path, "no", "yes").stdout.splitlines()[0] not in ("yes", "no", "None")
    assert re.search("RuntimeError.*usage", ask(tmp_path).stderr)
