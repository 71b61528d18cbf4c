"""Reads any value into a form, so that values which a function can tell apart get different forms."""

from __future__ import annotations

import array
import dataclasses
import enum
import functools
import inspect
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Mapping
from decimal import Decimal
from types import FunctionType
from typing import Any

from .._errors import InputError
from . import scalars
from .classes import (
    attributes_of,
    has_native_state,
    is_model,
    is_resource,
    look_up,
    name_of,
    package_of,
    secret_fields,
    serialized_fields,
)
from .form import Care, Form
from .functions import ABSENT, COUNTERS, LOGS, Output, Parts, captured_by
from .instances import instances
from .secrets import Secret

MAX_DEPTH = 60  # the envelope of a call takes the rest of what canonical JSON allows
MAX_VALUES = 200_000

Converter = Callable[[Any], Any]

_CONSTANTS = (str, bytes, int, float, bool, Decimal, enum.Enum)
_VIEWS: tuple[type[Any], ...] = (type({}.keys()), type({}.values()), type({}.items()))
_SEQUENCES: tuple[type[Any], ...] = (list, tuple, set, frozenset, deque, array.array, *_VIEWS)
_MODEL_SLOTS = ("__pydantic_fields_set__", "__pydantic_extra__", "__pydantic_private__")


class TooLarge(Exception):
    """A value is nested too deeply, or has too many parts."""


class _Undescribable(Exception):
    """Ends the reading of an object that is bound by its instance if any of its parts would be."""


@dataclasses.dataclass
class View:
    """Leaves things out of a description."""

    tallies: Mapping[int, Collection[str]] = dataclasses.field(default_factory=dict)
    """The attributes that are only added to, by the id of their object."""
    counters: bool = True
    """Whether the numbers that are only added to are part of the call."""
    steady: bool = False
    """Whether instances take the place of tallies. That serves to compare two descriptions; no approver sees it."""
    anonymous: bool = False
    """Whether instances are given only by their type."""
    instances: list[str] = dataclasses.field(default_factory=list)
    """Gets the names of the instances that have been met."""
    visits: Counter[int] = dataclasses.field(default_factory=Counter)
    """Gets the number of references to each object with tallies."""
    owners: set[str] = dataclasses.field(default_factory=set)
    """Gets the instances of those objects."""


class Reader:
    def __init__(self, converter: Converter | None, exact: bool, view: View | None = None) -> None:
        self._converter, self._exact, self._view = converter, exact, view or View()
        self._care = Care.NONE
        self._open: list[object] = []  # the values around the current one
        self._budget = MAX_VALUES
        self._whole = False  # whether an object around the current value is described wholly or not at all
        self._receiver: object = ABSENT
        self._ignored: Collection[str] = ()
        self.live: list[object] = []
        """The objects that a copy could not stand in for."""

    def argument(self, value: object) -> Form:
        """Raises TooLarge."""
        self._care, self._budget = Care.NONE, MAX_VALUES
        return self._read(value)

    def surrounding(self, value: object, ignored: Collection[str] = (), *, chosen: bool = False) -> Form:
        """Reads a receiver or a context, without the attributes in `ignored`."""
        self._care, self._receiver, self._ignored = Care.SURROUNDINGS, value, ignored
        form = self._bounded(value)
        if form.care in (None, Care.OBJECT):
            form.care = Care.CHOSEN if chosen else Care.SURROUNDINGS
        return form

    def closure(self, variables: Mapping[str, object]) -> Form:
        self._care = Care.SURROUNDINGS
        fields = {name: self._bounded(value) for name, value in variables.items()}
        private = [name for name in fields if name.startswith("_")]
        return Form(_conceal(fields, private), care=Care.SURROUNDINGS, record=True)

    def _bounded(self, value: object) -> Form:
        self._budget = MAX_VALUES
        try:
            return self._read(value)
        except TooLarge:
            return self._instance(value)

    def _read(self, value: Any, convert: bool = True) -> Form:
        self._budget -= 1
        if self._budget < 0 or len(self._open) > MAX_DEPTH:
            raise TooLarge
        cls = type(value)
        if value is None or cls is bool:
            return Form(value)
        if cls in (str, int, float):
            return self._primitive(value)
        if id(value) in self._view.tallies:
            self._view.visits[id(value)] += 1
        for levels, outer in enumerate(reversed(self._open), 1):
            if outer is value:
                return Form({"$cycle": Form(levels)}, "cycle", care=Care.NONE, record=True)
        self._open.append(value)
        try:
            return (self._converted(value) if convert and cls not in (list, dict, Output) else None) or self._by_type(
                value
            )
        finally:
            self._open.pop()

    def _primitive(self, value: str | float) -> Form:
        form = scalars.READERS[type(value).__name__](value)
        if not self._exact and not isinstance(form.value, str):  # as JSON, 1.0 is 1
            form.kind = ""
        return form

    def _converted(self, value: Any) -> Form | None:
        cls = type(value)
        try:
            replacement = self._converter(value) if self._converter else NotImplemented
            if replacement is NotImplemented and hasattr(cls, "__deliberd__"):
                replacement = cls.__deliberd__(value)
        except Exception as error:
            message = f"the converter has raised {type(error).__name__} for a {name_of(cls)}"
            raise InputError(
                "malformed", message, "return NotImplemented for the values that it does not know"
            ) from error
        if replacement is NotImplemented or replacement is value:
            return None
        self.live.append(value)
        form = self._read(replacement, convert=type(replacement) is not cls)
        form.kind = f"{name_of(cls)} as {form.kind}" if form.kind else name_of(cls)
        form.source, form.order = None, None
        if form.care is None:  # the program has chosen what to show
            form.care = Care.NONE
        elif form.care is Care.OBJECT and self._care is Care.SURROUNDINGS:
            form.care = Care.CHOSEN
        return form

    def _by_type(self, value: Any) -> Form:
        cls = type(value)
        if cls is Output and value.is_counter and not self._view.counters:
            return Form(None, "counter")
        if cls is Output:
            return Form({"$instance": self._name(value.destination, "captured list or counter")}, "output", record=True)
        if issubclass(cls, Secret) or hasattr(cls, "get_secret_value"):
            return self._secret(value)
        if issubclass(cls, enum.Enum):
            return self._member(value)
        if issubclass(cls, type):
            return self._class(value)
        if is_model(cls):
            return self._model(value)
        for base in cls.__mro__:
            if reader := scalars.READERS.get(name_of(base)):
                return self._derived(reader(value), value, base)
            if base in _SEQUENCES:
                return self._derived(self._sequence(value, base), value, base)
        if issubclass(cls, Mapping) and not dataclasses.is_dataclass(cls):
            return self._mapping(value)
        if not dataclasses.is_dataclass(cls):
            self.live.append(value)
        if inspect.isroutine(value) and callable(value) or cls is functools.partial:
            return self._function(value)
        if has_native_state(cls) or is_resource(cls) or cls is object:
            return self._native(value)
        return self._object(value)

    def _secret(self, value: Any) -> Form:
        is_ours = isinstance(value, Secret)
        form = self._read(value.value if is_ours else value.get_secret_value())
        wrapper = "Secret" if type(value) is Secret else name_of(type(value))
        form.hidden, form.wrapper = True, f"{wrapper}({form.wrapper})" if form.wrapper else wrapper
        return form

    def _member(self, member: enum.Enum) -> Form:
        cls, name = type(member), member.name
        state = {} if look_up(cls) is cls else {"value": self._read(member.value)}
        if isinstance(member, enum.Flag):
            flags = {name: flag.value for name, flag in cls.__members__.items() if flag.value}
            name = "|".join(name for name, bits in flags.items() if bits & member.value == bits)
            return Form(name, f"{name_of(cls)}({member.value})")
        return Form(member.value if scalars.is_text(member.value) else name, f"{name_of(cls)}.{name}", state)

    def _derived(self, form: Form, value: object, base: type) -> Form:
        """Adds the class to the form of a known type, and whatever a subclass stores."""
        cls = type(value)
        if cls not in (list, dict) and (self._exact or cls is not tuple):
            form.kind = f"{name_of(cls)} {form.kind}".rstrip()
        if cls.__hash__ is None:
            form.source = value
        if package_of(cls) != package_of(base) or look_up(cls) is not cls:
            form.state |= self._each(attributes_of(value, base)) | self._class_state(cls)
            if has_native_state(cls, base) and not isinstance(form.value, list | dict):
                form.state["(repr)"] = scalars.text(repr(value))
        return form

    def _sequence(self, value: Any, base: type[Any]) -> Form:
        items = list(base.__iter__(value))
        form = Form([self._read(item) for item in items], unordered=base in (set, frozenset))
        if base is deque and value.maxlen is not None:
            form.kind = f"maxlen={value.maxlen}"
        elif base is array.array:
            form.kind = value.typecode
        elif base is tuple and isinstance(form.value, list):  # a named tuple
            for name, item in zip(getattr(value, "_fields", ()), form.value, strict=False):
                item.name, form.record = str(name), True
        return form

    def _mapping(self, value: Mapping[Any, Any]) -> Form:
        base: Any = next((base for base in (OrderedDict, dict) if issubclass(type(value), base)), None)
        items = list(base.items(value) if base else value.items())
        names = [name for name, _ in items]
        if all(map(scalars.is_text, names)) and len(set(names)) == len(names):
            form = Form(self._each(dict(items)), order=names)
        else:
            pairs = [Form([self._read(key), self._read(item)]) for key, item in items]
            form = Form(pairs, "dict" if type(value) is dict else "", unordered=True, pairs=True)
        if isinstance(value, defaultdict):
            form.state["(default)"] = self._read(value.default_factory)
        return self._derived(form, value, dict if base else object)

    def _model(self, model: Any) -> Form:
        cls, stored = type(model), attributes_of(model)
        given, extra, private = (stored.pop(slot, None) or {} for slot in _MODEL_SLOTS)
        declared = {name: stored.pop(name) for name in cls.model_fields if name in stored}
        shown = {name: item for name, item in extra.items() if name not in declared and scalars.is_text(name)}
        form = self._record(model, declared | shown)
        form.order = list(shown)
        self._serialize(model, form)
        if unset := sorted((declared.keys() | shown.keys()) - set(given)):
            form.kind += " unset " + ",".join(name if name.isidentifier() else ascii(name) for name in unset)
        form.state |= self._each(self._kept(model, {**stored, **private}))
        if len(shown) < len(extra):
            form.state["(extra)"] = self._read(extra)
        return form

    def _serialize(self, model: Any, form: Form) -> None:
        """Shows fields as the model's serializers do, and binds their real values by an HMAC."""
        fields = form.value if isinstance(form.value, dict) else {}
        for name, dumped in serialized_fields(model).items():
            if name not in fields or fields[name].hidden:
                continue
            if dumped is ...:
                fields[name].hidden = True
            else:
                form.state[f"(field {name})"], fields[name] = fields[name], self._read(dumped)

    def _object(self, value: object) -> Form:
        """In a receiver or a closure, an object with a lock or a connection inside changes as that is used."""
        if self._care is not Care.SURROUNDINGS or self._whole or value is self._receiver:
            return self._attributes(value)
        budget, self._whole = self._budget, True
        try:
            return self._attributes(value)
        except (_Undescribable, TooLarge):
            self._budget, self._whole = budget, False
            return self._instance(value, attributes_of(value))
        finally:
            self._whole = False

    def _attributes(self, value: Any) -> Form:
        cls, stored = type(value), attributes_of(value)
        stored.pop("__orig_class__", None)  # of typing.Generic
        if dataclasses.is_dataclass(cls):
            names = [field.name for field in dataclasses.fields(cls)]
            form = self._record(value, {name: getattr(value, name) for name in names if hasattr(value, name)})
            form.state |= self._each(
                {name: item for name, item in self._kept(value, stored).items() if name not in names}
            )
            return form
        if hasattr(cls, "__getattr__"):  # a proxy, whose attributes are not all here
            return self._instance(value, stored)
        outside, self._care = self._care, max(self._care, Care.OBJECT)
        try:
            form = self._record(value, stored)
        finally:
            self._care = outside
        form.order, form.care = list(self._kept(value, stored)), Care.OBJECT
        return form

    def _record(self, value: object, fields: Mapping[str, Any]) -> Form:
        cls, forms = type(value), self._each(self._kept(value, fields))
        private = [name for name in forms if name.startswith("_") and self._care]
        state = {name: form for name, form in self._class_state(cls).items() if name not in fields}
        return Form(_conceal(forms, [*private, *secret_fields(cls)]), name_of(cls), state, source=value, record=True)

    def _kept(self, value: object, fields: Mapping[str, Any]) -> Mapping[str, Any]:
        ignored = self._ignored if value is self._receiver else ()
        kept = {name: item for name, item in fields.items() if name not in ignored}
        for name in kept.keys() & self._view.tallies.get(id(value), ()):
            cls = type(kept[name])
            self._view.owners.add(instances.name(value, warn=False))
            if self._view.steady and cls in (*COUNTERS, *LOGS):
                destination = kept[name] if cls in LOGS else value
                kept[name] = "" if self._view.anonymous else instances.name(destination, warn=False)
            elif cls in COUNTERS and not self._view.counters:
                del kept[name]
        return kept

    def _each(self, fields: Mapping[str, Any]) -> dict[str, Form]:
        return {name: self._read(item) for name, item in fields.items()}

    def _class(self, cls: type) -> Form:
        """A class method's receiver has its constants as attributes."""
        if cls is not self._receiver:
            return Form(name_of(cls), "class", self._class_state(cls), care=Care.NONE)
        stored = {name: item for owner in reversed(cls.__mro__) for name, item in vars(owner).items()}
        constants = {name: item for name, item in stored.items() if name[:2] != "__" and _is_constant(item, cls)}
        fields = _conceal(self._each(self._kept(cls, constants)), secret_fields(cls))
        state = {name: form for name, form in self._class_state(cls).items() if name not in constants}
        return Form(fields | {"$class": Form(name_of(cls), care=Care.NONE)}, "class", state, record=True)

    def _class_state(self, cls: type) -> dict[str, Form]:
        """A function can make many classes of one name. They differ in their constants, and in those that they capture."""
        found: dict[str, Any] = {}
        for owner in reversed(cls.__mro__):
            if package_of(owner) == "builtins" or look_up(owner) is owner:
                continue
            for name, item in vars(owner).items():
                if isinstance(item, FunctionType):
                    found |= {f"{name}({variable})": held for variable, held in captured_by(item).items()}
                elif not name.startswith("_") or name == "_fields":
                    found[name] = item
        return self._each({name: item for name, item in found.items() if _is_constant(item, cls)})

    def _function(self, function: Any) -> Form:
        parts = Parts(function)
        held = parts.captured(defaults=True) | ({} if parts.receiver is ABSENT else {"(self)": parts.receiver})
        if len(self._open) > 1 and self._open[-2] is parts.receiver:  # to use this attribute is to read all others
            self._view.visits[id(parts.receiver)] -= 1
        return Form(parts.name, "function", self._each(held), care=Care.NONE)

    def _native(self, value: Any) -> Form:
        if isinstance(value, slice):
            return Form([self._read(part) for part in (value.start, value.stop, value.step)], "slice")
        try:
            view = memoryview(value)
        except (TypeError, ValueError, BufferError):
            return self._instance(value, {} if is_resource(type(value)) else attributes_of(value))
        with view:
            form = scalars.digest(view)
            form.kind, form.source = f"{name_of(type(value))} {view.format} {list(view.shape or ())}", value
        return form

    def _instance(self, value: object, attributes: Mapping[str, Any] | None = None) -> Form:
        """The public constants among `attributes` tell the approvers which object it is."""
        if self._whole:
            raise _Undescribable
        self.live.append(value)
        public = {name: item for name, item in (attributes or {}).items() if name[:1] != "_"}
        labels = self._each(
            {name: item for name, item in self._kept(value, public).items() if isinstance(item, _CONSTANTS)}
        )
        fields = _conceal(labels, secret_fields(type(value))) | {"$instance": self._name(value)}
        return Form(fields, "instance", care=Care.OBJECT, record=True)

    def _name(self, value: object, kind: str = "") -> Form:
        name = instances.name(value, kind)
        self._view.instances.append(name)
        return Form(name.rpartition(" ")[0] if self._view.anonymous else name, care=Care.NONE)


def _is_constant(value: object, cls: type) -> bool:
    if isinstance(value, tuple | frozenset) and not isinstance(value, cls):
        return all(_is_constant(item, cls) for item in value)
    return isinstance(value, _CONSTANTS) and not isinstance(value, cls)


def _conceal(fields: dict[str, Form], names: Iterable[str]) -> dict[str, Form]:
    for name in fields.keys() & names:
        fields[name].hidden = True
    return fields
