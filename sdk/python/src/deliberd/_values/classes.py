"""What a class says about its instances: their name, their attributes, and which of those are secret."""

from __future__ import annotations

import struct
import sys
from contextlib import suppress
from types import MemberDescriptorType
from typing import Any

from .secrets import Secret

# Their classes are known without the module's name.
_FAMILIAR = {
    "array",
    "builtins",
    "collections",
    "datetime",
    "decimal",
    "fractions",
    "ipaddress",
    "pathlib",
    "uuid",
    "zoneinfo",
}

_POINTER = struct.calcsize("P")
_MANAGED_DICT = 1 << 4  # in a type's flags: __dict__ takes no room in the object


def package_of(named: Any) -> str:
    return str(getattr(named, "__module__", None) or "builtins").partition(".")[0]


def name_of(named: Any) -> str:
    """The name of a class or a function, which is the same in every process."""
    if package_of(named) in _FAMILIAR:
        return str(named.__qualname__)
    module = "__main__" if named.__module__ == "__mp_main__" else named.__module__  # as multiprocessing imports it
    return f"{module}.{named.__qualname__}"


def look_up(named: Any) -> object:
    """What the name of a class or a function stands for in its module, or None."""
    found: object = sys.modules.get(named.__module__)
    for step in named.__qualname__.split("."):
        found = getattr(found, "__dict__", {}).get(step)
    return found


def is_secret(cls: type) -> bool:
    return issubclass(cls, Secret) or hasattr(cls, "get_secret_value")


def _slots(cls: type, base: type) -> dict[str, MemberDescriptorType]:
    """The slots that a class has beyond those of its base."""
    owners = [owner for owner in reversed(cls.__mro__) if owner not in base.__mro__ and "__slots__" in vars(owner)]
    return {
        name: slot for owner in owners for name, slot in vars(owner).items() if isinstance(slot, MemberDescriptorType)
    }


def attributes_of(value: object, base: type = object) -> dict[str, Any]:
    """What an object stores beyond the slots of `base`. No property runs."""
    found = {}
    with suppress(AttributeError):
        found = {str(name): item for name, item in list(object.__getattribute__(value, "__dict__").items())}
    for name, slot in _slots(type(value), base).items():
        with suppress(AttributeError):
            found[name] = slot.__get__(value)
    return found


def _native_size(cls: type) -> int:
    has_dict = bool(cls.__dictoffset__) and not cls.__flags__ & _MANAGED_DICT
    return cls.__basicsize__ - _POINTER * (len(_slots(cls, object)) + has_dict + (cls.__weakrefoffset__ > 0))


def has_native_state(cls: type, base: type = object) -> bool:
    """Whether instances have memory that is neither an attribute nor that of `base`, as pickle determines it."""
    return _native_size(cls) > _native_size(base) or cls.__itemsize__ > base.__itemsize__


def is_model(cls: type) -> bool:
    """Whether a class is a model of Pydantic 2, which need not be installed."""
    return hasattr(cls, "__pydantic_fields_set__") and hasattr(cls, "model_fields")


def masked_fields(cls: Any) -> set[str]:
    """The fields of a model that have a serializer, which may mask their value."""
    decorators = cls.__pydantic_decorators__
    named = {name for serializer in decorators.field_serializers.values() for name in serializer.info.fields}
    return {
        name
        for name, field in cls.model_fields.items()
        if decorators.model_serializers
        or named & {name, "*"}
        or any(type(note).__name__ in ("PlainSerializer", "WrapSerializer") for note in field.metadata)
    }


def serialized_fields(model: Any) -> dict[str, Any]:
    """What a model's own serializers make of its fields. One that they omit is `...`."""
    names, dumped = masked_fields(type(model)), {}
    with suppress(Exception):  # the program's serializer can raise anything, or return no mapping
        dumped = dict(model.model_dump(mode="json", include=names, by_alias=False)) if names else {}
    return {name: dumped.get(name, ...) for name in sorted(names)}


def secret_fields(cls: type) -> dict[str, bool]:
    """The fields that a dataclass, attrs or Pydantic keeps out of reprs or dumps, and whether out of dumps."""
    fields: list[tuple[str, Any]] = [(field.name, field) for field in getattr(cls, "__attrs_attrs__", ())]
    for table in ("__dataclass_fields__", "__pydantic_fields__", "model_fields" if is_model(cls) else "__fields__"):
        declared = getattr(cls, table, None)
        if isinstance(declared, dict):
            fields += [(name, getattr(field, "field_info", field)) for name, field in declared.items()]
    marks = [(name, bool(getattr(field, "exclude", None)), getattr(field, "repr", True)) for name, field in fields]
    return {name: excluded for name, excluded, in_repr in marks if excluded or not in_repr}
