"""A principal's key, and what it signs. The formats are in docs/reference/api.md."""

from __future__ import annotations

import json
import os
import re
import secrets
import threading
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from ._canonical import canonical, from_base64url, sha256, to_base64url
from ._ed25519 import verifies
from ._errors import InputError

REGISTER = "run `deliberd sdk init NAME`, and set the variables that it prints"
TOKEN_LIFE = 600  # seconds


class Identity:
    """A principal of one cluster, with its private key. The cluster's id is the root of trust for all proofs."""

    def __init__(self, document: Mapping[str, Any]) -> None:
        """Takes the parsed content of an identity file."""
        try:
            if "ciphertext" in document:
                raise InputError("identity_locked", "the identity is encrypted under a passphrase", f"give the program its own: {REGISTER}")
            self.id: str = document["id"]
            self.cluster: str = document.get("cluster", "")
            self._key = Ed25519PrivateKey.from_private_bytes(from_base64url(document["key"]["d"]))
            if not self.id or not isinstance(self.id, str) or not re.fullmatch("[0-9a-f]{64}", self.cluster):
                raise InputError("bad_identity", "the identity has no id, or no cluster because it is not registered", REGISTER)
        except (AttributeError, KeyError, TypeError, ValueError):
            raise InputError("bad_identity", "this is not an identity with an id and a private key", REGISTER) from None
        self._kid = thumbprint(to_base64url(self._key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)))
        # The key of the HMACs that stand for secret arguments. Ed25519 signatures are deterministic.
        self._secrets_key = sha256(self._key.sign(b"deliberd secret arguments 1"))

    @classmethod
    def load(cls, path: str | os.PathLike[str]) -> Identity:
        try:
            return cls(json.loads(Path(path).read_bytes()))
        except OSError as error:
            raise InputError("no_identity", f"the identity file {path} cannot be read: {error.strerror}", REGISTER) from None
        except ValueError:
            raise InputError("bad_identity", f"the identity file {path} is not JSON", REGISTER) from None

    def sign(self, kind: str, body: Mapping[str, Any], action_id: str | None = None) -> dict[str, Any]:
        """Returns a signed action. The cluster runs it once, however often it is sent within an hour."""
        action = {
            "actor": self.id,
            "body": body,
            "cluster": self.cluster,
            "id": action_id or ulid(),
            "kid": self._kid,
            "kind": kind,
            "v": 1,
        }
        payload = canonical(action)
        header, _, signature = self._jws("deliberd-action", payload).split(".")
        return {**json.loads(payload), "sig": f"{header}..{signature}"}

    def token(self) -> str:
        """Returns a bearer token for reads, valid for at least five minutes."""
        issued = int(time.time()) // 60 * 60  # nodes cache the tokens that they have verified
        return self._jws("deliberd-token", canonical({"cluster": self.cluster, "sub": self.id, "iat": issued, "exp": issued + TOKEN_LIFE}))

    def _jws(self, typ: str, payload: bytes) -> str:
        signed = to_base64url(canonical({"alg": "EdDSA", "kid": self._kid, "typ": typ})) + "." + to_base64url(payload)
        return signed + "." + to_base64url(self._key.sign(signed.encode()))


def thumbprint(x: str) -> str:
    """The RFC 7638 thumbprint of a public key."""
    return to_base64url(sha256(canonical({"crv": "Ed25519", "kty": "OKP", "x": x})))


def signed_by(x: str, typ: str, payload: bytes, detached_jws: str) -> bool:
    try:
        header, signature = detached_jws.split("..")
        fits: bool = json.loads(from_base64url(header)) == {"alg": "EdDSA", "kid": thumbprint(x), "typ": typ}
        return fits and verifies(from_base64url(x), f"{header}.{to_base64url(payload)}".encode(), from_base64url(signature))
    except ValueError:
        return False


_last_id = 0
_id_locks: dict[int, threading.Lock] = {}  # by process id, because a fork can copy a lock while it is held


def ulid() -> str:
    """A new ULID, greater than all earlier ones of this process: the later of two attempts takes over."""
    global _last_id
    now = time.time_ns() // 10**6
    with _id_locks.setdefault(os.getpid(), threading.Lock()):
        # The step is random, because a forked process starts from the same last id.
        number = _last_id + 1 + secrets.randbits(56) if _last_id >> 80 == now else now << 80 | secrets.randbits(79)
        _last_id = number
    return "".join("0123456789ABCDEFGHJKMNPQRSTVWXYZ"[number >> shift & 31] for shift in range(125, -1, -5))
