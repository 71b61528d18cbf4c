"""What a failed write shows about its action. The rules are in docs/reference/api.md#retries."""

from __future__ import annotations

import base64
from dataclasses import dataclass
from typing import Any

from ._canonical import canonical, sha256
from ._errors import ASK_ANOTHER, DeliberdError, ProofError, RefusedError, UnavailableError
from ._proof import Json

# Programs react to these refusals by signing the same body anew.
OF_THE_ID = ("id_from_the_future", "id_reused", "id_too_old")
# The state does not keep these refusals, so the action can run later, or has run long ago.
NOT_KEPT = ("id_from_the_future", "id_too_old", "internal", "over_quota")
SEND_AGAIN = "it may take effect nevertheless, so to try again pass the error's action to submit, which runs it once"


@dataclass
class Write:
    """One signed action on its way to the nodes."""

    action: Json
    verifies: bool
    in_doubt: bool
    """An earlier request may have had the action ordered."""

    def trusts(self, refusal: DeliberdError) -> bool:
        """Whether a node's word makes a refusal final."""
        if self.verifies or not isinstance(refusal, RefusedError):
            return False
        return refusal.code == "id_reused" or not (self.in_doubt or refusal.code in NOT_KEPT or "wait_ms" in refusal.details)

    def own(self, kept: Json | None) -> Json:
        """Returns a kept response, if it is the one to this action."""
        if not kept or kept.get("hash") != base64.b64encode(sha256(canonical(self.action))).decode():
            raise another_response()
        return kept

    def final(self, kept: Json, told: DeliberdError) -> RefusedError:
        """The refusal that the state keeps. Only its wording is the node's."""
        if told.code == kept["code"]:
            return RefusedError(told.code, told.message, told.fix, kept.get("data"))
        message = f"action {self.action['id']} was refused in entry {kept['seq']}"
        return RefusedError(kept["code"], message, "sign it again if the reason is gone", kept.get("data"))

    def unknown(self, error: DeliberdError) -> DeliberdError:
        """Reports an error as an unknown outcome, without any advice to make a new id."""
        advice = [clause for clause in error.fix.split("; ") if clause and "new id" not in clause and "new ULID" not in clause]
        fix = "; ".join([*advice, SEND_AGAIN])
        details: dict[str, Any] = error.details | {"refusal": error.code}
        message = f"the outcome is unknown, although a node has refused the action: {error.message} ({error.code})"
        if error.code in OF_THE_ID and self.verifies:
            error = ProofError("unproven", message, fix, details)
        elif error.code in OF_THE_ID and self.in_doubt:
            error = UnavailableError("unavailable", message, fix, details)
        error.fix, error.outcome_unknown = fix, True
        return error


def another_response() -> ProofError:
    return ProofError("unproven", "the proof is that of another response", ASK_ANOTHER)
