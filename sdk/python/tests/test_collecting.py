"""What a worker and its policy get of a call's arguments."""

import copy
import enum
import json
import operator
import re
import subprocess
import sys
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from fractions import Fraction
from ipaddress import ip_network
from pathlib import Path
from typing import NamedTuple
from uuid import UUID
from zoneinfo import ZoneInfo

import pydantic_core
import pytest
from pydantic import BaseModel

from deliberd import InputError, RefusedError, Secret
from deliberd._collected import collect

KIM = {"approvers": ["kim"]}
LEE = {"approvers": ["lee"]}
CASES = json.loads((Path(__file__).parents[2] / "testdata/stand-ins.json").read_text())

Level = enum.IntEnum("Level", "LOW HIGH")
Access = enum.Flag("Access", "READ WRITE")


class Line(NamedTuple):
    price: Decimal


@dataclass(frozen=True)
class Order:
    items: list[Line]


class Invoice(BaseModel):
    due: date
    level: Level = Level.LOW


@dataclass
class Migration:
    name: str
    sql: str = field(default="", repr=False)


@pytest.fixture
def collected(shared, request):
    """Has a call approved, and returns the handle that a worker with this policy gets."""

    def collected(arguments, policy=None, **rule):
        name = request.node.name
        subject = shared.client().request(name, arguments, id=name, **KIM, **rule).subject
        shared.client("kim").agora.vote(roundId=subject, choice="yes")
        (handle,) = shared.client().decided(name, policy, wait=False)
        return handle

    return collected


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_only_stand_ins_are_refused(case):
    arguments, missing = collect(case["shown"], {}), []
    for name in arguments:
        try:
            assert json.dumps(arguments[name]) == json.dumps(case["shown"][name])
        except InputError as error:
            missing.append(error.details["argument"])
    assert missing == case["missing"]


def test_no_way_to_read_a_dict_gives_a_stand_in():
    arguments = collect(CASES[0]["shown"], {})
    readers = [dict, json.dumps, lambda a: dict(**a), lambda a: {} | a, lambda a: [*a.values()], lambda a: a.popitem()]
    readers += [lambda a: a.get("a"), lambda a: a.pop("a"), lambda a: a.setdefault("a"), lambda a: a.copy()["a"]]
    readers += [lambda a: copy.copy(a)["a"], lambda a: copy.deepcopy(a)["a"]]
    for read in readers:
        with pytest.raises(InputError, match=r"missing_value.*handle\.supply"):
            read(arguments)
    assert "a" in arguments and arguments | {"a": "mine"} == {"a": "mine", "b": 1}


def test_no_way_to_read_a_list_gives_a_stand_in():
    items = collect(CASES[1]["shown"], {})["b"]
    readers = [list, tuple, sorted, json.dumps, lambda a: print(*a), lambda a: [*reversed(a)], lambda a: a.pop()]
    readers += [lambda a: a[1], lambda a: a[1:][0], lambda a: a.copy()[1], lambda a: copy.deepcopy(a)[1]]
    readers += [lambda a: a.__add__([]), lambda a: operator.add([], a), lambda a: a * 2, lambda a: 2 * a]
    readers += [lambda a: 2 in a, lambda a: a.index(2), lambda a: a.count(2), lambda a: a == [1, 2], lambda a: a != [1, 2]]
    readers += [lambda a: a.sort(key=str)]
    for read in readers:
        with pytest.raises(InputError, match=r"missing_value.*handle\.supply"):
            read(items)
    assert (len(items), items[0], items[:1]) == (2, 1, [1])
    assert items not in ([], None)


def test_a_comparison_that_depends_on_a_secret_is_refused():
    old, new = (f"hidden:hmac-sha256:{digit * 64}" for digit in "01")
    pairs = collect({"lists": [["u", old], ["u", new]], "dicts": [{"pw": old}, {"pw": new}]}, {})
    for one, other in *pairs.values(), (pairs["dicts"][0], {"pw": "x"}):
        with pytest.raises(InputError, match="missing_value"):
            operator.eq(one, other)


def test_a_policy_gets_no_list_in_the_place_of_a_tuple_with_a_secret():
    shown = {"argv": ["git", "hidden:hmac-sha256:" + "0" * 64], "$types": {"/argv": "tuple"}}
    assert collect(shown, {})["argv"][0] == "git"
    with pytest.raises(InputError, match="missing_value"):
        collect(shown, {}, lambda value, _: value)["argv"]
    with pytest.raises(InputError, match="missing_value"):
        collect(shown | {"argv": ["git", shown["argv"]]}, {}, lambda value, _: value)["argv"]


def test_pydantic_writes_nothing_in_the_place_of_a_missing_value():
    arguments = collect(CASES[1]["shown"], {})
    for value in arguments, arguments["b"]:
        with pytest.raises(pydantic_core.PydanticSerializationError):
            pydantic_core.to_json(value)


def test_a_worker_supplies_what_the_log_does_not_have(collected):
    real = {"password": "correct horse", "file": b"\0", "env": ["PASSWORD=x", "HOME=/"], "pin": Secret(7)}
    handle = collected({"user": "root"} | real, secrets=["password"])
    assert handle.arguments["user"] == "root"
    with pytest.raises(InputError, match="missing_value"):
        handle.run(lambda handle: dict(**handle.arguments), retry_after=0)
    shown = handle.call["arguments"]
    for wrong in {"password": "x"}, {"password": shown["password"]}, {"file": b""}, {"user": "eve"}, {"more": 1}:
        with pytest.raises(RefusedError, match="other_call"):
            handle.supply(wrong)
    handle.supply(real | {"pin": 7})
    assert handle.run(lambda handle: handle.arguments, retry_after=0) == real | {"user": "root", "pin": 7}
    again = json.dumps(handle.ask_again(handle.arguments, **KIM).call)
    assert "horse" not in again and "PASSWORD=x" not in again


def test_a_correction_with_a_missing_item_says_how_to_supply_it(collected):
    handle = collected({"argv": ["login", Secret("a")]})
    with pytest.raises(InputError, match=r"missing_value.*handle\.supply"):
        handle.ask_again({"argv": handle.arguments["argv"]}, **KIM)


def test_a_correction_hides_what_was_hidden(collected):
    handle = collected({"user": "root", "password": "a", "cards": [{"pin": Secret(1)}]}, secrets=["password"])
    for user in "ada", "eve":
        handle = handle.ask_again({"user": user, "password": "horse", "cards": [{"pin": "horse"}] * 2}, **KIM)
        assert handle.arguments["user"] == user and "horse" not in json.dumps(handle.call)


def test_a_policy_gets_the_types_that_were_asked_with_and_the_worker_gets_json(collected):
    values = [Decimal("19.90"), "19.90", 2**70, float("inf"), Fraction(1, 3), UUID(int=1), Path("/a"), re.compile("a")]
    values += [date(2027, 1, 2), time(3), datetime(2027, 10, 31, 2, 30, fold=1, tzinfo=ZoneInfo("Europe/Berlin"))]
    values += [-timedelta(2, 3, 4), ip_network("10.0.0.0/8"), {1}, {1: Decimal(2)}, Level.HIGH, ~Access.READ]
    values += [Order([Line(Decimal(1)), Line(Decimal(2))]), Invoice(due=date(2027, 1, 2))]
    seen = []
    handle = collected({"values": values}, lambda call: seen.append(call.arguments["values"]) or KIM)
    assert repr(seen[0]) == repr(values)
    assert handle.run(lambda handle: handle.arguments["values"][0]) == "19.90"


@pytest.mark.parametrize(
    ("policy", "approved"),
    [
        (lambda day, level: date.fromisoformat(day) and KIM, True),
        (lambda day, level: {"HIGH": KIM}[level], True),
        (lambda day, level: LEE if day != "2027-01-02" else KIM, True),
        (lambda day, level: LEE if level in {"HIGH"} else None, False),
        (lambda day, level: LEE if level == "HIGH" else KIM, False),
        (lambda day, level: LEE if day == "2027-01-02" else KIM, False),
        (lambda day, level: KIM if level is Level.HIGH else LEE, True),
        (lambda day, level: KIM if level in ("HIGH", Level.HIGH) and level.value else LEE, True),
        (lambda day, level: LEE if level is Level.HIGH else KIM, False),
        (lambda day, level: LEE if str(day) == "2027-01-02" and level == Level.HIGH else KIM, False),
    ],
)
def test_a_policy_gets_text_only_if_it_expects_text(collected, policy, approved):
    handle = collected({"day": date(2027, 1, 2), "level": Level.HIGH}, lambda call: policy(**call.arguments))
    assert handle.decision.approved is approved


SERVICE = """
import enum
from deliberd import Client

Level = enum.Enum("Level", "LOW HIGH")

def rule(call):
    return {"approvers": ["kim" if call.arguments["level"] is Level.HIGH else "lee"]}

def main():
    Client().request("page", {"level": Level.HIGH}, id=__name__, approvers=["kim"]).wait()
    print(*(handle.decision.approved for handle in Client().decided("page", rule, wait=False)))

if __name__ == "__main__":
    main()
"""


def test_a_policy_gets_its_enum_whether_its_module_is_run_or_imported(cluster):
    Path("service.py").write_text(SERVICE)
    with cluster.voting(kim="yes"):
        ways = ["service.py"], ["-c", "import service; service.main()"], ["service.py"]
        outputs = [subprocess.check_output([sys.executable, *way], text=True) for way in ways]
    assert outputs == ["True\n", "True True\n", "True True\n"]


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize(("value", "read"), [(b"a", len), (Migration("m", "drop"), lambda value: value.sql)])
def test_a_request_does_not_start_until_its_policy_has_the_values(collected, value, read):
    handle = collected({"value": value}, lambda call: read(call.arguments["value"]) and KIM)
    with pytest.raises(InputError, match=r"missing_value.*handle\.supply"):
        handle.run(pytest.fail)
    handle.supply({"value": value})
    assert handle.run(lambda handle: handle.arguments) == {"value": value}
