"""Gives a policy the types with which a call was asked for, from the call's $types. It imports no module."""

from __future__ import annotations

import dataclasses
import enum
import re
import sys
from collections import Counter, OrderedDict, deque
from collections.abc import Callable
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from fractions import Fraction
from ipaddress import IPv4Address, IPv4Interface, IPv4Network, IPv6Address, IPv6Interface, IPv6Network
from pathlib import PosixPath, PurePath, PurePosixPath, PureWindowsPath, WindowsPath
from types import SimpleNamespace
from typing import Any
from uuid import UUID
from zoneinfo import ZoneInfo

from ._arguments import Call
from ._collected import Partial, Rebuild, collect
from ._errors import InputError
from ._proof import Json
from ._question import is_asked_under
from ._record import Record
from ._rule import Policy, Rule, rule_for
from ._values.classes import is_model
from ._values.secrets import PREFIX

_WRONG_TYPE = (AttributeError, KeyError, TypeError)


def recorded_rule(policy: Policy | None, record: Record, supplied: Json) -> Rule | None:
    """The rule for a call in the log. Raises InputError (missing_value) if the policy needs what that does not have.

    A policy that is written for JSON gets that instead. It is recognized because it fails on the types, or because it
    finds a value equal to a string.
    """
    if not callable(policy):
        return policy
    shown, lacking, known = record.call["arguments"], set[str](), set[str]()
    replaced = set[str]()  # the texts that are not equal to their values

    def rule_with(rebuild: Rebuild) -> Rule | None:
        return rule_for(policy, Call(record.call["tool"], collect(shown, supplied, rebuild), thread=shown.get("$thread")))

    def typed(value: Any, kind: str) -> Any:
        for name in kind, _as_known_to(policy, kind):
            with suppress(ArithmeticError, InputError, LookupError, NotImplementedError, TypeError, ValueError):
                made = _rebuild(value, name)
                if not isinstance(value, str) or made == value:
                    return made
                replaced.add(value)
                return value if value in known else made
        lacking.add(kind.partition(" ")[0])
        fields = value.known() if isinstance(value, Partial) else value
        return SimpleNamespace(**fields) if isinstance(fields, dict) else value

    if "$types" not in shown:
        return rule_with(typed)
    with suppress(*_WRONG_TYPE):
        rule = rule_with(typed)
        known |= _texts_known_to(rule_with) & replaced if replaced else set()
        try:
            return rule_with(typed) if known else rule
        except _WRONG_TYPE:
            if rule and is_asked_under(rule, record.fields):  # it needs the type too
                return rule
    try:
        return rule_with(lambda value, _: value)
    except _WRONG_TYPE as error:
        if not lacking:
            raise
        message = f"the policy has failed, and this process cannot rebuild {', '.join(sorted(lacking))} for it"
        raise InputError("missing_value", message, "give those arguments to handle.supply") from error


def _texts_known_to(rule_with: Callable[[Rebuild], object]) -> set[str]:
    """The texts of dates, enums and the like that a policy finds equal to a plain string."""
    known = set[str]()

    class Text(str):
        __hash__ = str.__hash__

        def __eq__(self, other: object) -> bool:
            if type(other) is str and str(self) == other:
                known.add(other)
            return str(self) == other

        def __ne__(self, other: object) -> bool:
            return not self == other

    with suppress(Exception):  # a policy that expects the types can raise anything here
        rule_with(lambda value, _: Text(value) if isinstance(value, str) else value)
    return known


def _as_known_to(policy: object, kind: str) -> str:
    """A policy's module is often imported by the web server and run as __main__ by the worker, or the reverse."""
    home, other = getattr(policy, "__module__", ""), "__main__"
    if home == "__main__":
        main = vars(sys.modules[home])
        other = main["__spec__"].name if main.get("__spec__") else PurePath(main.get("__file__", "")).stem
    return f"{home}{kind.removeprefix(other)}" if kind.startswith(f"{other}.") else kind


def _duration(text: str) -> timedelta:
    *days, hours, minutes, seconds = map(float, re.findall(r"[\d.]+", text))
    length = timedelta(days=sum(days), hours=hours, minutes=minutes, seconds=seconds)
    return -length if text.startswith("-") else length


_CONSTRUCTORS: list[Callable[[Any], Any]] = [
    *(int, float, complex, Decimal, Fraction, UUID, ZoneInfo, tuple, set, frozenset, deque, dict, OrderedDict),
    *(PosixPath, PurePosixPath, PureWindowsPath, WindowsPath),
    *(IPv4Address, IPv4Interface, IPv4Network, IPv6Address, IPv6Interface, IPv6Network),
]
_MAKERS: dict[str, Callable[[Any], Any]] = {make.__name__: make for make in _CONSTRUCTORS} | {
    "Counter": lambda items: Counter(dict(items)),
    "date": date.fromisoformat,
    "time": time.fromisoformat,
    "timedelta": _duration,
    "re.Pattern": lambda fields: re.compile(**fields),
    # These come from TypeScript.
    "bigint": int,
    "number": float,
    "Date": lambda text: datetime.fromisoformat(text.replace("Z", "+00:00")),
    "Map": dict,
    "Set": set,
}


def _rebuild(value: Any, kind: str) -> Any:
    name = re.split("[ (]", kind)[0]
    if name in _MAKERS:
        return _MAKERS[name](value)
    if name == "datetime":
        moment, zone = datetime.fromisoformat(value), re.search(r"ZoneInfo\(key='(.+?)'", kind)
        return moment.replace(tzinfo=ZoneInfo(zone[1]) if zone else moment.tzinfo, fold=int("fold=1" in kind))
    found = _loaded(name)
    if isinstance(found, enum.Enum):
        return found
    if issubclass(found, enum.Flag):
        return found(int(re.split("[()]", kind)[1]))
    if PREFIX in kind:  # the object has more state than the log shows
        raise LookupError(kind)
    return _record(found, value)


def _record(cls: Any, value: Any) -> Any:
    """No validator and no __init__ runs, because they have run on these values before."""
    if issubclass(cls, tuple) and hasattr(cls, "_make"):
        return cls._make(value)
    if is_model(cls) and cls.model_fields.keys() <= set(value):
        return cls.model_construct(**value)
    if {field.name for field in dataclasses.fields(cls)} != set(value):  # a converter has replaced it
        raise LookupError(cls)
    made = object.__new__(cls)
    for name in value:
        object.__setattr__(made, name, value[name])
    return made


def _loaded(name: str) -> Any:
    """What a qualified name stands for among the modules that the program has imported. Raises LookupError."""
    owner, _, last = name.rpartition(".")
    if name in sys.modules or not owner:
        return sys.modules[name]
    found = _loaded(owner)
    return (found.__members__ if isinstance(found, enum.EnumMeta) else vars(found))[last]
