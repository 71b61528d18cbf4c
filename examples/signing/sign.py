#!/usr/bin/env python3
"""Sign one action and send it: sign.py --url URL --identity FILE KIND BODY

FILE is an identity as `deliberd agent new` writes it: {cluster, id, key}.
As a module it has sign(identity, kind, body), and token(identity) for reading.
Needs nothing but Python; uses the package "cryptography" where it is installed.
"""
import argparse
import base64
import hashlib
import json
import os
import sys
import time
import urllib.request
from decimal import Decimal


def b64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def unb64(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


def canonical(value) -> bytes:
    """RFC 8785: fields in UTF-16 order, numbers as JavaScript writes them."""
    if isinstance(value, dict):
        names = sorted(value, key=lambda name: name.encode("utf-16-be"))
        return b"{" + b",".join(canonical(name) + b":" + canonical(value[name]) for name in names) + b"}"
    if isinstance(value, (list, tuple)):
        return b"[" + b",".join(map(canonical, value)) + b"]"
    text = json.dumps(value, ensure_ascii=False, allow_nan=False)
    if isinstance(value, float):
        text = format(Decimal(text).normalize(), "f" if 1e-6 <= abs(value) < 1e21 else "e") if value else "0"
    return text.encode()


def ed25519(seed: bytes, message: bytes) -> bytes:
    try:
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
    except ImportError:
        return plain_ed25519(seed, message)
    return Ed25519PrivateKey.from_private_bytes(seed).sign(message)


def plain_ed25519(seed: bytes, message: bytes) -> bytes:
    """RFC 8032. Not constant-time: install "cryptography" for production keys."""
    p, order = 2**255 - 19, 2**252 + 27742317777372353535851937790883648493
    d = -121665 * pow(121666, -1, p)
    base = (0x216936D3CD6E53FEC0A4E231FDD6DC5C692CC7609525A7B2C9562D608F25D51A, 4 * pow(5, -1, p))

    def add(x, y, u, v):
        t = d * x * y * u * v
        return (x * v + y * u) * pow(1 + t, -1, p) % p, (y * v + x * u) * pow(1 - t, -1, p) % p

    def times_base(n):
        x, y = 0, 1
        for bit in f"{n:0255b}":
            x, y = add(x, y, x, y)
            x, y = ((x, y), add(x, y, *base))[int(bit)]
        return (y | x % 2 << 255).to_bytes(32, "little")

    def number(data):
        return int.from_bytes(hashlib.sha512(data).digest(), "little")

    secret = number(seed) & 2**254 - 8 | 2**254
    nonce = number(hashlib.sha512(seed).digest()[32:] + message) % order
    r = times_base(nonce)
    return r + ((nonce + number(r + times_base(secret) + message) * secret) % order).to_bytes(32, "little")


def ulid() -> str:
    n = int(time.time() * 1000) << 80 | int.from_bytes(os.urandom(10), "big")
    return "".join("0123456789ABCDEFGHJKMNPQRSTVWXYZ"[n >> shift & 31] for shift in range(125, -1, -5))


def kid(jwk: dict) -> str:
    return b64(hashlib.sha256(canonical({"crv": jwk["crv"], "kty": jwk["kty"], "x": jwk["x"]})).digest())


def jws(jwk: dict, typ: str, payload: dict) -> str:
    text = b64(canonical({"alg": "EdDSA", "kid": kid(jwk), "typ": typ})) + "." + b64(canonical(payload))
    return text + "." + b64(ed25519(unb64(jwk["d"]), text.encode()))


def sign(identity: dict, kind: str, body: dict) -> dict:
    """A signed action: the params of the JSON-RPC method `kind`."""
    action = {
        "cluster": identity["cluster"],
        "id": ulid(),
        "kind": kind,
        "actor": identity["id"],
        "kid": kid(identity["key"]),
        "v": 1,
        "body": body,
    }
    header, _, signature = jws(identity["key"], "deliberd-action", action).split(".")
    return action | {"sig": f"{header}..{signature}"}


def token(identity: dict, seconds: int = 600) -> str:
    """A bearer token for queries, the inbox and events."""
    now = int(time.time())
    return jws(identity["key"], "deliberd-token", {"cluster": identity["cluster"], "sub": identity["id"], "iat": now, "exp": now + seconds})


def main() -> int:
    args = argparse.ArgumentParser(description=__doc__)
    args.add_argument("--url", default="http://127.0.0.1:7700")
    args.add_argument("--identity", required=True)
    args.add_argument("kind")
    args.add_argument("body", type=json.loads)
    opts = args.parse_args()
    with open(opts.identity, encoding="utf-8") as file:
        identity = json.load(file)
    if "cluster" not in identity:
        args.error(f"{opts.identity} names no cluster yet: `deliberd agent register {identity['id']}` writes it")
    call = {"jsonrpc": "2.0", "id": 1, "method": opts.kind, "params": sign(identity, opts.kind, opts.body)}
    request = urllib.request.Request(opts.url + "/rpc", json.dumps(call).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=30) as response:
        answer = json.load(response)
    print(json.dumps(answer.get("result", answer.get("error")), indent=2))
    return 0 if "result" in answer else 1


if __name__ == "__main__":
    sys.exit(main())
