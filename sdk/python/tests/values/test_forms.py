"""What the approvers read for each kind of value."""

import hashlib
import json
import queue
import re
import sqlite3
import threading
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

import httpx
import pytest
from lookalikes import IDENTITY, Plain, Record, build
from pydantic import BaseModel, field_serializer

from deliberd import InputError
from deliberd._arguments import describe

CALLS = Path(__file__).parents[3] / "testdata" / "calls.json"


def shown(arguments: dict[str, Any], **options: Any) -> Any:
    """With "HIDDEN" for each HMAC, and "RANDOM" in each instance."""
    text = json.dumps(describe(IDENTITY, "pay", arguments, server="shop", exact=True, **options).arguments)
    text = re.sub("hidden:hmac-sha256:[0-9a-f]{64}", "HIDDEN", text)
    return json.loads(re.sub(' [0-9a-f]{24}"', ' RANDOM"', text))


@pytest.mark.parametrize(
    ("expression", "value", "types"),
    [
        ("Decimal('19.90')", "19.90", {"": "Decimal"}),
        ("2**64", "18446744073709551616", {"": "int"}),
        ("1e16", "1e+16", {"": "float"}),
        ("1.0", 1, {"": "float"}),
        ("-datetime.timedelta(minutes=90)", "-1:30:00", {"": "timedelta"}),
        ("datetime.datetime(2026, 1, 2, tzinfo=datetime.timezone.utc)", "2026-01-02T00:00:00+00:00", {"": "datetime"}),
        ("b'abc'", {"size": 3, "sha256": hashlib.sha256(b"abc").hexdigest()}, {"": "bytes"}),
        ("{10, 9, 1}", [1, 9, 10], {"": "set"}),
        ("{2: 'b', 1: 'a'}", [[1, "a"], [2, "b"]], {"": "dict"}),
        ("Action.DELETE", "DELETE", {"": "lookalikes.Action.DELETE"}),
        ("Letter.DELETE", "a", {"": "lookalikes.Letter.DELETE"}),
        ("HttpUrl('https://a.example/b')", "https://a.example/b", {"": "pydantic.networks.HttpUrl"}),
        ("AnyUrl('postgres://kim:pw@db/shop')", "postgres://HIDDEN@db/shop", {"": "pydantic.networks.AnyUrl partly hidden"}),
        ("SecretStr('a')", "HIDDEN", {"": "pydantic.types.SecretStr"}),
        ("Secret(Action.DELETE)", "HIDDEN", {"": "Secret"}),
        ("Quiet('a')", {"x": "HIDDEN"}, {"": "lookalikes.Quiet"}),
        ("Model(card='4242')", {"x": None, "card": "HIDDEN"}, {"": "lookalikes.Model unset x with HIDDEN"}),
        ("Plain(id='A', _n=1, token='t')", {"id": "A", "_n": "HIDDEN", "token": "HIDDEN"}, {"": "lookalikes.Plain"}),
        ("[Record(Decimal(1))] * 99", [{"x": "1"}] * 99, {"/*": "lookalikes.Record", "/*/x": "Decimal"}),
    ],
)
def test_an_ordinary_value_has_a_readable_form(expression: str, value: Any, types: dict[str, str]) -> None:
    call = shown({"x": build(expression)})
    assert call["x"] == value
    assert call.get("$types", {}) == {"/x" + at: kind for at, kind in types.items()}


def test_plain_json_is_described_as_in_release_0_4_0() -> None:
    arguments = {"b": [1.0, -0.0, 0.5, 1e21], "a": {"z": (1, 2), "y": None}}
    described = describe(IDENTITY, "pay", arguments, server="shop")
    assert (described.arguments, described.unseen) == ({"a": {"y": None, "z": [1, 2]}, "b": [1, 0, 0.5, 1e21]}, "")


@pytest.mark.parametrize(
    "attributes",
    [
        {"_note": "hunter2"},
        {"note": "hunter2", "pair": ("admin", "hunter2"), "db_pw": "hunter2"},
        {"customers": {"hunter2": {"name": "hunter2"}}, "people": [Plain(name="hunter2")]},
        {"customer": {"email": "hunter2"}, "user": "hunter2@a.example", "account": {"hunter2@a.example": 1}},
        {"number": "hunter2 4242 4242 4242 4242", "passport_number": "hunter2", "paid": "hunter2"},
        {"account": {1: "hunter2"}, "user_id": "sk_hunter2"},
        {"stripeApiKey": "hunter2"},
        {"url": "postgres://kim:hunter2@db/shop"},
        {"url": "https://a.example/?token=hunter2"},
        {"headers": [("Authorization", "hunter2")]},
        {"x": "hunter2AbCdEf0123456789"},
        {"x": {"hunter2AbCdEf0123456789": "kim"}},
        {"x": ["hunter2"] * 500},
        {"http": httpx.Request("GET", "https://kim:hunter2@a.example", headers={"Cookie": "hunter2"})},
    ],
)
def test_a_receiver_a_context_and_a_closure_publish_no_credential(attributes: dict[str, Any]) -> None:
    held = Plain(id="A", **attributes)
    call = shown({}, receiver=held, context=attributes, function=lambda: held)
    assert "hunter2" not in json.dumps(call)
    assert call["$self"]["id"] == "A"


def test_surroundings_show_identifiers_and_amounts_and_a_chosen_context_shows_more() -> None:
    readable = {"order_ids": ["A"], "tableName": "t", "account": {"id": "B", "cents": 1}, "limits": [1], "dry": True}
    held = Plain(**readable, price=Decimal("1.5"), action=build("Action.DELETE"), card=4242, note="late")
    more = {"price": "1.5", "action": "DELETE", "card": "HIDDEN", "note": "HIDDEN"}
    assert shown({}, receiver=held)["$self"] == readable | more
    chosen = shown({}, context=Plain(note="late", token="t"), chosen_context=True)
    assert chosen["$context"] == {"note": "late", "token": "HIDDEN"}


def test_a_receiver_publishes_nothing_personal() -> None:
    labels = json.loads(CALLS.read_text())["labels"]
    for name, value in labels["shown"]:
        assert shown({}, receiver=Plain(**{name: value}))["$self"] == {name: value}
    for name, value in [*labels["hidden"], ("born", date(1980, 1, 2)), ("status", build("Action.DELETE"))]:
        assert shown({}, receiver=Plain(**{name: value}))["$self"] == {name: "HIDDEN"}


@pytest.mark.parametrize(("text", "expected"), json.loads(CALLS.read_text())["texts"])
def test_a_guess_hides_only_the_credential_in_an_argument(text: str, expected: str) -> None:
    assert shown({"x": Plain(text=text, more={"key=": 1, "_to": 2})})["x"] == {
        "text": expected,
        "more": {"key=": "HIDDEN", "_to": 2},
    }


def test_a_url_shows_where_it_leads_and_its_hidden_part_is_bound() -> None:
    one, other = ({"x": httpx.URL(f"https://evil.example/?key={key}")} for key in "12")
    assert shown(one)["x"] == "https://evil.example/?key=HIDDEN"
    assert describe(IDENTITY, "pay", one, server="shop") != describe(IDENTITY, "pay", other, server="shop")


def test_what_a_serializer_masks_is_bound_but_not_shown() -> None:
    class Card(BaseModel):
        number: str

        @field_serializer("number")
        def mask(self, number: str) -> str:
            return "****" + number[-4:]

    one, other = ({"x": Card(number=number)} for number in ("visa4242", "amex4242"))
    assert shown(one)["x"] == {"number": "****4242"} and "visa" not in json.dumps(shown(one))
    assert describe(IDENTITY, "pay", one, server="shop") != describe(IDENTITY, "pay", other, server="shop")


def test_a_converter_and_a_method_name_what_has_no_form() -> None:
    class Bank:
        lock = threading.Lock()

        def __deliberd__(self) -> dict[str, str]:
            return {"key": "main"}

    def converter(value: object) -> object:
        return value.normalize() if isinstance(value, Decimal) else NotImplemented

    call = shown({"x": Decimal("19.90")}, receiver=Bank(), converter=converter)
    assert (call["x"], call["$self"]) == ("19.9", {"key": "main"})
    assert call["$types"]["/$self"].endswith("Bank")
    with pytest.raises(InputError, match="argument 'x': the converter has raised AttributeError for a Decimal"):
        shown({"x": Decimal(1)}, converter=lambda value: value.missing)


@pytest.mark.parametrize("make", [object, threading.Lock, queue.Queue, lambda: sqlite3.connect(":memory:")])
def test_an_instance_keeps_its_name_and_no_later_one_gets_it(make: Any) -> None:
    def name_of(value: object) -> str:
        return str(describe(IDENTITY, "pay", {"x": value}, server="shop").arguments["x"]["$instance"])

    kept = make()
    first = name_of(kept)
    assert len({first, *(name_of(make()) for _ in range(50))}) == 51
    assert name_of(kept) == first


def test_an_object_with_a_lock_inside_is_bound_by_its_instance_with_one_warning(
    caplog: pytest.LogCaptureFixture,
) -> None:
    class Pool(Plain):
        pass

    receiver = Plain(id="A", pool=Pool(host="main", lock=threading.Lock(), idle=[1]))
    for _ in range(2):
        call = shown({}, receiver=receiver)
    assert call["$self"] == {"id": "A", "pool": {"$instance": f"{__name__}.{Pool.__qualname__} RANDOM", "host": "main"}}
    (warning,) = caplog.messages
    assert "Pool cannot be described" in warning and "__deliberd__" in warning


def test_an_argument_that_is_too_deep_is_refused_and_such_a_receiver_is_bound_by_its_instance() -> None:
    deep: Any = None
    for _ in range(2000):
        deep = Record(deep)
    with pytest.raises(InputError, match="argument 'x' is nested more than"):
        shown({"x": deep})
    assert "$instance" in json.dumps(shown({}, receiver=deep))
