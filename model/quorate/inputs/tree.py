"""Walks a repository once, and finds the few files that may have to do with a cluster."""

import os
import re
import subprocess
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.checker.candidates import is_candidate
from quorate.checker.listing import own_names
from quorate.files.folder import current_folder

_OF_TOOLS = re.compile(
    r"\.(?:git|hg|svn|jj|venv|tox|nox|cache|idea|vscode|devcontainer|terraform|terragrunt-cache"
    r"|vagrant|ansible|gradle|next|yarn|direnv|ssh|gnupg|aws|kube|quorate(?:-.*)?)"
)
_LIST_IGNORED = "ls-files -z --others --ignored --directory --exclude-per-directory=.gitignore"


@dataclass
class Tree:
    """The `candidates` below `root`, among which are broken links and unreadable folders.

    `sizes` has the number of files in and below each folder that has a candidate.
    """

    root: Path
    is_excluded: Callable[[Path], bool]
    takes_every_file: bool = False
    candidates: set[Path] = field(default_factory=set)
    sizes: dict[Path, int] = field(default_factory=dict)
    others: list[str] = field(default_factory=list)
    """The remaining files, such as source code. Some of them may be among those that it `skips`."""
    skipped: list[Path] = field(default_factory=list)
    """The files and folders that are hidden or that Git ignores, except those of tools."""

    def __post_init__(self) -> None:
        self._ignored = {*_ignored_by_git(self.root)}
        self.sizes[self.root] = self._walk(self.root, [self.root.resolve()])

    def skips(self, path: Path) -> bool:
        return path != self.root and (path in self._ignored or self.is_excluded(path))

    def _is_users(self, path: Path) -> bool:
        if _OF_TOOLS.fullmatch(path.name) or self.is_excluded(path):
            return False
        is_marked = any(os.path.exists(path / name) for name in ("pyvenv.cfg", "CACHEDIR.TAG"))
        is_loop = path.is_symlink() and path.parent.resolve().is_relative_to(path.resolve())
        return not (is_marked or is_loop)

    def _walk(self, folder: Path, above: Sequence[Path]) -> int:
        """Collect the candidates below a folder, and return the number of its files."""
        try:
            names = own_names(folder, is_top=folder == self.root)
        except OSError:
            self.candidates.add(folder)
            self.sizes[folder] = 0
            return 0
        ignored = (folder / name for name in names if folder / name in self._ignored)
        self.skipped += filter(self._is_users, (*folder.glob(".*"), *ignored))
        size, known = 0, len(self.candidates)
        # Proxmox VE keeps its keys in priv, and an sos report has thousands of unrelated files.
        takes_all = self.takes_every_file or "sos_commands" in names or "priv" in folder.parts
        for name, entry in names.items():
            if not (os.path.isdir(entry) if entry.is_symlink() else entry.is_dir()):
                size += 1
                is_broken = entry.is_symlink() and not os.path.exists(entry)
                if (takes_all or is_broken or is_candidate(entry.path)) and not self.skips(
                    folder / name
                ):
                    self.candidates.add(folder / name)
                else:
                    self.others.append(entry.path)
                    # A repository may have far more of these than fit into memory.
                    current_folder().files.pop(folder / name, None)
            elif not self.skips(path := folder / name):
                real = path.resolve() if entry.is_symlink() else above[-1] / name
                is_loop = entry.is_symlink() and any(one.is_relative_to(real) for one in above)
                size += 0 if is_loop else self._walk(path, [*above, real])
        if len(self.candidates) > known:
            self.sizes[folder] = size
        return size


def _ignored_by_git(root: Path) -> Iterator[Path]:
    """Yield what .gitignore hides below a folder, unless it hides the folder itself.

    Git never ignores a file that it tracks, and neither does quorate.
    """
    real = root.resolve()
    listed = None
    if any(os.path.exists(folder / ".git") for folder in (real, *real.parents)):
        listed = git(root, *_LIST_IGNORED.split())
    elif os.path.isfile(root / ".gitignore"):
        with TemporaryDirectory() as empty:
            git(Path(empty), "init", "--bare", "--template=")
            listed = git(root, f"--git-dir={empty}", "--work-tree=.", *_LIST_IGNORED.split())
    paths = [root / name for name in (listed or "").split("\0") if name]
    yield from () if root in paths else paths


def git(folder: Path, *arguments: str) -> str | None:
    """Return the output of a Git command, or None if it fails or Git is not installed."""
    # A hook has variables that describe its own repository, and fsmonitor can name a program.
    environment = {k: v for k, v in os.environ.items() if not re.match("GIT_(?:DIR|WORK|INDEX)", k)}
    command = ["git", "-c", "core.fsmonitor=", "-C", str(folder), *arguments]
    try:
        run = subprocess.run(command, capture_output=True, env=environment, check=True)
    except OSError, subprocess.CalledProcessError:
        return None
    return os.fsdecode(run.stdout)
