"""The check of a WebAuthn assertion over an action. See docs/reference/passkeys.md#the-assertion."""

import json
import re
from dataclasses import dataclass
from typing import Any

from ._canonical import canonical, from_base64url, sha256, to_base64url
from ._errors import InputError
from ._passkey_key import Jwk, parse_key, verifies
from ._proof import Json

ASSERTION = {"kid", "authenticator_data", "client_data", "signature"}
PRESENT_AND_VERIFIED = 0x05  # the flags UP and UV


@dataclass(frozen=True)
class Passkey:
    jwk: Jwk
    rp_id: str
    origins: tuple[str, ...]

    @property
    def kid(self) -> str:
        return to_base64url(sha256(canonical(self.jwk)))

    def has_asserted(self, action: Json) -> bool:
        """Whether the action carries this passkey's assertion over it, by a verified user."""
        assertion = action["body"].get("passkey")
        if not isinstance(assertion, dict) or assertion.keys() != ASSERTION or assertion["kid"] != self.kid:
            return False
        try:
            authenticator = from_base64url(assertion["authenticator_data"])
            client = from_base64url(assertion["client_data"])
            signature = from_base64url(assertion["signature"])
        except (TypeError, ValueError):
            return False
        challenge = _challenge(action)
        return (
            self._fits_authenticator_data(authenticator)
            and (self._fits_client_data(client, challenge) or self.jwk.get("kty") == "EC" and self._fits_client_bytes(client, challenge))
            and verifies(self.jwk, authenticator + sha256(client), signature)
        )

    def _fits_authenticator_data(self, data: bytes) -> bool:
        if len(data) < 37 or data[:32] != sha256(self.rp_id.encode()):
            return False
        return data[32] & PRESENT_AND_VERIFIED == PRESENT_AND_VERIFIED

    def _fits_client_data(self, data: bytes, challenge: str) -> bool:
        try:
            fields = _parse_strictly(data)
        except (InputError, RecursionError, ValueError):
            return False
        if not isinstance(fields, dict) or fields.get("crossOrigin", False) is not False or "topOrigin" in fields:
            return False
        return fields.get("type") == "webauthn.get" and fields.get("challenge") == challenge and fields.get("origin") in self.origins

    def _fits_client_bytes(self, data: bytes, challenge: str) -> bool:
        """The rule of state-machine version 4, whose approvals stay valid."""
        text, start = data.decode("latin-1"), f'{{"type":"webauthn.get","challenge":"{challenge}","origin":"'
        origin, _, rest = text.removeprefix(start).partition('"')
        rest = rest.removeprefix(',"crossOrigin":false')
        framed = '"crossOrigin"' in rest or '"topOrigin"' in rest
        whole = text.startswith(start) and (rest == "}" or rest.startswith(","))
        return whole and not framed and origin.replace("\\/", "/") in self.origins


def _challenge(action: Json) -> str:
    body = {name: value for name, value in action["body"].items() if name not in ("passkey", "proof")}
    statement = {name: action[name] for name in ("actor", "cluster", "id", "kind")} | {"body": body}
    return to_base64url(sha256(b"deliberd passkey 1\n" + canonical(statement)))


def _parse_strictly(data: bytes) -> Any:
    """Raises for JSON that parsers could read in two ways."""

    def unrepeated(fields: list[tuple[str, Any]]) -> Json:
        if len(dict(fields)) != len(fields):
            raise ValueError("a field is repeated")
        return dict(fields)

    def zero_if_finite(number: str) -> float:
        return float(number) * 0

    value = json.loads(data.decode("utf-8-sig"), object_pairs_hook=unrepeated, parse_int=zero_if_finite, parse_float=zero_if_finite)
    canonical(value)  # it refuses unpaired surrogates, deep nesting, and numbers that are not finite
    return value


def recorded_passkey(described: Any) -> Passkey | None:
    """Reads the passkey of an approver's record. It is None unless the kid is the key's thumbprint."""
    passkey = Passkey(dict(described["jwk"]), described["rp_id"], tuple(described["origins"] or ()))
    return passkey if passkey.kid == described["kid"] else None


def listed_passkey(key: str, rp_id: str, origins: list[str]) -> Passkey:
    """Reads the parts of a line in a keys file. Raises ValueError unless a browser could use such a passkey."""
    if not _is_dns_name(rp_id) or not origins or not all(_is_origin_of(rp_id, origin) for origin in origins):
        raise ValueError("not a relying party with its origins")
    return Passkey(parse_key(key), rp_id, tuple(origins))


def _is_dns_name(name: str) -> bool:
    labels = name.split(".")
    return len(name) <= 253 and all(re.fullmatch("[a-z0-9_-]+", label) for label in labels) and not labels[-1].isdigit()


def _is_origin_of(rp_id: str, origin: str) -> bool:
    found = re.fullmatch("(https?)://([^:]+)(?::([1-9][0-9]{0,4}))?", origin)
    if not found:
        return False
    scheme, host, port = found[1], found[2], int(found[3] or 0)
    secure = port != 443 if scheme == "https" else port != 80 and f".{host}".endswith(".localhost")
    return secure and port < 65536 and _is_dns_name(host) and f".{host}".endswith(f".{rp_id}")
