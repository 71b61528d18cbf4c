"""JSON-RPC with retries, failover and verified responses."""

from __future__ import annotations

import itertools
import json
import logging
import ssl
import time
from collections import deque
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable
from contextlib import nullcontext, suppress
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar

import httpx

from ._canonical import canonical
from ._errors import ASK_ANOTHER, DeliberdError, InputError, ProofError, RefusedError, UnavailableError, reading
from ._identity import Identity, ulid
from ._known_voters import RememberingVerifier
from ._outcome import Write, another_response
from ._proof import Json, Verified, Verifier
from ._settings import Settings
from ._transport import Transport

if TYPE_CHECKING:
    from ._watch import Watcher

T = TypeVar("T")

log = logging.getLogger("deliberd")

# The codes with which a node says that it cannot serve now.
TRANSIENT = (
    "busy data_corrupt disk_full halted no_leader not_leader not_ready slow_reader stopping timeout too_many_waits unavailable unreachable"
)
# The codes that another node may not repeat.
OF_ONE_NODE = ("bad_answer", "internal", "wrong_cluster", "wrong_host")
MAX_RESPONSE = 64 << 20
SILENCE = 20  # seconds after which a connection counts as dead. A node sends a heartbeat every 5 s.
DOWNLOAD_TIME = 600  # seconds for a response that keeps arriving, if there is no other node to ask
LONGEST_HINT = 5  # seconds for which one node can make a call wait, if there are others to ask
POLL_MS = 5000  # one long poll at most, so that neither a proxy nor this client takes the connection for dead
MAX_WAIT_MS = 60_000  # nodes refuse a longer wait


@dataclass(frozen=True)
class Answer(Generic[T]):
    """The response to a write. Unless the client has `verify=False`, its proof has been verified."""

    result: T
    action_id: str
    seq: int
    stamp_ms: int
    proof: dict[str, Any] | None = field(repr=False)


@dataclass
class State:
    """What the blocking and the async form of a client share."""

    find: Callable[[], Settings]
    patience: float
    verify: bool
    converter: Callable[[Any], Any] | None = None
    position: int = 0  # of the node in use, modulo their number
    reached: bool = False
    verifier: Verifier | None = None
    run: str = field(default_factory=ulid)  # what "this run" means in a standing approval
    unsettled: deque[str] = field(default_factory=lambda: deque(maxlen=4096))  # ids of actions with an unknown outcome
    found: tuple[int, Settings] | None = None
    guarded: dict[str, set[str]] = field(default_factory=dict)  # the names of the guarded functions, by tool
    failed: dict[str, float] = field(default_factory=dict)  # when each node has last failed, or been of no use
    doubt: bool = False  # too few nodes have confirmed a query
    watchers: dict[int, Watcher] = field(default_factory=dict)  # by process id

    generation: ClassVar[int] = 0
    """The pytest fixture raises it, so that clients that were made earlier read the variables again."""

    @property
    def settings(self) -> Settings:
        if self.found is None or self.found[0] != State.generation:
            self.found, self.position, self.reached, self.verifier = (State.generation, self.find()), 0, False, None
        return self.found[1]


class Session:
    def __init__(self, state: State, transport: Transport) -> None:
        self.state, self.transport = state, transport

    @property
    def identity(self) -> Identity:
        return self.state.settings.identity

    @property
    def nodes(self) -> list[str]:
        return self.state.settings.nodes

    @property
    def witnesses(self) -> int:
        """More nodes than may be Byzantine."""
        return max((len(self.nodes) - 1) // 3 + 1, min(len(self.nodes), 2))

    def by_reliability(self) -> list[str]:
        """The nodes from the one in use on, with those last that have failed most recently."""
        in_turn = [self.node(self.state.position + offset) for offset in range(len(self.nodes))]
        return sorted(in_turn, key=lambda node: self.state.failed.get(node, 0))

    def node(self, position: int) -> str:
        return self.nodes[position % len(self.nodes)]

    def leave(self, position: int) -> None:
        """Moves to the next node. Calls that fail together move only once."""
        if self.state.position == position:
            self.state.position += 1

    async def query(self, method: str, params: Json, check: Callable[[Any], object] = lambda _: None) -> Any:
        """An error that `check` raises for the result counts as that node's refusal."""
        wait_ms = params.get("wait_ms")
        if method == "agent.inbox" and isinstance(wait_ms, int) and POLL_MS < wait_ms <= MAX_WAIT_MS:
            return await self._poll_inbox(params, wait_ms)

        async def attempt(node: str, limit: float) -> Any:
            result = await self._post(node, method, params, limit)
            with reading("the response"):
                check(result)
            return result

        return await self._retry(attempt, queued="wait_ms" not in params)

    async def _poll_inbox(self, params: Json, wait_ms: int) -> Any:
        """Spends a long wait in short polls."""
        while True:
            began = time.monotonic()
            inbox = await self.query("agent.inbox", {**params, "wait_ms": min(wait_ms, POLL_MS)})
            wait_ms -= max(POLL_MS, int(1000 * (time.monotonic() - began)))
            with reading("the inbox"):
                changed = inbox["version"] != params["version"] if params.get("version") else inbox["asks"]
            if changed or wait_ms <= 0:
                return inbox

    async def ask(self, node: str, method: str, params: Json, limit: float) -> Any:
        """Runs a query at one node, once."""
        async with self.transport.slot():
            try:
                return await self._post(node, method, params, limit)
            except UnavailableError:
                self.state.failed[node] = time.monotonic()
                raise

    async def canvass(self, method: str, params: Json, claim: Callable[[Any], T]) -> list[T | None]:
        """Runs a query at further nodes until enough make the same claim, and returns that, or else all their claims.

        `claim` picks what matters from a result. None stands for not_found.
        """

        async def hear(node: str, result: Awaitable[Any]) -> tuple[str, T | None]:
            try:
                with reading("the response"):
                    return node, claim(await result)
            except RefusedError as error:
                if error.code != "not_found":
                    raise
                return node, None

        first, heard = await self._retry(lambda node, limit: hear(node, self._post(node, method, params, limit)))
        claims, others = [heard], [node for node in self.by_reliability() if node != first]
        while claims.count(claims[-1]) < self.witnesses:
            if not others:
                self.state.doubt = True
                return [each for index, each in enumerate(claims) if each not in claims[:index]]
            with suppress(DeliberdError):
                node = others.pop(0)
                claims.append((await hear(node, self.ask(node, method, params, 3)))[1])
        return claims[-1:]

    async def pages(self, method: str, items: str, params: Json) -> AsyncGenerator[Any, None]:
        while True:
            page = await self.query(method, params)
            for item in page[items] or ():
                yield item
            if not page.get("next"):
                return
            params = {**params, "after": page["next"]}

    async def act(self, kind: str, body: Json, *, verify: bool = False) -> Answer[Any]:
        """Signs and submits an action, and does so again under a spare id if another principal has used its id first."""
        action = self.identity.sign(kind, body)
        try:
            return await self.submit(action, verify=verify)
        except RefusedError as error:
            spare = error.details.get("spare_id")
            if error.outcome_unknown or not isinstance(spare, str) or spare[:10] != action["id"][:10]:  # the same time
                raise
        return await self.submit(self.identity.sign(kind, action["body"], spare), verify=verify)

    async def submit(self, action: Json, *, verify: bool = False) -> Answer[Any]:
        """Sends the same action until a node settles its outcome."""
        verifier = await self.verifier() if verify or self.state.verify else None
        write = Write(action, verifier is not None, action["id"] in self.state.unsettled)

        async def attempt(node: str, limit: float) -> Answer[Any] | RefusedError:
            try:
                return await self._send(write, verifier, node, limit)
            except DeliberdError as error:
                write.in_doubt |= not isinstance(error, RefusedError)
                raise

        try:
            outcome: Answer[Any] | DeliberdError = await self._retry(attempt)
        except DeliberdError as error:
            outcome = error if isinstance(error, InputError) or write.trusts(error) else write.unknown(error)
        if isinstance(outcome, Answer):
            return outcome
        if outcome.outcome_unknown:
            self.state.unsettled.append(action["id"])
        outcome.action = dict(action)
        raise outcome

    async def _send(self, write: Write, verifier: Verifier | None, node: str, limit: float) -> Answer[Any] | RefusedError:
        """Returns what settles the write at one node, and raises anything else."""
        action_id = write.action["id"]
        response = await self._exchange(node, write.action["kind"], write.action, limit, read=False)
        with reading("the response"):
            if "result" not in response:
                return await self._look_up(write, verifier, node, limit, response.get("error"))
            result = response["result"]
            if verifier is None:
                return Answer(result["result"], action_id, result["seq"], result["stamp_ms"], result.get("proof"))
            if "proof" not in result or result["proof"] is None:
                raise ProofError("unproven", "the node reports success without a proof", ASK_ANOTHER)
            proven = await self._verify_answer(verifier, node, limit, result["proof"])
            if (kept := write.own(proven.answer)).get("code"):
                raise another_response()
            return Answer(kept.get("result"), action_id, kept["seq"], kept["stamp"], proven.proof)

    async def _look_up(self, write: Write, verifier: Verifier | None, node: str, limit: float, error: Any) -> Answer[Any] | RefusedError:
        """Replaces a refusal with the response that the state keeps. It asks for the proof if the refusal has none."""
        told, action_id = refusal(node, error), write.action["id"]
        if not isinstance(told, RefusedError) or not (write.verifies or write.in_doubt):
            raise told
        offered = (error.get("data") or {}).get("proof")
        try:
            with reading("the proof"):
                proof = offered or await self._post(node, "node.proof", {"action": action_id}, limit)
                if verifier:
                    proven = await self._verify_answer(verifier, node, limit, proof)
                    kept, proof = write.own(proven.answer), proven.proof
                else:
                    kept = write.own(json.loads(proof["answer"]["text"]))
        except DeliberdError as failure:
            if offered or failure.code in ("epoch_ended", "epoch_conflict"):
                raise
            raise told from None
        return write.final(kept, told) if kept.get("code") else Answer(kept.get("result"), action_id, kept["seq"], kept["stamp"], proof)

    async def _verify_answer(self, verifier: Verifier, node: str, limit: float, proof: Json) -> Verified:
        try:
            return verifier.verify(proof)
        except ProofError as error:
            if error.code not in ("untrusted", "bad_certificate"):
                raise
            # A response has no links, which lead to new voters or show a conflict.
            # The node is asked for the leaf, because an erasure may have removed the response by now.
            with suppress(RefusedError):
                linked = await self._post(node, "node.proof", {"leaf": proof["leaf"]["index"]}, limit)
                return verifier.verify({**linked, "answer": proof.get("answer")})
            raise

    async def prove(self, wanted: Json) -> Verified:
        """Gets and verifies the proof of an event, which is named by `leaf`, or by `type`, `subject` and `since_ms`."""
        verifier = await self.verifier()

        async def attempt(node: str, limit: float) -> Verified:
            proof = await self._post(node, "node.proof", wanted, limit)
            verified = verifier.verify(proof)
            shown = {**(verified.event or {}), "leaf": verified.proof["leaf"]["index"]}
            if any(shown.get(name) != wanted[name] for name in wanted.keys() & {"leaf", "type", "subject"}):
                raise ProofError("unproven", "the proof is that of another event", ASK_ANOTHER)
            return verified

        return await self._retry(attempt)

    async def verifier(self) -> Verifier:
        """Any node may supply the genesis, because the identity names its hash."""
        settings = self.state.settings

        async def attempt(node: str, limit: float) -> Verifier:
            response = await self._post(node, "membership.genesis", {"stale": True}, limit)
            with reading("the genesis"):
                verifier = RememberingVerifier(response["genesis"], accept_recovery=settings.accept_recovery)
            if verifier.cluster != self.identity.cluster:
                raise ProofError("wrong_cluster", "the node's genesis is not that of the identity's cluster", "check DELIBERD_NODE")
            return verifier

        fetched = self.state.verifier or await self._retry(attempt)
        self.state.verifier = self.state.verifier or fetched  # concurrent calls must share what they learn
        return self.state.verifier

    async def _retry(self, attempt: Callable[[str, float], Awaitable[T]], *, queued: bool = True) -> T:
        """Tries the nodes in turn. A refusal without a proof ends that once more nodes give one than may be Byzantine."""
        deadline, count, position = time.monotonic() + self.state.patience, len(self.nodes), self.state.position
        limit = 3.0 if count > 1 else 15.0  # a frozen node must not use up the patience
        longest_pause = min(self.state.patience / 4, LONGEST_HINT if count > 1 else self.state.patience)
        witnesses = self.witnesses
        refusals: dict[str, DeliberdError] = {}
        faulty: dict[str, DeliberdError] = {}
        absent: set[str] = set()
        for failures in itertools.count(1):
            try:
                async with self.transport.slot() if queued else nullcontext():
                    if failures == 1:  # the wait for a slot uses up no patience, and others may have left a node meanwhile
                        deadline, position = time.monotonic() + self.state.patience, self.state.position
                    node = self.node(position)
                    result = await attempt(node, limit)
            except InputError:
                raise
            except DeliberdError as error:
                last, position = error, position + 1
            else:
                if failures > 1:
                    self.state.position = position
                return result
            if last.code == "epoch_conflict":  # the call may succeed elsewhere, but the known voters could be the false ones
                log.warning("%s shows conflicting voters: %s", node, last)
            if last.code == "epoch_ended":
                self.state.failed[node] = time.monotonic()  # it may only lag, so it is asked again
            elif last.code == "recovery_not_accepted":  # the lost voters will never respond
                refusals[node] = last
            elif isinstance(last, ProofError) or last.code in OF_ONE_NODE:
                faulty[node] = last
            elif last.code == "unreachable":
                absent.add(node)
            elif last.code == "timeout":
                limit = min(2 * limit, 40)
            elif not isinstance(last, UnavailableError) and last.code != "over_quota":
                refusals[node] = last
            hint = last.details.get("wait_ms") if last.code in ("busy", "over_quota") else None
            pause = min(hint / 1000, longest_pause) if isinstance(hint, int) and hint > 0 else backoff(failures, count)
            hopeless = faulty.keys() | refusals.keys() | (absent if refusals or failures >= 2 * count and not self.state.reached else set())
            if len(refusals) >= witnesses or len(hopeless) == count or time.monotonic() + pause > deadline:
                break
            await self.transport.sleep(pause)
        if len(refusals) >= witnesses or refusals and len(hopeless) == count:
            raise next(reversed(refusals.values()))
        # After a restore, most of the old addresses are gone, and only the one that responds says why.
        raise next((error for error in faulty.values() if error.code == "wrong_cluster" and last.code == "unreachable"), last)

    async def _post(self, node: str, method: str, params: Json, limit: float) -> Any:
        response = await self._exchange(node, method, params, limit, read=True)
        if "result" not in response:
            raise refusal(node, response.get("error"))
        return response["result"]

    async def _exchange(self, node: str, method: str, params: Json, limit: float, *, read: bool) -> Json:
        content = b'{"jsonrpc":"2.0","id":1,"method":%b,"params":%b}' % (canonical(method), canonical(params))
        headers = {"Content-Type": "application/json"} | (self.authorization() if read else {})
        limit += params.get("wait_ms", 0) / 1000
        silence = min(limit, SILENCE)

        async def exchange() -> Json:
            async with self.transport.open("POST", f"{node}/rpc?wait=attested", headers=headers, content=content, timeout=silence) as got:
                return await read_json(node, *got)

        try:
            response = await self.transport.within(limit if len(self.nodes) > 1 else DOWNLOAD_TIME, exchange())
        except (httpx.HTTPError, TimeoutError) as error:
            raise unreachable(node, error) from None
        self.state.reached = True
        return response

    def authorization(self) -> dict[str, str]:
        return {"Authorization": f"Bearer {self.identity.token()}"}


def backoff(failures: int, nodes: int) -> float:
    """Seconds to wait before the next node. The wait grows with each round through all of them."""
    return 0 if failures % nodes else min(1, 0.05 * 2 ** min(failures // nodes, 5))


async def read_json(node: str, status: int, body: AsyncIterator[bytes]) -> Json:
    text = bytearray()
    async for chunk in body:
        text += chunk
        if len(text) > MAX_RESPONSE:
            break
    with suppress(ValueError, RecursionError):
        if isinstance(response := json.loads(text), dict):
            return response
    code = "unreachable" if status in (502, 503, 504) else "bad_answer"
    if status == 429 or status >= 500:
        message = f"a proxy at {node} has responded with HTTP {status} in place of the node"
        raise UnavailableError(code, message, "check the proxy and the node behind it")
    raise UnavailableError(code, f"what responds at {node} (HTTP {status}) is not a deliberd node", "check DELIBERD_NODE")


def refusal(node: str, error: Any) -> DeliberdError:
    """Reads an error of JSON-RPC, or of another route."""
    with suppress(AttributeError, KeyError, TypeError, ValueError):
        fields, details = (error, error.get("data")) if isinstance(error["code"], str) else (error["data"], error["data"].get("details"))
        kind = UnavailableError if fields["code"] in TRANSIENT.split() or error["code"] == -32002 else RefusedError
        return kind(str(fields["code"]), str(error["message"]), str(fields.get("fix", "")), dict(details or {}))
    return UnavailableError("bad_answer", f"what responds at {node} is not a deliberd node", "check DELIBERD_NODE")


def unreachable(node: str, error: Exception) -> UnavailableError:
    if isinstance(error, httpx.ReadTimeout | TimeoutError):
        return UnavailableError("timeout", f"the node at {node} has not responded in time", "check it with `deliberd status`")
    cause: BaseException | None = error
    while cause:
        if isinstance(cause, ssl.SSLCertVerificationError):
            return _bad_certificate(node, cause)
        cause = cause.__cause__ or cause.__context__
    fix = "start the node, or name another in DELIBERD_NODE; `deliberd sdk init NAME` starts the local node"
    return UnavailableError("unreachable", f"the node at {node} cannot be reached: {error}", fix)


def _bad_certificate(node: str, error: ssl.SSLCertVerificationError) -> UnavailableError:
    reason = str(getattr(error, "verify_message", error))
    fix = "get the certificate of the node's authority from its operator, and name its file in DELIBERD_CACERT"
    if "expired" in reason or "not yet valid" in reason:
        fix = "ask the node's operator to renew the certificate, or correct this machine's clock"
    elif "mismatch" in reason:
        fix = "use a name that the certificate lists, or ask the node's operator to add this one"
    return UnavailableError("unreachable", f"the certificate of the node at {node} is not accepted: {reason}", fix)
