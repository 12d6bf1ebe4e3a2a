"""The program `quorate`, also started by `python -m quorate`."""

import atexit
import contextlib
import gc
import os
import sys


def program() -> None:
    """Runs the command line, and then ends the process at once.

    Python would free every formula one by one at the end, which takes as long as a small proof.
    `_Ending` is registered first, so it runs after everything else that is registered with
    `atexit`.
    """
    # Reference counting frees the terms, so there is little garbage. Searching everything that is
    # loaded for it takes as long as a small proof.
    gc.set_threshold(200_000, 10, 20)
    from quorate.cli import main  # noqa: PLC0415 - after the line above

    ending = _Ending()
    atexit.register(ending.at_once)
    try:
        main(prog_name="quorate")
    except SystemExit as end:
        ending.code = end.code
        raise


class _Ending:
    """Ends the process with the exit code of the command. Without one, as after an exception,
    Python ends the process as usual."""

    code: object = None

    def at_once(self) -> None:
        if not isinstance(self.code, int):
            return
        for stream in (sys.stdout, sys.stderr):
            with contextlib.suppress(OSError, ValueError):
                stream.flush()
        os._exit(self.code)


if __name__ == "__main__":
    program()
