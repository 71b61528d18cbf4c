"""The values that a tool gets although the model has not given them."""

from __future__ import annotations

import copy
import dataclasses
import datetime
import enum
from collections.abc import Callable, Mapping
from typing import Any, TypeVar, cast

from pydantic import BaseModel, PydanticUserError, TypeAdapter
from pydantic_core import PydanticUndefined

from .._values.secrets import CREDENTIALS, Names, has_credential
from ._validation import parameters_of

T = TypeVar("T")

_CREDENTIALS = Names(CREDENTIALS)


def fixed_defaults(
    function: Callable[..., Any] | None,
    offered: Mapping[str, Any],
    arguments: Mapping[str, Any],
    model: object = None,
) -> dict[str, Any]:
    """The defaults that apply to a call and belong to the program: those that the model is not offered, and credentials.

    Args:
        offered: The properties in the JSON Schema that the model reads.
        arguments: All that the function is called with.
        model: The Pydantic model that has validated them, if any.
    """
    declared = {name: each.default for name, each in parameters_of(function).items() if each.default is not each.empty}
    if isinstance(model, type) and issubclass(model, BaseModel):
        fields = model.model_fields.items()
        declared |= {name: field.default for name, field in fields if field.default is not PydanticUndefined}
        offered = {**offered, **{name: {} for name, field in fields if field.alias in offered and name not in offered}}
    schema_defaults = {name: field.get("default") for name, field in offered.items() if isinstance(field, Mapping)}
    return {
        name: default
        for name, default in (schema_defaults | declared).items()
        if default is not None
        and (name not in offered or _is_credential(name, default))
        and _is_same(arguments.get(name, default), default)
    }


def _is_credential(name: str, value: object) -> bool:
    return isinstance(value, str) and value != "" and (_CREDENTIALS.match(name) or has_credential(value))


def _is_same(value: object, default: object) -> bool:
    """Validation copies a default that can be changed."""
    return value is default or (type(value) is type(default) and (value == default) is True)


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
        return value | {name: restored(value[name], now[name], before[name]) for name in now}
    if type(value) in (list, tuple) and len(value) == len(before):
        return type(value)(map(restored, value, now, before))
    if isinstance(value, enum.Enum):
        return type(value).__members__[before] if before in type(value).__members__ else type(value)(before)
    if isinstance(value, datetime.datetime):
        moment = datetime.datetime.fromisoformat(before)
        return moment.astimezone(value.tzinfo) if value.tzinfo else moment
    return TypeAdapter(type(value)).validate_python(before)
