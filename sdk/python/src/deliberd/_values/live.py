"""Objects that stand for something outside the program, and the ids that name them. None of their code runs here."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Any

from .._pending import Memory
from .classes import attributes_of, has_native_state, name_of, package_of

# Their objects stand for something that runs or is open, and change as it does.
_RUNNING = {"asyncio", "concurrent", "multiprocessing", "queue", "socket", "subprocess", "tempfile", "threading", "unittest"}

_tokens = Memory()


def token_of(value: object) -> str:
    """Stands for content that cannot be read. No other object has the same."""
    return _tokens.recall("", value, secrets.token_hex(16))


def is_row(cls: type) -> bool:
    """Whether Django or SQLAlchemy maps a class to a table."""
    return hasattr(getattr(cls, "_meta", None), "pk") or hasattr(cls, "__mapper__")


def is_resource(cls: type) -> bool:
    """Whether instances are open like a connection, a lock or a web request."""
    is_stream = hasattr(cls, "close") and (hasattr(cls, "read") or issubclass(cls, Mapping))
    return is_stream or package_of(cls) in _RUNNING or (hasattr(cls, "__enter__") and has_native_state(cls))


def is_client(cls: type) -> bool:
    """Whether instances are opened and closed, like a pool or an HTTP client."""
    closes = hasattr(cls, "close") or hasattr(cls, "aclose")
    return closes and (hasattr(cls, "__enter__") or hasattr(cls, "__aenter__"))


def has_unread_content(cls: type) -> bool:
    """Whether a live object is passed for what is in it, like a file, an iterator or a query."""
    if hasattr(cls, "seek"):  # a web request can be read too, but only once
        return True
    if has_native_state(cls) or cls is object:
        return hasattr(cls, "__iter__") or not is_resource(cls)
    return hasattr(cls, "__iter__") and not hasattr(cls, "close")


def unwrapped(value: object) -> object:
    """The row behind Django's `request.user`, or else the value itself."""
    is_lazy = name_of(type(value)) == "django.utils.functional.SimpleLazyObject"
    inner = attributes_of(value).get("_wrapped") if is_lazy else None
    return inner if is_row(type(inner)) else value


def fields_of(value: Any) -> dict[str, Any]:
    """What an object stores at its top level, also as a class, a dictionary, a named tuple or a model."""
    cls = type(value)
    if issubclass(cls, type):
        owners = reversed(value.__mro__)
        found = {name: item for owner in owners for name, item in vars(owner).items() if not hasattr(type(item), "__get__")}
    else:
        found = attributes_of(value)
        found |= (found.get("__pydantic_extra__") or {}) | (found.get("__pydantic_private__") or {})
    if issubclass(cls, dict):
        found |= {name: item for name, item in list(dict.items(value)) if type(name) is str}
    elif issubclass(cls, tuple):
        found |= dict(zip(getattr(cls, "_fields", ()), tuple.__iter__(value), strict=False))
    return {name: item for name, item in found.items() if not name.startswith("__")}


def id_of(value: object) -> dict[str, Any]:
    """The object's stored `id` or `pk` under that name, or nothing."""
    cls: Any = type(value)
    stored = value if type(value) is dict else fields_of(value)
    if (state := stored.get("_sa_instance_state")) and state.identity:  # a commit empties the row itself
        is_id = [column.key for column in state.mapper.primary_key] == ["id"]
        return {"id": state.identity[0]} if is_id else {"pk": state.identity}
    column = getattr(getattr(getattr(cls, "_meta", None), "pk", None), "attname", "pk")  # Django's pk is a property
    for name, found in ("id", stored.get("id")), ("pk", stored.get(column)):
        if found is not None and (type(found) is not str or found):
            return {name: found}
    return {}
