"""The version of quorate."""

__version__ = "0.6.0"
