"""Tells the forms of Pacemaker's files apart, and finds them in a folder. Every command loads this
module, so it imports no reader."""

import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Literal

from quorate.checker.candidates import is_inert, is_script, is_template
from quorate.checker.family import HEAD, ConfigFile
from quorate.errors import InputError, Place
from quorate.families.corosync.forms import (
    is_conf,
    is_status,
    shows_state,
    telling_text,
    texts_in,
)
from quorate.families.kit.health.recognition import is_backup, shows_health
from quorate.families.kit.recognition import BuiltInFiles
from quorate.files.folder import peek
lazy from quorate.families.corosync.saved_statuses import saved_statuses

type Form = Literal[
    "xml", "crm", "pcs", "sbd", "status", "commands", "corosync", "votes", "health", "drbd"
]
CIB_FORMS: tuple[Form, ...] = ("xml", "crm", "pcs")
"""The one that tells most is first."""

NOT_RUNNING = (
    r"(?i:(?:(?:error|crm_mon|status): )*+(?:cluster is not (?:currently running|available)"
    r"|error running crm_mon|(?:connection to (?:the )?cluster|crm_mon \(rc=\d++\))(?: failed|:)"
    r"|could not (?:connect to (?:the CIB|pacemakerd)|establish cib_ro connection)"
    r"|unable to get cluster status|pacemaker daemons (?:shut|are shut)))|crm_mon: \w"
)
"""What pcs, crmsh and crm_mon print instead of a status."""
_SIGNS: dict[Form, str] = {
    "pcs": r"Corosync Nodes:(?!\s++Online:)|Stonith Devices:|Resource: \S++ \(class=",
    "crm": r"node (?:\$id=\S++ |\d++: )\S|node \S++ \\|primitive [\w.-]++ [\w@:.-]++(?: \\| "
    r"params | op | meta |[ \t]*+$)|property (?:\$id=|cib-bootstrap-options:)",
    "xml": r"(?:<\?xml[^>]*+>\s*+)?<(?:!DOCTYPE )?cib[\s>]|<configuration>\s*+<crm_config",
    "sbd": r"(?:export )?SBD_[A-Z_]++=|==Dumping header on disk",
    "status": rf"(?:\* )?(?:Current DC: |Cluster Summary:|Online: \[ )|{NOT_RUNNING}",
}
DRBD_SIGN = re.compile(r"(?m)^[ \t]*+(?:resource[ \t]++[^\s{]++|common)\s*+(?:#.*+\s*+)*+\{")
_COMMANDS = re.compile(
    r"(?m)^[^\n]{0,80}?\b(?:pcs (?:-f \S++ )?(?:cluster setup|(?:resource|stonith) create|"
    r"property set|constraint \w++ )|(?:crm configure|crm\([^()\s]*+\)configure#) "
    r"(?:primitive|property|group|clone|ms|location|colocation|order) "
    r"|crm (?:-\w )?(?:configure ?)?(?:<<|load update)|crm cluster init|ha-cluster-init)"
)
_SETUP = re.compile(r"\b(?:pcs cluster setup|crm cluster init|ha-cluster-init)\b")
_WHOLE_CIB = re.compile(r"Corosync Nodes:|<cib[\s>]|\bconf\w*+#? show(?: xml)?[ \t]*+[|;&\n]")
_LONGEST_SCRIPT = 1024 * 1024
_OTHER_SUFFIXES = {".toml", ".json", ".csv", ".py", ".sh", ".html", ".yml", ".yaml"}
_USUAL_PATHS = (
    "cib.xml",
    "cib.txt",
    "var/lib/pacemaker/cib/cib.xml",
    "sos_commands/pacemaker/crm_report/cib.xml",
    "sos_commands/pacemaker/crm_report/*/cib.xml",
    "sos_commands/pacemaker/pcs_config*",
    "sos_commands/cluster/crm_report/*/cib.xml",
)


def form_of_text(text: str) -> Form | None:
    """Detect the form of a Pacemaker or SBD tool's output. If several match, the first wins."""
    signs = _SIGNS.items()
    # An XML comment may quote another form, and the text may end within the comment.
    if re.search(rf"(?m)^[ \t]*+(?:{_SIGNS['xml']})", text):
        text = re.sub(r"(?s)<!--.*?(?:-->|\Z)", "", text)
    return next((form for form, sign in signs if re.search(rf"(?m)^[ \t]*+(?:{sign})", text)), None)


def form_of(path: Path) -> Form | None:
    suffix = path.suffix.lower()
    if suffix == ".md":
        page = _script_text(path)
        return "commands" if re.search("```|~~~", page) and _COMMANDS.search(page) else None
    if suffix in _OTHER_SUFFIXES - {".sh"}:
        return "health" if shows_health(path) else None
    text = telling_text(path)
    if _is_script(path, text):
        return "commands"
    if suffix in {".res", ".conf"} and (DRBD_SIGN.search(text) or path.name == "drbd.conf"):
        return "drbd"
    if suffix != ".sh" and (form := form_of_text(text)):
        return form
    if is_status(text):
        return "votes"
    if is_conf(path, text):
        return "corosync"
    if _COMMANDS.search(text[:HEAD]):
        return "commands"
    names: dict[str, Form] = {"cib.xml": "xml", "sbd": "sbd"}
    if path.name in names and path.is_file():
        return names[path.name]
    return "health" if shows_health(path, text) else None


def _is_script(path: Path, text: str) -> bool:
    """Return whether the commands in a text say more than any output or file that it includes."""
    if path.suffix.lower() == ".sh" or re.match(r"#!.*sh\b", text):
        return bool(_COMMANDS.search(_script_text(path)))
    if path.suffix.lower() in {".conf", ".crm", ".xml"}:
        return False
    *earlier, last = _WHOLE_CIB.split(text)
    has_batch = not earlier and re.search(
        r"\bcrm (?:configure ?)?(?:<<|load update)|configure# primitive ", text
    )
    return bool((has_batch or _SETUP.search(text)) and _COMMANDS.search(last))


def _script_text(path: Path) -> str:
    return peek(path).skimmed[:_LONGEST_SCRIPT]


def scripts_in(folder: Path) -> list[Path]:
    """Return the build scripts in a folder, or in its usual subfolders for scripts."""
    patterns = ("[!.]*", "script*/[!.]*", "provision*/[!.]*")
    return _scripts_among(sorted(path for pattern in patterns for path in folder.glob(pattern)))


def _scripts_among(paths: Iterable[Path]) -> list[Path]:
    """A guide is read only if it is named, and a template or a backup is not what runs."""
    current = (path for path in paths if not (is_inert(path) or is_template(path)))
    return [path for path, form in forms_of(current).items() if form == "commands"]


def in_numbered_order(scripts: Sequence[Path]) -> list[Path]:
    """Sort scripts such as 01-cluster.sh and 02-address.sh. Return none if the order is unclear."""
    numbers = {int(n[0]): path for path in scripts if (n := re.match("[0-9]{1,9}", path.name))}
    ordered = [numbers[number] for number in sorted(numbers)]
    setups = [path for path in ordered if _SETUP.search(_script_text(path))]
    is_clear = len(ordered) == len(scripts) and len({path.parent for path in scripts}) == 1
    return ordered if is_clear and len(setups) == 1 else []


def forms_of(paths: Iterable[Path]) -> dict[Path, Form]:
    return {path: form for path in paths if (form := form_of(path))}


def cibs_in(folder: Path) -> list[Path]:
    """The forms of the CIB in a folder, or where crm_report and sos put them; the best first."""
    try:
        usual = [path for pattern in _USUAL_PATHS for path in sorted(folder.glob(pattern))]
        if any((folder / name).exists() for name in ("analysis.txt", "description.txt")):
            usual += sorted(folder.glob("*/cib.xml"))
        forms = forms_of([*usual, *sorted(folder.iterdir())])
    except OSError:
        return []
    cibs = [path for path, form in forms.items() if form in CIB_FORMS]
    # The copy on disk has no status.
    return sorted(
        [path for path in cibs if not is_backup(path)] or cibs,
        key=lambda path: (CIB_FORMS.index(forms[path]), path.match("lib/pacemaker/cib/*")),
    )


def statuses_in(folder: Path) -> list[Path]:
    """The saved statuses in and below a folder, except beside the CIB of a subfolder."""

    def is_known(path: Path) -> bool:
        # A transcript with a second copy of the configuration may have the only status.
        return form_of(path) == "status" or shows_state(path)

    paths = saved_statuses(folder, is_known, lambda subfolder: bool(cibs_in(subfolder)))
    forms = forms_of(paths)
    paths = [path for path in paths if forms.get(path) not in CIB_FORMS or shows_state(path)]
    return [path for path in paths if forms.get(path) != "commands"]


def _groups(paths: Sequence[Path], instead: Form | None = None) -> Iterator[list[Path]]:
    """Each CIB with the other files that can only be of its cluster: all, if there is one CIB and
    no second corosync.conf, or else those in its folder or with its stem. Without any, a file of
    the form `instead` stands for it."""
    forms = {path: form for path, form in forms_of(paths).items() if form != "commands"}
    cibs = [path for path, form in forms.items() if form in CIB_FORMS]
    cibs = cibs or [path for path, form in forms.items() if form == instead]
    others = [path for path in forms if path not in cibs]

    def are_of_one_cluster(files: Sequence[Path]) -> bool:
        return sum(forms[path] == "corosync" for path in files) <= 1

    for cib in cibs:
        near = [path for path in others if path.parent == cib.parent]
        named = [path for path in near if path.stem == cib.stem]
        if len(cibs) == 1 and are_of_one_cluster(others):
            yield [cib, *others]
        elif named and are_of_one_cluster(named):
            yield [cib, *named]
        elif are_of_one_cluster(near):
            yield [cib, *near]
        else:
            yield [cib]


def _with_scripts(paths: Sequence[Path]) -> list[Path]:
    """Return the build scripts and the files that go with them, if all describe one cluster."""
    forms = forms_of(paths)
    scripts = [path for path, form in forms.items() if form == "commands"]
    setups = [path for path in scripts if _SETUP.search(_script_text(path))]
    if not scripts or setups[1:] or [*forms.values()].count("corosync") > 1:
        return []
    return [*scripts, *(path for path in forms if path not in scripts)]


class PacemakerFiles(BuiltInFiles):
    shows_votes = reads_one_configuration = continues_scripts = True

    def recognises(self, path: Path, head: bytes) -> bool:
        if path.is_dir():
            return bool(cibs_in(path) or scripts_in(path))
        return form_of(path) in (*CIB_FORMS, "sbd", "status", "commands")

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        groups = [*_groups(paths, "status")] or [_with_scripts(paths)]
        return [group for group in groups if group[1:]]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        found = [ConfigFile(first, others=(*others,)) for first, *others in _groups(files)]
        # Beside a CIB, a text with commands is more likely to be somebody's notes.
        scripts = _scripts_among(path for path in files if is_script(path) or not found)
        if ordered := in_numbered_order(scripts):
            return [*found, ConfigFile(ordered[0], others=(*ordered[1:],))]
        return found + [ConfigFile(path) for path in scripts if _SETUP.search(_script_text(path))]

    def is_archive(self, folder: Path) -> bool:
        return (folder / "sos_commands").is_dir() and bool(cibs_in(folder))

    def has_copies_below(self, folder: Path) -> bool:
        return any(cib.parent != folder for cib in cibs_in(folder))

    def statuses_below(self, folder: Path) -> Sequence[Path]:
        return statuses_in(folder)

    def refuse_lone_backup(self, folder: Path) -> None:
        """A backup may be outdated, but skipping it would leave a part of the cluster unchecked."""
        forms = forms_of(texts_in(folder)) if any(map(is_backup, texts_in(folder))) else {}
        for alike in (CIB_FORMS, ("corosync",), ("sbd",)):
            paths = [path for path in forms if forms[path] in alike]
            if paths and all(map(is_backup, paths)):
                reason = "this backup has no current file beside it; restore its name or remove it"
                raise InputError(reason, Place.of(paths[0]))

    def has_configuration(self, text: str) -> bool:
        return form_of_text(text) not in {None, "status"}

    def is_status(self, text: str) -> bool:
        return form_of_text(text) == "status"
