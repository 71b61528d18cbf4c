"""A described call, and the names of its fields."""

import re
from dataclasses import dataclass
from typing import Any

from ._proof import Json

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
