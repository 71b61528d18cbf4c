"""Keeps a LangGraph conversation valid when a message arrives while calls wait.

On new input LangGraph drops the interrupted step, with the results of its finished calls, and goes to the model.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from langchain_core.messages import AIMessage, AnyMessage, BaseMessage, RemoveMessage, ToolCall, ToolMessage
from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple
from langgraph.config import get_config
from langgraph.graph.message import REMOVE_ALL_MESSAGES
from langgraph.types import Command

from .._session import Session
from ._call import request_id, waiting_in
from ._setup import Setup, may_have_run, ruled

SEARCHED = 32  # checkpoints; each node between the input and the model adds one
RECENT = 8  # of those are read after each message of the user


@dataclass
class Turn:
    """A message of the model, and all that follows until its next one."""

    message: AIMessage
    history: Sequence[AnyMessage]
    index: int
    """Of the message in the history."""
    results: list[ToolMessage] = field(default_factory=list)
    later: list[AnyMessage] = field(default_factory=list)

    def unanswered(self) -> list[ToolCall]:
        answered = {result.tool_call_id for result in self.results}
        return [call for call in self.message.tool_calls if call["id"] not in answered]

    def request_id(self, call: ToolCall, config: RunnableConfig) -> str:
        """Without a thread, the earlier messages tell apart two runs whose responses come from a cache."""
        thread = thread_of(config)
        twins = [other for other in self.message.tool_calls if other["id"] == call["id"]]
        position = next((index for index, twin in enumerate(twins) if twin["args"] == call["args"]), 0)
        naming = [self.message] if thread and self.message.id else self.history[: self.index + 1]
        turn = [getattr(message, "id", None) for message in naming]
        return request_id([thread, turn, position], call["name"], call["id"])


@dataclass
class Repair:
    messages: list[AnyMessage]
    """The history, with each call's result right after it."""
    changed: bool
    standing_in: list[BaseMessage]
    """If calls still wait: the model's last message, and the results to add."""
    updates: list[tuple[str, Any]]
    """What finished calls have written to the rest of the state."""

    @property
    def waits(self) -> bool:
        return bool(self.standing_in)

    def commands(self, output: Any) -> Any:
        """The repair, followed by a node's own output."""
        if not self.changed and not self.waits:
            return output
        messages = self.standing_in or [RemoveMessage(id=REMOVE_ALL_MESSAGES), *self.messages]
        outputs = [] if output is None else output if isinstance(output, list) else [output]
        own = [each if isinstance(each, Command) else Command(update=each) for each in outputs]
        return [Command(update=[("messages", messages), *self.updates]), *own]


def thread_of(config: RunnableConfig) -> str | None:
    thread = config.get("configurable", {}).get("thread_id")
    return None if thread is None else str(thread)


def messages_of(state: Any) -> list[AnyMessage]:
    if isinstance(state, list):
        return state
    messages = state.get("messages") if isinstance(state, Mapping) else getattr(state, "messages", None)
    return list(messages) if isinstance(messages, list | tuple) else []


def last_turn(messages: Sequence[AnyMessage]) -> Turn | None:
    turns = _split(messages)[1]
    return turns[-1] if turns else None


def _split(messages: Sequence[AnyMessage]) -> tuple[list[AnyMessage], list[Turn]]:
    opening: list[AnyMessage] = []
    turns: list[Turn] = []
    for index, message in enumerate(messages):
        if isinstance(message, AIMessage):
            turns.append(Turn(message, messages, index))
        elif not turns:
            opening.append(message)
        elif isinstance(message, ToolMessage):
            turns[-1].results.append(message)
        else:
            turns[-1].later.append(message)
    return opening, turns


async def repair(setup: Setup, session: Session, messages: Sequence[AnyMessage]) -> Repair:
    """Finds the calls that still wait, answers those that nothing will, and withdraws the requests of the latter."""
    config, (ordered, turns) = get_config(), _split(messages)
    lost = await _lost_turn(setup, session, messages, config) if setup.pause and not turns else None
    if lost:
        ordered, turns = [message for message in ordered if message not in lost.results], [lost]
    elif setup.pause and turns and turns[-1].later:
        await _withdraw_removed(setup, session, turns[-1], config)
    standing_in: list[BaseMessage] = []
    updates: list[tuple[str, Any]] = []
    for turn in turns:
        if turn is turns[-1]:
            known = 0 if lost else len(turn.results)
            updates = await _continue(setup, session, turn, config)
            standing_in = [turn.message, *turn.results[known:]] if turn.unanswered() else []
        else:
            turn.results += [await _close(setup, session, turn, call, config) for call in turn.unanswered()]
        ordered += [turn.message, *turn.results, *turn.later]
    return Repair(ordered, ordered != list(messages), standing_in, updates)


async def _lost_turn(setup: Setup, session: Session, messages: Sequence[AnyMessage], config: RunnableConfig) -> Turn | None:
    """Brings back a paused turn that a summary has replaced. If the program has removed it, withdraws its requests."""
    histories = (messages_of(each.checkpoint["channel_values"]) for each in await checkpoints(setup, session, config))
    if not (turn := next(filter(None, map(last_turn, histories)), None)):
        return None
    ids = {call["id"] for call in turn.message.tool_calls}
    kept = [message for message in messages if isinstance(message, ToolMessage) and message.tool_call_id in ids]
    turn.results, turn.later = list({result.tool_call_id: result for result in turn.results + kept}.values()), []
    summarized = any(message.additional_kwargs.get("lc_source") == "summarization" for message in messages)
    if kept or (summarized and turn.unanswered()):
        return turn
    await setup.abandon_unsettled(session, [turn.request_id(call, config) for call in turn.unanswered()])
    return None


async def _withdraw_removed(setup: Setup, session: Session, last: Turn, config: RunnableConfig) -> None:
    """Withdraws the requests of a paused turn that has followed what is now the last one."""
    later = config["metadata"]["langgraph_step"]
    for saved in await checkpoints(setup, session, config, RECENT):
        if saved.metadata["step"] >= later:  # it is on another branch, which can still be resumed
            return
        later = saved.metadata["step"]
        turn = last_turn(messages_of(saved.checkpoint["channel_values"]))
        if turn and any(getattr(message, "id", None) == last.message.id for message in turn.history[: turn.index]):
            return await setup.abandon_unsettled(session, [turn.request_id(call, config) for call in turn.unanswered()])


async def _continue(setup: Setup, session: Session, turn: Turn, config: RunnableConfig) -> list[tuple[str, Any]]:
    """Leaves only guarded calls unanswered. Another tool may have been halfway through, so it does not run again."""
    open_calls = turn.unanswered()
    answered = [call for call in turn.message.tool_calls if call["name"] in setup.rules and call not in open_calls]
    await setup.abandon_unsettled(session, [turn.request_id(call, config) for call in answered])
    if not open_calls:
        return []
    dropped = _Dropped(turn, await checkpoints(setup, session, config))
    turn.results += dropped.results.values()
    others = [call for call in turn.unanswered() if call["name"] not in setup.rules]
    paused = {each.id for each in waiting_in(dropped.interrupts) if each.tool in ruled}  # also by another Approvals
    cut_off = [call for call in others if turn.request_id(call, config) not in paused]
    turn.results += [await _close(setup, session, turn, call, config) for call in cut_off]
    own = {turn.request_id(call, config) for call in turn.message.tool_calls}
    nested = [each.id for each in waiting_in(dropped.interrupts) if each.id not in own]  # of subagents, which start anew
    await setup.abandon_unsettled(session, nested)
    return dropped.updates


async def _close(setup: Setup, session: Session, turn: Turn, call: ToolCall, config: RunnableConfig) -> ToolMessage:
    may_wait = setup.pause or call["name"] in setup.rules  # its tool may have had a rule when the run paused
    request = await setup.abandon(session, turn.request_id(call, config)) if may_wait else None
    text = "a later message has interrupted this call, and its result is unknown"
    if request and may_have_run(request):
        text = f"this call was approved and started; its result is: {request.fields.result}"
    elif request:
        text = f"this call has not run; its request for approval has ended as {request.fields.status}"
    return ToolMessage(text, name=call["name"], tool_call_id=call["id"], status="error")


async def checkpoints(setup: Setup, session: Session, config: RunnableConfig, limit: int = SEARCHED) -> list[CheckpointTuple]:
    """The graph's latest checkpoints, the newest first."""
    settings = config.get("configurable", {})
    if not (saver := settings.get("__pregel_checkpointer")):
        return []
    namespace = settings.get("checkpoint_ns", "").rpartition("|")[0]  # without the current node
    graph: RunnableConfig = {"configurable": {"thread_id": settings["thread_id"], "checkpoint_ns": namespace}}
    if session is setup.blocking:
        return list(saver.list(graph, limit=limit))
    return [checkpoint async for checkpoint in saver.alist(graph, limit=limit)]


def interrupts_in(saved: Sequence[CheckpointTuple]) -> list[Any]:
    writes = [write for checkpoint in saved for write in checkpoint.pending_writes or ()]
    return [each.value for _, channel, value in writes if channel == "__interrupt__" for each in _listed(value)]


class _Dropped:
    """What the tasks of a turn's unanswered calls had written before LangGraph dropped their step."""

    def __init__(self, turn: Turn, checkpoints: list[CheckpointTuple]) -> None:
        self.results: dict[str, ToolMessage] = {}
        self.updates: list[tuple[str, Any]] = []
        self.interrupts: list[object] = []
        self._open = {call["id"] for call in turn.unanswered()}
        for checkpoint in checkpoints:
            last = last_turn(messages_of(checkpoint.checkpoint["channel_values"]))
            if last and last.message.id != turn.message.id:  # earlier turns can have the same call ids
                break
            tasks: dict[str, list[tuple[str, Any]]] = {}
            for task, channel, value in checkpoint.pending_writes or ():
                tasks.setdefault(task, []).append((channel, value))
            for writes in tasks.values():
                self._read(writes)

    def _read(self, writes: list[tuple[str, Any]]) -> None:
        written = [each for channel, value in writes if channel == "messages" for each in _listed(value)]
        results = [each for each in written if isinstance(each, ToolMessage) and each.tool_call_id in self._open]
        self.interrupts += [
            each.value for channel, value in writes if channel == "__interrupt__" for each in _listed(value)
        ]
        if results:
            self._open -= {result.tool_call_id for result in results}
            self.results |= {result.tool_call_id: result for result in results}
            self.updates += [
                write for write in writes if write[0] != "messages" and not write[0].startswith(("__", "branch:"))
            ]


def _listed(value: Any) -> Sequence[Any]:
    return value if isinstance(value, list | tuple) else [value]
