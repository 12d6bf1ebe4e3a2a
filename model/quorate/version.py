"""The version of quorate."""

__version__ = "0.4.0"
