"""Makes an answer name the call that its author was given, so that its signature holds for no other."""

from typing import Any

from ._canonical import hash_of
from ._proof import Json

ANSWERS = ("agora.vote", "acp.respond", "acp.resolve", "deliberatic.confirm", "deliberatic.review")


class Seen:
    """Reads one request, before the program can change it. All copies of the action then agree with `details`."""

    def __init__(self, ask: Json, details: Json) -> None:
        protocol, context = ask["kind"].partition(".")[0], ask.get("context")
        holder, name = {"agora": ("proposal", "action"), "acp": ("", "payload"), "deliberatic": ("round", "task")}[protocol]
        source = (details.get(holder) or {}) if holder else details
        action, self.call, self.context = source.get(name), ask.get("call"), context
        if action is None:  # as in a round without a task
            action = {}
        content = {field: action[field] for field in ("server", "tool", "arguments")} if _is_call(action) else None
        self.call = self.call and content and self.call | content
        if isinstance(context, dict) and name in context:
            self.context = context | {name: action}
        self._allowing = _allowing(ask, details) if protocol == "deliberatic" else set[str]()
        self._hashes = {"call_sha256": hash_of(action)} | ({"content_sha256": hash_of(content)} if content else {})

    def fields(self, kind: str, body: Json) -> dict[str, str]:
        """What an answer with this body adds to it. It is empty for a kind that takes no hashes."""
        if kind not in ANSWERS:
            return {}
        allows = body.get("winner") in self._allowing and (kind == "deliberatic.review" or body.get("accept") is True)
        return self._hashes | ({"answer": "allow"} if allows else {})


def _is_call(action: Any) -> bool:
    if not isinstance(action, dict) or action.get("type") != "tool_call" or not isinstance(action.get("arguments"), dict):
        return False
    texts = {name: value for name, value in action.items() if name not in ("type", "arguments")}
    known = texts.keys() <= {"id", "server", "tool", "reason"} and all(isinstance(value, str) for value in texts.values())
    return known and bool(texts.get("server") and texts.get("tool"))


def _allowing(ask: Json, details: Json) -> set[str]:
    """The positions whose answer is "allow", wherever the program may have read it."""
    context, proposed = ask.get("context") or {}, ((details.get("state") or {}).get("outcome") or {}).get("winner")
    if ask["kind"] == "deliberatic.confirm" and context.get("winner") != proposed:
        return set()
    listed = [*(context.get("positions") or ()), *(details.get("arguments") or ())]
    return {each["id"] for each in listed} - {each["id"] for each in listed if each.get("answer") != "allow"}
