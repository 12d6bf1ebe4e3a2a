"""Exchanges lines with a program of the user, and ends every process that the program starts."""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import uuid
from contextlib import suppress
from io import BufferedReader, BufferedWriter
from queue import Empty, SimpleQueue
from threading import Thread
from time import monotonic
from typing import Any, Self

import psutil

from quorate.errors import QuorateError
from quorate.workers.processes import exit_in_words, signals_held, tree_of

MARKER = "QUORATE_PROGRAM_ID"
"""An environment variable that identifies the program's descendants, even orphaned ones."""

_MOST_MEGABYTES = 16
_STDERR_BYTES = 2000
_GRACE = 1.0
_TICK = 0.1
_UNASKED = "printed more lines than it received; reply once to each line, and log to stderr"


class ProgramError(QuorateError):
    """Raised when a program does not reply properly. The text is a sentence without its subject."""


def command_words(command: str, *, windows: bool = sys.platform == "win32") -> list[str]:
    """Split a command at unquoted spaces, unless all of it is the path of a file."""
    if os.path.isfile(command):
        return [shutil.which(command) or os.path.abspath(command)]
    words = shlex.shlex(command, posix=True)
    words.whitespace_split, words.commenters = True, ""
    if windows:
        words.escape, words.quotes = "", '"'
    return [*words]


class Program:
    """A running program that answers each line with one line, within `seconds`.

    Each pipe has a thread, because Windows cannot wait for a pipe with a time limit.
    """

    def __init__(self, command: str, seconds: float) -> None:
        self._command, self._seconds, self._id = command, seconds, uuid.uuid4().hex
        self._requests = SimpleQueue[bytes]()
        self._replies = SimpleQueue[bytes | ProgramError]()
        self._request_count = 0
        self._stderr = b""
        self._descendants: list[Any] = []

    def __enter__(self) -> Self:
        try:
            name, *arguments = command_words(self._command)
        except ValueError:
            raise ProgramError("is empty or has an unclosed quote; correct the command") from None
        try:
            self._process = process = subprocess.Popen(
                # Windows finds a script such as npm.cmd only by its full name.
                [shutil.which(name) or name, *arguments],
                bufsize=0,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                env={**os.environ, MARKER: self._id},
                start_new_session=True,
            )
        except OSError as error:
            raise ProgramError(
                f"cannot be started ({name}: {error.strerror}); give a program and its arguments, "
                "and quote paths that contain spaces"
            ) from None
        try:
            self._threads = [
                Thread(target=self._write, args=[process.stdin], daemon=True),
                Thread(target=self._read, args=[process.stdout], daemon=True),
                Thread(target=self._read_stderr, args=[process.stderr], daemon=True),
            ]
            # The threads inherit the mask, so that only the main thread receives signals.
            with signals_held():
                for thread in self._threads:
                    thread.start()
        except BaseException:
            self._kill()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self._kill()
        self._requests.put(b"")
        for thread in self._threads:
            thread.join(_GRACE)

    @property
    def stderr(self) -> str:
        """The end of the program's error output."""
        return self._stderr.decode(errors="replace")

    def ask(self, line: str) -> str:
        """Send a line, and return the next line of output that is not blank."""
        self._request_count += 1
        self._requests.put(line.encode())
        deadline = monotonic() + self._seconds
        while monotonic() < deadline:
            # A child may keep the pipe open after the program has exited.
            has_exited = self._process.poll() is not None
            try:
                reply = self._replies.get(timeout=_GRACE if has_exited else _TICK)
            except Empty:
                if has_exited:
                    raise self._exit_error() from None
                continue
            if isinstance(reply, ProgramError):
                raise reply
            if not reply:
                raise self._exit_error()
            try:
                return reply.decode()
            except UnicodeDecodeError:
                raise ProgramError("printed text that is not UTF-8; change its encoding") from None
        raise ProgramError(
            f"did not reply within {self._seconds:g} s; make it read one line at a time, end each "
            "reply with a newline and flush its output, or raise --driver-timeout"
        )

    def finish(self) -> int | None:
        """Close the program's input, and return its exit code if it ends soon.

        Raises `ProgramError` if the program prints more.
        """
        # Once the program has exited, its children can no longer be found through it.
        self._descendants = tree_of(self._process.pid)
        self._requests.put(b"")
        with suppress(Empty, subprocess.TimeoutExpired):
            if self._replies.get(timeout=_GRACE):
                raise ProgramError(_UNASKED)
            self._process.wait(_GRACE)
        return self._process.poll()

    def _exit_error(self) -> ProgramError:
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(_GRACE)
        how = exit_in_words(self._process.returncode)
        return ProgramError(f"{how}; it must keep replying until its input ends")

    def _write(self, pipe: Any) -> None:
        with suppress(OSError), BufferedWriter(pipe) as stream:
            while request := self._requests.get():
                stream.write(request)
                stream.flush()

    def _read(self, pipe: Any) -> None:
        """Queue the replies. Reading stops at a flood, so that memory stays bounded."""
        longest, reply_count = _MOST_MEGABYTES << 20, 0
        with BufferedReader(pipe) as stream:
            while line := stream.readline(longest):
                if len(line) == longest:
                    reason = f"printed {_MOST_MEGABYTES} MB without a newline; shorten its replies"
                    self._replies.put(ProgramError(reason))
                    return
                if reply := line.removeprefix(b"\xef\xbb\xbf").strip():
                    self._replies.put(reply)
                    reply_count += 1
                    # One surplus line is passed on, because its text may explain the mistake.
                    if reply_count > self._request_count + 1:
                        self._replies.put(ProgramError(_UNASKED))
                        return
        self._replies.put(b"")

    def _read_stderr(self, pipe: Any) -> None:
        with pipe:
            while chunk := pipe.read(1 << 16):
                self._stderr = (self._stderr + chunk)[-_STDERR_BYTES:]

    def _kill(self) -> None:
        with signals_held():
            tree = tree_of(self._process.pid) if self._process.returncode is None else []
            if sys.platform != "win32":
                with suppress(OSError):
                    os.killpg(self._process.pid, signal.SIGKILL)
            for process in (*tree, *self._descendants, *self._marked_processes()):
                with suppress(psutil.Error):
                    process.kill()
            with suppress(subprocess.TimeoutExpired):
                self._process.wait(_GRACE)

    def _marked_processes(self) -> list[Any]:
        """Find the descendants that have left the process group, which Windows does not have."""
        marked, earliest = [], psutil.Process().create_time()
        for process in psutil.process_iter():
            with suppress(psutil.Error, OSError):
                if process.create_time() >= earliest and process.environ().get(MARKER) == self._id:
                    marked.append(process)
        return marked
