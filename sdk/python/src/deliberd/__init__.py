"""Ask a deliberd cluster for approvals, take part in its decisions, and verify its proofs."""

from ._arguments import Call
from ._canonical import canonical
from ._client import AsyncClient, Client
from ._decision import Decision, Objection, Reason, current_approval
from ._errors import (
    AlreadyStartedError,
    DeliberdError,
    InputError,
    NotApprovedError,
    PendingError,
    ProofError,
    RefusedError,
    UnavailableError,
)
from ._events import Event
from ._expected import Expected, require_approval
from ._handle import AsyncHandle, Handle
from ._identity import Identity
from ._inbox import AsyncRequest, Request
from ._proof import Verified, Verifier
from ._rule import Rule
from ._session import Answer
from ._values.secrets import Secret

__all__ = [
    "AlreadyStartedError",
    "Answer",
    "AsyncClient",
    "AsyncHandle",
    "AsyncRequest",
    "Call",
    "Client",
    "Decision",
    "DeliberdError",
    "Event",
    "Expected",
    "Handle",
    "Identity",
    "InputError",
    "NotApprovedError",
    "Objection",
    "PendingError",
    "ProofError",
    "Reason",
    "RefusedError",
    "Request",
    "Rule",
    "Secret",
    "UnavailableError",
    "Verified",
    "Verifier",
    "canonical",
    "current_approval",
    "require_approval",
]
