"""A write waits for `w` standbys, and a promotion consults `r`. Use --solve-for r,w."""

import quorate as q


class Standby(q.Sort):
    sizes = (3, q.ANY)


class Flexible(q.Spec):
    r: q.Const[int]
    w: q.Const[int]
    written: int = 0
    acknowledged: int = 0
    position: dict[Standby, int] = q.each(0)
    detached: set[Standby] = set()
    promoted: Standby | None = None

    @q.init
    def quorums_are_possible(self):
        q.require(1 <= self.r <= len(Standby) and 1 <= self.w <= len(Standby))

    @q.action
    def write(self):
        self.written += 1

    @q.action
    def stream(self, s: Standby):
        q.require(s not in self.detached and self.position[s] < self.written)
        self.position[s] += 1

    @q.action
    def acknowledge(self):
        q.require(sum(p > self.acknowledged for p in self.position.values()) >= self.w)
        self.acknowledged += 1

    @q.action
    def detach(self, s: Standby):
        self.detached.add(s)

    @q.action
    def promote(self, s: Standby):
        q.require(self.promoted is None and s in self.detached and len(self.detached) >= self.r)
        q.require(self.position[s] == max(self.position[o] for o in self.detached))
        self.promoted = s

    @q.always
    def nothing_lost(self):
        return self.promoted is None or self.position[self.promoted] >= self.acknowledged
