"""The functions with which a plugin reads its files."""

from quorate.files.folder import read_text
from quorate.files.source import shown

__all__ = ["read_text", "shown"]
