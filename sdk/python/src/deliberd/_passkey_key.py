"""The keys of passkeys, whose type decides the algorithm: ES256, EdDSA or RS256. Each key has one spelling."""

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ec import ECDSA, SECP256R1, EllipticCurvePublicKey
from cryptography.hazmat.primitives.asymmetric.padding import PKCS1v15
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPublicNumbers
from cryptography.hazmat.primitives.hashes import SHA256

from ._canonical import from_base64url, to_base64url
from ._ed25519 import is_public_key, verifies_zip215

Jwk = dict[str, str]


def parse_key(word: str) -> Jwk:
    """Reads the second word of a line in a keys file. Raises ValueError unless it is a valid key."""
    sort, _, text = word.partition(":")
    if sort == "rsa":
        n, _, e = text.partition(".")
        _rsa_numbers(n, e)
        return {"kty": "RSA", "crv": "", "x": "", "y": "", "n": n, "e": e}
    raw = from_base64url(text)
    if sort == "eddsa" and len(raw) == 32 and is_public_key(raw):
        return {"kty": "OKP", "crv": "Ed25519", "x": text, "y": ""}
    if sort == "p256" and len(raw) == 65 and raw[0] == 4:
        EllipticCurvePublicKey.from_encoded_point(SECP256R1(), raw)
        return {"kty": "EC", "crv": "P-256", "x": to_base64url(raw[1:33]), "y": to_base64url(raw[33:])}
    raise ValueError("not the key of a passkey")


def verifies(jwk: Jwk, message: bytes, signature: bytes) -> bool:
    """It is False for an invalid key too."""
    try:
        if parse_key(_format_key(jwk)) != jwk:
            return False
        if jwk["kty"] == "OKP":
            return verifies_zip215(from_base64url(jwk["x"]), message, signature)
        if jwk["kty"] == "RSA":
            _rsa_numbers(jwk["n"], jwk["e"]).public_key().verify(signature, message, PKCS1v15(), SHA256())
        else:
            EllipticCurvePublicKey.from_encoded_point(SECP256R1(), _point(jwk)).verify(signature, message, ECDSA(SHA256()))
    except (InvalidSignature, KeyError, ValueError):
        return False
    return True


def _format_key(jwk: Jwk) -> str:
    if jwk["kty"] == "RSA":
        return f"rsa:{jwk['n']}.{jwk['e']}"
    return f"eddsa:{jwk['x']}" if jwk["kty"] == "OKP" else f"p256:{to_base64url(_point(jwk))}"


def _point(jwk: Jwk) -> bytes:
    return b"\x04" + from_base64url(jwk["x"]) + from_base64url(jwk["y"])


def _rsa_numbers(n: str, e: str) -> RSAPublicNumbers:
    return RSAPublicNumbers(_odd_number(e, 2, 31), _odd_number(n, 2048, 4096))


def _odd_number(text: str, min_bits: int, max_bits: int) -> int:
    raw = from_base64url(text)
    number = int.from_bytes(raw, "big")
    if not min_bits <= number.bit_length() <= max_bits or number % 2 == 0 or raw[0] == 0:
        raise ValueError("not an odd number within its bounds, without leading zeros")
    return number
