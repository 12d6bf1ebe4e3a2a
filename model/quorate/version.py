"""The version of quorate."""

__version__ = "0.7.0"
