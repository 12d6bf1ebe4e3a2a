"""Claims that only test the models: each step has the condition and the effect of its rule."""
