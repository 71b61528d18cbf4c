"""Adapters for agent frameworks. Each needs its extra, such as deliberd[langchain]."""

from ._call import Waiting

__all__ = ["Waiting"]
