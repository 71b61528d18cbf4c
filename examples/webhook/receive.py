#!/usr/bin/env python3
"""Receive events from a deliberd cluster: receive.py --port PORT --node URL

Verifies each event's signature against the keys of the cluster's voters, and prints
one line per event. Needs the package "cryptography" for Ed25519.
"""
import argparse
import base64
import json
import sys
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def genuine(node: str, headers, body: bytes) -> bool:
    """Standard Webhooks: one of the keys signed the id, a recent timestamp and the body."""
    if abs(time.time() - int(headers["webhook-timestamp"])) > 300:
        return False
    text = f'{headers["webhook-id"]}.{headers["webhook-timestamp"]}.'.encode() + body
    # In production, cache the keys for a few minutes and refetch when none matches.
    with urllib.request.urlopen(node + "/.well-known/webhook-keys.json") as answer:
        keys = json.load(answer)["keys"]
    for signature in headers["webhook-signature"].split():
        version, _, value = signature.partition(",")
        for key in keys if version == "v1a" else []:
            public = Ed25519PublicKey.from_public_bytes(base64.b64decode(key["public"].removeprefix("whpk_")))
            try:
                public.verify(base64.b64decode(value), text)
                return True
            except InvalidSignature:
                pass
    return False


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        ok = genuine(options.node, self.headers, body)
        if ok:
            event = json.loads(body)
            print(event["leaf"], event["type"], event.get("subject", ""), flush=True)
        self.send_response(204 if ok else 401)
        self.end_headers()

    def log_message(self, *_):
        pass


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--port", type=int, required=True, help="port on 127.0.0.1; 0 picks a free one")
parser.add_argument("--node", required=True, help="base URL of a node that you trust")
options = parser.parse_args()
server = HTTPServer(("127.0.0.1", options.port), Receiver)
print(f"listening on http://127.0.0.1:{server.server_port}", file=sys.stderr, flush=True)
server.serve_forever()
