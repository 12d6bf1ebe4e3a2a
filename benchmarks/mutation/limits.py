"""How much is tried before a mutant is given up, in seconds, steps and systems."""

PATIENCE = 20.0
"""Seconds for a question whose answer a mutant must not change."""
PROOF = 8.0
"""Seconds for a proof, on top of a multiple of what it takes if nothing is broken."""
TEETHING = 8.0
"""Seconds for a tooth to bite. Slower ones are not tried."""
SEARCH = 3.0
"""Seconds for one search for a run that breaks a claim. Such runs are a bonus."""
DEEPEST = 9
"""Steps of such a run."""
ENOUGH = 2
"""The number of claims with a lost proof that are looked at."""
WAYS = 300
"""The number of choices of an action's inputs that are looked at one by one."""
TRIES = 3
"""The number of systems on which a run to the difference of a survivor is searched."""
