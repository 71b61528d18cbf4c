"""The environment's proxies. A node that is not on loopback is only ever reached through the test's own proxy."""

import asyncio
import os
from collections.abc import Callable
from pathlib import Path

import httpx
import pytest
from hypothesis import given
from hypothesis import strategies as st

from deliberd import AsyncClient, Client, InputError
from deliberd._proxy import proxy_for

Start = Callable[..., str]
REMOTE = "http://node.invalid:7700"


@pytest.fixture(autouse=True)
def no_proxies(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


def answering(proxy: Start, name: str) -> str:
    return proxy("", lambda *_: {"result": {"by": name}})


def responders(node: str, identity: Path) -> set[str]:
    """Who answers a query of the blocking and of the async client."""

    async def concurrently() -> str:
        async with AsyncClient(node, identity) as client:
            return str((await client.query("node.status"))["by"])

    with Client(node, identity) as client:
        return {client.query("node.status")["by"], asyncio.run(concurrently())}


def test_a_loopback_node_is_reached_whatever_the_variables_say(
    proxy: Start, identity: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, other = answering(proxy, "node"), answering(proxy, "proxy")
    for name, value in [
        ("ALL_PROXY", other.replace("http", "socks5")),
        ("all_proxy", other.replace("http", "socks")),
        ("NO_PROXY", "localhost,::1/128"),
        ("HTTP_PROXY", other),
        ("https_proxy", "http://[broken"),
    ]:
        monkeypatch.setenv(name, value)
        assert responders(node, identity) == {"node"}, name


def test_another_node_needs_only_its_own_proxy(proxy: Start, identity: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("http_proxy", answering(proxy, "proxy").removeprefix("http://"))
    monkeypatch.setenv("ALL_PROXY", "socks://unused.invalid")
    monkeypatch.setenv("NO_PROXY", "localhost,::1/128,[")
    assert responders(REMOTE, identity) == {"proxy"}


@pytest.mark.parametrize("url", ["socks://me:hunter2@proxy.invalid", "http://me:hunter2@proxy.invalid:port"])
def test_a_proxy_that_cannot_be_used_is_bad_config(url: str, identity: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ALL_PROXY", url)
    with pytest.raises(InputError, match="bad_config.*NO_PROXY") as raised:
        Client(REMOTE, identity).query("node.status")
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize(
    ("node", "exceptions", "direct"),
    [
        ("http://127.0.0.2", "", True),
        ("http://[::1]:1", "", True),
        ("http://a.localhost", "", True),
        ("https://a.example", "x, *", True),
        ("https://a.example", "EXAMPLE", True),
        ("https://a.example", "*.example", True),
        ("https://a.example", "a.example:443", True),
        ("https://a.example", "https://a.example", True),
        ("https://10.1.2.3", "10.0.0.0/8", True),
        ("https://[fd00::1]", "fd00::/8", True),
        ("https://[fd00::1]:1", "[fd00::1]:1", True),
        ("https://a.example", "a.example:80 http://a.example .a.example ample", False),
        ("https://11.1.2.3", "10.0.0.0/8,::1/128,[,.", False),
        ("http://localhost.example", "", False),
    ],
)
def test_which_nodes_need_no_proxy(node: str, exceptions: str, direct: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("all_proxy", "proxy.invalid")
    monkeypatch.setenv("no_proxy", exceptions)
    assert proxy_for(httpx.URL(node)) == (None if direct else "http://proxy.invalid")


@given(st.text(st.sampled_from("a.*:/[]@%1, é\t") | st.characters(codec="utf-8", min_codepoint=1)))
def test_no_list_of_exceptions_raises_an_error(exceptions: str) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("all_proxy", "proxy.invalid")
        patch.setenv("no_proxy", exceptions)
        assert proxy_for(httpx.URL(REMOTE)) in (None, "http://proxy.invalid")
