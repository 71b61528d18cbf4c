#!/usr/bin/env python3
"""An agent that judges a proposal by its field "value", from 0 to 1.

    deliberd agent run --key ben --exec "python3 value.py"
"""
import json
import sys


def score(thing):
    """What states no value has none."""
    value = thing.get("value") if isinstance(thing, dict) else None
    return value if type(value) in (int, float) and 0 <= value <= 1 else 0


def act(kind, **body):
    return {"kind": kind, "body": body}


def take_side(options, positions):
    best = max(options, key=score, default=None)
    if score(best) == 0:
        return act("deliberatic.done")
    case = {"text": "the best value", "evidence": [{"type": "resource", "value": score(best), "confidence": 0.2}], "final": True}
    for position in positions:
        if position["answer"] == best:  # an answer is stated once; others support it
            return act("deliberatic.support", target=position["id"], **case)
    return act("deliberatic.position", answer=best, **case)


def answer(request):
    kind, context = request["kind"], request["context"]
    if kind == "deliberatic.position":
        return take_side(context.get("options", []), context.get("positions", []))
    if kind in ("deliberatic.confirm", "deliberatic.evidence"):
        winner = next(p for p in context["positions"] if p["id"] == context["winner"])
        return act("deliberatic.confirm", accept=score(winner["answer"]) >= 0.5)
    if kind == "acp.respond":
        value = score(request["details"]["payload"])
        return act(kind, response_type="endorse" if value >= 0.5 else "challenge", confidence=0.9, reason=f"value is {value}")
    if kind == "agora.vote":
        value = score(request["details"]["proposal"]["action"])
        return act(kind, choice="yes" if value >= 0.5 else "no", reason=f"value is {value}")
    if kind in ("deliberatic.done", "agora.evaluate"):
        return act(kind)
    return {"decline": "I only judge value"}


print(json.dumps(answer(json.load(sys.stdin.buffer))))
