"""The version of quorate."""

__version__ = "0.8.0"
