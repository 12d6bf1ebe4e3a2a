"""The commands that run, replay or export one spec."""
