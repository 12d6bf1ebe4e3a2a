"""Sorts the texts of a cluster's files by what they show. Each file may be a pasted terminal with
several commands."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from quorate.checker.family import HEAD
from quorate.errors import InputError, Place
from quorate.families.common.terminal import Output
from quorate.families.common.votequorum import reading
from quorate.families.pacemaker.readers.crm import KEYWORDS
from quorate.families.pacemaker.readers.forms import CIB_FORMS, Form, form_of_text
from quorate.families.pacemaker.readers.pcs import HEADING

_COMMANDS = re.compile(
    r"pcs (?:-|config|status|cluster|resource|stonith|constraint|property|node|quorum|tag)"
    r"|crm (?:-|conf|status|resource|node|cluster)|crm_\w++ -|crm_mon|cibadmin -|sbd -d"
    rf"|{reading.COMMANDS.pattern}"
)
_PAGER = re.compile(r"(?: 2>\S++)?(?: ?\| ?(?:less|more|cat|tee)\b[^|]*+)?$")
_SHOWS = r"(?: (?:config|show|list))?(?: --(?:full|all))*+"
PCS_PARTS: Mapping[str, tuple[str, str]] = {
    "Resources": ("pcs resource config", r"pcs resource (?:config|(?:show )?--full)"),
    "Stonith Devices": ("pcs stonith config", r"pcs stonith (?:config|(?:show )?--full)"),
    "Location Constraints": ("pcs constraint --full", rf"pcs constraint{_SHOWS}"),
    "Resources Defaults": ("pcs resource defaults", rf"pcs resource defaults{_SHOWS}"),
    "Operations Defaults": ("pcs resource op defaults", rf"pcs resource op defaults{_SHOWS}"),
    "Cluster Properties": ("pcs property", r"pcs property(?: (?:config|show|list))?"),
}
"""By its heading in pcs config, the command that prints a part, and all spellings of that."""
_ONLY_SHOWS = re.compile(
    r"pcs (?:--version|status.*|resource|stonith"
    r"|constraint(?: location| order| colocation| ticket)? (?:config|show|list)\b.*"
    r"|(?:resource|stonith|property|quorum|tag) (?:config|show|list|status)\b.*"
    r"|constraint (?:location|order|colocation|ticket)(?: --full)?|cluster (?:status|config)"
    r"|stonith (?:level|history)|node (?:attribute|utilization)|tag|alert)"
    r"|crm (?:--version|status.*|(?:configure|resource|node) (?:show|status|list|verify)\b.*"
    r"|configure|up|cd.*|quit|exit)|crm_mon.*|crm_verify.*|pacemakerd --version|rpm -q.*"
    r"|drbdadm status.*|SAPHanaSR-showAttr.*|sbd (?:query-watchdog|-d \S++ list)"
)
_SHOWS_A_PART = re.compile(
    r".*\||crm configure show (?!xml$)\S|pcs (?:resource|stonith|constraint)"
    r"|cibadmin.* (?:-o|--scope)[ =](?!configuration)"
)
_SBD = re.compile(rf"{reading.SHOWS_FILE}\S*sbd|sbd .*dump|e?grep .*/sbd")
_BEGINNINGS: Mapping[Form, str] = {
    "xml": "<",
    "crm": rf"(?:{'|'.join(sorted(KEYWORDS))})[ \t]",
    "pcs": HEADING.pattern,
}


@dataclass(frozen=True)
class Part:
    form: Form
    output: Output
    source: str

    @property
    def place(self) -> Place:
        return Place(self.source, self.output.line)

    @property
    def is_whole(self) -> bool:
        return not _SHOWS_A_PART.match(self.output.command)


@dataclass
class Parts:
    """`pcs_parts` has the output of the commands in `PCS_PARTS`. `votes` has what is about
    corosync, and what was not read. `changes` are other commands of pcs and crmsh."""

    cibs: list[Part] = field(default_factory=list)
    pcs_parts: dict[str, Part] = field(default_factory=dict)
    statuses: list[Part] = field(default_factory=list)
    sbd: list[Part] = field(default_factory=list)
    votes: reading.Texts = field(default_factory=reading.Texts)
    changes: list[Place] = field(default_factory=list)

    def add(self, text: str, source: str, form: Form | None = None) -> None:
        """`form` is that of the text if its content does not tell."""
        outputs = [*reading.outputs_of(text, source, _COMMANDS)]
        if form in {"crm", "sbd", "corosync"} and _has_only_comments(outputs, form):
            outputs = [Output("", "", 1, text)]
        for output in outputs:
            plain = replace(output, command=_PAGER.sub("", output.command, count=1))
            if not output.command and not re.search(r"(?m)^\s*+[^#\s]", output.text):
                # A file for SBD may have only comments, and then means the defaults.
                self.sbd += [Part("sbd", plain, source)] if form == "sbd" else []
                continue
            self._add(plain, source, None if outputs[1:] else form)

    def _add(self, output: Output, source: str, given: Form | None) -> None:
        command, form = output.command, _form_of(output) or given
        heading = next((h for h, (_, p) in PCS_PARTS.items() if re.fullmatch(p, command)), "")
        if heading:
            self.pcs_parts[heading] = Part("pcs", output, source)
        elif form in CIB_FORMS:
            before, own, after = _divided(output, form)
            for other in (before, after):
                if re.search(r"(?m)^\s*+[^#\s]", other.text):
                    self._add_beside(other, source)
            self._add_cib(Part(form, own, source))
        elif form == "sbd" or _SBD.fullmatch(command):
            self.sbd.append(Part("sbd", output, source))
        elif given == "corosync":
            self.votes.confs.append((output, source))
        else:
            self._add_beside(output, source)

    def _add_beside(self, output: Output, source: str) -> None:
        command, form = output.command, form_of_text(output.text[:HEAD])
        if form == "status" and "|" not in command:
            self.statuses.append(Part(form, output, source))
        elif _ONLY_SHOWS.fullmatch(command):
            self.votes.skip(output, source)
        else:
            count = len(self.votes.unread)
            self.votes.add(output, source)
            if self.votes.unread[count:] and re.match(r"pcs|crm|cibadmin", command):
                self.changes.append(self.votes.unread[-1][0])

    def _add_cib(self, part: Part) -> None:
        """A configuration shows what the commands above it have done."""
        if part.is_whole:
            done = {place for place in self.changes if place.source == part.source}
            self.votes.unread = [item for item in self.votes.unread if item[0] not in done]
            if done:
                self.cibs = [other for other in self.cibs if other.source != part.source]
            self.changes = [place for place in self.changes if place not in done]
        self.cibs.append(part)

    def best_cib(self) -> Part | None:
        """The others are skipped. Raises `InputError` if they may be of other clusters."""
        ranked = sorted(self.cibs, key=lambda p: (not p.is_whole, CIB_FORMS.index(p.form)))
        for other in ranked[1:]:
            is_rival = other.is_whole and other.form == ranked[0].form
            if is_rival and other.output.text.split() != ranked[0].output.text.split():
                reason = "this configuration differs from an earlier one; keep the one that counts"
                raise InputError(reason, other.place)
            self.votes.skip(other.output, other.source)
        if ranked and ranked[0].is_whole:
            for other in self.pcs_parts.values():
                self.votes.skip(other.output, other.source)
        elif self.pcs_parts:
            return None
        return next(iter(ranked), None)


def _form_of(output: Output) -> Form | None:
    """A status or a long comment may come before the configuration."""
    form = form_of_text(output.text[:HEAD])
    return form if form in CIB_FORMS else form_of_text(output.text[: 64 * HEAD])


def _has_only_comments(outputs: list[Output], form: Form) -> bool:
    """Whether what looks like commands are comments within one file: it goes on below each."""
    return all(
        not output.host and form_of_text(output.text[:HEAD]) == form for output in outputs
    ) and not any(output.command for output in outputs[:1])


def _divided(output: Output, form: Form) -> Iterator[Output]:
    """What comes before the configuration, that itself, and what follows it."""
    text = output.text
    first = re.search(rf"(?m)^[ \t]*+(?:{_BEGINNINGS[form]})", text)
    start = first.start() if first else 0
    last = text.rfind(">") if form == "xml" else -1
    end = last + 1 if last > start else len(text)
    yield Output("", output.host, output.line, _without_messages(text[:start]))
    yield replace(output, line=output.line + text.count("\n", 0, start), text=text[start:end])
    yield Output("", output.host, output.line + text.count("\n", 0, end), text[end:])


def _without_messages(text: str) -> str:
    """Those of the tools, and the command where it was copied without its prompt."""
    typed = r"(?:sudo )?(?:crm configure show|pcs config|pcs cluster cib|cibadmin -(?:Q|-query))\b"
    return re.sub(
        rf"(?mi)^[ \t]*+(?:(?:deprecation )?warning: |error: |info: |{typed}).*", "", text
    )
