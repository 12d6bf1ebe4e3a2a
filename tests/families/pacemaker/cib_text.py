"""Reads a Pacemaker cluster from a text instead of a file."""

from quorate.checker.files import read_text, shown
from quorate.families.pacemaker.readers.files import cluster_of
from quorate.families.pacemaker.readers.pasted import Parts
from quorate.families.pacemaker.recognition import form_of


def read_cib(text, form="xml", source="cib.xml", name="cluster", *, others=(), supplement=None):
    parts = Parts()
    parts.add(text, source, form)
    for path in others:
        parts.add(read_text(path), shown(path), form_of(path))
    return cluster_of(parts, source, name, supplement)
