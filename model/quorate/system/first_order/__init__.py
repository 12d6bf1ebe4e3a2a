"""First-order systems: their terms, a solver for any size, and their grounding at one size."""
