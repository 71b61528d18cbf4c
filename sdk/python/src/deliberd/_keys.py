"""Approvers' public keys, and the check of their signed answers. See docs/reference/approvals.md#approvers-keys."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ._canonical import canonical, from_base64url
from ._ed25519 import is_public_key
from ._errors import InputError, ProofError
from ._identity import signed_by, thumbprint
from ._passkey import Passkey, listed_passkey, recorded_passkey
from ._proof import Json, Verified

# By kind: the event that ends its decisions, the field that names the decision, and the fields that make it a yes.
YES: dict[str, tuple[str, str, Json]] = {
    "agora.vote": ("agora.resolved", "roundId", {"choice": "yes"}),
    "acp.respond": ("acp.decided", "proposal_id", {"response_type": "endorse"}),
    "acp.resolve": ("acp.decided", "proposal_id", {"outcome": "approved"}),
    "deliberatic.confirm": ("deliberatic.decided", "round", {"accept": True, "answer": "allow"}),
    "deliberatic.review": ("deliberatic.decided", "round", {"answer": "allow"}),
}
ACTION = {"actor", "body", "cluster", "id", "kid", "kind", "sig", "v"}


@dataclass(frozen=True)
class Key:
    principal: str
    public: str
    """The line's second word."""
    passkey: Passkey | None
    operator: str
    emergency: bool
    """The key counts for emergencies, and only for them."""

    def has_signed(self, answer: Json) -> bool:
        """For a passkey, the assertion alone vouches for the answer."""
        if self.passkey:
            return self.passkey.has_asserted(answer)
        x = self.public.removeprefix("ed25519:")
        payload = canonical({name: value for name, value in answer.items() if name != "sig"})
        return answer["kid"] == thumbprint(x) and signed_by(x, "deliberd-action", payload, answer["sig"])


def parse_keys(text: object) -> list[Key]:
    """Raises InputError, which never quotes a line: the text may be an identity that was given by mistake."""

    def invalid(problem: str) -> InputError:
        fix = "give the content of a file with lines PRINCIPAL ed25519:KEY [operator=NAME] [emergency]; `deliberd proof key` prints one"
        return InputError("malformed", f"the keys cannot be read: {problem}", fix)

    if not isinstance(text, str):
        raise invalid("they are not a string")
    keys, holders, operators = list[Key](), dict[str, str](), dict[str, str]()
    for number, line in enumerate(text.removeprefix("\ufeff").split("\n"), 1):
        words = re.findall(r"[^ \t\r]+", re.sub(r"(^|[ \t\r])#.*", "", line))
        if not words:
            continue
        if not (key := _key_in(words)):
            raise invalid(f"line {number} has another form, or no valid key")
        if holders.setdefault(key.public, key.principal) != key.principal:
            raise invalid(f"the key in line {number} is also listed for {holders[key.public]}")
        if key.operator and operators.setdefault(key.principal, key.operator) != key.operator:
            raise invalid(f"line {number} gives {key.principal} a second operator")
        keys.append(key)
    if not keys:
        raise invalid("no key is listed")
    return keys


def _key_in(words: list[str]) -> Key | None:
    if len(words) < 2 or not all(re.fullmatch("[!-~]+", word) for word in words):
        return None
    principal, public, *rest = words
    options: dict[str, list[str]] = {"emergency": [], "operator=": [], "rp=": [], "origin=": []}
    for word in rest:
        name, equals, value = word.partition("=")
        if name + equals not in options or equals and not value:
            return None
        options[name + equals].append(value)
    if len(options["emergency"]) > 1 or len(options["operator="]) > 1:
        return None
    try:
        passkey = _passkey_in(public, options["rp="], options["origin="])
    except ValueError:
        return None
    return Key(principal, public, passkey, "".join(options["operator="]), bool(options["emergency"]))


def _passkey_in(public: str, rp_ids: list[str], origins: list[str]) -> Passkey | None:
    """Returns None for an Ed25519 key, and raises ValueError for what is neither."""
    sort, _, encoded = public.partition(":")
    if len(rp_ids) == 1:
        return listed_passkey(public, rp_ids[0], origins)
    if sort != "ed25519" or rp_ids or origins or len(encoded) != 43 or not is_public_key(from_base64url(encoded)):
        raise ValueError("not a key")
    return None


def vouch(keys: list[Key], end: Verified, sha256: str, principal: str, answer: Any, *, emergency: bool) -> Key | str:
    """Returns the key with which a principal has said yes to this call in this decision, or why their answer does not count."""
    listed = [key for key in keys if key.principal == principal and key.emergency == emergency]
    if not listed:
        return "has no key that is listed for emergencies" if emergency else "has no listed key"
    if not _is_action(answer):
        return "has no signed answer in the proof"
    for key in listed:
        if key.has_signed(answer):
            return _doubt_about(answer, end, [sha256], principal, emergency) or key
    return "has not signed with a listed key"


def check_assertions(end: Verified, record: Json) -> None:
    """Raises ProofError unless each passkey in the record has said yes, because correct nodes record no other."""
    hashes = [record["call_sha256"], record.get("content_sha256")]
    for approver in [*(record.get("approvers") or ()), record.get("emergency")]:
        if not approver or not approver.get("passkey"):
            continue
        passkey, answer = recorded_passkey(approver["passkey"]), approver.get("answer")
        doubt = "has no valid assertion in the proof"
        if passkey and _is_action(answer) and passkey.has_asserted(answer):
            doubt = _doubt_about(answer, end, hashes, approver["id"], approver is record.get("emergency"))
        if doubt:
            raise ProofError("bad_passkey", f"the passkey of {approver['id']} {doubt}", "do not carry out the call")


def _is_action(answer: Any) -> bool:
    if not isinstance(answer, dict) or answer.keys() != ACTION:
        return False
    return isinstance(answer["sig"], str) and isinstance(answer["body"], dict)


def _doubt_about(action: Json, end: Verified, hashes: Sequence[str | None], principal: str, emergency: bool) -> str:
    if action["v"] != 1 or action["kind"] not in YES:
        return "has signed something that is not an answer"
    (ends, decision, says), body, event = YES[action["kind"]], action["body"], end.event or {}
    # A decision can be open across a restore.
    clusters = [end.proof["cluster"], *(restore["cluster"] for restore in end.proof.get("genesis", {}).get("restores", ()))]
    if action["cluster"] not in clusters or (action["actor"], ends, body.get(decision, 0)) != (principal, event["type"], event["subject"]):
        return "has signed for another principal, cluster or decision"
    if canonical({name: body.get(name) for name in says}) != canonical(says):
        return "has not signed a yes"
    if emergency and body.get("emergency") is not True:
        return "has not declared an emergency"
    if "call_sha256" not in body and "content_sha256" not in body:
        return "has signed a yes that does not name the call"
    named = body.get("call_sha256"), body.get("content_sha256")
    return "" if any(sha256 and sha256 in named for sha256 in hashes) else "has signed for another call"
