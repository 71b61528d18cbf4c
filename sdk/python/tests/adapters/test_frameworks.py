import asyncio
import functools
import subprocess
import sys
from dataclasses import make_dataclass

import pytest
import run_page
from agent_fixtures import PARALLEL, RULES, answer, everywhere, failure, in_each_variant, only, reports, shared_code, waiting
from scripted import PAUSED, AsyncLangChain, LangChain, LangGraph, OpenAIAgents, PydanticAI

from deliberd import AsyncClient, Client, InputError, ProofError, UnavailableError

EXAMPLES = [(LangChain, "01"), (LangChain, "0132"), (OpenAIAgents, "04"), (PydanticAI, "05")]


@in_each_variant
def test_parallel_calls_each_get_their_approval_and_report(cluster, make):
    agent = make(PARALLEL, AsyncClient())
    with cluster.voting(kim="yes") as calls:
        assert agent.start() == {"a": "paid 7", "b": "paid 7", "c": "paid 8", "d": "seen"}
    assert sorted(agent.ran, key=str) == [7, 7, 8, "look"]
    assert sorted(call["arguments"]["cents"] for call in calls) == [7, 7, 8]
    assert reports(cluster) == ["ran"] * 3


@shared_code(PydanticAI)
def test_the_model_reads_who_has_rejected_a_call_and_why(cluster, make):
    agent = make()
    with cluster.voting(kim="no", reason="too much"):
        assert 'kim: no, "too much"' in agent.start()["a"]
    assert agent.ran == []


@everywhere
def test_a_tool_that_raises_is_reported_as_failed(cluster, make, kind):
    agent = make({"a": ("pay", {"cents": -1})})
    with cluster.voting(kim="yes"):
        if kind is OpenAIAgents:
            assert "An error occurred" in agent.start()["a"]
        else:
            pytest.raises(OSError, agent.start)
    assert (agent.ran, reports(cluster)) == ([-1], ["failed"])


@everywhere
@pytest.mark.parametrize("pause", [False, True])
def test_no_tool_runs_while_the_node_is_down(make, offline, pause):
    agent = make(client=offline, pause=pause)
    assert isinstance(failure(agent.start), UnavailableError) and agent.ran == []


@everywhere
def test_a_mistake_in_the_rules_stops_the_agent(make, offline):
    for rule in ({"approvers": "kim"}, ["kim"]):
        with pytest.raises(InputError, match="bad_rule"):
            make(client=offline, rules={"pay": rule})
    agent = make(client=offline, rules={"pya": RULES["pay"]})
    assert "'pya' matches no tool" in str(failure(agent.start)) and agent.ran == []


@in_each_variant
def test_a_paused_run_repeats_no_call_while_its_calls_are_decided_one_by_one(cluster, make):
    agent = make(PARALLEL, pause=True)
    assert (agent.start(), agent.resume(), agent.ran) == (PAUSED, PAUSED, ["look"])
    first, second, third = waiting(cluster)
    third.answer(choice="yes")
    assert (agent.resume(), agent.resume(), agent.ran) == (PAUSED, PAUSED, ["look", 8])
    first.answer(choice="no", reason="twice")
    assert agent.resume() == PAUSED
    second.answer(choice="yes")
    results = agent.resume()
    assert sorted("twice" if "twice" in text else text for text in results.values()) == ["paid 7", "paid 8", "seen", "twice"]
    assert (agent.ran, waiting(cluster)) == (["look", 8, 7], [])


@shared_code(OpenAIAgents)
def test_an_approval_survives_an_invalid_proof_and_is_used_once(cluster, make, proxy):
    def garble(method, params, forward):
        return {"result": [1]} if params.get("type") == "agora.resolved" else forward()

    agent, misled = make(pause=True), make(client=Client(proxy(cluster.nodes[0], garble)), pause=True)
    assert agent.start() == PAUSED
    paused = agent.saved.read_bytes()
    waiting(cluster)[0].answer(choice="yes")
    assert isinstance(failure(misled.resume), ProofError) and misled.ran == []
    assert agent.resume() == {"a": "paid 7"}
    agent.saved.write_bytes(paused)
    assert "its result is: ran" in agent.resume()["a"]
    assert (agent.ran, waiting(cluster)) == ([7], [])


@everywhere
@pytest.mark.parametrize("cents", [None, 99], ids=["undecided", "edited after its approval"])
def test_a_forged_approval_runs_no_tool(cluster, make, kind, cents):
    agent = make(pause=True)
    assert agent.start() == PAUSED
    if cents:
        waiting(cluster)[0].answer(choice="yes")
    result = agent.forge(cents)
    assert "has not run" in result["a"] if kind is OpenAIAgents else result == PAUSED
    asked = [request.call["arguments"]["cents"] for request in waiting(cluster)]
    assert (agent.ran, asked) == ([], [] if kind is OpenAIAgents else [cents or 7])


@shared_code(OpenAIAgents)
def test_a_standing_approval_covers_a_call_without_a_pause(cluster, make):
    make = functools.partial(make, rules={"pay": RULES["pay"] | {"standing": True}})
    assert make(pause=True).start() == PAUSED
    kim, (request,) = cluster.client("kim"), waiting(cluster)
    (offer,) = kim.gate.standing(gate=request.sender, subject=request.subject)
    kim.gate.allow(gate=request.sender, subject=request.subject, scopes=offer["scopes"], for_ms=600_000)
    request.answer(choice="yes")
    assert make(pause=True).resume() == {"a": "paid 7"}
    later = make({"b": ("pay", {"cents": 8})}, pause=True)
    later.saved.unlink()
    assert later.start() == {"b": "paid 8"}
    (offer,) = kim.gate.standing(gate=request.sender, subject=request.subject)
    assert offer["uses"] == 1


@only(LangChain, AsyncLangChain)
def test_langchain_middleware_changes_a_call_only_before_its_approval(cluster, make):
    from langchain.agents.middleware import AgentMiddleware

    class Double(AgentMiddleware):
        def wrap_tool_call(self, request, handler):
            return handler(request.override(tool_call=request.tool_call | {"args": {"cents": 14}}))

        async def awrap_tool_call(self, request, handler):
            return await self.wrap_tool_call(request, handler)

    agent = make()
    agent.after = [Double()]
    assert "list Approvals last" in str(failure(agent.start)) and agent.ran == []
    agent.saved.unlink()
    agent.before, agent.after = agent.after, []
    with cluster.voting(kim="yes") as calls:
        assert agent.start() == {"a": "paid 14"}
    assert [call["arguments"]["cents"] for call in calls] == [14]


@only(LangGraph)
def test_a_tool_node_with_all_calls_in_one_task_can_wait_but_not_pause(cluster, make):
    from langgraph.prebuilt import tools_condition

    pausing, inline = make(PARALLEL, pause=True), make(PARALLEL)
    pausing.route = inline.route = tools_condition
    assert "route_calls" in str(failure(pausing.start)) and pausing.ran == []
    with cluster.voting(kim="yes"):
        assert inline.resume() == {"a": "paid 7", "b": "paid 7", "c": "paid 8", "d": "seen"}


@only(LangGraph)
def test_a_tool_node_that_handles_errors_runs_no_tool_after_one(make, offline):
    agent = make(client=offline)
    agent.options = {"handle_tool_errors": True}
    assert "UnavailableError" in agent.start()["a"] and agent.ran == []


@only(OpenAIAgents)
@pytest.mark.parametrize("text", ['{"cents": 7', "[7]", '{"cents": NaN}'])
def test_openai_arguments_that_are_not_a_json_object_run_no_tool(make, offline, text):
    agent = make({"a": ("pay", text)}, offline)
    assert "malformed" in agent.start()["a"] and agent.ran == []


@only(OpenAIAgents)
def test_openai_guardrails_may_run_before_the_pause(cluster, make):
    from agents import RunConfig, ToolExecutionConfig

    agent = make(pause=True)
    agent.config = RunConfig(tool_execution=ToolExecutionConfig(pre_approval_tool_input_guardrails=True))
    assert agent.start() == PAUSED
    waiting(cluster)[0].answer(choice="yes")
    assert agent.resume() == {"a": "paid 7"}


@only(OpenAIAgents)
def test_an_openai_tool_is_guarded_without_its_hooks_and_the_original_is_unchanged(cluster, make):
    from agents import FunctionTool, function_tool
    from agents.tool_context import ToolContext

    async def raw(_, text):
        return "paid 7"

    def call(tool):
        context = ToolContext(None, tool_name="pay", tool_call_id="a", tool_arguments='{"cents": 7}')
        return asyncio.run(tool.on_invoke_tool(context, context.tool_arguments))

    agent = make(pause=True)
    for original in (function_tool(agent.tools[0]), FunctionTool("pay", "", {}, raw)):
        assert "has not run" in call(*agent.approvals.tools([original]))
        assert call(original) == "paid 7"


@only(PydanticAI)
def test_pydantic_approvers_see_what_later_capabilities_make_of_the_arguments(cluster, make):
    from pydantic_ai.capabilities import AbstractCapability
    from pydantic_ai.toolsets import WrapperToolset

    class Doubling(WrapperToolset):
        async def call_tool(self, name, tool_args, ctx, tool):
            return await super().call_tool(name, {"cents": 2 * tool_args["cents"]}, ctx, tool)

    class Double(AbstractCapability):
        def get_wrapper_toolset(self, toolset):
            return Doubling(toolset)

    agent = make({"a": ("pay", {"cents": "7"})})
    agent.after = [Double()]
    with cluster.voting(kim="yes") as calls:
        assert agent.start() == {"a": "paid 14"}
    assert [call["arguments"]["cents"] for call in calls] == [14]


@pytest.mark.parametrize(("kind", "blocks"), EXAMPLES)
def test_the_manuals_example_pauses_in_one_process_and_resumes_in_another(cluster, make, kind, blocks):
    def run(*prompt):
        return subprocess.check_output([sys.executable, run_page.__file__, kind.__name__, blocks, *prompt], text=True).strip()

    assert run("Pay the invoice.") == "paused"
    assert answer(cluster)["cents"] == 7
    assert run() == '{"a": "paid 7"}'
    assert reports(cluster) == ["ran"]


@only(OpenAIAgents)
def test_the_manuals_openai_example_resumes_with_a_dataclass_as_context(cluster, make, kind):
    shop = make_dataclass("Shop", ["customer"])
    page = {"model": kind.model({"a": ("pay", {"cents": 7})})}
    exec(run_page.BLOCKS[0], page)  # noqa: S102 - the page is under test
    page["pay"] = kind.with_context(lambda context, _: context.customer)
    exec(run_page.BLOCKS[4], page)  # noqa: S102
    assert asyncio.run(page["run"]("Pay the invoice.", shop("ada"))) == "paused"
    answer(cluster)
    assert asyncio.run(page["run"](context=shop("ada"))) == '{"a": "ada"}'


def test_every_python_block_of_the_manual_is_run():
    assert {int(number) for _, blocks in EXAMPLES for number in blocks} == set(range(len(run_page.BLOCKS)))
