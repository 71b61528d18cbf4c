"""One agent in each framework. Its model makes the given calls at once, and then answers with their results as JSON.

`start`, `resume` and `forge` return those results by call id, or PAUSED. A paused run is only in the file `saved`.
"""

import asyncio
import json
import os
import sqlite3
from contextlib import closing

os.environ |= {"LANGSMITH_TRACING": "false", "LANGCHAIN_TRACING_V2": "false", "OPENAI_AGENTS_DISABLE_TRACING": "1"}

PAUSED = "paused"


class Scripted:
    def __init__(self, client, rules, calls, saved, *, pause=False):
        self.calls, self.saved, self.ran = calls, saved, []
        self.approvals = self.adapter().Approvals(client, rules, pause=pause)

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


class LangChain(Scripted):
    package, config, before, after = "langchain", {"configurable": {"thread_id": "1"}}, (), ()

    @staticmethod
    def adapter():
        from deliberd.adapters import langchain

        return langchain

    @staticmethod
    def model(calls):
        from langchain_core.language_models import BaseChatModel
        from langchain_core.messages import AIMessage
        from langchain_core.outputs import ChatGeneration, ChatResult

        class Model(BaseChatModel):
            _llm_type = "scripted"

            def bind_tools(self, *_, **__):
                return self

            def _generate(self, messages, *_, **__):
                results = {message.tool_call_id: message.text for message in messages if message.type == "tool"}
                wanted = [{"id": key, "name": name, "args": arguments} for key, (name, arguments) in calls.items()]
                message = AIMessage(json.dumps(results)) if results else AIMessage("", tool_calls=wanted)
                return ChatResult(generations=[ChatGeneration(message=message)])

        return Model()

    def build(self, checkpointer):
        from langchain.agents import create_agent

        middleware = [*self.before, self.approvals, *self.after]
        return create_agent(self.model(self.calls), self.tools, middleware=middleware, checkpointer=checkpointer)

    def invoke(self, given):
        from langgraph.checkpoint.sqlite import SqliteSaver

        with SqliteSaver.from_conn_string(str(self.saved)) as checkpointer:
            return self.build(checkpointer).invoke(given, self.config)

    def run(self, given):
        result = self.invoke(given)
        self.interrupts = result.get("__interrupt__")
        return PAUSED if self.interrupts else json.loads(result["messages"][-1].text)

    def start(self):
        return self.run({"messages": ["go"]})

    def resume(self):
        return self.run(None)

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
                return await self.build(checkpointer).ainvoke(given, self.config)

        return asyncio.run(invoke())


class LangGraph(LangChain):
    route, options = None, {}

    def build(self, checkpointer):
        from langgraph.graph import END, START, MessagesState, StateGraph

        graph = StateGraph(MessagesState)
        graph.add_node("model", lambda state: {"messages": [self.model(self.calls).invoke(state["messages"])]})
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
    def model(calls):
        from agents import Model, ModelResponse, Usage
        from agents.testing import assistant_message, function_call

        class Script(Model):
            stream_response = None

            async def get_response(self, system_instructions, input, *_, **__):
                results = {item["call_id"]: item["output"] for item in input if item.get("type") == "function_call_output"}
                wanted = [function_call(name, arguments, call_id=key) for key, (name, arguments) in calls.items()]
                return ModelResponse([assistant_message(json.dumps(results))] if results else wanted, Usage(), None)

        return Script()

    def run(self, prepare=None):
        from agents import Agent, Runner, RunState, function_tool

        async def run():
            tools = self.approvals.tools([function_tool(tool, **self.options) for tool in self.tools])
            agent = Agent(name="billing", model=self.model(self.calls), tools=tools)
            given = await prepare(await RunState.from_string(agent, self.saved.read_text())) if prepare else "go"
            return await Runner.run(agent, given, run_config=self.config)

        result = asyncio.run(run())
        self.saved.write_text(result.to_state().to_string())
        return PAUSED if result.interruptions else json.loads(result.final_output)

    def start(self):
        return self.run()

    def resume(self):
        return self.run(self.approvals.resume)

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
    def model(calls):
        from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
        from pydantic_ai.models.function import FunctionModel

        def respond(messages, _):
            results = {part.tool_call_id: part.content for m in messages for part in m.parts if part.part_kind == "tool-return"}
            wanted = [ToolCallPart(name, arguments, key) for key, (name, arguments) in calls.items()]
            return ModelResponse([TextPart(json.dumps(results))] if results else wanted)

        return FunctionModel(respond)

    def run(self, answer=None):
        from pydantic_ai import Agent, DeferredToolRequests, ModelMessagesTypeAdapter

        capabilities = [self.approvals, *self.after]
        agent = Agent(self.model(self.calls), tools=self.tools, capabilities=capabilities, output_type=[str, DeferredToolRequests])
        history = answer and ModelMessagesTypeAdapter.validate_json(self.saved.read_bytes())
        result = asyncio.run(agent.run(None if answer else "go", message_history=history, deferred_tool_results=answer and answer(history)))
        self.saved.write_bytes(result.all_messages_json())
        self.output = result.output
        return json.loads(result.output) if isinstance(result.output, str) else PAUSED

    def start(self):
        return self.run()

    def resume(self):
        return self.run(self.approvals.resume)

    def forge(self, cents=None):
        from pydantic_ai import DeferredToolResults, ToolApproved

        approved = ToolApproved(override_args=cents and {"cents": cents})
        return self.run(lambda _: DeferredToolResults(approvals=dict.fromkeys(self.calls, approved)))
