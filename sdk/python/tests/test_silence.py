"""Silent connections and bad certificates. The limits are shortened, except with DELIBERD_LONG=1."""

import asyncio
import datetime
import os
import select
import socket
import ssl
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from socketserver import ThreadingTCPServer

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from deliberd import AsyncClient, Client, UnavailableError, _events, _session

EXTENDED = bool(os.environ.get("DELIBERD_LONG"))
real_time = pytest.mark.skipif(not EXTENDED, reason="it runs with DELIBERD_LONG=1")


def certificate(file, name="localhost", days=1):
    """Writes a key and its self-signed certificate."""
    key, subject = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string(f"CN={file}")
    end = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days)
    draft = x509.CertificateBuilder(subject, subject, key.public_key(), 1, end - datetime.timedelta(7), end)
    signed = draft.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), False).sign(key, hashes.SHA256())
    secret = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    Path(file).write_bytes(secret + signed.public_bytes(serialization.Encoding.PEM))
    return os.path.abspath(file)


class Forwarder(ThreadingTCPServer):
    """Ends TLS in front of a node. After `forget`, the open connections are silent, and new ones work."""

    daemon_threads, request_queue_size = True, 64
    era, idle, pace = 0, None, 0

    def __init__(self, node):
        super().__init__(("127.0.0.1", 0), None)
        self.node, self.url = ("127.0.0.1", int(node.rpartition(":")[2])), f"https://localhost:{self.server_address[1]}"
        self.tls, self.ended = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), threading.Event()

    def forget(self):
        self.era += 1

    def finish_request(self, request, _):
        era = self.era
        with suppress(OSError), self.tls.wrap_socket(request, server_side=True) as client, socket.create_connection(self.node) as node:
            while ready := select.select([client, node], [], [], self.idle)[0]:
                if era != self.era:
                    self.ended.wait()
                if not (data := ready[0].recv(16 if self.pace and ready[0] is node else 1 << 16)):
                    return
                (client if ready[0] is node else node).sendall(data)
                time.sleep(self.pace)


@pytest.fixture
def front(shared, monkeypatch):
    if not EXTENDED:
        monkeypatch.setattr(_session, "SILENCE", 1)
        monkeypatch.setattr(_events, "SILENCE", 1)
    with Forwarder(shared.nodes[0]) as server:
        server.tls.load_cert_chain(pem := certificate("node.pem"))
        monkeypatch.setenv("DELIBERD_CACERT", os.pathsep.join([pem, certificate("other.pem")]))
        monkeypatch.setenv("DELIBERD_NODE", server.url)
        monkeypatch.setenv("DELIBERD_AS", shared.env()["DELIBERD_AS"])
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.ended.set()
        server.shutdown()


def test_a_stream_resumes_after_silence(shared, front):
    events = Client().events(0)
    next(events)
    front.forget()
    began = time.monotonic()
    shared.add("newcomer")
    assert any(event.subject == "newcomer" for event in events)
    assert time.monotonic() - began < 30


@real_time
def test_a_call_leaves_a_pool_of_silent_connections(front):
    async def run():
        client = AsyncClient()
        await asyncio.gather(*[client.node.status() for _ in range(12)])
        front.forget()
        return await asyncio.wait_for(client.node.status(), 30)

    assert asyncio.run(run())["ready"]


@real_time
def test_an_approval_arrives_after_silence(shared, front):
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(Client().approve, "pay", {}, approvers=["kim"], wait=60)
        assert shared.client("kim").agent.inbox(wait_ms=30_000)["asks"]
        time.sleep(2)  # for its stream to open
        front.forget()
        with shared.voting(kim="yes"):
            assert waiting.result(30).approved


@real_time
def test_a_slow_response_is_not_cut(front):
    front.pace, began = 0.4, time.monotonic()
    assert Client(patience=0).node.status()["ready"]
    assert time.monotonic() - began > _session.SILENCE


def test_a_long_poll_outlasts_an_idle_timeout(front, monkeypatch):
    scale = 1 if EXTENDED else 0.04
    monkeypatch.setattr(_session, "POLL_MS", int(_session.POLL_MS * scale))
    front.idle, began = 10 * scale, time.monotonic()
    assert not Client().agent.inbox(wait_ms=int(35_000 * scale))["asks"]
    assert time.monotonic() - began > 34 * scale


@pytest.mark.parametrize(("fault", "advice"), [({"days": -1}, "renew"), ({"name": "other.test"}, "use a name"), ({}, "DELIBERD_CACERT")])
def test_a_certificate_that_is_refused_is_named_as_the_cause(front, monkeypatch, fault, advice):
    front.tls.load_cert_chain(pem := certificate("bad.pem", **fault))
    if fault:
        monkeypatch.setenv("DELIBERD_CACERT", pem)
    with pytest.raises(UnavailableError, match=f"the certificate of .*{advice}"):
        Client().node.status()
    with pytest.raises(UnavailableError, match=f"the certificate of .*{advice}"):
        asyncio.run(AsyncClient().node.status())
