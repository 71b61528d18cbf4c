"""Three agents decide a round through the A2A project's Python SDK.

Ada uses JSON-RPC, Ben HTTP+JSON, and Cyd JSON-RPC with streaming. The program prints
the round's evidence.

    python round.py URL ADAS_TOKEN BENS_TOKEN CYDS_TOKEN
"""

import asyncio
import sys
import uuid
from collections.abc import AsyncIterator, Awaitable
from contextlib import AsyncExitStack
from typing import Any

import httpx
from a2a.client import A2ACardResolver, Client, ClientConfig, create_client
from a2a.types import (
    AgentCard,
    CancelTaskRequest,
    GetTaskRequest,
    ListTasksRequest,
    SendMessageRequest,
    StreamResponse,
    SubscribeToTaskRequest,
    Task,
    TaskState,
)
from a2a.utils.errors import (
    InvalidParamsError,
    TaskNotCancelableError,
    TaskNotFoundError,
    UnsupportedOperationError,
)
from a2a.utils.signing import create_signature_verifier
from google.protobuf.json_format import MessageToDict, ParseDict
from jwt import PyJWK


async def resolve_card(url: str) -> AgentCard:
    async with httpx.AsyncClient(trust_env=False) as http:
        card = await A2ACardResolver(http, url).get_agent_card()
    assert "deliberation/v1" in [skill.id for skill in card.skills]
    # The key comes from the card: this checks that both sides sign the same bytes.
    params = MessageToDict(card.capabilities.extensions[0].params)
    keys = {key["kid"]: PyJWK(key) for key in params["keys"]}
    create_signature_verifier(lambda kid, _: keys[kid], ["EdDSA"])(card)
    return card


async def connect(card: AgentCard, token: str, binding: str, streaming: bool) -> Client:
    headers = {"Authorization": f"Bearer {token}"}
    config = ClientConfig(
        httpx_client=httpx.AsyncClient(headers=headers, timeout=60, trust_env=False),
        supported_protocol_bindings=[binding],
        streaming=streaming,
    )
    return await create_client(card, config)


def message(task_id: str, **data: Any) -> SendMessageRequest:
    fields = {"messageId": str(uuid.uuid4()), "role": "ROLE_USER", "taskId": task_id}
    body = {"message": {**fields, "parts": [{"data": data}]}}
    return ParseDict(body, SendMessageRequest())


async def collect(stream: AsyncIterator[StreamResponse]) -> list[StreamResponse]:
    return [event async for event in stream]


async def send(client: Client, task_id: str, **data: Any) -> Task:
    events = await collect(client.send_message(message(task_id, **data)))
    assert events[0].HasField("task"), events
    return events[0].task


async def refused(error: type[Exception], call: Awaitable[object]) -> None:
    try:
        result = await call
    except error:
        return
    raise AssertionError(f"got {result}, want {error.__name__}")


def evidence(value: float) -> list[dict[str, Any]]:
    return [{"type": "performance", "value": value, "confidence": 0.05, "n": 500}]


def argument(task: Task) -> str:
    return str(MessageToDict(task.metadata)["answer"]["result"]["argument"])


def check_ending(events: list[StreamResponse]) -> None:
    updates = [e.artifact_update for e in events if e.HasField("artifact_update")]
    assert [u.artifact.name for u in updates] == ["verdict", "evidence"], events
    assert events[-1].status_update.status.state == TaskState.TASK_STATE_COMPLETED


async def decide(ada: Client, ben: Client, cyd: Client, watchers: list[Client]) -> Task:
    opened = await send(
        ada,
        "",
        type="deliberation_round",
        title="Which pump?",
        participants=["ada", "ben", "cyd"],
        windows={"collect_ms": 600_000, "confirm_ms": 600_000},
    )
    task = opened.id
    waiting = TaskState.TASK_STATE_INPUT_REQUIRED
    assert opened.status.state == waiting
    for client in ada, ben:
        listed = await client.list_tasks(ListTasksRequest(status=waiting))
        assert [t.id for t in listed.tasks] == [task]
        await refused(TaskNotFoundError, client.get_task(GetTaskRequest(id="none")))
        await refused(InvalidParamsError, send(client, task, type="position"))
        cancel = client.cancel_task(CancelTaskRequest(id=task))
        await refused(TaskNotCancelableError, cancel)

    streams = [w.subscribe(SubscribeToTaskRequest(id=task)) for w in watchers]
    for stream in streams:
        assert (await anext(stream)).task.id == task

    strong = await send(ada, task, type="position", answer="A", evidence=evidence(0.95))
    weak = await send(ben, task, type="position", answer="B", evidence=evidence(0.2))
    await send(
        cyd,
        task,
        type="challenge",
        target=argument(weak),
        text="It leaks.",
        evidence=evidence(0.5),
    )
    resolved = await send(cyd, task, type="resolve")
    asks = MessageToDict(resolved.status.message.parts[1].data)["asks"]
    winner = asks[0]["context"]["winner"]
    assert winner == argument(strong)

    # Two of three carry the verdict: the first call waits for the second.
    confirm = {"type": "confirm", "winner": winner, "accept": True}
    ended, streamed = await asyncio.gather(
        send(ben, task, **confirm),
        collect(cyd.send_message(message(task, **confirm))),
    )
    assert ended.status.state == TaskState.TASK_STATE_COMPLETED
    assert MessageToDict(ended.artifacts[0].parts[0].data)["answer"] == "A"
    last = streamed[-1]
    status = last.task.status if last.HasField("task") else last.status_update.status
    assert status.state == TaskState.TASK_STATE_COMPLETED
    for stream in streams:
        check_ending(await collect(stream))

    for client in ada, ben:
        read = await client.get_task(GetTaskRequest(id=task))
        assert read.artifacts[0] == ended.artifacts[0]
        late = send(client, task, type="position", answer="C")
        await refused(UnsupportedOperationError, late)
    return ended


async def main(url: str, ada: str, ben: str, cyd: str) -> None:
    card = await resolve_card(url)
    async with AsyncExitStack() as stack:

        async def client(token: str, binding: str, streaming: bool = False) -> Client:
            connected = await connect(card, token, binding, streaming)
            return await stack.enter_async_context(connected)

        task = await decide(
            await client(ada, "JSONRPC"),
            await client(ben, "HTTP+JSON"),
            await client(cyd, "JSONRPC", streaming=True),
            [await client(ada, b, streaming=True) for b in ("JSONRPC", "HTTP+JSON")],
        )
    sys.stdout.buffer.write(task.artifacts[1].parts[1].raw)


if __name__ == "__main__":
    asyncio.run(asyncio.wait_for(main(*sys.argv[1:]), timeout=120))
