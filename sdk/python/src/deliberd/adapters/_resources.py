"""Names a library's connections, clients and locks by their type and where they lead, because a resumed run gets new ones."""

from __future__ import annotations

import io
import os
import socket
import sys
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import PurePath
from typing import Any
from uuid import UUID

from .._values.classes import attributes_of, name_of, package_of
from .._values.form import Form
from .._values.read import Converter, Reader
from .._values.secrets import Secret

# The attributes under which libraries keep an address or an account, and the object that has those.
_ADDRESSES = ("url", "base_url", "endpoint_url", "dsn", "host", "_host", "port", "db", "database", "region_name")
_TABLES = ("headers", "params", "connection_kwargs")
_LINKS = ("connection", "_connection", "conn", "engine", "bind", "connection_pool", "meta", "auth", "_auth")
_INCIDENTAL = ("user-agent", "accept-encoding")  # these headers change with an upgrade
_MAX_LINKS = 3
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


def _settings(resource: object, links: int = _MAX_LINKS) -> dict[str, Any]:
    """What says where a resource leads, such as an address or an account's key. Counters and states change with use."""
    found: dict[str, Any] = {
        name: str(value)
        for name, value in attributes_of(resource).items()
        if _is_setting(name, value) and (not name.startswith("_") or name == "_auth_header")
    }
    for name in (*_ADDRESSES, *_TABLES, *_LINKS):
        with suppress(Exception):  # a property of a closed resource can raise anything
            if setting := _named_setting(resource, name, links):
                found[name] = setting
    with suppress(Exception):
        if place := _place(resource):
            found["(place)"] = place
    return dict(sorted(found.items()))


def _is_setting(name: str, value: object) -> bool:
    return type(value) in (str, UUID) or isinstance(value, PurePath) or (name, type(value)) == ("id", int)


def _named_setting(resource: object, name: str, links: int) -> object:
    stored = attributes_of(resource)
    if name not in stored and (name in _LINKS or not hasattr(type(resource), name)):  # such a property may connect
        return None
    value = getattr(resource, name)
    if name in _TABLES:
        plain = {str(key): str(item) for key, item in value.items() if isinstance(item, str | bytes | int)}
        return {key: plain[key] for key in sorted(plain) if key.lower() not in _INCIDENTAL}
    if name in _LINKS and not isinstance(value, str | tuple):
        return links and _settings(value, links - 1)
    return None if value is None or callable(value) or " at 0x" in str(value) else str(value)


def _place(resource: Any) -> object:
    """The standard library's resources do not keep their address in an attribute."""
    sqlite3 = sys.modules.get("sqlite3")
    if sqlite3 and isinstance(resource, sqlite3.Cursor):
        return _place(resource.connection)
    if sqlite3 and isinstance(resource, sqlite3.Connection):
        cursor = sqlite3.Cursor(resource)  # unlike the connection's own, it has no row factory
        return [[name, file] for _, name, file in cursor.execute("PRAGMA database_list").fetchall() if file]
    if isinstance(resource, socket.socket):
        return str(resource.getpeername())
    name = getattr(resource, "name", None) if isinstance(resource, io.IOBase) else None
    return os.path.abspath(name) if isinstance(name, str | bytes) else None
