"""A cluster that `deliberd dev` cannot start: one at an earlier state-machine version."""

import os
import random
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


@contextmanager
def reserved_port() -> Iterator[int]:
    """A TCP port below those that the system assigns.

    The UDP port of the same number reserves it against other tests while no node listens.
    """
    for port in random.SystemRandom().sample(range(20_000, 30_000), 1000):
        with socket.socket(type=socket.SOCK_DGRAM) as reservation:
            try:
                reservation.bind(("127.0.0.1", port))
                socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                continue
            yield port
            return
    raise RuntimeError("no free port")


@contextmanager
def founded_at_version_3(directory: Path, *agents: str) -> Iterator[str]:
    """Yields the address of its node. The identities of the agents are in `directory`/keys."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("DELIBERD_")}

    def run(*arguments: str) -> bytes:
        return subprocess.check_output(["deliberd", *arguments], cwd=directory, env=environment)

    with reserved_port() as http, reserved_port() as peers:
        run("agent", "new", "a")
        founder = run("genesis", "founder", "--as", "a", "--listen", f"/ip4/127.0.0.1/tcp/{peers}")
        (directory / "founder.json").write_bytes(founder)
        run("genesis", "new", "founder.json", "--name", "Old", "--out", "old.json", "--nonce", "fsm-version-3_" + "A" * 22)
        run("genesis", "sign", "old.json", "--as", "a")
        run("init", "--genesis", "old.json", "--as", "a", "--http", f"127.0.0.1:{http}")
        with subprocess.Popen(["deliberd", "run"], cwd=directory, env=environment, stderr=subprocess.DEVNULL) as process:
            try:
                run("status", "--wait", "1m")
                for name in agents:
                    run("agent", "new", name)
                    run("agent", "register", name, "--as", "a")
                yield f"http://127.0.0.1:{http}"
            finally:
                process.kill()
