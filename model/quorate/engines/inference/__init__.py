"""Finds quantified inductive invariants of first-order systems, on small instances of them."""
