"""Reads any value into a form, so that values which a function can tell apart get different forms."""

from __future__ import annotations

import array
import dataclasses
import enum
import functools
import inspect
from collections import OrderedDict, defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Mapping
from decimal import Decimal
from typing import Any, NamedTuple

from .._errors import InputError
from .._pending import Memory
from . import scalars
from .classes import (
    attributes_of,
    has_native_state,
    is_model,
    is_secret,
    look_up,
    masked_fields,
    name_of,
    package_of,
    secret_fields,
    serialized_fields,
)
from .form import Care, Form
from .functions import ABSENT, Parts, local_constants
from .libraries import is_sql, is_statement, request_parts, sql_parts
from .live import fields_of, has_unread_content, id_of, is_client, is_resource, is_row, token_of, unwrapped
from .secrets import Key, Secret, is_plain_id
from .write import MAX_FIELDS, Writer

MAX_DEPTH = 60  # the envelope of a call takes the rest of what canonical JSON allows
MAX_VALUES = 200_000
MAX_CONTENT = 10_000  # values in a live object
MAX_GROWTH = 100  # how many times larger an object may get when its shared parts are written out

Converter = Callable[[Any], Any]

_VIEWS: tuple[type[Any], ...] = (type({}.keys()), type({}.values()), type({}.items()))
_SEQUENCES: tuple[type[Any], ...] = (list, tuple, set, frozenset, deque, array.array, *_VIEWS)
_MODEL_SLOTS = ("__pydantic_fields_set__", "__pydantic_extra__", "__pydantic_private__")
_CONSTANTS = (str, bytes, int, float, Decimal, enum.Enum)

_sizes = Memory()
_first_contents = Memory()


class TooLarge(Exception):
    """A value is nested too deeply, or has too many parts."""


class _HoldsResource(Exception):
    """Ends the reading of an object that has a lock or a connection inside, and so changes as that is used."""


class Unnamed(NamedTuple):
    """An object whose form does not tell it from others of its class."""

    value: Any
    ignored: Collection[str] = ()
    unread: bool = False
    """Whether its attributes would not either."""
    passed: bool = False
    """Whether it is in an argument, so that more than its scalars counts."""


class Reader:
    _max_depth = MAX_DEPTH

    def __init__(self, converter: Converter | None, exact: bool) -> None:
        self._converter, self._exact = converter, exact
        self._care = Care.NONE
        self._open: list[object] = []  # the values around the current one
        self._budget = MAX_VALUES
        self._whole = False  # whether an object around the current value is described wholly or not at all
        self._context: object = ABSENT
        self._converting = False  # whether the current value is part of a converter's result
        self._met: dict[int, tuple[int, object]] | None = None  # while each value is read only once
        self._repeats = 0
        self.live: list[object] = []
        """The objects that a copy could not stand in for."""
        self.unnamed: list[Unnamed] = []
        self.unbound: list[str] = []
        """What the forms leave out."""
        self.quiet: list[str] = []
        """The fields that are hidden only because they have repr=False."""

    def argument(self, value: object) -> Form:
        """Raises TooLarge."""
        self._care, self._budget = Care.NONE, MAX_VALUES
        return self._read(value)

    def context(self, value: object) -> Form:
        self._care, self._budget, self._context = Care.CHOSEN, MAX_VALUES, value
        try:
            form = self._read(value)
        except TooLarge:
            self._budget = MAX_VALUES
            form = self._live(value, unread=True)
        if form.care in (None, Care.OBJECT):
            form.care = Care.CHOSEN
        return form

    def named(self, receiver: object) -> Form | None:
        """The form of a receiver that a converter names. Raises TooLarge."""
        self._care, self._budget = Care.CHOSEN, MAX_VALUES
        return self.converted(receiver)

    def by_id(self, receiver: Any, ignored: Collection[str]) -> Form:
        """A receiver's class and id. The program has not passed that id, so it is shown only if it is harmless."""
        cls, fields = type(receiver), fields_of(receiver).keys() - ignored
        named = self._each({name: item for name, item in id_of(receiver).items() if name not in ignored})
        for name, form in named.items():
            form.hidden |= name != "id" or not is_plain_id(form.value) or _is_large(receiver, form.value, len(fields))
        if not named:
            self.unnamed.append(Unnamed(receiver, ignored))
        if is_row(cls):  # the others are the ORM's own
            fields = {name for name in fields if not name.startswith("_")}
        self.unbound += [f"self.{name}" for name in fields - named.keys() if name.isidentifier()]
        if issubclass(cls, type):
            return Form(_conceal_id(named, receiver) | {"$class": Form(name_of(receiver))}, "class")
        return Form(_conceal_id(named, cls), name_of(cls), care=Care.OBJECT)

    def _read(self, value: Any, convert: bool = True) -> Form:
        self._budget -= 1
        if self._budget < 0 or len(self._open) > self._max_depth:
            raise TooLarge
        cls = type(value)
        if value is None or cls is bool:
            return Form(value)
        if cls in (str, int, float):
            return self._primitive(value)
        for levels, outer in enumerate(reversed(self._open), 1):
            if outer is value:
                return Form({"$cycle": Form(levels)}, "cycle", care=Care.NONE)
        if self._met is not None:
            if id(value) in self._met:
                self._repeats += 1
                return Form(self._met[id(value)][0], "repeat")
            hashing: Any = cls.__hash__
            if hashing in (None, object.__hash__):  # whether equal constants are one object is an accident
                self._met[id(value)] = len(self._met), value
        self._open.append(value)
        try:
            return (self.converted(value) if convert else None) or self._by_type(value)
        finally:
            self._open.pop()

    def _primitive(self, value: str | float) -> Form:
        form = scalars.READERS[type(value).__name__](value)
        if not self._exact and not isinstance(form.value, str):  # as JSON, 1.0 is 1
            form.kind = ""
        return form

    def converted(self, value: Any) -> Form | None:
        cls = type(value)
        if cls in (list, dict, str, int, float, bool) or value is ABSENT:
            return None
        try:
            replacement = self._converter(value) if self._converter else NotImplemented
            if replacement is NotImplemented and hasattr(cls, "__deliberd__"):
                replacement = cls.__deliberd__(value)
        except Exception as error:
            if isinstance(error, InputError) and error.code == "missing_value":  # a collected call lacks the value
                raise
            message = f"the converter has raised {type(error).__name__} for a {name_of(cls)}"
            raise InputError(
                "malformed", message, "return NotImplemented for the values that it does not know"
            ) from error
        if replacement is NotImplemented or replacement is value:
            return None
        self.live.append(value)
        outside, self._converting = self._converting, True
        try:
            form = self._read(replacement, convert=type(replacement) is not cls)
        finally:
            self._converting = outside
        form.kind = f"{name_of(cls)} as {form.kind}" if form.kind else name_of(cls)
        form.source, form.order = None, None
        if form.care is None:  # the program has chosen what to show
            form.care = Care.NONE
        elif form.care is Care.OBJECT and self._care is Care.CHOSEN:
            form.care = Care.CHOSEN
        return form

    def _by_type(self, value: Any) -> Form:
        cls = type(value)
        if is_secret(cls):
            return self._secret(value)
        if issubclass(cls, enum.Enum):
            return self._member(value)
        if issubclass(cls, type):
            return Form(name_of(value), "class", self._class_state(value), care=Care.NONE)
        if is_row(cls):
            return self._live(value)
        if is_model(cls):
            return self._model(value)
        for base in cls.__mro__:
            if reader := scalars.READERS.get(name_of(base)):
                return self._derived(reader(value), value, base)
            if base in _SEQUENCES:
                return self._derived(self._sequence(value, base), value, base)
        if dataclasses.is_dataclass(cls) and not has_native_state(cls):
            return self._object(value) if self._care is Care.CHOSEN else self._attributes(value)
        if issubclass(cls, Mapping) and not is_resource(cls):
            return self._mapping(value)
        self.live.append(value)
        if hasattr(cls, "__getattr__") or is_sql(cls) or request_parts(value):  # a proxy's attributes are not all here
            return self._live(value)
        if inspect.isroutine(value) and callable(value) or cls is functools.partial:
            return self._function(value)
        if has_native_state(cls) or is_resource(cls) or cls is object:
            return self._native(value)
        return self._object(value)

    def _function(self, function: Any) -> Form:
        self.unnamed.append(Unnamed(function))
        return Form(Parts(function).name, "function", care=Care.NONE)

    def _secret(self, value: Any) -> Form:
        """Reads what a wrapper stores, because a method named get_secret_value can also be a call to a service."""
        stored = [value.value] if issubclass(type(value), Secret) else list(fields_of(value).values())
        if issubclass(type(value), str):
            stored.append(str.__str__(value))
        if len(stored) == 1:
            form = self._read(stored[0])
        else:
            self.live.append(value)
            form = self._native(value) if has_native_state(type(value)) else self._object(value)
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
                item.name = str(name)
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
        form.state |= self._each({**stored, **private})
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
        """First reads each part only once, which finds a resource in linear time however the parts are linked."""
        if self._whole or value is self._context:
            return self._attributes(value)
        budget = self._budget
        found: list[list[Any]] = [self.unnamed, self.unbound, self.quiet]
        lengths = list(map(len, found))

        def undo() -> None:
            for entries, length in zip(found, lengths, strict=True):
                del entries[length:]

        self._whole, self._met, self._repeats = True, {}, 0
        try:
            form = self._attributes(value)
            if self._repeats:
                undo()
                allowed = min(budget, MAX_GROWTH * (budget - self._budget))
                self._met, self._budget = None, allowed
                form = self._attributes(value)
                self._budget += budget - allowed
            return form
        except (_HoldsResource, TooLarge):
            undo()
            self._budget = budget
        finally:
            self._whole, self._met = False, None
        return self._live(value)

    def _attributes(self, value: Any) -> Form:
        cls, stored = type(value), attributes_of(value)
        stored.pop("__orig_class__", None)  # of typing.Generic
        if dataclasses.is_dataclass(cls):
            names = [field.name for field in dataclasses.fields(cls)]
            form = self._record(value, {name: getattr(value, name) for name in names if hasattr(value, name)})
            form.state |= self._each({name: item for name, item in stored.items() if name not in names})
            return form
        outside, self._care = self._care, max(self._care, Care.OBJECT)
        try:
            form = self._record(value, stored)
        finally:
            self._care = outside
        form.order, form.care = list(stored), Care.OBJECT
        return form

    def _record(self, value: object, fields: Mapping[str, Any]) -> Form:
        cls, forms = type(value), self._each(fields)
        private = [name for name in forms if name.startswith("_") and self._care]
        state = {name: form for name, form in self._class_state(cls).items() if name not in fields}
        marked = secret_fields(cls)
        self.quiet += [f"{cls.__name__}.{name}" for name in forms if marked.get(name) is False and not forms[name].hidden]
        return Form(_conceal(forms, [*private, *marked]), name_of(cls), state, source=value)

    def _each(self, fields: Mapping[str, Any]) -> dict[str, Form]:
        return {name: self._read(item) for name, item in fields.items()}

    def _class_state(self, cls: type) -> dict[str, Form]:
        return self._each(local_constants(cls))

    def _native(self, value: Any) -> Form:
        if isinstance(value, slice):
            return Form([self._read(part) for part in (value.start, value.stop, value.step)], "slice")
        try:
            view = memoryview(value)
        except (TypeError, ValueError, BufferError):
            return self._live(value)
        with view:
            form = scalars.digest(view)
            form.kind, form.source = f"{name_of(type(value))} {view.format} {list(view.shape or ())}", value
        return form

    def _live(self, value: object, *, unread: bool = False) -> Form:
        """Gives an object by its class and its id, like a receiver. One that only holds a resource keeps its data."""
        self.live.append(value)
        value = unwrapped(value)
        cls = type(value)
        is_known = is_sql(cls) or bool(request_parts(value))
        is_open = is_resource(cls) or (is_known and not is_statement(cls))
        if self._whole and not is_row(cls) and (is_open or self._care is Care.CHOSEN):
            raise _HoldsResource
        named = self._each(id_of(value))
        for name, form in named.items():
            form.hidden |= name == "pk" and name not in attributes_of(value)  # the column's name may be a secret's
            form.hidden |= not is_row(cls) and not is_plain_id(form.value)
        is_chosen = (self._care is Care.CHOSEN or self._converting) and (is_known or not is_open) and not is_row(cls)
        is_holder = not (is_open or is_known or is_row(cls) or is_client(cls))
        state: dict[str, Form] = {}
        if is_chosen and not is_known and not unread and self._care is Care.CHOSEN:
            # Its private counters and caches may change, but another object needs the content that it had at first.
            first = _first_contents.recall("", value, digest_of(value, self._converter))
            state = self._data(value, private=False) | {"(content)": Form(first)}
            self.unbound.append(f"changes to the private state of a {cls.__name__}")
        elif is_chosen or is_statement(cls):
            state = {"(content)": content_of(value, self._converter)}
        else:
            if is_holder:
                state = self._data(value, private=not hasattr(cls, "__getattr__"))  # a proxy fills its own lazily
            self.unbound.append(f"{'all ' if is_holder else ''}the state of a {cls.__name__}")
            if not (named and is_row(cls)):  # only a row's id says all that it holds
                unread = not named and has_unread_content(cls) and not is_sql(cls)
                self.unnamed.append(Unnamed(value, unread=unread, passed=True))
        if is_holder or (is_chosen and not is_known):
            named = self._each(_public(value, _CONSTANTS)) | named
        return Form(_conceal_id(named, cls) | {"$instance": Form(name_of(cls))}, "instance", state, care=Care.OBJECT)

    def _data(self, holder: object, *, private: bool) -> dict[str, Form]:
        fields = fields_of(holder) if private else _public(holder, (object,))
        return {name: _DataReader(self._converter, self._care).field(holder, item) for name, item in fields.items()}


class _DataReader(Reader):
    """Reads a field of a live object for an HMAC, without the insides of the live objects in it, which change with use."""

    _max_depth = MAX_DEPTH // 3

    def __init__(self, converter: Converter | None, care: Care) -> None:
        super().__init__(converter, exact=True)
        self._is_argument = care is not Care.CHOSEN

    def field(self, holder: object, value: object) -> Form:
        self._budget, self._open = MAX_CONTENT, [holder]
        try:
            return self._read(value)
        except (InputError, RuntimeError, TooLarge):
            return Form(token_of(holder))

    def _live(self, value: object, *, unread: bool = False) -> Form:
        value = unwrapped(value)
        cls = type(value)
        if is_row(cls) or is_statement(cls):
            return content_of(value, self._converter)
        if self._whole:
            raise _HoldsResource
        has_data = self._is_argument and not (is_resource(cls) or is_client(cls) or is_sql(cls) or request_parts(value))
        return Form(self._each(id_of(value) | (_public(value, _CONSTANTS) if has_data else {})), name_of(cls))


class _ContentReader(Reader):
    """Reads a live object with only its resources replaced. The forms are for an HMAC, and must never be shown."""

    _max_depth = MAX_DEPTH // 3  # a level can take several in the JSON

    def content(self, value: object) -> Form:
        self._budget, self._met = MAX_CONTENT, {}
        return self._read(value, convert=False)

    def _object(self, value: object) -> Form:
        return self._live(value)

    def _function(self, function: Any) -> Form:
        parts = Parts(function)
        held = [values for _, values in parts.captured(defaults=True)]
        receiver = None if parts.receiver is ABSENT else parts.receiver
        return Form([self._read(held), self._read(receiver)], parts.name)

    def _live(self, value: object, *, unread: bool = False) -> Form:
        value = unwrapped(value)
        return Form(self._each(self._parts(value)), name_of(type(value)))

    def _parts(self, value: object) -> dict[str, Any]:
        cls = type(value)
        if is_row(cls):
            return id_of(value) or _public(value, (object,))
        if is_sql(cls):
            return sql_parts(value) or {"(token)": token_of(value)}
        if request := request_parts(value):
            return request
        if is_resource(cls) or (is_client(cls) and len(self._open) > 1):
            return id_of(value) | _public(value, (str,))
        if has_native_state(cls) and has_unread_content(cls):
            return {"(token)": token_of(value)}
        return local_constants(cls) | fields_of(value)


def content_of(value: object, converter: Converter | None) -> Form:
    """What a live object holds. If that is too much, only the same object gets this form."""
    try:
        return _ContentReader(converter, exact=True).content(value)
    except (InputError, RuntimeError, TooLarge):  # RuntimeError: another thread has changed a collection
        return Form(token_of(value))


def digest_of(value: object, converter: Converter | None) -> str:
    """A short text for an object's content. It has no key, so it must never be published."""
    form = Form([content_of(value, converter)], hidden=True)
    return str(Writer(Key(b"", "", ""), (), exact=True).write(form).json)


def _public(value: object, kinds: tuple[type, ...]) -> dict[str, Any]:
    stored = attributes_of(value).items()
    return {name: item for name, item in stored if not name.startswith("_") and issubclass(type(item), kinds)}


def _is_large(receiver: object, name: object, fields: int) -> bool:
    """An object keeps its first answer, so that a new attribute does not make its call another one."""
    if type(receiver).__weakrefoffset__:  # any other would be kept alive
        fields = int(_sizes.recall(repr(name), receiver, str(fields)))
    return fields > MAX_FIELDS


def _conceal_id(named: dict[str, Form], cls: type) -> dict[str, Form]:
    masked = masked_fields(cls) if is_model(cls) else named if is_secret(cls) else ()
    return _conceal(named, [*secret_fields(cls), *masked])


def _conceal(fields: dict[str, Form], names: Iterable[str]) -> dict[str, Form]:
    for name in fields.keys() & names:
        fields[name].hidden = True
    return fields
