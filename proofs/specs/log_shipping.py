"""A primary ships its log to backups, over a network that reorders, repeats and loses messages.

Each message carries one entry and its index, and a backup accepts only the next index.
"""

from dataclasses import dataclass

import quorate as q


class Backup(q.Sort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Ship:
    receiver: Backup
    index: int
    value: Value


class LogShipping(q.Spec):
    log: list[Value] = []
    copy: dict[Backup, list[Value]] = q.each([])
    next_index: dict[Backup, int] = q.each(0)
    sent: set[Ship] = set()  # A message may arrive any number of times, or never.

    def accepts(self, message: Ship) -> bool:
        return message.index == len(self.copy[message.receiver])

    @q.action
    def write(self, value: Value) -> None:
        """By the primary. `value` is appended to the log."""
        self.log.append(value)

    @q.action
    def ship(self, backup: Backup) -> None:
        """By the primary. The next entry is sent to `backup`, without waiting for a reply."""
        index = self.next_index[backup]
        q.require(index < len(self.log))
        self.sent.add(Ship(backup, index, self.log[index]))
        self.next_index[backup] += 1

    @q.action
    def apply(self, message: Ship) -> None:
        """A backup appends an entry that it has received."""
        q.require(message in self.sent and self.accepts(message))
        self.copy[message.receiver].append(message.value)

    @q.fault
    def restart(self, backup: Backup) -> None:
        """`backup` loses its last entry, and tells the primary where to resume."""
        q.require(self.copy[backup])
        self.copy[backup].pop()
        self.next_index[backup] = len(self.copy[backup])

    @q.always
    def copies_are_prefixes(self, backup: Backup) -> bool:
        """Each backup's log is a prefix of the primary's."""
        return self.copy[backup] == self.log[: len(self.copy[backup])]


class AcceptsGaps(LogShipping, violates="copies_are_prefixes"):
    """A backup rejects old messages, but does not notice a gap.

    The second entry overtakes the first, and the backup stores it in the first position.
    """

    def accepts(self, message: Ship) -> bool:
        return message.index >= len(self.copy[message.receiver])
