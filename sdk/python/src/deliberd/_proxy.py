"""Which proxy of the environment leads to a node.

httpx would build every proxy that the environment names, and fail on one that the node does not even need.
"""

from __future__ import annotations

import ipaddress
from urllib.request import getproxies

import httpx

from ._errors import InputError


def proxy_for(node: httpx.URL) -> str | None:
    """The URL of the proxy, or None for a direct connection. A loopback node is always reached directly."""
    proxies = getproxies()
    proxy = proxies.get(node.scheme) or proxies.get("all")
    exceptions = proxies.get("no", "").replace(",", " ").split()
    if not proxy or _is_loopback(node.host) or any(_excepts(entry, node) for entry in exceptions):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"


def unusable(node: httpx.URL, error: Exception) -> InputError:
    """The message leaves out the proxy's URL and the cause's text, which may contain a password."""
    variables = f"{node.scheme.upper()}_PROXY or ALL_PROXY"
    cause, fix = "is not a supported URL", "give an http://, https:// or socks5:// URL"
    if isinstance(error, ImportError):
        cause, fix = "needs support for SOCKS", "run pip install 'httpx[socks]'"
    return InputError("bad_config", f"the proxy in {variables} {cause}", f"{fix}, or add {node.host} to NO_PROXY")


def _is_loopback(host: str) -> bool:
    name = host.removesuffix(".")
    return name == "localhost" or name.endswith(".localhost") or _within(host, "127.0.0.0/8") or _within(host, "::1")


def _within(host: str, network: str) -> bool:
    try:
        return ipaddress.ip_address(host) in ipaddress.ip_network(network, strict=False)
    except ValueError:
        return False


def _excepts(entry: str, node: httpx.URL) -> bool:
    """Matches an entry of NO_PROXY: `*`, a network, or a host or domain with an optional scheme and port."""
    if entry == "*" or _within(node.host, entry):
        return True
    try:
        named = httpx.URL(entry if "://" in entry else f"all://{entry}")
        domain = named.host.removeprefix("*").removeprefix("%2A").lower()
    except (httpx.InvalidURL, ValueError):  # it names no host, and other programs skip it too
        return False
    port = node.port or (443 if node.scheme == "https" else 80)
    if named.scheme not in ("all", node.scheme) or named.port not in (None, port) or not domain:
        return False
    return node.host.endswith(domain) if domain.startswith(".") else f".{node.host}".endswith(f".{domain}")
