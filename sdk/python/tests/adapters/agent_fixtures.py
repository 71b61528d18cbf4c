"""What the tests of the adapters share."""

import os

import pytest
from scripted import AsyncLangChain, LangChain, LangGraph, OpenAIAgents, PydanticAI

from deliberd import Client, DeliberdError

RULES = {"pay": {"approvers": ["kim"]}}
PAY = {"a": ("pay", {"cents": 7})}
PARALLEL = PAY | {"b": ("pay", {"cents": 7}), "c": ("pay", {"cents": 8}), "d": ("look", {})}


FRAMEWORKS = (LangChain, OpenAIAgents, PydanticAI)
VARIANTS = (AsyncLangChain, LangGraph)


def only(*kinds, extended=()):
    """The kinds in `extended` repeat what another test or kind covers, so they run only with DELIBERD_LONG."""
    more = [kind for kind in extended if kind not in kinds] if os.environ.get("DELIBERD_LONG") else []
    return pytest.mark.parametrize("kind", [*kinds, *more])


def shared_code(kind):
    """For behaviour that all adapters get from the same code."""
    return only(kind, extended=FRAMEWORKS)


in_each_variant = only(*FRAMEWORKS, *VARIANTS)
everywhere = only(*FRAMEWORKS, extended=VARIANTS)
in_each_framework = only(*FRAMEWORKS)


def waiting(cluster):
    return sorted(cluster.kim.inbox(wait=False), key=lambda request: request.call["arguments"].get("cents", 0))


def answer(cluster, choice="yes", **more):
    """Answers the only open request, and returns the arguments that it has shown."""
    (request,) = waiting(cluster)
    request.answer(choice=choice, **more)
    return request.call["arguments"]


def reports(cluster):
    """The results of the program's requests."""
    client = Client()
    subjects = [row["roundId"] for row in client.agora.list() if row["roundId"].startswith(f"{client.identity.id}/")]
    return [client.gate.get(gate=client.identity.id, subject=subject).get("result") for subject in subjects]


def failure(run):
    """The SDK's error that ends a run. OpenAI Agents wraps it."""
    with pytest.raises(Exception) as raised:
        run()
    return raised.value if isinstance(raised.value, DeliberdError) else raised.value.__cause__
