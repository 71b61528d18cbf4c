"""The vectors of docs/reference/request-format.md, which TypeScript and Go check too."""

import json
from pathlib import Path

import pytest

from deliberd._described import Described
from deliberd._question import key_of, proposal_hash
from deliberd._record import call_ulid
from deliberd._rule import require_of, terms_of

VECTORS = json.loads((Path(__file__).parents[2] / "testdata/requests.json").read_text())


@pytest.mark.parametrize("vector", VECTORS, ids=lambda vector: vector["name"])
def test_a_request_has_the_shared_format(vector):
    assert key_of(Described("refund", vector["arguments"]), "shop") == vector["key"]
    assert call_ulid(vector["id"], vector["key"], require_of(vector["rule"]), vector["call_id"][:10]) == vector["call_id"]
    assert proposal_hash(terms_of(vector["rule"], "shop")) == vector["terms_sha256"]
