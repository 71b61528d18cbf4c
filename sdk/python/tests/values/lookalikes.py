"""Python expressions that are easily taken for one another, and an independent judge of whether their values differ.

`main` lets another process describe them.
"""

import array
import collections
import dataclasses
import datetime
import decimal
import enum
import fractions
import functools
import ipaddress
import json
import pathlib
import re
import sys
import types
import uuid
import zoneinfo
from typing import Any

import pydantic

from deliberd import Identity, Secret
from deliberd._arguments import Described, describe
from deliberd._values.functions import Parts

IDENTITY = Identity({"cluster": "0" * 64, "id": "program", "key": {"d": "A" * 43}})


class Action(enum.Enum):
    KEEP = enum.auto()
    DELETE = enum.auto()


class Level(enum.IntEnum):
    DELETE = 1


class Letter(str, enum.Enum):
    DELETE = "a"
    OTHER = "DELETE"


class Access(enum.IntFlag):
    READ = 1
    WRITE = 2


class Name(str):
    pass


class Count(int):
    pass


class Items(list[Any]):
    pass


class Table(dict[Any, Any]):
    pass


Row = collections.namedtuple("Row", ["x"])


@dataclasses.dataclass
class Record:
    x: Any


@dataclasses.dataclass
class Twin:
    x: Any


@dataclasses.dataclass
class Quiet:
    x: Any = dataclasses.field(repr=False)


class Plain:
    def __init__(self, **attributes: Any) -> None:
        vars(self).update(attributes)


@dataclasses.dataclass
class Named:
    name: Any

    def __deliberd__(self) -> Any:
        return [self.name]


class Slotted:
    __slots__ = ("__y", "x")

    def __init__(self, x: Any, y: Any = None) -> None:
        self.x, self.__y = x, y


class Model(pydantic.BaseModel, extra="allow"):
    x: Any = None
    card: Any = pydantic.Field(None, exclude=True)
    _private: Any = None


def tagged(value: Any, name: str, tag: Any) -> Any:
    setattr(value, name, tag)
    return value


def looped(value: Any, levels: int) -> Any:
    inner = [value]
    outer = [inner]
    inner.append(inner if levels == 1 else outer)
    return outer


def made(kind: Any) -> Any:
    """Classes of one name that behave differently."""

    class Made:
        def kind(self) -> Any:
            return kind

    return Made()


def closing(held: Any) -> Any:
    return lambda: held


NOON = "datetime.datetime(2026, 10, 25, 2, 30"
HOURS = "datetime.timedelta(hours=2)"

FAMILIES = [
    [
        "1",
        "1.0",
        "True",
        "'1'",
        "Decimal(1)",
        "Decimal('1.0')",
        "Fraction(1)",
        "1+0j",
        "Count(1)",
        "Level(1)",
        "Access(1)",
    ],
    ["0", "0.0", "-0.0", "False", "None", "''", "Decimal(0)", "Decimal('-0')", "b''", "Access(0)", "0j", "-0j", "..."],
    ["2**53", "2**53 + 1", "2.0**53", "str(2**53)", "Decimal(2**53)", "10**21", "1e21", "1e16", "'1e+16'", "10**16"],
    ["float('nan')", "'nan'", "Decimal('NaN')", "Decimal('sNaN')", "float('inf')", "-float('inf')", "'inf'"],
    ["0.1", "0.1 + 2**-56", "'0.1'", "Decimal('0.1')", "Decimal('0.10')", "Fraction(1, 10)", "'1/10'"],
    ["'a'", "'A'", "b'a'", "bytearray(b'a')", "memoryview(b'a')", "Name('a')", "Letter('a')", "re.compile('a')"],
    ["re.compile('a', re.I)", "re.compile(b'a')", "re.compile(\"b'a'\")", "Path('a')", "PurePosixPath('a')", "'a'"],
    [
        "'\\xe9'",
        "'e\\u0301'",
        "'\\udce9'",
        "'\\\\udce9'",
        "Name('\\udce9')",
        "Path('\\udce9')",
        "'\\ud83d\\ude00'",
        "'\\U0001f600'",
    ],
    ["Action.KEEP", "Action.DELETE", "Level.DELETE", "Letter.DELETE", "Letter.OTHER", "'DELETE'", "2", "Action"],
    ["Access(3)", "Access(7)", "Access(2)", "'READ|WRITE'", "3"],
    [
        f"{NOON})",
        f"{NOON}, fold=1)",
        f"{NOON}).isoformat()",
        f"{NOON}, 0, 1)",
        f"{NOON}).date()",
        f"{NOON}, tzinfo=datetime.timezone({HOURS}))",
        f"{NOON}, tzinfo=datetime.timezone({HOURS}, 'CEST'))",
        f"{NOON}, tzinfo=ZoneInfo('Europe/Berlin'))",
        f"{NOON}, tzinfo=ZoneInfo('Europe/Paris'))",
        f"{NOON}, tzinfo=ZoneInfo('Europe/Paris'), fold=1)",
    ],
    [HOURS, f"-{HOURS}", "'2:00:00'", "datetime.time(2)", "datetime.time(2, tzinfo=ZoneInfo('Europe/Paris'))"],
    ["UUID(int=1)", "str(UUID(int=1))", "ip_address('::1')", "ip_interface('::1')", "ip_network('::1')", "'::1'"],
    ["HttpUrl('https://a.example/')", "AnyUrl('https://a.example/')", "'https://a.example/'", "AnyUrl('x://a:b@c')"],
    ["SecretStr('a')", "SecretStr('b')", "SecretBytes(b'a')", "Secret('a')", "Secret(b'a')", "Secret(Secret('a'))"],
    ["[]", "()", "{}", "set()", "frozenset()", "range(0)", "range(1, 1)", "Plain()", "array('b')", "array('i')"],
    ["[1, 2]", "[2, 1]", "{1, 2}", "[[1, 2]]", "{1: 2}", "{'1': 2}", "{1.0: 2}", "{True: 2}", "range(1, 3)"],
    ["{'a': 1, 'b': 2}", "{'b': 2, 'a': 1}", "{1: 1, 2: 2}", "{2: 2, 1: 1}", "Plain(a=1, b=2)", "Plain(b=2, a=1)"],
    [
        "[[]] * 2",
        "[[], []]",
        "[Record(1)] * 2",
        "[Record(1), Record(1)]",
        "[{'$cycle': 1}]",
        "looped(1, 1)",
        "looped(1, 2)",
    ],
    ["{'a/b': (), 'a': {'b': []}}", "{'a/b': [], 'a': {'b': ()}}", "[(), ()]", "[(), []]", "{'*': (), '0': []}"],
    ["Model()", "Model(x=None)", "Model(card=None)", "Model(y=None)", "Model(a=1, b=1)", "Model(b=1, a=1)"],
    ["made(1)", "made(2)", "closing(1)", "closing(2)", "lambda: 1", "lambda: 2", "len", "max", "tagged", "int"],
]

# Each puts a value, in place of @, into another.
HOLDERS = [
    "[@]",
    "(@,)",
    "[0, @]",
    "[@, @]",
    "[@] * 2",
    "Items([@])",
    "Row(@)",
    "deque([@])",
    "deque([@], 5)",
    "{'x': @}",
    "{'$types': @}",
    "{'password': @}",
    "{0: @}",
    "Table(x=@)",
    "OrderedDict(x=@)",
    "defaultdict(list, x=@)",
    "defaultdict(set, x=@)",
    "ChainMap({'x': 0}, {'x': @})",
    "MappingProxyType({'x': @})",
    "SimpleNamespace(x=@)",
    "Record(@)",
    "Twin(@)",
    "Quiet(@)",
    "Plain(x=@)",
    "Plain(_x=@)",
    "Plain(x=['y' * 2000, @])",
    "Slotted(@)",
    "Slotted(0, @)",
    "Model(x=@)",
    "Model(y=@)",
    "Model(card=@)",
    "Secret(@)",
    "closing(@)",
    "looped(@, 1)",
    "tagged(Model(), '_private', @)",
    "tagged(Record(0), 'y', @)",
    "tagged(Name('a'), 'y', @)",
    "tagged(Items(), 'y', @)",
    "in_set(@)",
    "as_key(@)",
]


def _is_key(value: Any) -> bool:
    try:
        hash(value)
    except (TypeError, ValueError):
        return False
    return True


def in_set(value: Any) -> Any:
    return {value, "p", "q", "r"} if _is_key(value) else [value]


def as_key(value: Any) -> Any:
    return {value: 0} if _is_key(value) else [value]


@functools.cache
def _names() -> dict[str, Any]:
    modules = (array, collections, decimal, fractions, ipaddress, pathlib, types, uuid, zoneinfo)
    names = {name: value for module in modules for name, value in vars(module).items() if not name.startswith("_")}
    names |= {name: getattr(pydantic, name) for name in ("AnyUrl", "HttpUrl", "SecretBytes", "SecretStr")}
    return names | globals() | {"array": array.array, "datetime": datetime, "re": re}


def build(expression: str) -> Any:
    return eval(expression, _names())


def observe(value: Any, met: list[Any]) -> Any:
    """What a function can find out about a value by types, reprs, iteration, attributes and `is`."""
    kind = f"{type(value).__module__}.{type(value).__qualname__}"
    if isinstance(value, types.FunctionType):
        return [value.__qualname__, observe(value(), met) if value.__name__ == "<lambda>" else None]
    if isinstance(value, type | enum.Enum | types.BuiltinFunctionType):
        return [kind, repr(value)]
    if type(value).__hash__ is None or isinstance(value, Plain | Slotted):
        if (earlier := next((index for index, other in enumerate(met) if other is value), None)) is not None:
            return ["again", earlier]
        met.append(value)
    return [
        kind,
        _content(value, met),
        [(name, observe(item, met)) for name, item in getattr(value, "__dict__", {}).items()],
    ]


def _content(value: Any, met: list[Any]) -> Any:
    if isinstance(value, set | frozenset):  # their order differs between processes
        return sorted(repr(observe(item, met)) for item in value)
    if isinstance(value, dict | types.MappingProxyType):
        return [
            [observe(part, met) for item in value.items() for part in item],
            repr(getattr(value, "default_factory", 0)),
        ]
    if isinstance(value, list | tuple | collections.deque):
        return [[observe(item, met) for item in value], getattr(value, "maxlen", None)]
    if isinstance(value, Model):
        return [sorted(value.model_fields_set), observe([value.model_extra, value._private], met)]
    if isinstance(value, Secret):
        return observe(value.value, met)
    if isinstance(value, pydantic.SecretStr | pydantic.SecretBytes):
        return repr(value.get_secret_value())
    if isinstance(value, Slotted):
        return observe([value.x, getattr(value, "_Slotted__y")], met)  # noqa: B009 - the name is mangled
    if isinstance(value, memoryview):
        return value.hex()
    if type(value).__name__ == "Made":
        return value.kind()
    if isinstance(value, Plain | Record | Twin | Quiet | types.SimpleNamespace | collections.ChainMap):
        return None  # all is in their attributes
    return ascii(list(map(ord, value)) if isinstance(value, str) else value)


def described(place: str, value: Any) -> Described:
    """Describes a call that has a value as an argument, as its receiver's name, as its context or in a partial."""
    options: dict[str, Any] = {"server": "shop", "exact": True, "secrets": ["password"]}
    if place == "argument":
        return describe(IDENTITY, "pay", {"x": value}, **options).with_state()
    around = {"receiver": Named(value), "context": [value], "function": Parts(functools.partial(closing, value))}
    return describe(IDENTITY, "pay", {}, **options, **{place: around[place]}).with_state()


def sent(place: str, value: Any) -> list[Any]:
    call = described(place, value)
    return [call.arguments, call.unseen]


PLACES = ["argument", "receiver", "context", "function"]


def main() -> None:
    calls = json.load(sys.stdin)
    json.dump([sent(place, build(expression)) for place, expression in calls], sys.stdout)
