"""A paused run keeps its requests through replays, crashes, deadlines and further messages."""

import asyncio
import copy
import threading
from concurrent.futures import ThreadPoolExecutor
from uuid import UUID

import pytest
from agent_fixtures import PAY, answer, everywhere, in_each_framework, only, reports, shared_code, waiting
from scripted import PAUSED, AsyncLangChain, LangChain, LangGraph, OpenAIAgents, PydanticAI

from deliberd import Client


class Crash(BaseException):
    """Ends a run as a kill would: nothing is reported or saved."""


def crash_during_the_call(cluster, agent):
    """Approves the agent's call, and leaves its request started but without a result."""
    assert agent.start() == PAUSED
    (call,) = agent.waiting()
    answer(cluster)
    handle = Client().get_request(call.id)

    def die(_):
        raise Crash

    pytest.raises(Crash, handle.run, die)
    return handle


@shared_code(LangChain)
def test_a_paused_run_leads_to_its_handle_and_a_decided_handle_to_its_thread(cluster, make):
    agent = make(pause=True)
    assert agent.start() == PAUSED
    (call,) = agent.waiting()
    assert (call.subject, call.tool, call.call_id) == (waiting(cluster)[0].subject, "pay", "a")
    assert Client().get_request(call.id).status == "pending"
    answer(cluster)
    assert call.thread and [(handle.id, handle.thread) for handle in Client().decided("pay", wait=False)] == [
        (call.id, call.thread)
    ]
    assert agent.resume() == {"a": "paid 7"}
    assert list(Client().decided("pay", wait=False)) == []


@shared_code(OpenAIAgents)
def test_an_early_resume_writes_nothing(cluster, make, proxy):
    assert make(pause=True).start() == PAUSED
    methods = []

    def record(method, params, forward):
        methods.append(method)
        return forward()

    assert make(client=Client(proxy(cluster.nodes[0], record)), pause=True).resume() == PAUSED
    assert "gate.request" in methods and set(methods) <= {"gate.request", "agora.get", "node.status"}


@in_each_framework
def test_runs_and_turns_that_repeat_a_call_id_are_separate_requests(cluster, make):
    first, second = make(pause=True), make(pause=True, saved="second")
    assert first.start() == PAUSED
    answer(cluster)
    assert (second.start(), second.resume(), second.ran) == (PAUSED, PAUSED, [])
    answer(cluster, "no")
    assert (first.resume(), first.say("go"), first.ran) == ({"a": "paid 7"}, PAUSED, [7])
    answer(cluster)
    assert (first.resume(), first.ran) == ({"a": "paid 7"}, [7, 7])


@shared_code(PydanticAI)
def test_a_replayed_rejection_keeps_its_objection(cluster, make):
    agent = make(pause=True)
    assert agent.start() == PAUSED
    paused = agent.saved.read_bytes()
    answer(cluster, "no", reason="too much")
    for _ in range(2):
        agent.saved.write_bytes(paused)
        assert 'kim: no, "too much"' in agent.resume()["a"]
    assert (agent.ran, waiting(cluster)) == ([], [])


@only(LangChain)
def test_a_paused_run_learns_of_its_timeout(cluster, make):
    agent = make(rules={"pay": {"approvers": ["kim"], "timeout": 1}}, pause=True)
    if (result := agent.start()) == PAUSED:
        next(Client().decided("pay"))
        result = agent.resume()
    assert "timed-out" in result["a"] and waiting(cluster) == []


@shared_code(LangChain)
def test_a_call_that_a_crash_has_cut_off_is_unknown_and_not_repeated(cluster, make):
    agent = make(client=Client(patience=2), pause=True)
    crash_during_the_call(cluster, agent)
    assert "its result is: unknown" in agent.resume()["a"]
    assert (agent.ran, waiting(cluster), list(Client().decided("pay", wait=False))) == ([], [], [])


@shared_code(PydanticAI)
def test_an_idempotent_call_is_tried_again_after_its_time(cluster, make):
    patient, eager = make(pause=True, retry_after={"pay": 3600}), make(pause=True, retry_after={"pay": 0})
    handle = crash_during_the_call(cluster, patient)
    assert (patient.resume(), patient.ran) == (PAUSED, [])
    assert eager.resume() == {"a": "paid 7"}
    handle.refresh()
    assert (handle.result, handle.earlier) == ("ran", [])


@everywhere
def test_messages_while_calls_wait_lose_nothing(cluster, make):
    agent = make(PAY | {"b": ("pay", {"cents": 8}), "c": ("look", {})}, pause=True)
    assert agent.start() == PAUSED
    first, second = waiting(cluster)
    first.answer(choice="yes")
    assert (agent.resume(), agent.say("any news?"), len(agent.waiting())) == (PAUSED, PAUSED, 1)
    second.answer(choice="yes")
    assert agent.say("and now?") == {"a": "paid 7", "b": "paid 8", "c": "seen"}
    assert (agent.ran, reports(cluster)) == (["look", 7, 8], ["ran", "ran"])
    agent.say("thanks")
    _, answered, thanked = agent.seen
    assert [kind for kind, _ in answered] == ["user", *["call"] * 3, *["result"] * 3, "user", "user"]
    assert answered[-2:] == [("user", "any news?"), ("user", "and now?")] and thanked == [*answered, ("user", "thanks")]


@only(LangChain, AsyncLangChain, LangGraph)
def test_langgraph_saves_a_history_in_which_results_follow_their_calls(cluster, make):
    agent = make(pause=True)
    assert (agent.start(), agent.say("any news?")) == (PAUSED, PAUSED)
    answer(cluster)
    assert agent.resume() == {"a": "paid 7"}
    assert [message.type for message in agent.result["messages"]] == ["human", "ai", "tool", "human", "ai"]


@only(PydanticAI)
def test_pydantic_keeps_a_prompt_that_comes_with_an_early_resume(cluster, make):
    agent = make(pause=True)
    assert (agent.start(), agent.run(agent.approvals.resume, "any news?")) == (PAUSED, PAUSED)
    answer(cluster)
    assert agent.resume() == {"a": "paid 7"} and agent.seen[-1][-2:] == [("result", "a"), ("user", "any news?")]


@shared_code(OpenAIAgents)
def test_the_model_reads_that_the_program_has_withdrawn_a_call(cluster, make):
    agent = make(pause=True)
    assert agent.start() == PAUSED
    Client().get_request(agent.waiting()[0].id).withdraw("the customer has cancelled")
    assert "withdrawn" in agent.say("never mind")["a"] and (agent.ran, waiting(cluster)) == ([], [])


@in_each_framework
def test_a_call_that_the_program_answers_itself_is_withdrawn(cluster, make, kind):
    async def reject(state):
        state.reject(state.get_interruptions()[0], rejection_message="cancelled")
        return state

    agent = make(pause=True)
    assert agent.start() == PAUSED
    if kind is LangChain:
        result = agent.say({"role": "tool", "tool_call_id": "a", "content": "cancelled"})
    elif kind is OpenAIAgents:
        result = agent.run(reject)
    else:
        deferred = pytest.importorskip("pydantic_ai")
        result = agent.run(lambda _: deferred.DeferredToolResults(approvals={"a": deferred.ToolDenied("cancelled")}))
    assert (result, waiting(cluster), list(Client().decided("pay", wait=False))) == ({"a": "cancelled"}, [], [])


@only(LangChain, extended=[AsyncLangChain])
@pytest.mark.parametrize("messages", [1, 2, 3])
def test_a_summary_of_the_history_does_not_lose_a_paused_call(cluster, make, messages):
    from langchain.agents.middleware import SummarizationMiddleware
    from langchain_core.language_models import FakeListChatModel

    agent = make(PAY | {"b": ("look", {})} if messages == 3 else PAY, pause=True)
    summarizer = FakeListChatModel(responses=["a payment"])
    agent.before = [SummarizationMiddleware(summarizer, trigger=("messages", 3), keep=("messages", 2))]
    assert {agent.start(), *(agent.say("any news?") for _ in range(messages))} == {PAUSED}
    answer(cluster)
    assert (agent.resume()["a"], reports(cluster), len(agent.ran)) == ("paid 7", ["ran"], len(agent.calls))
    assert ("call", "a") in agent.seen[-1]


@only(LangChain)
@pytest.mark.parametrize("earlier", [[], ["hello", ("ai", "hello")]])
def test_a_call_that_the_program_removes_from_the_history_is_withdrawn(cluster, make, earlier):
    from langchain_core.messages import RemoveMessage

    agent = make(pause=True)
    assert agent.run({"messages": [*earlier, "go"]}) == PAUSED
    agent.calls = {"b": ("look", {})}
    assert agent.run({"messages": [RemoveMessage(agent.result["messages"][-1].id), "never mind"]}) == {"b": "seen"}
    assert (waiting(cluster), list(Client().decided("pay", wait=False))) == ([], [])


@only(LangChain)
def test_another_branch_of_a_thread_leaves_a_paused_call_open(cluster, make):
    from langgraph.checkpoint.memory import InMemorySaver

    agent, saver = make(pause=True), InMemorySaver()
    agent.build(saver).invoke({"messages": ["hello", ("ai", "hello"), "go"]}, agent.config)
    agent.calls = {"b": ("look", {})}
    graph = agent.build(saver)
    graph.invoke(None, next(state.config for state in graph.get_state_history(agent.config) if state.next == ("model",)))
    assert (agent.ran, len(waiting(cluster))) == (["look"], 1)


class Customer:
    def __deliberd__(self):
        return "ada"


def pay(cents: int) -> str:
    """Pays, and has no state of its own."""
    return f"paid {cents}"


@only(LangChain)
@pytest.mark.parametrize("other", [None, {"customer": "bob"}])
def test_an_approval_for_a_named_context_does_not_run_without_it(cluster, make, other):
    agent = make(pause=True)
    agent.tools, agent.context = [pay], Customer()
    agent.config = {"configurable": {"thread_id": "1", "request_id": "7"}}
    assert agent.start() == PAUSED
    answer(cluster)
    agent.context = other
    assert agent.resume() == PAUSED


@in_each_framework
def test_the_request_of_a_renamed_tool_is_withdrawn(cluster, make):
    assert make(pause=True).start() == PAUSED
    answer(cluster)
    renamed = make(rules={"transfer": {"approvers": ["kim"]}}, pause=True)
    renamed.tools[0].__name__ = "transfer"
    assert "paid" not in renamed.resume()["a"]
    assert (renamed.ran, list(Client().decided("pay", wait=False))) == ([], [])


@only(LangChain, AsyncLangChain)
def test_a_tool_that_is_resumed_by_its_thread_alone_gets_the_settings_of_its_run(cluster, make):
    from langchain.tools import ToolRuntime
    from langchain_core.runnables import RunnableConfig
    from langgraph.config import get_config

    def pay(cents: int, config: RunnableConfig, runtime: ToolRuntime) -> str:
        """Pays."""
        return " ".join(each["configurable"]["user_id"] for each in (config, runtime.config, get_config()))

    asking, worker = make(pause=True), make(pause=True)
    asking.tools = worker.tools = [pay]
    asking.config = {"configurable": {"thread_id": "1", "user_id": "ada"}}
    assert (asking.start(), worker.resume()) == (PAUSED, PAUSED)
    answer(cluster)
    assert (worker.resume(), worker.config) == ({"a": "ada ada ada"}, {"configurable": {"thread_id": "1"}})


@only(LangChain, extended=[AsyncLangChain, LangGraph])
@pytest.mark.parametrize(
    ("asked", "traced", "resumed", "gets"),
    [("ann", {}, {}, "ann"), ("ann", {}, {"user": "bob"}, "bob"), ("ann", {"user": "eve"}, {}, None), (UUID(int=1), {}, {}, None)],
)
def test_a_tool_gets_the_settings_of_its_asking_or_a_warning(cluster, make, caplog, asked, traced, resumed, gets):
    from langchain_core.runnables import RunnableConfig

    def pay(cents: int, config: RunnableConfig) -> str:
        """Pays."""
        return str(config["configurable"].get("user"))

    agent = make(pause=True)
    agent.tools, agent.config = [pay], {"configurable": {"thread_id": "1", "user": asked}, "metadata": traced}
    assert agent.start() == PAUSED and str(asked) not in str(agent.interrupts)
    agent.config = {"configurable": {"thread_id": "1", "user": "bob"}}
    assert (agent.resume(), agent.say("any news?")) == (PAUSED, PAUSED)
    answer(cluster)
    agent.config = {"configurable": {"thread_id": "1", **resumed}}
    assert agent.resume() == {"a": str(gets)}
    assert ("runs with another user than" in caplog.text) == (gets != asked)


@only(LangChain)
def test_a_setting_that_the_context_names_is_asked_for_again(cluster, make, caplog):
    from langgraph.config import get_config

    agent = make(pause=True, context=lambda _: {"user": get_config()["configurable"]["user"]})
    for user, run in ("ann", agent.start), ("bob", lambda: agent.say("any news?")):
        agent.config = {"configurable": {"thread_id": "1", "user": user}}
        assert (run(), answer(cluster)["$context"]) == (PAUSED, {"user": user})
    agent.config = LangChain.config
    assert agent.resume() == {"a": "paid 7"} and "runs with" not in caplog.text


@only(LangGraph, OpenAIAgents, PydanticAI)
def test_an_adapter_leaves_a_paused_call_to_the_one_that_has_its_rule(cluster, make, kind):
    agent, paying = make(rules={"look": {"approvers": ["kim"]}}, pause=True), make(pause=True).approvals
    first = copy.copy(agent.approvals)

    async def resume_both(state):
        return await paying.resume(await first.resume(state))

    if kind is PydanticAI:
        agent.after = [paying]
    elif kind is OpenAIAgents:
        agent.approvals.tools, agent.approvals.resume = lambda tools: paying.tools(first.tools(tools)), resume_both
    else:
        agent.approvals.wrap_tool_call = lambda call, run: first.wrap_tool_call(call, lambda it: paying.wrap_tool_call(it, run))
    assert (agent.start(), agent.say("any news?")) == (PAUSED, PAUSED)
    answer(cluster)
    assert (agent.say("and now?"), reports(cluster)) == ({"a": "paid 7"}, ["ran"])


@shared_code(LangChain)
def test_a_second_worker_waits_for_the_result_of_the_first(cluster, make, proxy):
    listening = threading.Event()

    def events(lines):
        listening.set()
        return lines

    handle = crash_during_the_call(cluster, make(pause=True))
    second = make(client=Client(proxy(cluster.nodes[0], lambda _, __, forward: forward(), events)), pause=True)
    with ThreadPoolExecutor() as pool:
        resuming = pool.submit(second.resume)
        assert listening.wait(30)
        handle.report("ran")
        assert "its result is: ran" in resuming.result()["a"] and second.ran == []


@only(LangChain)
def test_a_call_of_an_earlier_turn_is_answered_and_withdrawn(cluster, make):
    agent = make(pause=True)
    assert agent.start() == PAUSED
    result = agent.run({"messages": [("ai", "A person will look at it."), "never mind"]})
    assert "has not run" in result["a"] and waiting(cluster) == []


@only(LangChain)
def test_a_message_withdraws_the_request_of_a_subagent_that_it_cuts_off(cluster, make):
    inner = make(pause=True)

    def delegate() -> str:
        """Asks another agent."""
        return inner.build(None).invoke({"messages": ["go"]})["messages"][-1].text

    outer = make({"a": ("delegate", {})}, rules={}, pause=True)
    outer.tools = [delegate]
    assert (outer.start(), outer.resume(), len(waiting(cluster))) == (PAUSED, PAUSED, 1)
    assert "interrupted" in outer.say("never mind")["a"] and waiting(cluster) == []


@only(LangChain)
def test_a_tool_that_interrupts_itself_is_asked_for_again_with_its_history(cluster, make):
    from langgraph.types import Command, interrupt

    def pay(cents: int) -> str:
        """Pays."""
        return f"paid with {interrupt('which card?')}"

    agent = make()
    agent.tools = [pay]
    with cluster.voting(kim="yes") as calls:
        assert (agent.start(), agent.run(Command(resume="the red one"))) == (PAUSED, {"a": "paid with the red one"})
    assert calls[1]["arguments"]["$earlier"][0]["result"] == "unknown"


@only(OpenAIAgents)
def test_an_agent_that_is_used_as_a_tool_pauses_and_resumes_its_caller(cluster, make):
    from agents import Agent, function_tool

    outer = make({"x": ("clerk", {"input": "go"})}, rules={}, pause=True)
    inner = make(pause=True)
    clerk = Agent(name="clerk", model=inner.model(PAY), tools=inner.approvals.tools([function_tool(inner.tools[0])]))
    outer.tools = [clerk.as_tool("clerk", "Pays.")]
    assert (outer.start(), outer.run(inner.approvals.resume)) == (PAUSED, PAUSED)
    assert [call.subject for call in outer.waiting()] == [request.subject for request in waiting(cluster)]
    answer(cluster)
    assert outer.run(inner.approvals.resume) == {"x": '{"a": "paid 7"}'}


@only(PydanticAI)
def test_a_cancelled_run_that_cannot_be_resumed_withdraws_its_request(cluster, make):
    from pydantic_ai import Agent

    async def cancel(agent):
        run = asyncio.create_task(Agent(agent.model(PAY), tools=agent.tools, capabilities=[agent.approvals]).run("go"))
        request = await asyncio.to_thread(next, cluster.kim.inbox())
        run.cancel()
        await asyncio.gather(run, return_exceptions=True)
        events = Client().events(since=0, subject=request.subject)
        await asyncio.to_thread(next, (event for event in events if event.type == "agora.resolved"))

    asyncio.run(cancel(make()))
    assert waiting(cluster) == []
