"""What the approvers read for each kind of value."""

import hashlib
import json
import re
import tempfile
import threading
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
    """With "HIDDEN" for each HMAC."""
    text = json.dumps(describe(IDENTITY, "pay", arguments, server="shop", exact=True, **options).arguments)
    text = re.sub("hidden:hmac-sha256:[0-9a-f]{64}", "HIDDEN", text)
    return json.loads(text)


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


def test_plain_json_is_described_without_types() -> None:
    arguments = {"b": [1.0, -0.0, 0.5, 1e21], "a": {"z": (1, 2), "y": None}}
    described = describe(IDENTITY, "pay", arguments, server="shop")
    assert (described.arguments, described.unseen) == ({"a": {"y": None, "z": [1, 2]}, "b": [1, 0, 0.5, 1e21]}, "")


def test_a_named_context_shows_all_but_credentials() -> None:
    context = Plain(environment="production", delete_backups=True, token="t")
    assert shown({}, context=context)["$context"] == vars(context) | {"token": "HIDDEN"}


def test_a_receiver_shows_an_id_that_is_not_personal() -> None:
    for id in 17, "12345678", "INV-2024-001", "0f8fad5b-d9cb-469f-a165-70867728950e":
        assert shown({}, receiver=Plain(id=id))["$self"] == {"id": id}
    for id in "Pat Example", "078-05-1120", "tel:+491701234567", "1980-01-02", "DE89370400440532013000", 4111111111111111:
        assert shown({}, receiver=Plain(id=id))["$self"] == {"id": "HIDDEN"}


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


@pytest.mark.parametrize("make", [object, lambda: iter([1]), lambda: (n for n in [1]), tempfile.SpooledTemporaryFile])
def test_only_the_same_object_continues_a_call_whose_argument_cannot_be_read(make: Any) -> None:
    def state_of(value: object) -> str:
        return describe(IDENTITY, "pay", {"x": value}, server="shop").state

    kept = make()
    first = state_of(kept)
    assert len({first, *(state_of(make()) for _ in range(50))}) == 51
    assert state_of(kept) == first


def test_a_web_request_is_given_by_its_class() -> None:
    request = pytest.importorskip("starlette.requests").Request({"type": "http", "client": ("ada", 1), "headers": []})
    assert shown({"x": request}) == {"x": {"$instance": "starlette.requests.Request"}, "$types": {"/x": "instance"}}


def test_unbound_state_and_an_unreadable_field_each_get_one_warning(caplog: pytest.LogCaptureFixture) -> None:
    arguments, receiver = {"m": build("Quiet('DROP t')")}, Plain(id=1, environment="production")
    describe(IDENTITY, "migrate", arguments, server="shop", receiver=receiver, ignore=["self.environment"], secrets=["x"])
    assert caplog.messages == []
    for _ in range(2):
        describe(IDENTITY, "migrate", arguments, server="shop", receiver=receiver)
    unbound, quiet = caplog.messages
    assert "self.environment" in unbound and "context=" in unbound and "Quiet.x, because repr=False" in quiet


def test_an_argument_that_is_too_deep_is_refused_and_such_a_receiver_is_not() -> None:
    deep: Any = None
    for _ in range(2000):
        deep = Record(deep)
    with pytest.raises(InputError, match="argument 'x' is nested more than"):
        shown({"x": deep})
    assert shown({}, receiver=deep)["$self"] == {}
