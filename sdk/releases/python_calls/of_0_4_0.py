"""Correct programs for release 0.4.0, whose objects hold state that does not decide their calls."""

import asyncio
import enum
import importlib.util
import sqlite3
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from types import SimpleNamespace
from uuid import uuid4

from scripted import PAUSED, AsyncLangChain, LangChain, OpenAIAgents

from deliberd import Client, PendingError

client = Client()
RULES, PAY = {"pay": {"approvers": ["kim"]}}, {"a": ("pay", {"cents": 7})}


class Account:
    def __init__(self, **more):
        self.balance, self.lock = 100, threading.Lock()
        vars(self).update(more)

    @client.guard(approvers=["kim"])
    def withdraw(self, cents):
        with self.lock:
            if self.balance >= cents:
                self.balance -= cents
        return cents


def concurrent_withdrawals():
    account = Account()
    with ThreadPoolExecutor(6) as pool:
        list(pool.map(account.withdraw, range(1, 7)))
    return account.balance


class Handler:
    def __init__(self):
        self.db = sqlite3.connect(":memory:")

    @client.guard(approvers=["kim"], wait=0)
    def refund(self, cents):
        return cents


def object_for_each_request():
    with suppress(PendingError):
        return Handler().refund(7)
    return PAUSED


class SecretsManager:
    def get_secret_value(self, *, SecretId):
        return SecretId


class Entry:
    """Counts how often the SDK looks into the cache."""

    reads = 0

    @property
    def __dict__(self):
        Entry.reads += 1
        return {}


def large_cache():
    return Account(cache={str(number): Entry() for number in range(20_000)}).withdraw(7), Entry.reads


class Risk(enum.IntEnum):
    HIGH = 3


@dataclass
class Migration:
    risk: Risk
    sql: str = field(repr=False)


@client.guard(approvers=["kim"])
def migrate(migration):
    return migration.sql


def step(agent):
    return agent.resume() if agent.saved.exists() else agent.start()


async def mcp_tool():
    """A tool of langchain.mcp. Without FastMCP, one of the same shape: it captures a client with a random name."""
    from langchain_core.tools import StructuredTool

    connection = SimpleNamespace(name=uuid4().hex, lock=asyncio.Lock())

    async def pay(cents: int) -> str:
        """Pays."""
        async with connection.lock:
            return f"paid {cents}"

    if not importlib.util.find_spec("fastmcp"):
        return StructuredTool.from_function(coroutine=pay)
    import fastmcp
    from langchain.mcp import as_langchain_tool

    async with fastmcp.Client(fastmcp.FastMCP(tools=[pay])) as bank:
        return await as_langchain_tool((await bank.list_tools())[0], bank)


def mcp_agent(saved):
    agent = AsyncLangChain(Client(), RULES, PAY, saved, pause=True)
    agent.tools = [asyncio.run(mcp_tool())]
    return step(agent)


def request_id_in_configurable(saved):
    agent = LangChain(Client(), RULES, PAY, saved, pause=True)
    agent.config = {"configurable": {"thread_id": "1", "request_id": uuid4().hex}}
    return step(agent)


def counter_in_context(saved):
    from agents import RunContextWrapper

    def look(wrapper: RunContextWrapper[dict]) -> str:
        """Counts its calls."""
        wrapper.context["calls"] += 1
        return "seen"

    agent = OpenAIAgents(Client(), RULES, PAY | {"b": ("look", {})}, saved, pause=True)
    agent.tools = [agent.with_context(lambda _, cents: f"paid {cents}"), look]
    agent.context = None if saved.exists() else {"calls": 0}
    return step(agent)
