"""Verification of Ed25519 signatures."""

import hashlib

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P

Point = tuple[int, int, int, int]  # extended coordinates


def verifies(key: bytes, message: bytes, signature: bytes) -> bool:
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
    except InvalidSignature:
        return False
    return True


def verifies_zip215(key: bytes, message: bytes, signature: bytes) -> bool:
    """The rule for voters' signatures. Without it, one Byzantine voter could sign so that only nodes accept the proofs."""
    if verifies(key, message, signature):
        return True
    a, r, s = _decode(key), _decode(signature[:32]), int.from_bytes(signature[32:], "little")
    base = _decode(b"\x58" + b"\x66" * 31)
    if a is None or r is None or base is None or len(signature) != 64 or s >= ORDER:
        return False
    k = int.from_bytes(hashlib.sha512(signature[:32] + key + message).digest(), "little") % ORDER
    left, right = _times(8 * s, base), _times(8, _add(r, _times(k, a)))
    return all((left[i] * right[2] - right[i] * left[2]) % P == 0 for i in (0, 1))


def is_public_key(key: bytes) -> bool:
    """Whether a key is a point of large order, in its one encoding. Anybody could sign for a point of small order."""
    point = _decode(key)
    return point is not None and point[1] < P and _times(8, point)[0] % P != 0


def _decode(data: bytes) -> Point | None:
    sign, y = divmod(int.from_bytes(data, "little"), 2**255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if x * x % P != square:
        return None
    x = x if x % 2 == sign else P - x
    return x, y, 1, x * y


def _add(p: Point, q: Point) -> Point:
    """RFC 8032, section 5.1.4."""
    a, b = (p[1] - p[0]) * (q[1] - q[0]), (p[1] + p[0]) * (q[1] + q[0])
    c, d = 2 * D * p[3] * q[3], 2 * p[2] * q[2]
    e, f, g, h = b - a, d - c, d + c, b + a
    return e * f % P, g * h % P, f * g % P, e * h % P


def _times(scalar: int, point: Point) -> Point:
    total = (0, 1, 1, 0)
    while scalar:
        if scalar % 2:
            total = _add(total, point)
        scalar, point = scalar // 2, _add(point, point)
    return total
