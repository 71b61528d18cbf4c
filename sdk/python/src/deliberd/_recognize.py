"""Recognizes the call of a request with an id although it was recorded in another form.

Release 0.5.0 has recorded unnamed state too, a deploy can add a parameter, and a handle can correct a guard's call.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace
from typing import Any

from ._canonical import canonical
from ._described import Described, without
from ._proof import Json

_NAMES = ("$function", "$self", "$context")


def with_names_of(asked: Json, corrected: Described) -> Described:
    """Corrected arguments are still for the same function, receiver and context."""
    names = without(asked, asked.keys() - set(_NAMES))
    types = names.get("$types", {}) | corrected.arguments.get("$types", {})
    return replace(corrected, arguments=corrected.arguments | names | ({"$types": types} if types else {}))


def is_in_doubt(described: Described, asked: Json) -> bool:
    """Whether a request of release 0.5.0 may be for another object, although it looks like this call's."""
    return _hides_receiver(described, asked) or bool(_holders(described.arguments) and not _holders(asked))


def _holders(call: Json) -> list[str]:
    """The live objects whose data an HMAC binds. Release 0.5.0 had none, so only their scalars can be compared."""
    return [at for at, kind in call.get("$types", {}).items() if re.search(r"\binstance with ", kind)]


def _hides_receiver(described: Described, asked: Json) -> bool:
    """Release 0.5.0 has recorded a large receiver as one HMAC."""
    return described.receiver_by_id and isinstance(asked.get("$self"), str) and "/$self" not in asked.get("$types", {})


def is_same_call(described: Described, asked: Json, *, same_unseen: bool, corrected: bool) -> bool:
    """`asked` has the recorded arguments, and `same_unseen` says whether the record's key covers this call's `unseen`."""
    ours = without(described.arguments, set(described.defaulted) - asked.keys())
    alias, recorded = described.receiver_alias, asked.get("$self")
    if alias and isinstance(recorded, dict) and recorded.get("id") == alias.json["id"]:
        types = without(ours, ["$self"]).get("$types", {}) | {f"/$self{at}": kind for at, kind in alias.types.items()}
        ours |= {"$self": alias.json, "$types": types}
    if canonical(ours) == canonical(asked):
        return same_unseen or corrected
    theirs = without(asked, ["$closure"])
    if "$function" in theirs:
        theirs["$function"] = re.sub(r" #\d+$", "", str(theirs["$function"]))
    holders = [] if _holders(theirs) else _holders(ours)
    our_types, their_types = ours.pop("$types", {}), theirs.pop("$types", {})
    live = holders + [at for at, kind in our_types.items() if kind in ("instance", "function")]
    if described.receiver_by_id and "$self" in theirs:
        receiver, recorded = ours.pop("$self"), theirs.pop("$self")
        is_hidden = _hides_receiver(described, asked)
        if not is_hidden and not _is_same_object(our_types["/$self"], receiver, recorded, [their_types.get("/$self")]):
            return False
        live.append("/$self")
    inexact = ("float", "tuple") if corrected else ()  # a handle describes JSON
    same_types = _named_types(our_types, live, inexact) == _named_types(their_types, live, inexact)
    return same_types and _is_alike(ours, theirs, their_types if holders or "instance" in our_types.values() else None)


def _named_types(types: Json, live: list[str], skipped: Collection[str]) -> set[tuple[str, str]]:
    """The types of a call, with only that of the id for each live object."""
    found = set()
    for at, kind in types.items():
        below = next((rest for one in live if (rest := _below(one, at)) is not None), None)
        if below and below[0] in ("id", "pk"):
            found.add((re.sub(r"/\d+(?=/)", "/*", at), kind))
        elif below is None and kind not in skipped:
            found.add((at, kind))
    return found


def _below(outer: str, inner: str) -> list[str] | None:
    """The steps from one JSON pointer down to another, or None. In each, * stands for any item."""
    above, steps = outer.split("/"), inner.split("/")
    fits = all(one == other or "*" in (one, other) for one, other in zip(above, steps, strict=False))
    return steps[len(above) :] if fits and len(steps) >= len(above) else None


def _is_alike(ours: Any, theirs: Any, types: Json | None) -> bool:
    """`types` are the recorded ones, or None if the call has no live argument."""
    if isinstance(ours, dict) and "$instance" in ours and types is not None:
        return _is_same_object(ours["$instance"], ours, theirs, types.values())
    if isinstance(ours, dict) and isinstance(theirs, dict):
        return ours.keys() == theirs.keys() and all(_is_alike(ours[name], theirs[name], types) for name in ours)
    if isinstance(ours, list) and isinstance(theirs, list):
        return len(ours) == len(theirs) and all(_is_alike(*pair, types) for pair in zip(ours, theirs, strict=True))
    return canonical(ours) == canonical(theirs)


def _is_same_object(cls: str, ours: Json, theirs: Any, kinds: Collection[object]) -> bool:
    """Compares the class, the id, and the scalars that are shown."""
    if not isinstance(theirs, dict):
        return False
    kinds = [theirs["$instance"]] if "$instance" in theirs else kinds
    names = {"id", "pk", "$class"}
    if "id" in ours or ("pk" not in theirs and theirs.keys() - names - {"$instance"}):
        names.remove("pk")  # 0.5.0 has recorded a row's primary key under the name of its column
    names |= ours.keys() - {"$instance", "pk"}
    same_class = any(str(kind).partition(" ")[0] == cls for kind in kinds)
    return same_class and all(canonical(ours.get(name)) == canonical(theirs.get(name)) for name in names)
