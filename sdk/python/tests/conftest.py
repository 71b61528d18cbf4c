import json
import os
import subprocess
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest
from hypothesis import settings

from deliberd.testing import Cluster

ROOT = Path(__file__).parents[3]

settings.register_profile("seeded", derandomize=True, database=None, deadline=None)
settings.load_profile("seeded")


@pytest.fixture(autouse=True)
def clean_environment(monkeypatch, tmp_path):
    for name in [name for name in os.environ if name.startswith("DELIBERD_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "share"))
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def cluster(deliberd_cluster):
    return deliberd_cluster


@pytest.fixture(scope="module")
def shared():
    """One node for all tests of a module, which therefore use different ids and tools."""
    with Cluster() as cluster:
        yield cluster


@pytest.fixture
def four():
    with Cluster(4) as cluster:
        yield cluster


@pytest.fixture(scope="session")
def vectors(tmp_path_factory):
    """What the Go verifier says about valid and damaged inputs."""
    path = os.environ.get("SDK_VECTORS")
    if not path:
        path = tmp_path_factory.mktemp("vectors") / "vectors.json"
        subprocess.run(["go", "test", "./proof", "-run", "VectorsForTheSDKs", "-sdk-vectors", path], cwd=ROOT, check=True)
    return json.loads(Path(path).read_bytes())


@pytest.fixture
def proxy():
    """Starts a faulty node in front of a real one. `alter(method, params, forward)` returns the response, or None to hang up.

    It serves event streams only with `events(lines)`, which gets the real node's lines and returns those to send.
    """
    servers = []

    def start(node, alter, events=None):
        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                call = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                headers = {name: self.headers[name] for name in ["Authorization"] if name in self.headers}

                def forward(method=call["method"], params=call["params"]):
                    return http.post(node + self.path, json=call | {"method": method, "params": params}, headers=headers).json()

                response = alter(call["method"], call["params"], forward)
                if response is not None:
                    self.send_response(200)
                    self.end_headers()
                    self.wfile.write(json.dumps(response).encode())

            def do_GET(self):
                if events is None:
                    self.send_error(503)
                    return
                headers = {"Authorization": self.headers["Authorization"]}
                with suppress(OSError, httpx.HTTPError), http.stream("GET", node + self.path, headers=headers) as stream:
                    self.send_response(stream.status_code)
                    self.end_headers()
                    for line in events(stream.iter_lines()):
                        self.wfile.write(f"{line}\n".encode())

            def log_message(self, *_):
                pass

        servers.append(server := ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        return f"http://127.0.0.1:{server.server_port}"

    with httpx.Client(timeout=60, trust_env=False) as http:
        yield start
        for server in servers:
            server.shutdown()
            server.server_close()


@pytest.fixture
def identity(tmp_path):
    """An identity file for tests that reach no node."""
    path = tmp_path / "keys" / "program.json"
    path.parent.mkdir()
    path.write_text(json.dumps({"cluster": "0" * 64, "id": "program", "key": {"d": "A" * 43}}))
    return path
