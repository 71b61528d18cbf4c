"""What a call depends on without a name. It is only hashed, to decide whether another object may continue the call."""

from __future__ import annotations

import enum
import functools
import secrets
from collections.abc import Collection, Mapping
from contextlib import suppress
from types import BuiltinFunctionType, FunctionType, MethodType
from typing import Any

from .._errors import InputError
from . import scalars
from .classes import is_secret, name_of
from .form import Form
from .functions import ABSENT, Parts, local_constants
from .libraries import is_sql
from .live import fields_of, id_of, token_of, unwrapped
from .read import Converter, Reader, TooLarge, Unnamed, content_of
from .secrets import Key
from .write import Writer

_CALLABLES = (FunctionType, MethodType, BuiltinFunctionType, functools.partial)


class State:
    """Collects one form for each object of a call that has state, because each object is recognized on its own."""

    def __init__(self, converter: Converter | None, outer: State | None = None) -> None:
        self._converter, self._nested = converter, outer is not None
        self._met: dict[int, object] = outer._met if outer else {}  # functions can capture each other
        self.parts: list[tuple[object, dict[str, Form]]] = []
        self.unbound: set[str] = set()
        """The variables that can change without making it another call."""

    def add_function(self, function: Parts, ignore: Collection[str] = (), *, wholly: bool = False) -> None:
        """The arguments of a partial always count wholly, and captured variables otherwise only as scalars."""
        if function.has_namesakes:
            self.parts.append((function.core, {"(code)": Form(function.code)}))
        for layer, held in function.captured(defaults=wholly or self._nested):
            kept = {name: value for name, value in held.items() if name not in ignore}
            self.add_values(layer, kept, wholly=wholly or type(layer) is functools.partial)

    def add_values(self, owner: object, values: Mapping[str, Any], *, wholly: bool = False) -> None:
        forms = {}
        for name, value in values.items():
            with suppress(InputError, RecursionError, TooLarge):  # what has no name never makes a call fail
                if form := self._whole(value) if wholly else self._shallow(value):
                    forms[ascii(name)] = form
            if not callable(value) and not hasattr(type(value), "__deliberd__"):
                self.unbound.add(name)
        self.parts.append((owner, forms))

    def add_unnamed(self, unnamed: Unnamed) -> None:
        value, inner = unnamed.value, self._inner()
        if unnamed.unread:
            inner.add_values(value, {"(token)": token_of(value)})
        elif type(value) in _CALLABLES:
            inner.add_function(function := Parts(value), wholly=True)
            inner.add_values(value, {} if function.receiver is ABSENT else {"self": function.receiver}, wholly=True)
        elif not (unnamed.passed and is_sql(type(value))):  # each session has a number of its own
            fields = local_constants(type(value)) | fields_of(value) | ({"(value)": value} if _is_scalar(value) else {})
            inner.add_values(value, {name: item for name, item in fields.items() if name not in unnamed.ignored})
        if unnamed.passed and not unnamed.unread:
            inner.parts.append((value, {"(content)": content_of(value, self._converter)}))
        has_state = {"(state)": Form(True)} if inner.unbound else {}  # without scalars, the code still counts
        self.parts.append((value, inner._joined() | has_state))

    def hashes(self, key: Key, code: str) -> list[tuple[object, str]]:
        """Each object with the HMAC of its state, and of the code that gives that state its meaning."""

        def hidden(forms: dict[str, Form]) -> str:
            try:
                return str(Writer(key, (), exact=True).write(Form(forms, code, hidden=True), ("$closure",)).json)
            except (InputError, RecursionError):  # it is nested too deeply, so no other object continues the call
                return secrets.token_hex(16)

        return [(owner, hidden(forms) if forms else "") for owner, forms in self.parts]

    def _shallow(self, value: Any) -> Form | None:
        """A scalar, or the name of an object. None often stands for a connection that is opened later."""
        if value is None:
            return None
        reader, inner = Reader(self._converter, exact=True), self._inner()
        if _is_scalar(value):
            return reader.argument(value)
        if issubclass(type(value), type):
            return Form(name_of(value))
        if type(value) in _CALLABLES:
            function = Parts(value)
            if self._is_new(value):
                inner.add_function(function)
                inner.add_values(value, {"self": function.receiver})
            return Form(inner._joined(), function.name)
        if named := reader.converted(value):
            return named
        value = unwrapped(value)
        return reader.argument([type(value).__qualname__, found]) if (found := id_of(value)) else None

    def _whole(self, value: object) -> Form:
        reader, inner = Reader(self._converter, exact=True), self._inner()
        form = reader.argument(value)
        for unnamed in reader.unnamed:
            if self._is_new(unnamed.value):
                inner.add_unnamed(unnamed)
        return Form([form, Form(inner._joined())])

    def _inner(self) -> State:
        return State(self._converter, self)

    def _is_new(self, value: object) -> bool:
        is_new = id(value) not in self._met
        self._met[id(value)] = value
        return is_new

    def _joined(self) -> dict[str, Form]:
        return {str(index): Form(forms) for index, (_, forms) in enumerate(self.parts) if forms}


def _is_scalar(value: Any) -> bool:
    cls = type(value)
    if issubclass(cls, tuple | frozenset):
        return all(item is None or _is_scalar(item) for item in value)
    if is_secret(cls):
        return all(map(_is_scalar, fields_of(value).values()))
    return issubclass(cls, enum.Enum) or any(name_of(base) in scalars.READERS for base in cls.__mro__)
