"""Peterson's lock after locks_auxiliary_vars in tlaplus/Examples, which refines a process."""

from typing import Annotated

import quorate as q

Pid = Annotated[int, q.Range(0, 1)]


class Lock(q.Spec):
    held: bool = False

    @q.process
    def run(self, me: Pid):
        while True:
            yield "wait"
            q.require(not self.held)
            self.held = True
            yield "cs"
            self.held = False
            yield "idle"

    @q.always
    def mutex(self):
        return not (q.at(self.run, 0, "cs") and q.at(self.run, 1, "cs"))


class Peterson(q.Spec):
    polite: q.Const[bool] = True
    flag: dict[Pid, bool] = q.each(False)
    turn: Pid = 0

    @q.process
    def run(self, me: Pid):
        while True:
            self.flag[me] = True
            yield "flagged"
            self.turn = 1 - me if self.polite else me
            yield "wait"
            q.require(not self.flag[1 - me] or self.turn == me)
            yield "cs"
            self.flag[me] = False
            yield "idle"

    progress = q.fair("weak", run, per="me")

    @q.eventually
    def enters(self, p: Pid):
        return q.at(self.run, p, "cs")

    @q.refines(Lock)
    def is_lock(self):
        pc = {
            p: next(
                (label for label in ("start", "cs", "idle") if q.at(self.run, p, label)), "wait"
            )
            for p in (0, 1)
        }
        return {"run": pc, "held": "cs" in pc.values()}


class Pooled(Peterson, violates="enters"):
    progress = q.fair("weak")
