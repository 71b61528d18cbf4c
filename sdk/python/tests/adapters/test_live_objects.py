"""A paused call continues although its tool or its context has new objects, which do not decide the call."""

import asyncio
import importlib.util
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any
from uuid import uuid4

from agent_fixtures import PAY, answer, only, waiting
from scripted import PAUSED, AsyncLangChain, LangChain, OpenAIAgents

from deliberd.testing import Cluster

Make = Callable[..., Any]


def results_after_one_approval(cluster: Cluster, new_agent: Callable[[], Any]) -> Any:
    assert (new_agent().start(), new_agent().resume()) == (PAUSED, PAUSED)
    answer(cluster)
    results = new_agent().resume()
    assert waiting(cluster) == []
    return results


async def mcp_tool() -> Any:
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


@only(AsyncLangChain)
def test_an_mcp_tool_has_another_client_at_each_resume(cluster: Cluster, make: Make) -> None:
    def new_agent() -> Any:
        agent = make(pause=True)
        agent.tools = [asyncio.run(mcp_tool())]
        return agent

    assert results_after_one_approval(cluster, new_agent) == {"a": "paid 7"}


@only(LangChain)
def test_the_settings_have_another_request_id_at_each_resume(cluster: Cluster, make: Make) -> None:
    def new_agent() -> Any:
        agent = make(pause=True)
        agent.config = {"configurable": {"thread_id": "1", "request_id": uuid4().hex}}
        return agent

    assert results_after_one_approval(cluster, new_agent) == {"a": "paid 7"}


@only(OpenAIAgents)
def test_another_tool_counts_its_calls_in_the_context(cluster: Cluster, make: Make) -> None:
    from agents import RunContextWrapper

    def look(wrapper: RunContextWrapper[dict[str, int]]) -> str:
        """Counts its calls."""
        wrapper.context["calls"] += 1
        return "seen"

    def new_agent() -> Any:
        agent = make(PAY | {"b": ("look", {})}, pause=True)
        agent.tools = [agent.with_context(lambda _, cents: f"paid {cents}"), look]
        agent.context = None if agent.saved.exists() else {"calls": 0}
        return agent

    assert results_after_one_approval(cluster, new_agent) == {"a": "paid 7", "b": "seen"}
