"""What the profiles of the Redis charts share: finding a chart's files, and checking its script."""

import re
from collections.abc import Iterator
from dataclasses import replace

from quorate.errors import InputError, Place
from quorate.families.deployment.kubernetes.workloads import Container
from quorate.families.deployment.reading import ALL, WRITES, Reading
from quorate.families.deployment.values import Value

_CONTROL = re.compile(
    r"(#.*|\w+\(\) \{|\}|else|fi|done|esac|;;|break|\"\w+\"\)|(exit|return) \d|set [-+]\w+|sleep .*"
    r"|(el)?if .*(then|\]\])|then|"
    r"(for|while|until) .*; ?do|case .* in|(echo|info|debug|error|warn) [^>|]*)?"
)


def script_path(container: Container) -> str:
    """Return the script that a container passes to a shell, if the command does nothing else."""
    command = " ".join(word.text.strip() for word in (*container.command, *container.args))
    found = re.fullmatch(r"(?:/bin/)?(?:ba)?sh (?:-e?c )?(\S+)", command)
    return found[1] if found else ""


def mounted(container: Container, path: str) -> Value:
    if path not in container.files:
        reason = (
            f"the ConfigMap with {path.rpartition('/')[2]} is missing; give the whole output of "
            "helm template, or of: kubectl get pods,nodes,pvc,pv,pdb,services,configmaps -o yaml"
        )
        raise InputError(reason, container.spec.place)
    return container.files[path]


def lines(file: Value) -> Iterator[Value]:
    for number, line in enumerate(file.text.split("\n"), file.place.line or 1):
        place = Place(file.place.source, number)
        if len(line) > 2000:
            raise InputError("this line has over 2,000 characters; shorten it", place)
        yield Value(line.strip(), place)


def is_control(line: str) -> bool:
    """Whether a line only structures the script or prints a message."""
    return bool(_CONTROL.fullmatch(line))


def pass_over_logic(script: Value, reading: Reading) -> None:
    """Record a script's tests and the order of its commands, which no profile follows."""
    texts = (line.strip() for line in script.text.split("\n"))
    steps = (
        text if re.match(r"(?:if|elif|while|until) ", text) else re.split("[ =]", text)[0]
        for text in texts
        if text and not text.startswith("#")
    )
    reading.pass_over(Value("\n".join(steps), script.place))


def report_change(place: Place, chart: str, reading: Reading) -> None:
    reason = f"the start script differs from that of {chart}, and may change the configuration"
    reading.unknown(ALL, place, reason)


def check_hooks(container: Container, reading: Reading, *own_init: str) -> None:
    """State what the chart's restart logic needs, and doubt the code that a user has added."""
    reading.condition(WRITES, "a restarting pod learns the current master from a Sentinel")
    # Only the form of each line is checked, so a deleted line or a changed test goes unnoticed.
    reading.condition(ALL, "the chart's start scripts have not been edited", is_prescribed=True)
    if hook := container.spec["lifecycle.postStart"]:
        reading.unknown(ALL, hook.place, "a postStart hook may change the configuration")
    for init in container.pod.spec["initContainers"].items:
        if init["name"].text not in own_init and init["volumeMounts"].items:
            reading.unknown(ALL, init.place, "an added init container may change the configuration")


def started(container: Container, program: str, path: str, file: Value) -> Container:
    """Return a container that runs the program directly on a generated file."""
    command = (Value(program, file.place), Value(path, file.place))
    return replace(container, command=command, args=(), files={**container.files, path: file})
