"""Checks that programs written for a release's SDKs keep working. It needs the deliberd program on the PATH."""

import functools
import json
from collections.abc import Callable
from pathlib import Path

import pytest
from checkout import LANGUAGES, Checkout, releases, run
from names import breaks

RELEASES = pytest.mark.parametrize("release", releases(), ids=lambda release: release.name)
PROGRAMS = [program for release in releases() for program in sorted(release.glob("programs/*.*"))]

Checkouts = Callable[[str | None], Checkout]


@pytest.fixture(scope="module")
def checkouts(tmp_path_factory: pytest.TempPathFactory) -> Checkouts:
    return functools.cache(lambda commit: Checkout(tmp_path_factory.mktemp("sdk"), commit))


@pytest.fixture(scope="module")
def current_names(checkouts: Checkouts) -> Callable[[str], str]:
    return functools.cache(checkouts(None).names)


@RELEASES
@pytest.mark.parametrize("language", LANGUAGES)
def test_the_sdk_keeps_the_public_names_of_a_release(release: Path, language: str, current_names: Callable[[str], str]) -> None:
    found = breaks((release / f"{language}.txt").read_text(), current_names(language))
    assert not found, f"Programs written for {release.name} would break. Keep the old form beside the new one:\n" + "\n".join(found)


@pytest.mark.parametrize("sdk", ["0.4.0", "current"])
@pytest.mark.parametrize("program", ["nightly.py", "nightly.mts"])
def test_a_job_with_a_call_id_asks_and_runs_every_night(program: str, sdk: str, checkouts: Checkouts) -> None:
    here = Path(__file__).parent
    checkout = checkouts(None if sdk == "current" else (here / sdk / "commit").read_text().strip())
    assert len(set(checkout.run(here / "nightly" / program).split())) == 2


@pytest.mark.parametrize("sdk", ["released", "current"])
@pytest.mark.parametrize("program", PROGRAMS, ids=lambda program: f"{program.parents[1].name}/{program.name}")
def test_a_program_of_a_release_runs_against_the_current_node(program: Path, sdk: str, checkouts: Checkouts, tmp_path: Path) -> None:
    commit = (program.parents[1] / "commit").read_text().strip()
    checkout = checkouts(commit if sdk == "released" else None)
    report = json.loads(checkout.run(program))
    assert str(checkout.python.parent) in report["sdk"], "the program has imported another copy of the SDK"
    newest = json.loads(run("deliberd", "version", "--json", cwd=tmp_path))["state_machine_version"]
    assert report["fsm_version"] == int(newest)


def edit(file: Path, old: str, new: str) -> None:
    text = file.read_text()
    assert old in text, f"{file.name} no longer has {old!r}"
    file.write_text(text.replace(old, new, 1))


def test_edits_that_break_programs_are_found_in_both_sdks(tmp_path: Path) -> None:
    release = releases()[0]  # its source never changes, so these edits always apply
    checkout = Checkout(tmp_path, (release / "commit").read_text().strip())
    python, typescript = checkout.python / "src/deliberd", checkout.typescript / "src"
    edit(python / "__init__.py", '    "Verifier",\n', "")
    edit(python / "_client.py", "def prove(self, index: int)", "def prove(self, leaf: int)")
    edit(python / "_methods.py", "def escalate(", "def raise_(")
    edit(python / "types.py", "\"hypotheses\": NotRequired[Literal['auto', 'respond']]", "\"hypotheses\": Literal['auto']")
    edit(typescript / "index.ts", 'export { canonical } from "./canonical.js";', "")
    edit(typescript / "client.ts", "prove(index: number,", "prove(index: string,")
    edit(typescript / "methods.ts", "escalate:", "raise:")
    edit(typescript / "approval.ts", "  approvedBy: string[];", "  approvedBy?: string[];")

    assert breaks((release / "python.txt").read_text(), checkout.names("python")) == [
        "deliberd.Client.acp.escalate is removed",
        "deliberd.Client.prove(index) is removed",
        "deliberd.Client.prove(leaf) is new and required",
        "deliberd.Verifier is removed",
        "deliberd.types.AcpConfigureParams.hypotheses has lost the trait optional",
        "deliberd.types.AcpConfigureParams.hypotheses has lost the type 'respond'",
    ]
    assert breaks((release / "typescript.txt").read_text(), checkout.names("typescript")) == [
        "deliberd.Client.acp.escalate is removed",
        "deliberd.Client.prove(0) has lost the type number",
        "deliberd.Decision.approvedBy can now also be undefined",
        "deliberd.Decision.approvedBy has lost the trait always",
        "deliberd.canonical is removed",
    ]


@pytest.mark.parametrize(
    ("released", "current"),
    [
        ("f\tfunction", "f\tfunction\nf(x)\tinput optional\tint\ng\tfunction\ng(x)\tinput\tint"),
        ("f(x)\tinput\tint", "f(x)\tinput optional\tint\tstr"),
        ("f(x)\tinput\tRule", "f(x)\tinput\tRule\tfunction\nf(x)()\tinput\tRule"),
        ("f(x)\tinput\t'a'", "f(x)\tinput\tstr"),
        ("T.x\toutput\t'a'\tlist['a']", "T.x\toutput always\t'a'\t'b'\tlist['a']\tlist['b']"),
        ("T.x\toutput\tAny", "T.x\toutput\tint"),
    ],
)
def test_additions_are_compatible_but_their_reversal_is_not(released: str, current: str) -> None:
    assert not breaks(released, current)
    assert breaks(current, released)
