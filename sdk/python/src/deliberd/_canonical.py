"""Canonical JSON (RFC 8785), and the encodings that signatures use."""

import base64
import hashlib
import json
import math
from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from ._errors import InputError

MAX_INTEGER = 2**53 - 1
MAX_DEPTH = 64


def canonical(value: object) -> bytes:
    """Returns canonical JSON, byte for byte as the nodes compute it. Raises InputError for what they would refuse."""
    try:
        return _text(value, 0).encode()
    except UnicodeEncodeError:
        raise _refusal("a string with an unpaired surrogate", "remove the broken character") from None


def normalized(value: object) -> Any:
    """The one value that a hash stands for. It does not tell 900 from 900.0, nor one order of keys from another."""
    return json.loads(canonical(value))


def _text(value: object, depth: int) -> str:
    if value is None or isinstance(value, bool | str):
        return json.dumps(value, ensure_ascii=False)
    if isinstance(value, int | float):
        return _number(value)
    if not isinstance(value, list | tuple | Mapping):
        raise _refusal(f"a value of type {type(value).__name__}", "use only JSON values")
    if depth == MAX_DEPTH:
        raise _refusal(f"a value that is nested more than {MAX_DEPTH} levels deep", "flatten it")
    if not isinstance(value, Mapping):
        return "[" + ",".join(_text(item, depth + 1) for item in value) + "]"
    if not all(isinstance(name, str) for name in value):
        raise _refusal("a mapping with a key that is not a string", "convert its keys to strings")
    names = sorted(value, key=lambda name: name.encode("utf-16-be"))
    return "{" + ",".join(f"{_text(name, depth)}:{_text(value[name], depth + 1)}" for name in names) + "}"


def _number(value: float) -> str:
    """Writes a number as ECMAScript does."""
    size = abs(value)
    if size <= MAX_INTEGER and value == int(value):
        return str(int(value))
    if isinstance(value, int) or not math.isfinite(value) or MAX_INTEGER < size < 1e21:
        raise _refusal("a number that is not finite, or an integer beyond 2^53 - 1,", "write it as a string")
    return format(Decimal(float.__repr__(value)), "f" if 1e-6 <= size < 1e21 else "e")


def _refusal(what: str, fix: str) -> InputError:
    return InputError("malformed", f"{what} cannot be signed", fix)


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def hash_of(value: object) -> str:
    """The SHA-256 of a value's canonical JSON, in hex."""
    return sha256(canonical(value)).hex()


def to_base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def from_base64url(text: str) -> bytes:
    """Raises ValueError unless the text is the one unpadded spelling of its bytes."""
    data = base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))
    if to_base64url(data) != text:
        raise ValueError("not base64url")
    return data
