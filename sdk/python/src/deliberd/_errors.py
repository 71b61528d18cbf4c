"""The errors of this package."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ._decision import Decision


class DeliberdError(Exception):
    """The base of all errors. `code` is stable, and `fix` says what to do next."""

    action: dict[str, Any] | None = None
    """The signed action of a write that has failed. `Client.submit` sends it again."""
    outcome_unknown: bool = False
    """Whether that action may have run, or may still run. Signed again, with a new id, it could then run twice."""

    def __init__(self, code: str, message: str, fix: str = "", details: dict[str, Any] | None = None) -> None:
        super().__init__(code, message, fix, details)
        self.code, self.message, self.fix, self.details = code, message, fix, details or {}

    def __str__(self) -> str:
        return f"{self.message} ({self.code})" + (f"; {self.fix}" if self.fix else "")


class InputError(DeliberdError):
    """A setting or an argument cannot be used. Nothing was sent."""


class RefusedError(DeliberdError):
    """The cluster has refused the request. The refusal of a write is final unless `outcome_unknown` is true."""


class UnavailableError(DeliberdError):
    """No node could serve the request."""


class ProofError(DeliberdError):
    """A proof does not verify, or does not show what a node has claimed."""


class PendingError(DeliberdError):
    """The approvers have not decided within `wait`. The same call continues the request `details["subject"]`."""


class NotApprovedError(DeliberdError):
    """A guarded function has not run, because its call was rejected, was vetoed or has timed out."""

    decision: Decision


class AlreadyStartedError(NotApprovedError):
    """An approved call has not run now, because it has been started before. `decision.result` says how that has ended."""


ASK_ANOTHER = "do not act on it; ask another node"


@contextmanager
def reading(what: str) -> Iterator[None]:
    """Turns the errors of reading JSON of the wrong shape into a ProofError."""
    try:
        yield
    except (ArithmeticError, AttributeError, InputError, LookupError, TypeError, ValueError) as error:
        raise ProofError("malformed", f"{what} cannot be read: {error!r:.200}", ASK_ANOTHER) from error
