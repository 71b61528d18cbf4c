"""When the key for a payment provider changes. sdk/typescript/tests/idempotency-key.test.js has the same cases."""

import json
from pathlib import Path

import pytest

from deliberd._record import Fields

CASES = json.loads((Path(__file__).parents[2] / "testdata/idempotency-keys.json").read_text())


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_the_key_changes_only_after_an_attempt_that_is_known_to_be_over(case):
    fields = Fields("refund-17", "", "", "", "", "pending", 0, earlier=case["earlier"])
    assert fields.idempotency_key() == case["key"]
