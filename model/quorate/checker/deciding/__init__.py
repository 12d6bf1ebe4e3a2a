"""The route from a selection of claims to their results (docs/extending/architecture.md).

Read `solve`, `batch`, `deciders`, `strategies`, `stages` and `accept`, in this order.
"""
