"""Judges the age of a replica against the other times in the input, never against today's date."""

import re
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime, timedelta

_MONTHS = "Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec"
_CLOCK = r"(?P<hour>\d\d):(?P<minute>\d\d):\d\d(?: (?P<half>[AP]M)\b)?"
_FORMATS = (
    rf"(?P<year>\d{{4}})-(?P<month>\d\d)-(?P<day>\d\d)[_T ]{_CLOCK}",
    rf"(?P<month>{_MONTHS}) +(?P<day>\d\d?) {_CLOCK}(?: \S+)? (?P<year>\d{{4}})",
    rf"(?P<day>\d\d?)\.? (?P<month>{_MONTHS}) {_CLOCK}(?: \S+)? (?P<year>\d{{4}})",
    rf"(?P<day>\d\d?) (?P<month>{_MONTHS}) (?P<year>\d{{4}}) {_CLOCK}",
)
_HOURS_BETWEEN_RUNS = {
    r"minutely|hourly|(?:\*:)?[\d*/.,]+": 1,
    r"daily|[\d*/.,:]+": 24,
    r"(?!.*ly)[^~-]+|weekly": 7 * 24,
    # A schedule that the input does not show counts as monthly.
    r"monthly|": 31 * 24,
    r".*": 366 * 24,
}
"""The longest pause that each kind of schedule can have. The first match counts."""
GRACE = timedelta(hours=2)
"""Covers a slow run, and a change to daylight saving time."""


def times_in(text: str) -> Iterator[datetime]:
    """Yield the wall-clock times in a text. Proxmox VE prints no time zone, so all are ignored."""
    for found in (found for form in _FORMATS for found in re.finditer(form, text)):
        year, day, hour, minute = map(int, found.group("year", "day", "hour", "minute"))
        name = found["month"]
        month = int(name) if name.isdecimal() else _MONTHS.split("|").index(name) + 1
        if found["half"]:
            hour = hour % 12 + (12 if found["half"] == "PM" else 0)
        with suppress(ValueError):
            yield datetime(year, month, day, hour, minute, tzinfo=UTC)


def allowed_age(schedule: str) -> timedelta:
    """The age up to which a replica can be on this schedule."""
    schedule = schedule.removesuffix("UTC").strip()
    kind = next(kind for kind in _HOURS_BETWEEN_RUNS if re.fullmatch(kind, schedule))
    return timedelta(hours=_HOURS_BETWEEN_RUNS[kind]) + GRACE
