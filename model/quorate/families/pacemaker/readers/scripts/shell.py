"""Splits a shell script or a terminal session into commands with literal words."""

import re
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.errors import InputError, Place
from quorate.families.kit.terminal import after_prompt
from quorate.families.pacemaker.readers.crm import KEYWORDS

UNKNOWN = "\0"
"""Marks the part of a word that is known only when the script runs."""
SHOWN_UNKNOWN = "UNKNOWN"
"""Stands for such a part in the configuration that is built."""
TOOLS = r"(?:pcs|crm|cibadmin|crm_\w++|stonith_admin|attrd_updater|(?:sle)?ha-cluster-\w++)"

_LONGEST_COMMAND = 20_000
_CLUSTER_COMMAND = re.compile(rf"\s*+(?:sudo (?:-\w++ )*+)?(?:/\S*/)?{TOOLS}(?:\s|$)")
_OPENS_CRM = re.compile(r"\s*+(?:sudo )?crm(?: configure)?\s*+$")
_SCRIPT_LINE = re.compile(
    rf"(?!{_OPENS_CRM.pattern})(?:{_CLUSTER_COMMAND.pattern}|\s*+ssh .*\b{TOOLS} "
    rf"|[^#$]*(?:; do|; then|&&|\|\|) (?:sudo )?{TOOLS} )"
)
_SUBSTITUTION = r"\$\((?:[^()]|\((?:[^()]|\([^()]*+\))*+\))*+\)|`[^`]*+`"
_EXPANSION = rf"{_SUBSTITUTION}|\$\{{[^}}]*+\}}|\$(?:[A-Za-z_]\w*+|[\d@*#?!$])|\{{\{{[^}}]*+\}}\}}"
_PLACEHOLDER = r"<[A-Za-z][\w .-]*+(?<! )(?<! \d)>"
_PIECE = re.compile(
    rf"""'[^']*+'|"(?:\\.|{_SUBSTITUTION}|[^"\\])*+"|\\.|{_EXPANSION}|{_PLACEHOLDER}"""
    r"""|[^\s'"\\;&|<>()`]""",
    re.DOTALL,
)
_TOKEN = re.compile(
    rf"(?P<comment>#.*)|(?P<redirect>(?!{_PLACEHOLDER})(?:<<[<-]?|[\d&]?>[>&]?|<))"
    rf"|(?P<word>(?:{_PIECE.pattern})++)|(?P<operator>&&|\|\||\(\s*+\)|[;&|()])|(?P<open>\S)",
    re.DOTALL,
)
_ASSIGNMENT = re.compile(r"([A-Za-z_]\w*+)(\+|\[.*\])?=(.*)", re.DOTALL)
_OPENING = {"if", "for", "while", "until", "case", "select", "{"}
_CLOSING = {"fi", "done", "esac", "}"}
_DECLARING = {"export", "readonly", "declare", "local", "typeset"}
_TEST = re.compile(r"(?!(?:sudo )?(?:pcs|crm|cd|sleep|systemctl (?:start|enable)) )")
_QUERY = re.compile(r"\b(?:status|show|config|list)\b|^(?:sudo )?pcs \w+$")
_SETUP = re.compile(r"(?:ssh .*?)?(?:sudo )?(?:/\S*/)?(?:pcs cluster setup|crm cluster init) ")
_SETS_VARIABLES = re.compile(
    r"(?:\w++=\S*+ )*+(?:read|unset|let|getopts|mapfile|readarray|printf -v) "
)
_TAKEN = "taken"
"""Marks the branch that sets up the cluster, without which there would be nothing to check."""


@dataclass
class Command:
    """A simple command. `host` is the machine on which it runs, if the text names one."""

    place: Place
    host: str = ""
    words: list[str] = field(default_factory=list)
    is_conditional: bool = False
    """The command is in a loop, a condition or a function, so it may not run exactly once."""
    stdin: str | None = None
    stdin_line: int = 0
    output: str = ""
    appends: bool = False
    crm_line: str | None = None
    """The level and the text of a command that was typed at a prompt of crmsh."""


class Shell:
    """Reads one text, and keeps track of its variables and of its open blocks."""

    def __init__(self, text: str, place: Place) -> None:
        self.variables: dict[str, str] = {}
        self.substitutions: list[str] = []
        self.blocks: list[str] = []
        """The keyword of each open block, or NAME() for the body of a function."""
        self.declared = ""
        """The function whose body comes next."""
        self.volatile: set[str] = set()
        """The variables that a function may change at any time."""
        self.exiting: set[str] = set()
        """The functions that may end the script."""
        self.subshells, self.may_have_ended, self.is_in_array = 0, False, False
        self.load(text, place)

    def load(self, text: str, place: Place) -> None:
        """Continue with another text, such as the next code block of a guide."""
        lines = re.split(r"\r\n|\r|\n", text)
        self.source, self.lines = place.source, deque(enumerate(lines, place.line or 1))
        # A # is root's prompt only in a text that has no cluster command without a prompt.
        self.is_session = not text.startswith("#!") and not any(map(_SCRIPT_LINE.match, lines))
        prompted = filter(None, (after_prompt(line, bare=True) for line in lines))
        self.is_session &= any(_CLUSTER_COMMAND.match(typed) for typed, _, _ in prompted)
        self.is_session &= not self.source.endswith(".sh") or not any(
            re.match(r"\s*+(?:ssh|\w++=)", line) for line in lines
        )

    def commands(self) -> Iterator[Command]:
        is_in_crm = False
        while self.lines:
            number, line = self.lines.popleft()
            place, prompt = Place(self.source, number), after_prompt(line, bare=self.is_session)
            # What follows a bare `crm configure` is its input, even without a prompt.
            is_in_crm = bool(_OPENS_CRM.match(prompt[0])) if prompt else is_in_crm
            is_input = is_in_crm and line.strip().partition(" ")[0] in KEYWORDS
            if self.is_session and not (prompt or self.blocks or is_input):
                continue
            line, host, is_crm = prompt or (line, "", False)
            if is_crm:
                while line.rstrip().endswith("\\") or self._continues_statement():
                    line = f"{line.rstrip().removesuffix(chr(92))} {self._more(line, place)}"
                yield Command(place, host, crm_line=line.removeprefix("crm "))
                continue
            for command in self._split(self._tokens(line, place), place, host):
                is_final = not (command.is_conditional or prompt or self.blocks)
                if command.words[:1] == ["exit"] and is_final:
                    return
                yield command
            while self.substitutions:
                yield Command(place, host, ["sh", "-c", self.substitutions.pop()], True)

    def _continues_statement(self) -> bool:
        """Guides often wrap a long command without a backslash."""
        pattern = r"\s*+(?:(?:params|op|meta|rule) |--[a-z]++\b|[a-z][\w-]*+=\S)"
        return bool(self.lines and re.match(pattern, self.lines[0][1]))

    def _more(self, line: str, place: Place) -> str:
        if not self.lines or len(line) > _LONGEST_COMMAND:
            reason = "this command does not end; check its quotes and backslashes, and remove prose"
            raise InputError(reason, place)
        more = self.lines.popleft()[1]
        return re.sub(r"^\s*+>(?: |$)", "", more) if self.is_session else more

    def _tokens(self, line: str, place: Place) -> list[tuple[str, str]]:
        while len(line) <= _LONGEST_COMMAND:
            line = line.rstrip()
            tokens = [(match.lastgroup or "", match[0]) for match in _TOKEN.finditer(line)]
            tokens = [token for token in tokens if token[0] != "comment"]
            unclosed = [text for kind, text in tokens if kind == "open"]
            is_wrapped = self.is_session and _CLUSTER_COMMAND.match(line)
            if unclosed and line.endswith("\\"):
                line = line[:-1] + self._more(line, place)
            elif unclosed:
                line += "\n" + self._more(line, place)
            elif (tokens and tokens[-1][1] in {"&&", "||", "|"}) or (
                is_wrapped and " create " in line and self._continues_statement()
            ):
                line = " ".join([*(text for _, text in tokens), self._more(line, place)])
            else:
                return tokens
        raise InputError(f"this command has over {_LONGEST_COMMAND} characters; shorten it", place)

    def _split(self, tokens: list[tuple[str, str]], place: Place, host: str) -> Iterator[Command]:
        command, words, redirect = Command(place, host), list[str](), ""
        previous = ";"
        for kind, text in (*tokens, ("operator", ";")):
            if kind == "redirect":
                redirect = text
            elif kind == "word" and redirect:
                self._redirect(command, redirect, text)
                redirect = ""
            elif kind == "word":
                words.append(text)
            else:
                is_piped = "|" in {previous, text} and all(map(_ASSIGNMENT.fullmatch, words))
                command.is_conditional |= text == "&" or is_piped
                self._complete(command, self._after_keywords(words, text))
                self._follow_exits(command, is_after_failure=previous == "||")
                if not self.is_in_array:
                    yield command
                if text in {"(", ")"}:
                    self.is_in_array = text == "(" and "".join(words).endswith("=")
                previous = text
                self.subshells = max(0, self.subshells + (text == "(") - (text == ")"))
                before, command, words = command, Command(place, host), []
                typed = " ".join(before.words)
                is_test = bool(_TEST.match(typed) or _QUERY.search(typed))
                if text in {"&&", "||", "|"}:
                    command.is_conditional = (
                        before.is_conditional or text == "||" or (text == "&&" and is_test)
                    )
                if text == "|":
                    is_literal = before.words == ["cat"] and before.stdin is not None
                    command.stdin = before.stdin if is_literal else UNKNOWN
                    command.stdin_line = before.stdin_line

    def _after_keywords(self, words: list[str], operator: str) -> list[str]:
        """Open and close the blocks at the start of a command, and return its other words."""
        if words[:1] == ["function"] and words[1:]:
            self.declared, words = f"{words[1]}()", words[2:]
        elif operator.replace(" ", "") == "()" and words and "=" not in words[-1]:
            self.declared, words = f"{words[-1]}()", words[:-1]
        if re.fullmatch(rf"{TOOLS}\(\)", self.declared):
            # A wrapper may change or skip every later command.
            self.substitutions.append(UNKNOWN)
        while words and words[0] in {*_OPENING, *_CLOSING, "then", "else", "elif", "do", "!"}:
            keyword, *words = words
            if keyword in _OPENING:
                self.blocks.append(self.declared or keyword)
                self.declared = ""
            elif keyword in _CLOSING:
                del self.blocks[-1:]
            elif keyword in {"then", "else", "elif"}:
                self.blocks[-1:] = [keyword]
            if keyword in {"for", "select", "case"}:
                words = ["unset", *words[:1]] if keyword != "case" else []
        return words

    @property
    def _function(self) -> str:
        return next((block[:-2] for block in self.blocks if block.endswith("()")), "")

    def _follow_exits(self, command: Command, *, is_after_failure: bool) -> None:
        """Decide whether the command is reached. A guard that reports a failure does not fire."""
        typed = " ".join(command.words)
        if _SETUP.match(typed) and {*self.blocks} <= {"then", "else"}:
            self.blocks, self.may_have_ended = [_TAKEN] * len(self.blocks), False
        command.is_conditional |= self.may_have_ended or bool({*self.blocks} - {_TAKEN})
        leaves = re.fullmatch(r"(exit|return)( 0)?", typed)
        if self.is_session or (leaves and is_after_failure and not leaves[2]):
            return
        if leaves or typed.startswith("exec ") or self.exiting.intersection(command.words[:1]):
            if not self._function:
                self.may_have_ended = True
            elif not typed.startswith("return"):
                self.exiting.add(self._function)

    def _assign(self, name: str, value: str) -> None:
        if self._function:
            self.volatile.add(name)
        self.variables[name] = UNKNOWN if name in self.volatile else value

    def _complete(self, command: Command, words: list[str]) -> None:
        command.is_conditional |= bool(self.subshells)
        # Two parentheses enclose arithmetic, such as ((count++)).
        if _SETS_VARIABLES.match(" ".join(words)) or self.subshells > 1:
            for name in re.findall(r"(?<![\w${])\w+", " ".join(words)):
                self._assign(name, UNKNOWN)
        assignments = [*map(_ASSIGNMENT.fullmatch, words)]
        if all(assignments) or words[0] in _DECLARING:
            for match in filter(None, assignments):
                value = "".join(self._fields(match[3], splits=False))
                # An array looks like an empty assignment, followed by parentheses.
                is_known = match[3] and not (match[2] or command.is_conditional or self.blocks)
                is_known = is_known and len(value) < _LONGEST_COMMAND
                self._assign(match[1], value if is_known else UNKNOWN)
                if match[1] in {"CIB_file", "CIB_shadow", "IFS"}:
                    command.words = [UNKNOWN]
        elif self._function and words[0].startswith(("$", '"$')):
            # The variable may name another program by the time of the call.
            command.words = [UNKNOWN]
        else:
            command.words = [part for word in words for part in self._fields(word)]

    def _redirect(self, command: Command, operator: str, word: str) -> None:
        target = "".join(self._fields(word, splits=False))
        if operator in {"<<", "<<-"}:
            command.stdin_line, lines = self.lines[0][0] if self.lines else 0, []
            while (line := self._more("", command.place)).strip() != target:
                lines.append(line)
            text = "\n".join(lines)
            command.stdin = self._expanded(text, "$`\\\\") if word == target else text
        elif operator.startswith("<"):
            command.stdin = UNKNOWN
        elif operator.lstrip("1&") in {">", ">>"}:
            command.output, command.appends = target, operator.endswith(">>")

    def _fields(self, word: str, *, splits: bool = True) -> list[str]:
        fields = [""]
        for piece in _PIECE.findall(word):
            if piece[0] == "'":
                fields[-1] += piece[1:-1]
            elif piece[0] == '"':
                fields[-1] += self._expanded(piece[1:-1], '$`"\\\\')
            elif piece[0] == "\\" or len(piece) == 1:
                # An unquoted brace may expand to several words.
                fields[-1] += UNKNOWN if piece == "{" != word else piece[-1]
            else:
                value = self._value(piece)
                first, *others = re.split(r"\s+", value) if splits else [value]
                fields[-1] += first
                fields += others
        return [*filter(None, fields)]

    def _expanded(self, text: str, escapable: str) -> str:
        pattern = rf"\\([{escapable}])|{_EXPANSION}"
        return re.sub(pattern, lambda match: match[1] or self._value(match[0]), text)

    def _value(self, expansion: str) -> str:
        if expansion.startswith(("$(", "`")) and re.search(rf"\b{TOOLS} ", expansion):
            self.substitutions.append(expansion.removeprefix("$")[1:-1])
        name = re.fullmatch(r"\$\{?(\w+)\}?", expansion)
        return self.variables.get(name[1], UNKNOWN) if name else UNKNOWN
