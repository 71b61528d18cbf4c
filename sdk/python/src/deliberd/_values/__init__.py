"""Turns Python values into JSON that identifies them. See docs/reference/sdk-calls.md.

`read.Reader` builds a tree of `Form`s from a value, and `write.Writer` turns that tree into JSON, type names and HMACs.
"""
