"""The forms of values that contain no others: numbers, strings, times, addresses and bytes."""

from __future__ import annotations

import datetime
import hashlib
import math
import re
from collections.abc import Callable
from decimal import Decimal
from typing import Any

from .._canonical import MAX_INTEGER
from .classes import name_of
from .form import Care, Form


def is_text(value: object) -> bool:
    """Whether a value is a plain string that JSON can hold."""
    return type(value) is str and (value.isascii() or not re.search("[\ud800-\udfff]", value))


def text(value: str) -> Form:
    plain = str.__str__(value)
    if is_text(plain):
        return Form(plain, free=True)
    return Form(plain.encode("unicode_escape").decode(), "escaped", free=True)


def integer(value: int) -> Form:
    plain = int.__int__(value)
    return Form(plain) if abs(plain) <= MAX_INTEGER else Form(format(Decimal(plain), "f"), "int")


def real(value: float) -> Form:
    plain = float.__float__(value)
    negative = math.copysign(1, plain) < 0
    if math.isnan(plain):
        return Form("-nan" if negative else "nan", "float")
    if math.isinf(plain) or MAX_INTEGER < abs(plain) < 1e21:  # the nodes would take these for inexact integers
        return Form(repr(plain), "float")
    if not plain.is_integer() or abs(plain) >= 1e21:
        return Form(plain)
    return Form(int(plain), "float -0.0" if negative and not plain else "float")


def digest(value: Any) -> Form:
    content = memoryview(value).tobytes()
    return Form({"size": Form(len(content)), "sha256": Form(hashlib.sha256(content).hexdigest())}, binary=True)


def _duration(value: datetime.timedelta) -> Form:
    plain = datetime.timedelta(value.days, value.seconds, value.microseconds)
    return Form(f"-{-plain}" if plain.days < 0 else str(plain))


def _moment(value: datetime.datetime | datetime.time) -> Form:
    """The string has the offset. The zone decides the offset of other times, so it is part of the type."""
    zone, details = value.tzinfo, []
    if zone is not None and not (type(zone) is datetime.timezone and zone.tzname(None) == _default_name(zone)):
        named = type(zone).__repr__ is not object.__repr__
        details.append(f"in {zone!r}" if named else f"in {name_of(type(zone))}")
    if value.fold:
        details.append("fold=1")
    return Form(value.isoformat(), " ".join(details))


def _default_name(zone: datetime.timezone) -> str:
    return datetime.timezone(zone.utcoffset(None)).tzname(None)


def _pattern(value: re.Pattern[Any]) -> Form:
    source = text(value.pattern) if isinstance(value.pattern, str) else Form(repr(value.pattern), "bytes")
    return Form({"pattern": source, "flags": Form(value.flags)})


def _url(value: object) -> Form:
    form = text(str(value))
    form.care = Care.OBJECT
    return form


def _str(value: object) -> Form:
    return text(str(value))


def _formal(value: object) -> Form:
    return Form(text(str(value)).value)


def _repr(value: object) -> Form:
    return text(repr(value))


# By name, so that no package has to be imported. A form's kind is added to the name of the value's class.
READERS: dict[str, Callable[[Any], Form]] = {
    "str": text,
    "int": integer,
    "float": real,
    "complex": lambda value: Form(complex.__repr__(value)),
    "bytes": digest,
    "bytearray": digest,
    "range": _repr,
    "ellipsis": _repr,
    "NotImplementedType": _repr,
    "Decimal": lambda value: Form(Decimal.__str__(value)),
    "Fraction": _formal,
    "datetime": _moment,
    "time": _moment,
    "date": lambda value: Form(value.isoformat()),
    "timedelta": _duration,
    "timezone": _repr,
    "ZoneInfo": _formal,
    "PurePath": _str,
    "UUID": _formal,
    "_IPAddressBase": _str,
    "re.Pattern": _pattern,
    "module": lambda value: text(value.__name__),
    "types.GenericAlias": _repr,
    "types.UnionType": _repr,
    "logging.Logger": lambda value: text(value.name),
    "httpx.URL": _url,
    "pydantic.networks._BaseUrl": _url,
    "pydantic.networks._BaseMultiHostUrl": _url,
    "pydantic_core._pydantic_core.Url": _url,
    "pydantic_core._pydantic_core.MultiHostUrl": _url,
    "pydantic_core._pydantic_core.TzInfo": _repr,
}
