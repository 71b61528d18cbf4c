"""Gives validated arguments back the values that an earlier validation of the same call has produced."""

from __future__ import annotations

import copy
import dataclasses
import datetime
import enum
from typing import Any, TypeVar, cast

from pydantic import BaseModel, PydanticUserError, TypeAdapter

T = TypeVar("T")


def restored(value: T, now: Any, before: Any) -> T:
    """Returns a copy of `value`, which is shown as `now`, that would be shown as `before`, as far as that is possible.

    The caller must describe the result and compare it: a secret, for example, cannot be read back from the log.
    """
    if now == before:
        return value
    try:
        return cast(T, _rebuild(value, now, before))
    except (ArithmeticError, AttributeError, LookupError, PydanticUserError, TypeError, ValueError):
        return value


def _rebuild(value: Any, now: Any, before: Any) -> Any:
    if isinstance(value, BaseModel) or dataclasses.is_dataclass(value):
        rebuilt = copy.copy(value)
        for name in [name for name in now if now[name] != before[name]]:
            object.__setattr__(rebuilt, name, restored(getattr(value, name), now[name], before[name]))
        return rebuilt
    if type(value) is dict:
        return {name: restored(item, now[name], before[name]) for name, item in value.items()}
    if type(value) in (list, tuple) and len(value) == len(before):
        return type(value)(map(restored, value, now, before))
    if isinstance(value, enum.Enum):
        return type(value).__members__[before] if before in type(value).__members__ else type(value)(before)
    if isinstance(value, datetime.datetime):
        moment = datetime.datetime.fromisoformat(before)
        return moment.astimezone(value.tzinfo) if value.tzinfo else moment
    return TypeAdapter(type(value)).validate_python(before)
