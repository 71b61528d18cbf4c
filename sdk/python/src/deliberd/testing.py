"""A temporary cluster for tests. It needs the deliberd program on the PATH."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from ._client import Client
from ._errors import InputError, UnavailableError
from ._settings import read_config
from ._typing import Self

__all__ = ["Cluster"]


class Cluster:
    """Runs `deliberd dev` on free loopback ports until `close`.

    It has the agents ada, ben, cyd, dee and eve, the people kim and lee, and `program` for the code under test.
    """

    def __init__(self, nodes: int = 1, *, program: str = "deliberd") -> None:
        if not (found := shutil.which(program)):
            raise InputError("no_program", f"{program} is not on the PATH", "run `go install ./cmd/deliberd` in a clone")
        self.dir = Path(tempfile.mkdtemp(prefix="deliberd-"))
        self._program, self._clients = os.path.abspath(found), list[Client]()
        self._environment = {name: value for name, value in os.environ.items() if not name.startswith("DELIBERD_")}
        config, log = self.dir / "deliberd.yaml", self.dir / "dev.log"
        command = [self._program, "dev", "--nodes", str(nodes), "--dir", ".", "--http", "127.0.0.1:0", "--timeout", "2m"]
        with log.open("wb") as output:
            self._process = subprocess.Popen(command, cwd=self.dir, env=self._environment, stdout=output, stderr=output)
        try:
            while not config.exists() or "node" not in read_config(config):
                if self._process.poll() is not None:
                    raise UnavailableError("not_ready", f"deliberd dev has ended: {log.read_text()}", "correct what it reports")
                time.sleep(0.02)
            self.nodes = read_config(config)["node"].split(",")
            self.add("lee", kind="human")
            self.add("program")
        except BaseException:
            self.close()
            raise

    def env(self, name: str = "program") -> dict[str, str]:
        """The variables with which `Client()` acts as this principal."""
        identity = str(self.dir / "keys" / f"{name}.json")
        return {"DELIBERD_CONFIG": str(self.dir / "deliberd.yaml"), "DELIBERD_NODE": ",".join(self.nodes), "DELIBERD_AS": identity}

    def client(self, name: str = "program") -> Client:
        self._clients.append(client := Client(self.nodes, self.env(name)["DELIBERD_AS"]))
        return client

    def add(self, name: str, *, kind: str = "agent") -> None:
        """Registers another agent, or a human."""
        self.run("agent", "new", name)
        self.run("agent", "register", name, "--kind", kind, "--as", "operator")

    @contextmanager
    def voting(self, *, reason: str = "", **choices: str) -> Iterator[list[dict[str, Any]]]:
        """While the block runs, these principals vote on every request, in this order: `voting(kim="yes", lee="no")`.

        It yields the list of the calls that they were asked about.
        """
        done, calls, errors = threading.Event(), list[dict[str, Any]](), list[Exception]()
        clients = {name: self.client(name) for name in choices}

        def vote() -> None:
            try:
                while not done.wait(0.02):
                    for name, client in clients.items():
                        for request in client.inbox(wait=False):
                            if request.kind != "agora.vote":
                                continue
                            proposal, votes = request.details["proposal"], request.details["votes"]
                            if [other for other in choices if other in proposal["voters"] and other not in votes][:1] == [name]:
                                if proposal["action"] not in calls:
                                    calls.append(proposal["action"])
                                request.answer(choice=choices[name], reason=reason)
            except Exception as error:  # noqa: BLE001 - the test's thread raises it
                errors.append(error)

        (thread := threading.Thread(target=vote, daemon=True)).start()
        try:
            yield calls
        finally:
            done.set()
            thread.join()
        if errors:
            raise errors[0]

    def kill_leader(self) -> None:
        """Stops the node that leads. `run("dev", "heal", "--dir", ".")` starts it again."""
        while True:
            for number, node in enumerate(self.nodes, 1):
                with Client(node, self.env()["DELIBERD_AS"]) as client, suppress(UnavailableError):
                    if client.node.status()["role"] == "leader":
                        self.run("dev", "kill", str(number), "--dir", ".")
                        return

    def run(self, *arguments: str) -> str:
        """Runs a deliberd command in the cluster's directory, and returns its output."""
        done = subprocess.run([self._program, *arguments], cwd=self.dir, env=self._environment, capture_output=True, text=True, check=False)
        if done.returncode:
            raise InputError("command_failed", f"deliberd {' '.join(arguments)}: {done.stderr.strip()}", "correct the command")
        return done.stdout

    def close(self) -> None:
        for client in self._clients:
            client.close()
        self._process.kill()
        self._process.wait()
        shutil.rmtree(self.dir, ignore_errors=True)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
