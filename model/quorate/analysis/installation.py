"""Finds the Git source and commit that quorate was installed from, for a workflow to pin."""

import filecmp
import json
import re
from contextlib import suppress
from importlib import metadata
from pathlib import Path
from urllib.parse import urlsplit
lazy from urllib.request import url2pathname

from quorate.inputs.tree import git

_PACKAGE = Path(__file__).parents[1]
_REMOTE = re.compile(
    r"(?a)(https?|ssh|git)://(?:([^/?#]*)@)?(\w[\w.-]*(?::\d+)?)(/[\w.~%+/-]+)(?:[?#][^@]*)?"
)
"""The host and path have no character that YAML, a quoted shell word or GitHub would interpret."""


def pinned_source() -> str | None:
    """Return a URL for pip, or None if no remote repository is known to have this quorate."""
    # A wheel's record has no commit, and an installation from an index has no record (PEP 610).
    with suppress(metadata.PackageNotFoundError, ValueError, KeyError, TypeError, OSError):
        record = json.loads(metadata.distribution("quorate").read_text("direct_url.json") or "")
        url = record["url"]
        commit = record["vcs_info"]["commit_id"] if "vcs_info" in record else ""
        if urlsplit(url).scheme == "file":
            checkout = Path(url2pathname(urlsplit(url).path))
            commit = commit or _installed_commit(checkout)
            url = _remote_with(commit, checkout)
        elif record["vcs_info"]["vcs"] != "git":
            return None
        address, folder = _without_credentials(url), record.get("subdirectory", "")
        if (
            address
            and re.fullmatch("[0-9a-f]{40,64}", commit)
            and re.fullmatch(r"[\w./-]*", folder)
        ):
            return f"git+{address}@{commit}" + (f"#subdirectory={folder}" if folder else "")
    return None


def _installed_commit(checkout: Path) -> str:
    """Return HEAD, unless the checkout has been edited or has moved on since the installation."""
    sources = checkout / "model" / "quorate"
    names = (git(sources, "ls-files", "-z") or "").split("\0")[:-1]
    is_installed = names and all(filecmp.cmp(sources / name, _PACKAGE / name) for name in names)
    if not (is_installed and (checkout / ".git").exists()) or git(sources, "status", "-z", "."):
        return ""
    return (git(checkout, "rev-parse", "HEAD") or "").strip()


def _remote_with(commit: str, checkout: Path) -> str:
    """Return the URL of a remote that had the commit at the last fetch, preferably origin."""
    remotes = (git(checkout, "remote") or "").split()
    for remote in sorted(remotes, key=lambda name: name != "origin"):
        url = (git(checkout, "remote", "get-url", "--", remote) or "").strip()
        branches = git(checkout, "for-each-ref", f"--contains={commit}", f"refs/remotes/{remote}/")
        if branches and _without_credentials(url):
            return url
    return ""


def _without_credentials(url: str) -> str | None:
    # pip does not accept Git's short form, user@host:path.
    url = re.sub(r"^([\w.@-]{2,}):(?!//)/?", r"ssh://\1/", url)
    if not (parts := _REMOTE.fullmatch(url)):
        return None
    scheme, user, host, path = parts.groups()
    if host in {"github.com", "gitlab.com"}:
        scheme = "https"  # A runner has no SSH key, and these hosts use the same paths for both.
    account = "git@" if (scheme, user) == ("ssh", "git") else ""
    return f"{scheme}://{account}{host}{path}"
