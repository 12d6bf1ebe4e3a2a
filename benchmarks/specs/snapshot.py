"""The snapshot of Chandy and Lamport, of banks that send each other coins through queues."""

from collections import deque

import quorate as q


class Bank(q.OrderedSort):
    sizes = (3,)


class Snapshot(q.Spec):
    coins: q.Const[int] = 2
    capacity: q.Const[int] = 2
    """A link that holds so much takes no coin, but still a marker."""
    balance: dict[Bank, int] = q.each(0)
    link: dict[tuple[Bank, Bank], deque[str]] = q.each(deque())
    recorded: dict[Bank, int | None] = q.each(None)
    """The balance, and the coins that were on their way to the bank."""
    awaited: dict[Bank, set[Bank]] = q.each(set())
    """The banks whose marker is still to come."""

    @q.init
    def first_bank_has_all(self) -> None:
        self.balance[min(Bank)] = self.coins

    def record(self, bank: Bank) -> None:
        self.recorded[bank] = self.balance[bank]
        self.awaited[bank] = set(Bank) - {bank}
        for other in self.awaited[bank]:
            self.link[bank, other].append("marker")

    @q.action
    def begin(self, bank: Bank) -> None:
        q.require(self.recorded[bank] is None)
        self.record(bank)

    @q.action
    def pay(self, sender: Bank, receiver: Bank) -> None:
        q.require(sender != receiver and self.balance[sender] > 0)
        q.require(len(self.link[sender, receiver]) < self.capacity)
        self.balance[sender] -= 1
        self.link[sender, receiver].append("coin")

    @q.action
    def receive(self, sender: Bank, receiver: Bank) -> None:
        q.require(self.link[sender, receiver])
        if self.link[sender, receiver].popleft() == "coin":
            self.balance[receiver] += 1
            if sender in self.awaited[receiver]:
                self.recorded[receiver] += 1
        else:
            if self.recorded[receiver] is None:
                self.record(receiver)
            self.awaited[receiver].remove(sender)

    @q.always
    def counts_every_coin(self) -> bool:
        is_complete = all(self.recorded[b] is not None and not self.awaited[b] for b in Bank)
        return not is_complete or sum(self.recorded.values()) == self.coins
