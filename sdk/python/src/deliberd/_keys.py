"""Approvers' public keys, and the check of their signed answers. See docs/reference/approvals.md#approvers-keys."""

import re
from dataclasses import dataclass
from typing import Any

from ._canonical import canonical, from_base64url
from ._ed25519 import is_public_key
from ._errors import InputError
from ._identity import signed_by, thumbprint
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
    x: str
    operator: str
    emergency: bool
    """The key counts for emergencies, and only for them."""


def parse_keys(text: object) -> list[Key]:
    """Raises InputError, which never quotes a line: the text may be an identity that was given by mistake."""

    def invalid(problem: str) -> InputError:
        fix = "give the content of a file with lines PRINCIPAL ed25519:KEY [operator=NAME] [emergency]; `deliberd proof key` prints one"
        return InputError("malformed", f"the keys cannot be read: {problem}", fix)

    if not isinstance(text, str):
        raise invalid("they are not a string")
    keys, holders, operators = list[Key](), dict[str, str](), dict[str, str]()
    for number, line in enumerate(text.removeprefix("\ufeff").split("\n"), 1):
        words = re.findall(r"[^ \t\r]+", line)
        if not words or words[0].startswith("#"):
            continue
        if not (key := _key_in(words)):
            raise invalid(f"line {number} has another form, or no valid key")
        if holders.setdefault(key.x, key.principal) != key.principal:
            raise invalid(f"the key in line {number} is also listed for {holders[key.x]}")
        if key.operator and operators.setdefault(key.principal, key.operator) != key.operator:
            raise invalid(f"line {number} gives {key.principal} a second operator")
        keys.append(key)
    if not keys:
        raise invalid("no key is listed")
    return keys


def _key_in(words: list[str]) -> Key | None:
    found = re.fullmatch(r"([!-~]+) ed25519:([\w-]{43})( emergency)?(?: operator=([!-~]+))?( emergency)?", " ".join(words), re.ASCII)
    if not found or found[3] and found[5]:
        return None
    try:
        valid = is_public_key(from_base64url(found[2]))
    except ValueError:
        return None
    return Key(found[1], found[2], found[4] or "", bool(found[3] or found[5])) if valid else None


def vouch(keys: list[Key], end: Verified, sha256: str, principal: str, answer: Any, *, emergency: bool) -> Key | str:
    """Returns the key with which a principal has said yes to this call in this decision, or why their answer does not count."""
    listed = [key for key in keys if key.principal == principal and key.emergency == emergency]
    if not listed:
        return "has no key that is listed for emergencies" if emergency else "has no listed key"
    if not isinstance(answer, dict) or answer.keys() != ACTION or not isinstance(answer["sig"], str):
        return "has no signed answer in the proof"
    payload = canonical({name: value for name, value in answer.items() if name != "sig"})
    for key in listed:
        if answer["kid"] == thumbprint(key.x) and signed_by(key.x, "deliberd-action", payload, answer["sig"]):
            return _doubt_about(answer, end, sha256, principal, emergency) or key
    return "has not signed with a listed key"


def _doubt_about(action: Json, end: Verified, sha256: str, principal: str, emergency: bool) -> str:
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
    return "" if sha256 in (body.get("call_sha256"), body.get("content_sha256")) else "has signed for another call"
