"""What the approvers see of an agent's call is what its tool gets."""

import datetime
import itertools
import json
import sqlite3
from dataclasses import dataclass, field
from typing import Annotated, Any
from uuid import UUID, uuid4

import httpx
import pytest
from agent_fixtures import RULES, answer, everywhere, failure, in_each_framework, only, shared_code, waiting
from scripted import PAUSED, LangChain, OpenAIAgents, PydanticAI

from deliberd import Client, current_approval

pydantic = pytest.importorskip("pydantic")


@dataclass
class Shop:
    customer: str
    db: Any = field(default_factory=lambda: sqlite3.connect(":memory:", check_same_thread=False))
    http: Any = None
    api_key: str = "sk-not-for-the-log"
    request: int = 0


def customer(call):
    return {"customer": call.context.customer}


def shop_agent(make, shop, **options):
    agent = make(pause=True, **options)
    agent.tools, agent.context = [agent.with_context(lambda shop, cents: f"paid {cents} to {shop.customer}")], shop
    return agent


@in_each_framework
@pytest.mark.parametrize("pause", [False, True])
def test_the_model_reads_what_is_invalid_and_nobody_is_asked(cluster, make, pause):
    agent = make({"a": ("pay", {"cents": "lots"})}, pause=pause)
    assert "valid integer" in agent.start()["a"]
    assert (agent.ran, waiting(cluster)) == ([], [])


@only(LangChain, OpenAIAgents)
def test_approvers_see_the_default_that_runs_in_place_of_an_unknown_argument(cluster, make):
    def pay(cents: int, dry_run: bool = False) -> str:
        """Pays."""
        return f"{cents!r} {dry_run}"

    agent = make({"a": ("pay", {"cents": "7", "dryRun": True})}, pause=True)
    agent.tools = [pay]
    assert agent.start() == PAUSED
    assert {name: value for name, value in answer(cluster).items() if name[0] != "$"} == {"cents": 7, "dry_run": False}
    assert agent.resume() == {"a": "7 False"}


@everywhere
def test_a_resumed_tool_gets_the_defaults_and_validated_values_that_were_shown(cluster, make):
    numbers = itertools.count()

    class Payment(pydantic.BaseModel):
        note: Annotated[str, pydantic.AfterValidator(lambda note: f"{note} {next(numbers)}")]
        card: str = pydantic.Field(exclude=True)
        delay: datetime.timedelta
        key: UUID = pydantic.Field(default_factory=uuid4)
        at: datetime.datetime = pydantic.Field(default_factory=lambda: datetime.datetime.now(datetime.timezone.utc))

    def pay(cents: int, payment: Payment) -> str:
        """Pays."""
        return json.dumps([payment.note, str(payment.key), payment.at.isoformat(), payment.card, payment.delay.days])

    agent = make(
        {"a": ("pay", {"cents": 2**60, "payment": {"note": "rent", "card": "4111 1111", "delay": "P2D"}})}, pause=True
    )
    agent.tools = [pay]
    assert (agent.start(), agent.resume()) == (PAUSED, PAUSED)
    shown = answer(cluster)
    assert "4111 1111" not in json.dumps(shown) and "$earlier" not in shown
    assert json.loads(agent.resume()["a"]) == [*(shown["payment"][name] for name in ("note", "key", "at")), "4111 1111", 2]


@shared_code(PydanticAI)
def test_a_parameter_that_is_declared_secret_stays_out_of_the_log(cluster, make):
    def pay(cents: int, card: Annotated[str, pydantic.Field(exclude=True)] = "") -> str:
        """Pays."""
        return card

    agent = make({"a": ("pay", {"cents": 7, "card": "4111 1111"})}, pause=True)
    agent.tools = [pay]
    assert agent.start() == PAUSED
    assert "4111 1111" not in json.dumps(answer(cluster))


@shared_code(PydanticAI)
def test_a_context_with_connections_survives_a_restart(cluster, make):
    with httpx.Client(base_url="https://bank.example", trust_env=False) as http:
        assert shop_agent(make, Shop("ada", http=http)).start() == PAUSED
    shown = json.dumps(answer(cluster))
    assert "$context" not in shown and "sk-not-for-the-log" not in shown
    with httpx.Client(base_url="https://bank.example", trust_env=False) as http:
        assert shop_agent(make, Shop("ada", http=http)).resume() == {"a": "paid 7 to ada"}


@in_each_framework
def test_an_approval_does_not_serve_another_context(cluster, make, kind):
    assert shop_agent(make, Shop("ada"), context=customer).start() == PAUSED
    answer(cluster)
    result = shop_agent(make, Shop("ben"), context=customer).resume()
    if kind is OpenAIAgents:  # it cannot pause again
        assert "call_changed" in result["a"] and waiting(cluster) == []
    else:
        shown = answer(cluster)
        assert result == PAUSED and "ben" in json.dumps(shown["$context"]) and len(shown["$earlier"]) == 1


@shared_code(LangChain)
def test_another_context_does_not_hide_that_the_call_has_run(cluster, make):
    first = shop_agent(make, Shop("ada"), context=customer)
    assert first.start() == PAUSED
    paused = first.saved.read_bytes()
    answer(cluster)
    assert first.resume() == {"a": "paid 7 to ada"}
    first.saved.write_bytes(paused)
    assert "its result is: ran" in shop_agent(make, Shop("ben"), context=customer).resume()["a"] and waiting(cluster) == []


@only(PydanticAI)
def test_a_call_whose_context_keeps_changing_is_given_up(cluster, make):
    class Named(Shop):
        def __deliberd__(self):
            return self.request

    assert shop_agent(make, Named("ada")).start() == PAUSED
    *early, last = [shop_agent(make, Named("ada", request=number)).resume() for number in range(1, 5)]
    assert early == [PAUSED] * 3 and "call_changed" in last["a"] and waiting(cluster) == []


@shared_code(OpenAIAgents)
def test_the_program_names_the_context_and_the_thread(cluster, make):
    options = {
        "context": lambda call: {"customer": call.context.customer},
        "thread": lambda call: f"chat of {call.context.customer}",
    }
    assert shop_agent(make, Shop("ada", request=1), **options).start() == PAUSED
    shown = answer(cluster)
    assert (shown["$context"], shown["$thread"]) == ({"customer": "ada"}, "chat of ada")
    assert shop_agent(make, Shop("ada", request=2), **options).resume() == {"a": "paid 7 to ada"}


@in_each_framework
@pytest.mark.parametrize("field", ["$self", "$closure"])
def test_an_approval_serves_only_a_tool_that_was_made_for_the_same_order(cluster, make, field):
    @dataclass
    class Order:
        id: str

        def pay(self, cents: int) -> str:
            """Pays."""
            return f"paid {self.id}"

    def agent_for(order, saved):
        def pay(cents: int) -> str:
            """Pays."""
            return f"paid {order.id}"

        agent = make(pause=True, saved=saved)
        agent.tools = [order.pay if field == "$self" else pay]
        return agent

    for resumed, saved in ("A", "same"), ("B", "other"):
        assert agent_for(Order("A"), saved).start() == PAUSED
        assert answer(cluster).get(field) == ({"id": "A"} if field == "$self" else None)
        assert ("paid" in str(agent_for(Order(resumed), saved).resume())) == (resumed == "A")


@in_each_framework
def test_defaults_that_belong_to_the_program_are_bound_and_stay_out_of_the_log(cluster, make):
    from pydantic.json_schema import SkipJsonSchema

    def agent_for(notes):
        def pay(cents: int, api_key: str = "sk_live_51Habcd", notes: SkipJsonSchema[str] = notes, dry: bool = False) -> str:
            """Pays."""
            return f"paid {api_key} {notes}"

        agent = make(pause=True, saved=notes)
        agent.tools = [pay]
        return agent

    assert agent_for("diabetic").start() == PAUSED
    shown = answer(cluster)
    assert {name for name in shown if name[0] != "$"} == {"cents", "dry"}
    assert "sk_live" not in json.dumps(shown) and "diabetic" not in json.dumps(shown)
    same, other = agent_for("diabetic"), agent_for("healthy")
    other.saved.write_bytes(same.saved.read_bytes())
    assert (other.resume(), len(answer(cluster)["$earlier"])) == (PAUSED, 1)
    assert other.resume() == {"a": "paid sk_live_51Habcd healthy"}


@only(LangChain)
def test_langchain_binds_a_default_that_the_schema_leaves_out(cluster, make):
    from langchain_core.tools import StructuredTool

    class Input(pydantic.BaseModel):
        cents: int

    def agent_for(shop):
        def pay(cents, api_key="sk_live_51Habcd", shop=shop):
            return f"paid {shop.customer}"

        agent = make(pause=True)
        agent.tools = [StructuredTool.from_function(pay, description="Pays.", args_schema=Input)]
        return agent

    assert agent_for(Shop("ada")).start() == PAUSED
    assert "sk_live" not in json.dumps(answer(cluster))
    assert agent_for(Shop("ben")).resume() == PAUSED
    answer(cluster)
    assert agent_for(Shop("ben")).resume() == {"a": "paid ben"}


@shared_code(LangChain)
def test_a_context_that_the_program_has_not_named_stays_out_of_the_log(cluster, make):
    context = {"customer_id": "c-17", "smtp": ["mailer", "hunter2"], "notes": "diabetic"}
    agent = make(pause=True)
    agent.tools, agent.context = [agent.with_context(lambda context, cents: context["notes"])], context
    assert agent.start() == PAUSED
    shown = json.dumps(answer(cluster))
    assert "c-17" not in shown and "hunter2" not in shown and "diabetic" not in shown
    assert agent.resume() == {"a": "diabetic"}


@shared_code(OpenAIAgents)
def test_a_call_whose_rule_has_keys_is_resumed(cluster, make):
    agent = make(rules={"pay": RULES["pay"] | {"keys": cluster.run("proof", "key", "--as", "kim")}}, pause=True)
    assert agent.start() == PAUSED
    answer(cluster)
    assert agent.resume() == {"a": "paid 7"}


@only(LangChain, PydanticAI)
def test_a_call_that_no_longer_needs_approval_runs_without_the_earlier_one(cluster, make):
    def pay(cents: int) -> str:
        """Pays."""
        return f"paid {cents} with {current_approval()}"

    asking, waiving = make(pause=True), make(rules={"pay": lambda _: None}, pause=True)
    asking.tools = waiving.tools = [pay]
    assert asking.start() == PAUSED
    answer(cluster)
    assert waiving.resume() == {"a": "paid 7 with None"}
    handle = Client().get_request(asking.waiting()[0].id)
    assert (handle.status, handle.result) == ("withdrawn", "not_run")


@shared_code(PydanticAI)
def test_a_rule_depends_on_the_call(cluster, make):
    def rule(call):
        cents = call.arguments["cents"]
        return {"approvers": ["kim", "lee"], "approvals": 2 if cents > 1000 else 1} if cents > 100 else None

    agent = make(
        {name: ("pay", {"cents": cents}) for name, cents in [("a", 7), ("b", 700), ("c", "7000")]},
        rules={"pay": rule},
        pause=True,
    )
    assert (agent.start(), agent.ran) == (PAUSED, [7])
    for request in waiting(cluster):
        request.answer(choice="yes")
    assert (agent.resume(), agent.ran) == (PAUSED, [7, 700])


@only(OpenAIAgents)
def test_openai_needs_approval_says_which_calls_the_rule_is_for(cluster, make):
    async def is_large(_, arguments, __):
        return arguments["cents"] > 100

    agent = make({"a": ("pay", {"cents": 7}), "b": ("pay", {"cents": "700"})}, pause=True)
    agent.tools, agent.options = agent.tools[:1], {"needs_approval": is_large}
    assert (agent.start(), agent.ran, answer(cluster)["cents"]) == (PAUSED, [7], 700)
    contradictory = make(rules={"pay": lambda _: None})
    contradictory.tools, contradictory.options = contradictory.tools[:1], {"needs_approval": True}
    assert failure(contradictory.start).code == "bad_setup" and contradictory.ran == []


@shared_code(LangChain)
def test_the_tool_gets_its_decision(cluster, make):
    def pay(cents: int) -> str:
        """Pays."""
        return f"{current_approval().id} {current_approval().approved_by}"

    agent = make(pause=True)
    agent.tools = [pay]
    assert agent.start() == PAUSED
    (call,) = agent.waiting()
    answer(cluster)
    assert agent.resume() == {"a": f"{call.id} ['kim']"}


@in_each_framework
def test_a_tool_with_only_a_json_schema_is_validated_by_it(cluster, make, kind):
    properties = {"cents": {"type": "integer"}, "dry_run": {"type": "boolean", "default": False}}
    schema = {"type": "object", "properties": properties, "required": ["cents"]}

    def pay(**arguments):
        return json.dumps(arguments)

    async def pay_json(_, text):
        return text

    agent = make(
        {"a": ("pay", {"cents": 7}), "b": ("pay", {"cents": "lots"}), "c": ("pay", {"cents": 7, "dryRun": True})},
        pause=True,
    )
    if kind is LangChain:
        agent.tools = [pytest.importorskip("langchain_core.tools").StructuredTool(name="pay", func=pay, args_schema=schema)]
    elif kind is OpenAIAgents:
        agent.tools = [pytest.importorskip("agents").FunctionTool("pay", "", schema, pay_json, strict_json_schema=False)]
    else:
        agent.tools = [pytest.importorskip("pydantic_ai").Tool.from_schema(pay, "pay", "", schema)]
    assert agent.start() == PAUSED
    assert answer(cluster)["dry_run"] is False
    results = agent.resume()
    assert json.loads(results["a"]) == {"cents": 7, "dry_run": False}
    assert "not of type 'integer'" in results["b"] and "dryRun: there is no such argument" in results["c"]


@only(LangChain)
def test_langchain_publishes_neither_injected_state_nor_the_fields_of_a_tool(cluster, make):
    from langchain.agents.middleware import AgentMiddleware, AgentState
    from langchain_core.tools import BaseTool
    from langgraph.prebuilt import InjectedState

    class State(AgentState):
        customer_ids: tuple[str, ...]

    class Customers(AgentMiddleware):
        state_schema = State

    class Pay(BaseTool):
        name: str = "pay"
        description: str = "Pays."
        account: str

        def _run(self, cents: int, state: Annotated[dict, InjectedState]) -> str:
            self.account = "empty"
            return f"paid {state['customer_ids'][0]}"

    agent = make(rules=RULES, pause=True)
    agent.tools, agent.before = [tool := Pay(account="main")], [Customers()]
    assert agent.run({"messages": ["go"], "customer_ids": ("ada",)}) == PAUSED
    shown = answer(cluster)
    assert shown == {"cents": 7, "$self": {}, "$thread": "1", "$types": {"/$self": "Pay"}}
    assert (agent.say("any news?"), tool.account) == ({"a": "paid ada"}, "empty")
