"""Keeps the nodes from answering a call with an earlier approval. See docs/reference/sdk.md#approvals."""

import os
import secrets

from ._canonical import hash_of
from ._errors import ProofError

_DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
_PROCESS = secrets.token_hex(16)
_spent: dict[str, object] = {}


def bound_key(parts: list[object]) -> str:
    """The key of a hold. No other process has the same."""
    return hash_of([*parts, f"{_PROCESS} {os.getpid()}"])


def bound_id(key: str, ulid: str) -> str:
    """A ULID of the same time that fits only this key."""
    return ulid[:10] + "".join(_DIGITS[byte & 31] for byte in bytes.fromhex(hash_of([key, ulid[:10]]))[:16])


def time_of(ulid: str) -> int:
    """In milliseconds since 1970."""
    return sum(_DIGITS.index(digit) << 5 * place for place, digit in enumerate(reversed(ulid[:10])))


def check_unspent(key: str, call: object) -> None:
    if not isinstance(call, str) or call != bound_id(key, call) or call in _spent:
        raise _repeated()


def spend(call: str) -> None:
    mine = object()
    if _spent.setdefault(call, mine) is not mine:  # one step, also among threads
        raise _repeated()


def _repeated() -> ProofError:
    message = "the nodes offer the request of another call, or one that has already run"
    return ProofError("other_call", message, "do not carry out the call; tell the cluster's operators")
