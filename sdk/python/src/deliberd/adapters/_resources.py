"""Names a library's connections, clients and locks by their type, because a resumed run gets new ones."""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any
from uuid import UUID

from .._values.classes import attributes_of, name_of, package_of
from .._values.form import Form
from .._values.read import Converter, Reader
from .._values.secrets import Secret

_ADDRESSES = ("url", "base_url", "dsn")
_CONTAINERS = ("types.SimpleNamespace", "argparse.Namespace")  # these hold the program's own data


class _Probe(Reader):
    """Finds out whether a value would be bound by its instance, without naming one."""

    def is_opaque(self, value: object) -> bool:
        forms = self.closure({"value": value}).value
        return type(value) is not object and isinstance(forms, dict) and forms["value"].kind == "instance"

    def _instance(self, value: object, attributes: Mapping[str, Any] | None = None) -> Form:
        return super()._instance(value, attributes) if self._whole else Form(None, "instance")


def by_type(converter: Converter | None, tool: Callable[..., Any] | None) -> Converter:
    """Extends the program's converter. The program's own objects are still described by all of their attributes."""

    def convert(value: object) -> object:
        cls = type(value)
        replacement = converter(value) if converter else NotImplemented
        if replacement is not NotImplemented or hasattr(cls, "__deliberd__") or not _is_library(cls, tool):
            return replacement
        if not _Probe(converter, exact=False).is_opaque(value):
            return NotImplemented
        settings = _settings(value)
        return {"$resource": name_of(cls)} | ({"settings": Secret(settings)} if settings else {})

    return convert


def _is_library(cls: type, tool: Callable[..., Any] | None) -> bool:
    package = package_of(cls)
    if name_of(cls) in _CONTAINERS or (tool is not None and package == package_of(tool)):
        return False
    path = getattr(sys.modules.get(package), "__file__", None) or ""
    return package in sys.stdlib_module_names or "site-packages" in path or "dist-packages" in path


def _settings(resource: object) -> dict[str, str]:
    """What says where a resource leads, such as an address or an account's key. Counters and states change with use."""
    public = {name: value for name, value in attributes_of(resource).items() if not name.startswith("_")}
    found = {
        name: str(value)
        for name, value in public.items()
        if type(value) in (str, UUID) or (name, type(value)) == ("id", int)
    }
    for name in _ADDRESSES:
        if hasattr(type(resource), name) or name in public:
            with suppress(Exception):  # a property of a closed resource can raise anything
                address = getattr(resource, name)
                if not callable(address) and " at 0x" not in str(address):
                    found[name] = str(address)
    return dict(sorted(found.items()))
