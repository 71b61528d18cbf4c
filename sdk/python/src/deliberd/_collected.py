"""Reads a call's arguments back from the log, which has only a stand-in for a secret, for bytes or for a live object.

Only the reading of such a value is refused, so that a worker can use the other arguments to look it up.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, MutableMapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any, NoReturn, SupportsIndex

from ._described import field_of, own_arguments
from ._errors import InputError
from ._proof import Json
from ._values.secrets import PREFIX, Secret, has_credential

Rebuild = Callable[[Any, str], Any]
"""Makes a value from its JSON, whose parts are rebuilt already, and from its entry in $types."""


def collect(shown: Json, supplied: Json, rebuild: Rebuild | None = None) -> dict[str, Any]:
    """The program's own arguments. Reading one that the log does not have raises InputError, unless it is supplied."""
    types = _Types.read(shown.get("$types", {}))

    def read(value: Any, types: _Types, argument: str) -> Any:
        if _is_stand_in(value, types.kind):
            return _Missing(argument)
        if isinstance(value, dict):
            value = _mapping({name: read(item, types.at(name), argument) for name, item in value.items()})
        elif isinstance(value, list):
            every = types.parts.get("*")
            items = [read(item, every or types.at(str(index)), argument) for index, item in enumerate(value)]
            stays_list = not types.kind or (types.kind == "tuple" and rebuild is None)
            if not stays_list and any(isinstance(item, _Missing | _PartialList) for item in items):
                return _Missing(argument)  # a tuple, a set or a mapping cannot be rebuilt without all its items
            value = _sequence(items)
        return rebuild(value, types.kind) if rebuild and types.kind else value

    arguments = own_arguments(shown)
    for name, value in arguments.items():
        arguments[name] = supplied[name] if name in supplied else read(value, types.at(field_of(name)), name)
    return _mapping(arguments)


@dataclass
class _Types:
    """$types as a tree."""

    kind: str = ""
    parts: dict[str, _Types] = field(default_factory=dict)

    @classmethod
    def read(cls, kinds: Json) -> _Types:
        root = cls()
        for pointer, kind in kinds.items():
            types = root
            for step in pointer.split("/")[1:]:
                types = types.parts.setdefault(step.replace("~1", "/").replace("~0", "~"), cls())
            types.kind = kind
        return root

    def at(self, step: str) -> _Types:
        return self.parts.get(step) or _Types()


def _is_hidden(value: object) -> bool:
    return isinstance(value, str) and re.fullmatch(PREFIX + "[0-9a-f]{64}", value) is not None


def _is_stand_in(value: Any, kind: str) -> bool:
    """Data that only looks like one has no entry in $types, and no request can have a string that looks hidden."""
    if _is_hidden(value) or re.search("(^| )(partly hidden|instance|function|cycle|escaped)( |$)", kind):
        return True
    if not kind or not isinstance(value, dict):
        return False
    if kind in ("Blob", "File"):
        return _is_stand_in(value.get("content"), "bytes")
    return "$instance" in value or value.keys() == {"size", "sha256"}


class _Missing:
    """Takes the stand-in's place, so that even code which reads a dict's storage directly finds no string there.

    It is no dataclass, because serializers such as Pydantic's would write one as an object.
    """

    def __init__(self, argument: str) -> None:
        self.argument = argument

    def __eq__(self, other: object) -> bool:
        self.refuse()  # either answer could be wrong

    def __repr__(self) -> str:
        return f"<missing value of {self.argument!r}>"

    def refuse(self) -> NoReturn:
        message = f"the log has only a stand-in for a secret, bytes or an object in the argument {self.argument!r}"
        fix = f"get the value from where your program keeps it, and call handle.supply({{{self.argument!r}: value}})"
        raise InputError("missing_value", message, fix, {"argument": self.argument})

    __deliberd__ = refuse


class Partial(dict[str, Any]):
    """A dict with missing values. Each way to read a value leads through __getitem__."""

    get, items, values = Mapping.get, Mapping.items, Mapping.values  # type: ignore[assignment]
    popitem, setdefault = MutableMapping.popitem, MutableMapping.setdefault

    def __getitem__(self, name: str) -> Any:
        value = super().__getitem__(name)
        return value.refuse() if isinstance(value, _Missing) else value

    def __iter__(self) -> Iterator[str]:  # without it, ** and dict() would copy the storage
        return super().__iter__()

    def __or__(self, other: Any) -> Any:
        return _mapping(dict(super().items()) | dict(other))

    def pop(self, name: str, *default: Any) -> Any:
        self.get(name)
        return super().pop(name, *default)

    def copy(self) -> dict[str, Any]:
        return _mapping(dict(super().items()))

    __copy__ = copy

    def __deepcopy__(self, memo: dict[int, Any]) -> dict[str, Any]:
        return _mapping(deepcopy(dict(super().items()), memo))

    def __repr__(self) -> str:  # without it, pprint would read the values
        return super().__repr__()

    def known(self) -> dict[str, Any]:
        return {name: value for name, value in super().items() if not isinstance(value, _Missing)}


class _PartialList(list[Any]):
    """A list with missing items. Each way to read an item leads through __getitem__."""

    __iter__, __reversed__ = Sequence.__iter__, Sequence.__reversed__
    __contains__, index, count = Sequence.__contains__, Sequence.index, Sequence.count  # type: ignore[assignment]

    def __getitem__(self, at: Any) -> Any:
        if isinstance(at, slice):
            return _sequence(super().__getitem__(at))
        item = super().__getitem__(at)
        return item.refuse() if isinstance(item, _Missing) else item

    def __add__(self, other: list[Any]) -> list[Any]:
        return [*self, *other]

    def __radd__(self, other: list[Any]) -> list[Any]:
        return [*other, *self]

    def __mul__(self, times: SupportsIndex) -> list[Any]:
        return list(self) * times

    __rmul__ = __mul__

    def pop(self, at: SupportsIndex = -1) -> Any:
        item = self[at]
        del self[at]
        return item

    def sort(self, **options: Any) -> None:
        self[:] = sorted(self, **options)

    def copy(self) -> list[Any]:
        return _sequence(super().copy())

    __copy__ = copy

    def __deepcopy__(self, memo: dict[int, Any]) -> list[Any]:
        return _sequence(deepcopy(super().copy(), memo))

    def __repr__(self) -> str:  # without it, pprint would read the items
        return super().__repr__()


def _sequence(items: list[Any]) -> list[Any]:
    return _PartialList(items) if any(isinstance(item, _Missing) for item in items) else items


def _mapping(fields: dict[str, Any]) -> dict[str, Any]:
    return Partial(fields) if any(isinstance(value, _Missing) for value in fields.values()) else fields


def hidden_names(shown: Any, name: str = "") -> set[str]:
    """The names under which a shown value has secrets."""
    if isinstance(shown, dict):
        return {found for key, item in shown.items() for found in hidden_names(item, key)}
    if isinstance(shown, list):
        return {found for item in shown for found in hidden_names(item, name)}
    return {name} if _is_hidden(shown) else set()


def exposed_names(before: Any, after: Any, name: str = "") -> set[str]:
    """The names of the secrets in one shown value that another does not hide in the same place."""
    if _is_hidden(after):
        return set()
    if isinstance(before, dict) and isinstance(after, dict):
        return {found for key, item in before.items() for found in exposed_names(item, after.get(key), key)}
    if isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        return {found for old, new in zip(before, after, strict=True) for found in exposed_names(old, new, name)}
    if isinstance(after, str) and PREFIX in str(before) and PREFIX not in after and has_credential(after):
        return {name}  # a URL whose login was hidden has come back as a string
    return hidden_names(before, name)


def hidden_like(shown: Any, value: Any, names: set[str]) -> Any:
    """Marks the parts of a value as secret that are hidden in `shown`. `names` gets those inside other objects."""
    if _is_hidden(shown):
        return Secret(value)
    if isinstance(shown, dict) and isinstance(value, dict):
        return {name: hidden_like(shown.get(name), item, names) for name, item in value.items()}
    if isinstance(shown, list) and isinstance(value, list | tuple) and len(value) == len(shown):
        return [hidden_like(part, item, names) for part, item in zip(shown, value, strict=True)]
    names |= hidden_names(shown)
    return value
