"""A call's arguments, as the approvers see them and as a standing approval compares them."""

import dataclasses
import datetime
import enum
import json
import re
from collections.abc import Callable, Collection, Mapping
from decimal import Decimal
from pathlib import PurePath
from typing import Any, Literal
from uuid import UUID

from ._canonical import canonical
from ._errors import InputError
from ._identity import Identity
from ._proof import Json

ABSENT: Any = object()
RESERVED = re.compile(r"\$+(function|self|closure|context|thread|types|earlier)")

Converter = Callable[[Any], Any]


@dataclasses.dataclass(frozen=True)
class Call:
    """A call with its real values, as the functions for a rule, an id or a context get it."""

    tool: str
    arguments: Mapping[str, Any]
    receiver: Any = None
    context: Any = None
    thread: str | None = None


@dataclasses.dataclass(frozen=True)
class Described:
    """What identifies a call."""

    tool: str
    arguments: dict[str, Any]
    """JSON as the approvers see it, with the $ fields."""
    unseen: str = ""
    """Empty, or a hash of what a function can observe but nobody needs to read, such as the order of keys."""


def describe(
    identity: Identity,
    tool: str,
    arguments: Json,
    *,
    server: str,
    converter: Converter | None = None,
    secrets: Collection[str] = (),
    exact: bool = False,
    function: Callable[..., Any] | None = None,
    receiver: Any = ABSENT,
    context: Any = None,
    thread: str | None = None,
) -> Described:
    """Describes a call. Raises InputError for arguments that cannot be described."""
    fields = {"$" + name if RESERVED.fullmatch(name) else name: value for name, value in shown(arguments).items()}
    around = {"$self": None if receiver is ABSENT else receiver, "$context": context, "$thread": thread}
    return Described(tool, fields | shown({name: value for name, value in around.items() if value is not None}))


def own_arguments(shown: Json) -> dict[str, Any]:
    """The program's own arguments under their own names, without the $ fields."""
    own = {}
    for name, value in shown.items():
        if not RESERVED.fullmatch(name):
            own[name] = value
        elif name.startswith("$$"):
            own[name[1:]] = value
    return own


def shown(arguments: Json) -> dict[str, Any]:
    """A copy in JSON, which the caller cannot change while it waits."""
    if not isinstance(arguments, Mapping):
        raise InputError("malformed", "the arguments are not a mapping", 'give them by name, such as {"cents": 7}')
    copied: dict[str, Any] = {}
    for name, value in arguments.items():
        try:
            copied |= json.loads(canonical({name: _as_json(value)}))
        except InputError as error:
            raise InputError(error.code, f"argument {name!r}: {error.message}", error.fix) from None
    return dict(sorted(copied.items()))


def _as_json(value: Any, depth: int = 0) -> Any:
    """Converts the types that have one exact JSON form. `canonical` refuses the rest."""
    if depth > 64:
        return value
    if isinstance(value, enum.Enum):
        return _as_json(value.value, depth + 1)
    if isinstance(value, Decimal | PurePath | UUID):
        return str(value)
    if isinstance(value, datetime.date | datetime.time):
        return value.isoformat()
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        value = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    elif hasattr(type(value), "model_fields"):  # Pydantic; model_dump would leave out excluded fields
        value = dict(value)
    if isinstance(value, Mapping):
        return {key: _as_json(item, depth + 1) for key, item in value.items()}
    return [_as_json(item, depth + 1) for item in value] if isinstance(value, list | tuple) else value


def scope_of(described: Described | Json, may_vary: Collection[str] | Literal[True] = True) -> dict[str, Any] | None:
    """The calls that are like this one: the same tool, with the same absolute paths or paths below them. None: there is no offer."""
    arguments = described.arguments if isinstance(described, Described) else described
    words, paths = [], set()
    for name, value in arguments.items():
        items = value if isinstance(value, list) else [value]
        if found := [item for item in items if isinstance(item, str) and re.match(r"[/\\]|[A-Za-z]:[/\\]", item)]:
            words.append(name)
            paths.update(found)
            if len(found) < len(items):
                return None
    if len(paths) > 16 or any(re.search(r"[\\\n*]|/\.{0,2}(/|$)", path) for path in paths):
        return None
    return {"named": True} | ({"words": words, "paths": sorted(paths)} if words else {})
