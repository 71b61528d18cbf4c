"""The vectors on which both SDKs agree. Their HMACs were computed from the documented formula, without an SDK."""

import json
from pathlib import Path
from typing import Any

import pytest

from deliberd import Identity, InputError
from deliberd._arguments import Described, describe, own_arguments, scope_of

VECTORS = json.loads((Path(__file__).parents[3] / "testdata/calls.json").read_bytes())


@pytest.mark.parametrize("vector", VECTORS["descriptions"], ids=lambda vector: vector["name"])
def test_a_call_is_shown_as_in_the_vectors(vector: dict[str, Any]) -> None:
    def shown() -> dict[str, Any]:
        options = {"server": VECTORS["server"], "secrets": vector["secrets"], "thread": vector.get("thread")}
        return describe(Identity(VECTORS["identity"]), VECTORS["tool"], vector["arguments"], **options).arguments

    if vector["shown"] is None:
        with pytest.raises(InputError, match="malformed"):
            shown()
    else:
        assert shown() == vector["shown"]
        assert own_arguments(shown()).keys() == vector["arguments"].keys()


@pytest.mark.parametrize("vector", VECTORS["scopes"], ids=lambda vector: vector["name"])
def test_a_scope_is_as_in_the_vectors(vector: dict[str, Any]) -> None:
    assert scope_of(Described(VECTORS["tool"], vector["shown"]), vector["may_vary"]) == vector["scope"]
