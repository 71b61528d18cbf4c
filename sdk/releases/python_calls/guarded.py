"""Programs for release 0.5.0, which run before and after an upgrade."""

import copy
import pprint
import threading
from dataclasses import dataclass, field
from pathlib import Path

import scripted
from of_0_4_0 import PAY, RULES, client, step

import deliberd


class Shop:
    def __init__(self, **attributes):
        vars(self).update(attributes)

    def close(self, x=None):
        return "ran"


class Locked(Shop):
    def __init__(self, **attributes):
        super().__init__(lock=threading.Lock(), **attributes)


class Named(Shop):
    def __deliberd__(self):
        return Shop(**vars(self))


class Row(Shop):
    _meta = Shop(pk=Shop(attname="id"))


class Wrapped(Shop):
    def get_secret_value(self):
        return self.value


@dataclass
class Quiet(Shop):
    id: str = field(repr=False)


def close(x=None):
    return "ran"


def closing(tenant):
    def close(x=None):
        return tenant and "ran"

    return close


def call(id, function, x=None, context=None):
    options = {"id": id and (lambda _: id), "context": context and (lambda _: context)}
    return type(client)().guard(approvers=["kim"], wait=0, **options)(function)(x)


def approve(call_id, x, **rule):
    decision = client.approve("close", {"x": x}, call_id=call_id, wait=0, approvers=["kim"], **rule)
    if decision:
        client.report(decision, "ran")
    return [decision.approved, decision.result]


def request(id, x):
    return client.request("close", {"x": x}, id=id, approvers=["kim"]).status


def work(id, read):
    """Neither the policy nor the worker uses a secret."""

    def policy(call):
        return {"approvers": ["lee" if call.arguments["argv"][0] == "rm" else "kim"]}

    arguments = {"user": "root", "password": deliberd.Secret("a"), "argv": ["login", deliberd.Secret("b"), "-v"]}
    client.request("login", arguments, id=id, approvers=["kim"]).wait()
    return client.get_request(id, policy).run(lambda handle: read(handle.arguments))


def copied_user(arguments):
    return [copy.copy(arguments)["user"], copy.deepcopy(arguments)["user"], "root" in pprint.pformat(arguments, width=9)]


def pay(cents: int) -> str:
    """Pays."""
    return f"paid {cents}"


def agent(kind, saved, tool):
    agent = getattr(scripted, kind)(client, RULES, PAY, Path(saved), pause=True)
    if tool == "plain":
        agent.tools = [pay]
    elif tool == "with a context":
        agent.tools, agent.context = [agent.with_context(lambda _, cents: pay(cents))], {"customer": "ada"}
    return step(agent)
