"""A call's arguments, as the approvers see them and as a standing approval compares them."""

import dataclasses
import datetime
import enum
import json
import re
from collections.abc import Mapping
from decimal import Decimal
from pathlib import PurePath
from typing import Any
from uuid import UUID

from ._canonical import canonical
from ._errors import InputError
from ._proof import Json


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


def scope_of(arguments: Json) -> dict[str, Any] | None:
    """The calls that are like this one: the same tool, with the same absolute paths or paths below them. None: there is no offer."""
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
