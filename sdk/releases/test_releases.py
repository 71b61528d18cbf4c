"""Checks that programs written for the last release's SDKs keep working. It needs the deliberd program on the PATH."""

import json
from pathlib import Path

import pytest
from checkout import HERE, LANGUAGES, Checkout, run
from names import breaks, parse


@pytest.fixture(scope="module")
def checkout(tmp_path_factory: pytest.TempPathFactory) -> Checkout:
    return Checkout(tmp_path_factory.mktemp("sdk"))


def breaks_in(checkout: Checkout, language: str) -> list[str]:
    return breaks((HERE / f"{language}.txt").read_text(), checkout.names(language))


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_sdk_keeps_the_documented_names_of_the_last_release(checkout: Checkout, language: str) -> None:
    found = breaks_in(checkout, language)
    assert not found, "Programs that follow the last release's docs would break:\n" + "\n".join(found)


@pytest.mark.parametrize("program", sorted(HERE.glob("programs/*.*")), ids=lambda program: program.name)
def test_a_program_of_the_last_release_runs(checkout: Checkout, program: Path, tmp_path: Path) -> None:
    report = json.loads(checkout.run(program))
    assert str(checkout.python.parent) in report["sdk"], "the program has imported another copy of the SDK"
    newest = json.loads(run("deliberd", "version", "--json", cwd=tmp_path))["state_machine_version"]
    assert report["fsm_version"] == int(newest)


def test_the_lists_have_only_what_the_docs_show() -> None:
    for language in LANGUAGES:
        listed = parse((HERE / f"{language}.txt").read_text())
        assert {"deliberd.Client.guard", "deliberd.Client.agora.vote", "deliberd.Handle.supply"} <= listed.keys()
        assert not {"deliberd.canonical", "deliberd.Client.cluster", "deliberd.Verifier.epoch"} & listed.keys()


def edit(file: Path, old: str, new: str) -> None:
    text = file.read_text()
    assert old in text, f"{file.name} no longer has {old!r}"
    file.write_text(text.replace(old, new, 1))


def test_edits_that_break_programs_are_found_in_both_sdks(tmp_path: Path) -> None:
    checkout = Checkout(tmp_path)
    python, typescript = checkout.python / "src/deliberd", checkout.typescript / "src"
    edit(python / "__init__.py", '    "Verifier",\n', "")
    edit(python / "_client.py", "def prove(self, index: int)", "def prove(self, leaf: int)")
    edit(python / "_methods.py", "def escalate(", "def raise_(")
    edit(python / "types.py", "\"hypotheses\": NotRequired[Literal['auto', 'respond']]", "\"hypotheses\": Literal['auto']")
    edit(typescript / "index.ts", 'export { Secret } from "./secrets.js";', "")
    edit(typescript / "client.ts", "prove(index: number,", "prove(index: string,")
    edit(typescript / "methods.ts", "escalate:", "raise:")
    edit(typescript / "types.ts", 'hypotheses?: "auto" | "respond";', 'hypotheses?: "auto";')
    edit(typescript / "decision.ts", "  approvedBy: string[];", "  approvedBy?: string[];")

    assert breaks_in(checkout, "python") == [
        "deliberd.Client.acp.escalate is removed",
        "deliberd.Client.prove(index) is removed",
        "deliberd.Client.prove(leaf) is new and required",
        "deliberd.Verifier is removed",
        "deliberd.types.AcpConfigureParams.hypotheses has lost the trait optional",
        "deliberd.types.AcpConfigureParams.hypotheses has lost the type 'respond'",
    ]
    assert breaks_in(checkout, "typescript") == [
        'deliberd.AcpConfigureParams.hypotheses has lost the type "respond"',
        "deliberd.Client.acp.escalate is removed",
        "deliberd.Client.prove(0) has lost the type number",
        "deliberd.Decision.approvedBy can now also be undefined",
        "deliberd.Decision.approvedBy has lost the trait always",
        "deliberd.Secret is removed",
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
