"""What a callable brings to each of its calls: its name, its receiver and its captured variables."""

from __future__ import annotations

import functools
import inspect
import itertools
import threading
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from types import BuiltinFunctionType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any
from weakref import WeakKeyDictionary

from .._canonical import sha256
from .bytecode import uses_of
from .classes import attributes_of, look_up, name_of

ABSENT: Any = object()
MAX_LAYERS = 64

COUNTERS = (int, float, Decimal)
LOGS = (list, set, deque)

guards: WeakKeyDictionary[Callable[..., Any], None] = WeakKeyDictionary()
"""The wrappers that `guard` has made. What they capture is the SDK's own."""


@dataclass
class Output:
    """Stands for a captured variable that the function only adds to. It is bound by its instance."""

    destination: object
    """The variable's cell if the function assigns to it, and otherwise the collection."""
    is_counter: bool = False


class _Definitions:
    """Numbers the definitions that have one name, in the order in which they are met. No number is given twice."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._by_name: dict[str, dict[CodeType, int]] = {}

    def suffix(self, function: FunctionType) -> str:
        with self._lock:
            known = self._by_name.setdefault(name_of(function), {})
            number = known.setdefault(function.__code__, len(known) + 1)
        return f" #{number}" if number > 1 else ""


_definitions = _Definitions()


def variables_of(function: FunctionType) -> dict[str, Any]:
    found = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # not assigned yet
            found[name] = cell.cell_contents
    found.pop("__class__", None)  # for super()
    return found


def captured_by(function: FunctionType) -> dict[str, Any]:
    cells = dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))
    found = variables_of(function)
    for name, value in found.items():
        uses = uses_of(function.__code__, name)
        if uses == {"assign"}:
            found[name] = Output(cells[name])
        elif uses == {"count", "assign"} and type(value) in COUNTERS:
            found[name] = Output(cells[name], is_counter=True)
        elif uses == {"append"} and type(value) in LOGS:
            found[name] = Output(value)
    return found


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

    def is_plainly(self, test: Callable[[Any], bool]) -> bool:
        """Whether the function that a call enters first, such as the outermost decorator's, is of a kind."""
        return test(next((layer for layer in self._layers if isinstance(layer, FunctionType)), None)) or test(
            self._layers[0]
        )

    def any_layer(self, test: Callable[[Any], bool]) -> bool:
        return any(map(test, self._layers))

    def is_bare(self) -> bool:
        """Whether no code but the innermost function's and the SDK's gets the arguments."""
        return isinstance(self.core, FunctionType) and all(
            layer is self.receiver or isinstance(layer, MethodType) or (isinstance(layer, FunctionType) and layer in guards)
            for layer in self._layers[:-1]
        )

    def _name(self) -> str:
        core = self.core
        if not isinstance(core, FunctionType):
            return name_of(core if hasattr(core, "__qualname__") else type(core))
        if core.__name__ != "<lambda>":
            return name_of(core) + _definitions.suffix(core)
        code = core.__code__
        constants = [constant for constant in code.co_consts if isinstance(constant, str | bytes | int | float)]
        mark = sha256(code.co_code + ascii([code.co_names, constants]).encode()).hex()[:8]
        return f"{name_of(core)} {mark}"

    def captured(self, *, defaults: bool = False) -> dict[str, Any]:
        """What the layers hold now, by name. `defaults` adds those of the innermost function's parameters."""
        found: dict[str, Any] = {}
        for layer in self._variable_layers():
            for name, value in self._held_by(layer, defaults or layer is not self.core).items():
                if not any(value is other for other in self._layers):
                    names = itertools.chain([name], (f"{name} #{number}" for number in itertools.count(2)))
                    found[next(free for free in names if free not in found)] = value
        return found

    def variable_names(self) -> set[str]:
        """Also those that are not assigned yet."""
        functions = [layer for layer in self._layers if isinstance(layer, FunctionType)]
        return {name for function in functions for name in function.__code__.co_freevars} | self.captured().keys()

    def _variable_layers(self) -> list[Any]:
        """The layers that the name does not determine. A module has one function of a name, with its decorators."""
        declared = list(_layers(look_up(self.core))) if isinstance(self.core, FunctionType) else []
        return [layer for layer in reversed(self._layers) if not any(layer is other for other in declared)]

    def _held_by(self, layer: Any, defaults: bool) -> dict[str, Any]:
        if isinstance(layer, functools.partial):
            return _fixed_by(layer)
        if isinstance(layer, FunctionType):
            return {} if layer in guards else captured_by(layer) | (_defaults_of(layer) if defaults else {})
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
