"""Adapters for agent frameworks. Each needs its extra, such as deliberd[langchain]."""
