"""A described call, and the names of its fields."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ._canonical import hash_of
from ._proof import Json
from ._values.write import Written, pointer

_RESERVED = re.compile(r"\$+(function|self|closure|context|thread|types|earlier)")


@dataclass(frozen=True)
class Described:
    """Calls that a function can tell apart differ in `arguments` or in `unseen`."""

    tool: str
    arguments: dict[str, Any]
    """JSON as the approvers see it, with the $ fields."""
    unseen: str = ""
    """Empty, or a hash of what a function can observe but nobody needs to read, such as the order of keys."""
    function: str = ""
    """The $function that `arguments` leaves out, because the tool's name says it. `unseen` covers it."""
    held: Sequence[tuple[object, str]] = field(default=(), compare=False, repr=False)
    """The objects without a name, each with the HMAC of its state, which is empty if it has none."""
    defaulted: Collection[str] = ()
    """The arguments that the caller has left to their defaults."""
    receiver_by_id: bool = False
    """Whether $self has at most an id, and does not come from a converter."""
    receiver_alias: Written | None = field(default=None, compare=False, repr=False)
    """$self with its id hidden if it is shown, and the reverse. It is only compared."""

    @property
    def state(self) -> str:
        """Empty, or one hash of all that has no name."""
        states = [[at, state] for at, (_, state) in enumerate(self.held) if state]
        return hash_of(states) if states else ""

    def with_state(self) -> Described:
        """The call without an id, which only objects in this state can continue."""
        return replace(self, unseen=hash_of([self.unseen, self.state])) if self.state else self


def without(fields: Json, names: Collection[str]) -> dict[str, Any]:
    """Leaves out fields, with their entries in $types."""
    roots = {pointer(name) for name in names}
    types = {at: kind for at, kind in fields.get("$types", {}).items() if "/" + at.split("/")[1] not in roots}
    kept = {name: value for name, value in fields.items() if name not in names and name != "$types"}
    return kept | ({"$types": types} if types else {})


def field_of(name: str) -> str:
    """The field under which one of the program's arguments is shown."""
    return "$" + name if _RESERVED.fullmatch(name) else name


def own_arguments(shown: Json) -> dict[str, Any]:
    """The program's own arguments under their own names, without the $ fields."""
    own = {}
    for name, value in shown.items():
        if not _RESERVED.fullmatch(name):
            own[name] = value
        elif name.startswith("$$"):
            own[name[1:]] = value
    return own
