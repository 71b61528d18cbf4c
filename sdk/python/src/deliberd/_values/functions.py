"""What a callable brings to each of its calls: its name, its receiver and its captured variables."""

from __future__ import annotations

import enum
import functools
import inspect
import linecache
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from decimal import Decimal
from types import BuiltinFunctionType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any
from weakref import WeakKeyDictionary

from .._canonical import sha256
from .classes import attributes_of, look_up, name_of, package_of

ABSENT: Any = object()
MAX_LAYERS = 64

guards: WeakKeyDictionary[Callable[..., Any], None] = WeakKeyDictionary()
"""The wrappers that `guard` has made. What they capture is the SDK's own."""

_first_codes: dict[str, str] = {}  # by name, because a notebook can define a function again


def _mark(code: object) -> str:
    """The same for the same code in each process, wherever it stands in its file."""
    if isinstance(code, frozenset):
        return ascii(sorted(map(_mark, code)))
    if not isinstance(code, CodeType):
        return ascii(code)
    names = [code.co_names, code.co_varnames, code.co_freevars]
    return sha256(code.co_code + ascii([names, *map(_mark, code.co_consts)]).encode()).hex()


@functools.cache
def _definitions(file: str) -> Counter[str]:
    """How often a source file defines each qualified name, as it can in the branches of an `if`."""

    def names(code: CodeType, prefix: str) -> Iterator[str]:
        for inner in code.co_consts:
            if isinstance(inner, CodeType):
                yield prefix + inner.co_name
                yield from names(inner, f"{prefix}{inner.co_name}.")

    try:
        return Counter(names(compile("".join(linecache.getlines(file)), file, "exec"), ""))
    except (SyntaxError, ValueError):
        return Counter()


def variables_of(function: FunctionType) -> dict[str, Any]:
    found = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # not assigned yet
            found[name] = cell.cell_contents
    found.pop("__class__", None)  # for super()
    return found


def local_constants(cls: type) -> dict[str, Any]:
    """A function can make many classes of one name. They differ in their constants, and in those that they capture."""
    found: dict[str, Any] = {}
    for owner in reversed(cls.__mro__):
        if package_of(owner) == "builtins" or look_up(owner) is owner:
            continue
        for name, item in vars(owner).items():
            if type(item) is FunctionType:
                found |= {f"{name}({variable})": held for variable, held in variables_of(item).items()}
            elif not name.startswith("_") or name == "_fields":
                found[name] = item
    return {name: item for name, item in found.items() if _is_constant(item, cls)}


def _is_constant(value: Any, cls: type) -> bool:
    kind = type(value)
    if cls in kind.__mro__:
        return False
    if issubclass(kind, tuple | frozenset):
        return all(_is_constant(item, cls) for item in value)
    return issubclass(kind, str | bytes | int | float | Decimal | enum.Enum)


def _inside(layer: Any) -> Any:
    if isinstance(layer, functools.partial):
        return layer.func
    if isinstance(layer, MethodType | staticmethod | classmethod):
        return layer.__func__
    return None if isinstance(layer, type) else attributes_of(layer).get("__wrapped__")


def _layers(function: object) -> Iterator[Any]:
    """A callable, and what it wraps, from the outside in."""
    for _ in range(MAX_LAYERS):
        if function is None:
            return
        yield function
        function = _inside(function)


class Parts:
    """A callable, taken apart through its partials, bound methods and decorators."""

    def __init__(self, function: Callable[..., Any]) -> None:
        self._layers = list(_layers(function))
        self.receiver = next((layer.__self__ for layer in self._layers if _is_bound(layer)), ABSENT)
        innermost = self._layers[-1]
        if not inspect.isroutine(innermost) and not isinstance(innermost, type):
            self.receiver = innermost
            self._layers += _layers(inspect.getattr_static(type(innermost), "__call__", None))
        self.core = self._layers[-1]
        self.name = self._name()
        self.code = _mark(getattr(self.core, "__code__", None))
        self.has_namesakes = isinstance(self.core, FunctionType) and (
            "<" in self.name
            or _first_codes.setdefault(self.name, self.code) != self.code
            or _definitions(self.core.__code__.co_filename)[self.core.__qualname__] > 1
        )
        """Whether other code can have the same name."""

    def is_plainly(self, test: Callable[[Any], bool]) -> bool:
        """Whether the function that a call enters first, such as the outermost decorator's, is of a kind."""
        return test(next((layer for layer in self._layers if isinstance(layer, FunctionType)), None)) or test(
            self._layers[0]
        )

    def any_layer(self, test: Callable[[Any], bool]) -> bool:
        return any(map(test, self._layers))

    def _name(self) -> str:
        core = self.core
        if not isinstance(core, FunctionType):
            return name_of(core if hasattr(core, "__qualname__") else type(core))
        if core.__name__ != "<lambda>":
            return name_of(core)
        code = core.__code__
        constants = [constant for constant in code.co_consts if isinstance(constant, str | bytes | int | float)]
        mark = sha256(code.co_code + ascii([code.co_names, constants]).encode()).hex()[:8]
        return f"{name_of(core)} {mark}"

    def captured(self, *, defaults: bool = False) -> Iterator[tuple[object, dict[str, Any]]]:
        """The layers that hold values, with those by name. `defaults` adds those of the innermost function."""
        for layer in self._variable_layers():
            held = self._held_by(layer, defaults or layer is not self.core).items()
            if kept := {name: value for name, value in held if not any(value is other for other in self._layers)}:
                yield layer, kept

    def variable_names(self) -> set[str]:
        """Also those that are not assigned yet."""
        functions = [layer for layer in self._layers if isinstance(layer, FunctionType)]
        names = {name for function in functions for name in function.__code__.co_freevars}
        return names.union(*(held for _, held in self.captured()))

    def _variable_layers(self) -> list[Any]:
        """The layers that the name does not determine. A module has one function of a name, with its decorators."""
        declared = list(_layers(look_up(self.core))) if isinstance(self.core, FunctionType) else []
        return [layer for layer in reversed(self._layers) if not any(layer is other for other in declared)]

    def _held_by(self, layer: Any, defaults: bool) -> dict[str, Any]:
        if isinstance(layer, functools.partial):
            return _fixed_by(layer)
        if isinstance(layer, FunctionType):
            return {} if layer in guards else variables_of(layer) | (_defaults_of(layer) if defaults else {})
        if layer is self.receiver or inspect.isroutine(layer) or isinstance(layer, type):
            return {}
        return {name: value for name, value in attributes_of(layer).items() if not name.startswith("__")}


def _is_bound(layer: object) -> bool:
    return isinstance(layer, MethodType | BuiltinFunctionType) and not isinstance(layer.__self__, ModuleType | None)


def _fixed_by(partial: functools.partial[Any]) -> dict[str, Any]:
    """The arguments that a partial supplies, by the names of their parameters where those are known."""
    try:
        positional = dict(inspect.signature(partial.func).bind_partial(*partial.args).arguments)
    except (TypeError, ValueError):
        positional = {"*": partial.args}
    return positional | partial.keywords


def _defaults_of(function: FunctionType) -> dict[str, Any]:
    parameters = inspect.signature(function, follow_wrapped=False).parameters
    return {
        name: parameter.default for name, parameter in parameters.items() if parameter.default is not parameter.empty
    }
