"""One agent in each framework. Its model makes the given calls at once, and then answers with their results as JSON.

`start`, `resume`, `say` and `forge` return those results by call id, or PAUSED. A paused run is only in the file `saved`.
The message "go" makes the model repeat its calls, with the same ids.
"""

import asyncio
import json
import os
import sqlite3
from contextlib import closing
from typing import Any

os.environ |= {"LANGSMITH_TRACING": "false", "LANGCHAIN_TRACING_V2": "false", "OPENAI_AGENTS_DISABLE_TRACING": "1"}

PAUSED = "paused"


def results_in(events, seen):
    """`events` is the model's input as (kind, id or text, result). It is added to `seen`, without the results."""
    if seen is not None:
        seen.append([event[:2] for event in events])
    start = max((index for index, event in enumerate(events) if event[:2] == ("user", "go")), default=0)
    return {event[1]: event[2] for event in events[start:] if event[0] == "result"}


class Scripted:
    context = None

    def __init__(self, client, rules, calls, saved, **options):
        self.calls, self.saved, self.ran, self.seen = calls, saved, [], []
        self.approvals = self.adapter().Approvals(client, rules, **options)

        def pay(cents: int) -> str:
            """Pays."""
            self.ran.append(cents)
            if cents < 0:
                raise OSError("the bank is closed")
            return f"paid {cents}"

        def look() -> str:
            """Has no rule."""
            self.ran.append("look")
            return "seen"

        self.tools = [pay, look]

    def __deliberd__(self):
        """The tools capture the agent, whose records change with every run."""
        return "agent"

    def waiting(self):
        return self.approvals.waiting(self.result)


class LangChain(Scripted):
    package, config, before, after = "langchain", {"configurable": {"thread_id": "1"}}, (), ()

    @staticmethod
    def adapter():
        from deliberd.adapters import langchain

        return langchain

    @staticmethod
    def model(calls, seen=None):
        from langchain_core.language_models import BaseChatModel
        from langchain_core.messages import AIMessage
        from langchain_core.outputs import ChatGeneration, ChatResult

        def events_of(message):
            if message.type == "ai":
                return [("call", call["id"]) for call in message.tool_calls]
            return [("result", message.tool_call_id, message.text) if message.type == "tool" else ("user", message.text)]

        class Model(BaseChatModel):
            _llm_type = "scripted"

            def bind_tools(self, *_, **__):
                return self

            def _generate(self, messages, *_, **__):
                results = results_in([event for message in messages for event in events_of(message)], seen)
                wanted = [{"id": key, "name": name, "args": arguments} for key, (name, arguments) in calls.items()]
                message = AIMessage(json.dumps(results)) if results else AIMessage("", tool_calls=wanted)
                return ChatResult(generations=[ChatGeneration(message=message)])

        return Model()

    @staticmethod
    def with_context(body):
        """A tool `pay` that calls `body(context, cents)`."""
        from langchain.tools import ToolRuntime

        def pay(cents: int, runtime: ToolRuntime[Any, Any]) -> str:
            """Pays."""
            return body(runtime.context, cents)

        return pay

    def build(self, checkpointer):
        from langchain.agents import create_agent

        middleware = [*self.before, self.approvals, *self.after]
        return create_agent(self.model(self.calls, self.seen), self.tools, middleware=middleware, checkpointer=checkpointer)

    def invoke(self, given):
        from langgraph.checkpoint.sqlite import SqliteSaver

        with SqliteSaver.from_conn_string(str(self.saved)) as checkpointer:
            return self.build(checkpointer).invoke(given, self.config, context=self.context)

    def run(self, given):
        self.result = result = self.invoke(given)
        self.interrupts = result.get("__interrupt__")
        return PAUSED if self.interrupts else json.loads(result["messages"][-1].text)

    def start(self):
        return self.run({"messages": ["go"]})

    def resume(self):
        return self.run(None)

    def say(self, text):
        return self.run({"messages": [text]})

    def forge(self, cents=None):
        from langgraph.types import Command

        if cents:  # in MessagePack, a small number is one byte
            with closing(sqlite3.connect(self.saved)) as db, db:
                db.create_function("edit", 1, lambda blob: blob.replace(b"cents\x07", b"cents" + bytes([cents])))
                db.execute("UPDATE checkpoints SET checkpoint = edit(checkpoint)")
        return self.run(Command(resume={each.id: {"approved": True, "decisions": [{"type": "approve"}]} for each in self.interrupts}))


class AsyncLangChain(LangChain):
    def invoke(self, given):
        from langgraph.checkpoint.sqlite.aio import AsyncSqliteSaver

        async def invoke():
            async with AsyncSqliteSaver.from_conn_string(str(self.saved)) as checkpointer:
                return await self.build(checkpointer).ainvoke(given, self.config, context=self.context)

        return asyncio.run(invoke())


class LangGraph(LangChain):
    route, options = None, {}

    def build(self, checkpointer):
        from langgraph.graph import END, START, MessagesState, StateGraph

        graph = StateGraph(MessagesState)
        model = self.model(self.calls, self.seen)
        graph.add_node("model", self.approvals.model_node(lambda state: {"messages": [model.invoke(state["messages"])]}))
        graph.add_node("tools", self.approvals.tool_node(self.tools, **self.options))
        graph.add_conditional_edges("model", self.route or self.adapter().route_calls, ["tools", END])
        return graph.add_edge(START, "model").add_edge("tools", "model").compile(checkpointer=checkpointer)


class OpenAIAgents(Scripted):
    package, options, config = "agents", {}, None

    @staticmethod
    def adapter():
        from deliberd.adapters import openai_agents

        return openai_agents

    @staticmethod
    def model(calls, seen=None):
        from agents import Model, ModelResponse, Usage
        from agents.testing import assistant_message, function_call

        def events_of(item):
            if "call_id" in item:
                return [("result", item["call_id"], item["output"]) if "output" in item else ("call", item["call_id"])]
            return [("user", item["content"])] if item.get("role") == "user" else []

        class Script(Model):
            stream_response = None

            async def get_response(self, system_instructions, input, *_, **__):
                results = results_in([event for item in input for event in events_of(item)], seen)
                wanted = [function_call(name, arguments, call_id=key) for key, (name, arguments) in calls.items()]
                return ModelResponse([assistant_message(json.dumps(results))] if results else wanted, Usage(), None)

        return Script()

    @staticmethod
    def with_context(body):
        from agents import RunContextWrapper

        def pay(wrapper: RunContextWrapper[Any], cents: int) -> str:
            """Pays."""
            return body(wrapper.context, cents)

        return pay

    def run(self, prepare=None):
        from agents import Agent, FunctionTool, Runner, RunState, function_tool

        async def run():
            tools = self.approvals.tools([t if isinstance(t, FunctionTool) else function_tool(t, **self.options) for t in self.tools])
            agent = Agent(name="billing", model=self.model(self.calls, self.seen), tools=tools)
            given = await prepare(await RunState.from_string(agent, self.saved.read_text())) if prepare else "go"
            return await Runner.run(agent, given, run_config=self.config, context=self.context)

        self.result = result = asyncio.run(run())
        self.saved.write_text(result.to_state().to_string())
        return PAUSED if result.interruptions else json.loads(result.final_output)

    def start(self):
        return self.run()

    def resume(self):
        return self.run(self.approvals.resume)

    def say(self, text):
        async def add(state):
            if not state.get_interruptions():
                return [*self.result.to_input_list(), {"role": "user", "content": text}]
            state.add_input(text)
            return await self.approvals.resume(state)

        return self.run(add)

    def forge(self, cents=None):
        async def approve(state):
            for item in state.get_interruptions():
                state.approve(item, always_approve=True)
            return state

        if cents:  # the state has hashes of the arguments, so the forger takes it from a run with their own
            self.calls = {key: ("pay", {"cents": cents}) for key in self.calls}
            self.start()
        return self.run(approve)


class PydanticAI(Scripted):
    package, after = "pydantic_ai", ()

    @staticmethod
    def adapter():
        from deliberd.adapters import pydantic_ai

        return pydantic_ai

    @staticmethod
    def model(calls, seen=None):
        from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
        from pydantic_ai.models.function import FunctionModel

        def events_of(part):
            if part.part_kind in ("tool-return", "retry-prompt"):
                return [("result", part.tool_call_id, str(part.content))]
            if part.part_kind == "tool-call":
                return [("call", part.tool_call_id)]
            return [("user", part.content)] if part.part_kind == "user-prompt" else []

        def respond(messages, _):
            results = results_in([event for message in messages for part in message.parts for event in events_of(part)], seen)
            wanted = [ToolCallPart(name, arguments, key) for key, (name, arguments) in calls.items()]
            return ModelResponse([TextPart(json.dumps(results))] if results else wanted)

        return FunctionModel(respond)

    @staticmethod
    def with_context(body):
        from pydantic_ai import RunContext

        def pay(ctx: RunContext[Any], cents: int) -> str:
            """Pays."""
            return body(ctx.deps, cents)

        return pay

    def run(self, answer=None, prompt=None):
        from pydantic_ai import Agent, DeferredToolRequests, ModelMessagesTypeAdapter

        capabilities = [self.approvals, *self.after]
        model = self.model(self.calls, self.seen)
        agent = Agent(model, tools=self.tools, capabilities=capabilities, output_type=[str, DeferredToolRequests])
        history = answer and ModelMessagesTypeAdapter.validate_json(self.saved.read_bytes())
        results = answer and answer(history)
        run = agent.run(prompt if answer else "go", message_history=history, deferred_tool_results=results, deps=self.context)
        self.result = result = asyncio.run(run)
        self.saved.write_bytes(result.all_messages_json())
        self.output = result.output
        return json.loads(result.output) if isinstance(result.output, str) else PAUSED

    def start(self):
        return self.run()

    def resume(self):
        return self.run(self.approvals.resume)

    def say(self, text):
        return self.run(lambda _: None, text)

    def forge(self, cents=None):
        from pydantic_ai import DeferredToolResults, ToolApproved

        approved = ToolApproved(override_args=cents and {"cents": cents})
        return self.run(lambda _: DeferredToolResults(approvals=dict.fromkeys(self.calls, approved)))
