"""Recognizes the call of a request with an id although it was recorded in another form.

A deploy can add a parameter, a receiver's id can come to be hidden, and a handle can correct a guard's call.
"""

from __future__ import annotations

from dataclasses import replace

from ._canonical import canonical
from ._described import Described, without
from ._proof import Json

_NAMES = ("$function", "$self", "$context")


def with_names_of(asked: Json, corrected: Described) -> Described:
    """Corrected arguments are still for the same function, receiver and context."""
    names = without(asked, asked.keys() - set(_NAMES))
    types = names.get("$types", {}) | corrected.arguments.get("$types", {})
    return replace(corrected, arguments=corrected.arguments | names | ({"$types": types} if types else {}))


def is_same_call(described: Described, asked: Json, *, same_unseen: bool, corrected: bool) -> bool:
    """`asked` has the recorded arguments, and `same_unseen` says whether the record's key covers this call's `unseen`."""
    ours = without(described.arguments, set(described.defaulted) - asked.keys())
    alias, recorded = described.receiver_alias, asked.get("$self")
    if alias and isinstance(recorded, dict) and recorded.get("id") == alias.json["id"]:
        types = without(ours, ["$self"]).get("$types", {}) | {f"/$self{at}": kind for at, kind in alias.types.items()}
        ours |= {"$self": alias.json, "$types": types}
    if corrected:
        return canonical(_as_json(ours)) == canonical(_as_json(asked))
    return same_unseen and canonical(ours) == canonical(asked)


def _as_json(call: Json) -> Json:
    """A handle describes JSON, which tells neither a float from an integer nor a tuple from a list."""
    types = {at: kind for at, kind in call.get("$types", {}).items() if kind not in ("float", "tuple")}
    return {**call, "$types": types}
