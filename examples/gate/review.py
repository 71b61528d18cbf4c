#!/usr/bin/env python3
"""An agent that decides on tool calls, under any of the gate's three protocols.

    deliberd agent run --key ada --exec "python3 review.py"
"""
import json
import sys


def objection(call):
    """Why a call must not be made, or None. Put your own judgment here."""
    if "password" in json.dumps(call["arguments"]).lower():
        return "the arguments mention a password"
    return None


def act(kind, **body):
    return {"kind": kind, "body": body}


def answer(request):
    kind, context, details = request["kind"], request["context"], request.get("details") or {}
    call = details.get("payload") or details.get("proposal", {}).get("action") or details.get("round", {}).get("task") or {}
    if call.get("type") != "tool_call":
        return {"decline": "I only judge tool calls"}
    against = objection(call)
    reason = against or "I found nothing wrong"
    if kind == "agora.vote":
        return act(kind, choice="no" if against else "yes", reason=reason)
    if kind == "agora.veto" and against:
        return act(kind, reason=reason)
    if kind == "acp.respond":
        return act(kind, response_type="challenge" if against else "endorse", confidence=0.9, reason=reason)
    mine = "deny" if against else "allow"
    held = next((p["id"] for p in context.get("positions", []) if p["answer"] == mine), None)
    if kind == "deliberatic.position":  # an answer is stated once; others support it
        case = {"text": reason, "evidence": [{"type": "schema", "value": 0.9, "confidence": 0.2}], "final": True}
        return act("deliberatic.support", target=held, **case) if held else act(kind, answer=mine, **case)
    if kind in ("deliberatic.confirm", "deliberatic.evidence"):
        return act("deliberatic.confirm", accept=context["winner"] == held)
    return {"decline": reason}


print(json.dumps(answer(json.load(sys.stdin.buffer))))
