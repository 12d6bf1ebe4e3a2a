"""Tables with each construct of the language, as the bodies of the specs in specs.py."""

EXPRESSIONS = """
self.x and self.a or not self.owner
(self.owner or n) == m
0 <= self.x < self.y <= LIMIT
self.x != 0 and 2 // self.x == 1
self.x // self.y == -1 or self.x % self.y == 1
abs(self.x) + int(self.flag) - self.level * 2 == -self.x
self.maybe + 1 > 0
self.maybe is not None and self.maybe > 0
self.flag is True or self.color is Color.RED
self.flag == self.x
self.color.other().value == self.x and self.color.name == "BLUE"
self.phase in ENDS or self.phase == self.mode
self.phase < "done" and self.is_idle == self.flag
COSTS[self.phase] == self.level
(self.x if self.flag else None) == self.maybe
self.double(self.x) == clamp(self.y, high=1)
(k := self.x + 1) > 1 and k < 3
(0, 2, 1)[self.x + 1] == self.y
self.a <= self.b and not self.a >= self.b or self.a.isdisjoint(self.b)
self.a ^ self.b == self.a.union(self.b) - self.a.intersection(self.b)
self.frozen == self.a and self.frozen in self.quorums
any(quorum <= self.a for quorum in self.quorums)
len(self.a | {n, m}) == len([n, m])
len({self.count[v] for v in Node}) == 1
sum(self.count[v] for v in self.a if v != n) == self.x
sum(u == v for u in self.a for v in self.b) == 1
min(self.rounds) == r
max(self.rounds, default=None) == r
self.flag if self.mode == "busy" else print("this is not compiled")
max(((k, self.x) for k in self.rounds), default=None) == (r, 1)
max(self.count.values()) == min(self.x, self.y, 1)
all(self.x // k for k in (1, 2, 0))
sum(k for k in range(self.x + 1)) == self.y and self.y in range(0, 4, 2)
[k for k, _ in enumerate(zip((1, 2), (3, 4)))][1] == self.x
q.majority(self.a) == q.majority(self.a, self.weight)
q.majority(self.a, weights=self.score)
len(self.voters) + sum(self.weight[v] for v in self.voters) == 3 + self.x
self.vote[n] in self.a
self.vote.get(self.owner) is None
self.vote.keys() == self.a and (n, m) in self.vote.items()
self.score == {v: 1 for v in self.a} | {n: 0}
dict.fromkeys(self.a, 1) == dict((v, self.x) for v in Node)
self.log.get(self.x + 1) == "busy"
self.table[n].get(m, 0) == 1
self.group is not None and n in self.group
Ping(n, urgent=True).reply() in self.net
self.items[self.x] == self.y
list(self.role.values()).count("idle") == self.x
self.items and self.items[-1] == len(self.other)
self.items[: self.x] == self.other or self.items[self.x :] == [self.y]
self.items[self.x : self.y] + self.other == list(reversed(self.items))
self.items < self.other or self.logs[n] >= self.logs[m]
(self.logs[n][-1:], len(self.logs[n])) <= (self.logs[m][-1:], 1)
[k for k in self.items if k > 0] == self.other
self.x in self.items and self.items.index(self.x) == self.items.count(self.y)
sum(a == b for a, b in zip(self.items, self.other)) == self.x
any(i == k for i, k in enumerate(self.items, 1))
max(self.items, default=0) == sum(self.other) and set(self.items) != self.numbers
self.queue[0].src == n and self.queue != deque([Ping(m)])
self.line is not None and self.line == [n, m] or self.line[0] == n
self.spare.get(n, []) == self.other
self.ballot.raised() in self.votes and self.ballot[1] == self.ballot.count
self.ballot < Vote(r, 1) and self.ballot >= (r, -1) and len(self.ballot) == 2
max(self.votes, default=None) == self.ballot
max(self.votes, key=lambda v: (v.count, v.round)) == self.ballot
min((k for k in self.rounds | {r}), key=lambda k: (self.x, k), default=None) == self.round
max(self.items, key=abs) == self.x or min(n, m, key=self.count.get) == n
len(self.a) > len(Node) / 2 or self.x / 3 + 1 <= self.y or self.y == self.x / 2 - 1
self.word == "b" or self.word < self.phase or Note(n, "c") in self.notes
isinstance(self.last, Ping | Pong) and replace(self.last, src=n) == self.last
self.last.urgent
self.stamp < Stamp(r, self.x) or (self.x, r) >= (1, self.round)
{u for u, v in self.pairs if v == n} == self.a
self.has_peer(self.a, n)
(n, self.frozen) in self.rings and len(self.rings) > self.x
any(q.majority(ring) for v, ring in self.rings if v in ring)
self.seen.get(frozenset(self.a)) == len({ring for _, ring in self.rings})
""".strip().splitlines()

STATEMENTS = """
self.items.append(self.x)

self.x = self.items.pop(); self.other.insert(self.y, self.x)

self.items.pop(self.x); self.items.remove(self.y)

self.items[self.x] += 1; del self.other[self.y]

del self.items[self.x :]; self.items += self.other

self.items[self.x : self.y] = self.other; self.other.clear()

self.items[self.x :] = (1, 2); self.other = self.items[1:]

log = self.logs[n]; log.append(1); self.logs[m].extend(log[:1])

self.logs[n] = self.logs[m].copy(); self.logs[n].append(0)

self.spare.setdefault(n, []).append(self.x)

for v in self.a:
    self.logs[v].append(self.count[v])

kept = []
for k in self.items:
    if k == self.x:
        break
    kept.append(k)
self.other = kept

for k in list(self.items):
    if k > 0:
        self.items.remove(k)

self.last = self.queue.popleft(); self.queue.appendleft(Pong(n, r))

if yes:
    self.line = [n]
else:
    self.line.append(m)

k, self.x = self.ballot; self.votes.add(Vote(k, count=self.y))

match self.ballot:
    case Vote(_, 0):
        self.x = 0
    case (k, c) if k == r:
        self.x = c

self.word = "b" if yes else self.phase; self.notes.add(Note(n, self.word))

self.notes = {note for note in self.notes if note.text != "c"}

self.x += 1; self.y = self.x

self.x += 5; self.x -= 5

self.x, self.y = self.y, self.x

self.x = self.y = 1

self.x = self.flag

self.level = self.x

self.maybe = self.x if self.flag else None

self.x = self.maybe

self.color = self.color.other()

self.last = Ping(n) if yes else Pong(n, r)

self.stamp = replace(self.stamp, count=self.stamp.count + 1)

q.require(n in self.score); assert self.score[n] != 1

assert self.flag; q.require(yes)

if yes:
    k = 1
self.x = k

if self.x > 0:
    if yes:
        return
    self.x = 0
elif self.x:
    raise ValueError()
self.y = 1

self.a.remove(n); self.a.add(m)

self.a.update(v for v in self.b if v != n); self.b.clear()

self.a &= chosen; self.b ^= self.a

self.frozen = self.frozen.union({n})

self.frozen = {n}

self.a = chosen; self.x = len(chosen)

self.a = set(self.b); self.b.add(n)

self.a = self.b.copy(); self.b.discard(n)

s = self.peers[n]; s.add(m); self.flag = m in self.peers[m]

s = self.a; s -= {n}; put(s, m)

s = self.a if yes else self.b; s.add(n)

s = self.a; self.a = set(); self.b = set(s)

s = self.peers[n]; self.peers[m] = {m}; self.peers[m].add(n); self.a = set(s)

s = set(); t = s; t.add(n); self.a = s

keys = self.vote.keys(); self.vote[n] = m; self.a = set(keys)

self.inbox.setdefault(n, set()).add(m)

self.a = set(self.inbox.pop(n))

self.group = None if self.group else {n}

self.group.add(n)

del self.count[n]

self.x = self.score.pop(n, 0)

self.score.update({v: self.x for v in self.a}); self.vote.clear()

self.score = self.count.copy(); self.score[n] -= 1

self.table[n][m] = self.x

self.log[self.x + 1] = "done"

self.numbers.add(self.x * 2)

self.net = {p for p in self.net if p.src != n}

for v in self.a:
    self.count[v] = clamp(self.count[v] + 1)
    self.role[v] = "busy"

for v in Node:
    self.peers[v].discard(n)
    self.peers[v].add(v)

for v in self.a:
    q.require(v in self.b)

for v in self.a:
    k = self.count[v]
    if k > 0:
        self.x += k
        self.flag = True

for v in set(self.a):
    if v not in self.b:
        self.b.add(v)
        self.a.remove(v)

for u, v in self.pairs:
    self.peers[u].add(v)
    self.count[v] -= 1

for u in self.a:
    for v in self.b:
        self.table[u][v] = 1

for v, s in self.peers.items():
    s.add(v)

for v in self.score:
    self.score[v] = 0

for v in list(self.score):
    if self.score[v]:
        del self.score[v]

for v in self.vote.values():
    self.count[v] = 2

for p in self.net:
    if isinstance(p, Pong):
        continue
    self.a.add(p.src)

for v in self.a:
    if v != n:
        self.flag = True
        break
else:
    self.x = 1

for k in range(3):
    if k == self.y:
        break
    self.x = k - self.x

self.rings.add((n, frozenset(chosen))); self.rings.discard((m, self.frozen))

self.seen[self.frozen] = self.seen.pop(frozenset({n}), 0) + 1

for v, ring in self.rings:
    self.peers[v] |= ring

self.score |= {n: 1}; self.inbox |= {m: {n}}

d = {v: None if v != n else 1 for v in Node}; d[n] += 1; self.maybe = d[m]

for c in Color:
    self.color = c

for k in Round:
    if k in self.rounds:
        self.round = k
        return

for k in sorted(self.numbers, reverse=True):
    self.x = k

match self.phase:
    case "idle" if yes:
        self.x = 1
    case "busy":
        pass
    case _:
        self.x = 2

match self.last:
    case Ping(v, True):
        self.owner = v
    case Pong(round=Round() as k):
        self.round = k

match self.x, self.owner:
    case (0, None):
        self.y = 1
    case (k, _):
        self.y = k
""".strip().split("\n\n")
INITS = [
    "self.x = self.y + 1; self.flag = yes",
    "self.a = chosen; q.require(n in chosen)",
    "self.owner = n; self.peers[n].add(m)",
    "for v in Node:\n    self.score[v] = 1",
    "q.require(self.stamp.round < self.round)",
    "self.round = r; self.last = Pong(n, r) if yes else None",
    "self.vote[n] = m",
]
PROCESS_SPEC = """
from dataclasses import dataclass
import quorate as q

class Node(q.Sort):
    sizes = (2,)

@dataclass(frozen=True)
class Note:
    owner: Node | None
    count: int

class Tested(q.Spec):
    n: int = 0
    owner: Node | None = None
    seen: set[Node] = set()

    def acquire(self, me, cost=1):
        if self.owner is not None:
            yield "waiting"
            if self.owner != me:
                return 0
        self.owner = me
        return cost

    @q.process
    def run(self, me: Node):
        a = b = 0
BODY
"""
PROCESSES = [
    "note = Note(self.owner, self.n)\nyield\nself.owner, self.n = me, note.count + 1",
    "other = q.choose(Node)\nyield\nassert other != self.owner\nself.owner = other",
    "for other in Node:\n    yield\n    self.owner = other",
    "for other in Node:\n    if other != me:\n        yield\n        self.seen.add(other)",
    "for other in [n for n in Node if n != me]:\n    yield\n    self.owner = other",
    "for other in set(Node):\n    self.owner = other\n    yield",
    "for a in sorted({1, 0}, reverse=True):\n    self.n = a\n    yield",
    "for a, b in enumerate((5, 7)):\n    yield\n    self.n = a + b",
    "own = set()\nyield\nown.add(me)\nyield\nself.seen |= own",
    "own = {}\nyield\nown[me] = self.n\nyield\nself.n = own[me] + 1",
    "m = 'a'\nwhile m != 'c':\n    yield\n    m = 'c' if m == 'b' else 'b'",
    "while not (yield from self.acquire(me)):\n    yield\nyield 'in'\nself.owner = None",
    "q.require(not any(q.at(self.run, n, 'in') for n in Node))\nyield 'in'",
    "a = self.n\nyield\nself.n = a + 1 + sum(q.local(self.run, n, 'a') for n in Node)",
    "match self.owner:\n    case None:\n        yield\n        self.owner = me\nself.n += 1",
]

# The remaining tables need the extended compilation.
LISTS = [
    "self.total = self.xs[self.x - 1]",
    "self.xs[self.x - 1] += 1",
    "self.xs[0], self.xs[-1] = self.xs[-1], self.xs[0]",
    "self.ys = self.xs[self.x - 1 : self.y]",
    "self.xs[self.x : self.y] = self.ys",
    "del self.xs[self.x :]\ndel self.xs[0]",
    "self.xs.insert(self.x * 2, 5)",
    "self.total = self.xs.pop(self.x) - self.xs.pop()",
    "self.xs.remove(self.x)",
    "self.total = self.xs.index(self.x) + self.xs.count(1)",
    "own = self.xs\nown += own",
    "old = self.xs\nself.xs = [3]\nself.ys = old + self.xs",
    "self.xs = [0, *self.xs[::-1], *self.other]",
    "self.items = self.xs + [1]",
    "self.items = self.items[::-1]\nself.row = self.row[::-1] + (1, 2)[::-1]",
    "self.xs = [self.y] * self.total",
    "self.xs = [i * e for i, e in enumerate(reversed(self.xs), 1)]",
    "self.xs = [a - b for a, b in zip(self.xs, self.ys)]",
    "self.xs = [*range(self.total, -1, -1), *range(self.x, self.total)]",
    "self.total = max(self.xs) - min(self.ys, default=5) + sum(self.xs)",
    "self.total = q.choose(self.xs)",
    "self.total, *self.ys, self.x = self.xs",
    "self.x, self.y = self.xs",
    "self.waiting.appendleft(n)\nself.owner = self.waiting.pop()",
    "self.waiting.append(self.waiting.popleft())",
    "self.mail.append(self.mail.pop(0).reply())",
    "self.holes.append(self.holes[0] + 1)",
    "self.points.append(self.points[-1]._replace(x=3))",
    "self.row += (1,)\nself.row = self.row[1:] if yes else ()",
    "self.rows.append(tuple(self.xs))\nself.row = self.rows.pop(0)",
    "self.lists[n] = self.lists[m][:1]\nself.lists[m].append(1)",
    "self.batches.setdefault(self.x, []).append(1)",
    "self.xs = list(self.batches.pop(self.x, []))",
    "self.backup = self.backup[1:] if self.backup else self.xs.copy()",
    "self.total = len(self.backup)",
]
FILTERS = [
    "self.ys = [e for e in self.xs[1:] if e > 0] if self.xs else []",
    "self.ys = [i for i in range(self.x) if i != 1] if self.x > 0 else []",
    "self.ys = self.xs and [e for e in self.xs[1:] if e] or []",
    "k = []\nif self.xs:\n    self.xs.pop(0)\n    k = [e for e in self.xs if e]\nself.ys = k",
    "self.lists = {v: [e for e in self.lists[v] if e > 1] for v in Node}",
    "self.xs = [e for e in self.xs if e != self.x]",
    "self.xs[:] = [2 // e for e in self.xs if e < 2]",
    "self.xs = [e for e in self.xs if e] + [0]",
    "self.xs = [*[e for e in self.xs if e]][:1]",
    "self.waiting = deque(v for v in self.waiting if v != n)",
    "self.row = tuple(i for i in range(-1, self.total) if i)",
    "kept = [e for e in self.xs if e]\nself.total = len(kept)\nself.ys = kept",
    "self.total = [e for e in self.xs if e > 0][-1]",
    "self.x, self.y = [e for e in self.xs if e]",
    "for v in self.a:\n    self.lists[v] = [e for e in self.lists[v] if e > 1]",
    "for e in [e for e in self.xs if e]:\n    self.total = e\n    break",
    "kept = [v for v in self.a]\nsame = kept\nsame.append(n)\nself.total = kept.count(n)",
    "kept = [e for e in self.xs if e]\nif yes:\n    kept += [5]\nself.total = sum(kept)",
]
LOOPS = [
    "self.xs = k = list(self.ys)\nfor e in list(k):\n    self.xs.append(e)",
    "for e in self.xs:\n    self.ys.append(e + 1)\n    self.total += e",
    "for e in self.xs:\n    if e:\n        self.ys.append(e)",
    "for e in self.xs:\n    self.batches[self.x].append(e)",
    "new = []\nfor e in self.xs:\n    if e:\n        new.append(e)\nself.xs = new",
    "for e in self.lists[m][1:]:\n    self.lists[n].append(e)",
    "for v in self.a:\n    for e in self.xs:\n        self.lists[v].append(e)",
    "new = [0]\nfor e in self.xs:\n    new.append(-e)\nself.xs = new",
    "new = []\nfor v in Node:\n    for e in self.lists[v]:\n        new.append(e)\n"
    "self.total = sum(new)",
    "for i in range(self.x, len(self.xs)):\n    self.ys.append(self.xs[i])",
    "for v in self.waiting:\n    self.count[v] += 1",
    "for i, v in enumerate(self.waiting):\n    self.slots[i] = v",
    "for i, e in enumerate(self.xs):\n    if e > 0:\n        del self.xs[i]\n        break\n"
    "else:\n    self.flag = True",
    "for e in reversed(self.xs):\n    if e > 0:\n        break\nelse:\n    return\nself.total = e",
    "for e in self.xs:\n    if e > 0:\n        return\n    assert e > 0",
    "for e in self.xs:\n    q.require(e > 0 or e == -1)\n    assert e == 2",
    "for e in self.xs:\n    q.require(e)\n    if 2 // (e + 1):\n        self.x = e\n        break",
    "for a in self.xs:\n    for b in self.ys:\n        if a < b:\n            self.total = a + b\n"
    "            return",
    "for v in Node:\n    for e in self.lists[v]:\n        if e:\n            self.count[v] = e\n"
    "            break",
    "for a, b in itertools.combinations(self.xs, 2):\n    self.total += a - b",
]
SETS_OF_INTS = [
    "self.ids = {e + 1 for e in self.ids} - set(self.xs)",
    "self.ids.remove(self.total)",
    "self.total = len(self.ids | {1}) + sum(self.ids) + max(self.ids)",
    "self.tagged.add((n, self.maybe))\nself.total = len(self.tagged)",
    "self.slots[len(self.slots)] = self.slots.pop(self.x)",
    "(self.total,) = self.ids",
    "a, b = self.ids\nself.total = a + b",
    "a, b = sorted(self.ids, reverse=True)\nself.total = a - b",
]
RECORDS = [
    "self.cell.val += self.cell.bump(2)",
    "own = self.cells[n]\nself.cells[m].bump()\nown.past += [own.val]",
    "old = self.cell\nself.cell = Cell(peers={n})\nself.total = old.val + len(old.peers)",
    "old = self.cell.past\nself.cell.past = []\nself.xs = list(old)",
    "new = Cell()\nsame = new\nsame.peers.add(n)\nself.cell = new",
    "bump = Cell().bump\nbump()\nself.total = bump()",
    "for own in self.cells.values():\n    own.past.append(own.bump())",
    "for v in self.a:\n    self.cells[v].val = len(self.cells[n].peers)",
    "for v in self.a:\n    self.cell.val += 1\n    self.cell.peers.add(v)",
    "for e in self.cell.past:\n    self.cell.val -= e",
    "(self.cell if yes else self.cells[n]).val = 5",
    "self.job.cost += 1",
    "self.job = replace(self.job, done=True) if self.job else Job()",
    "match self.job:\n    case Job(False, cost) as own:\n        own.done = cost > 0",
    "self.jobs.setdefault(self.x, Job()).done = True",
    "self.flag = self.jobs.pop(self.x).done",
    "self.flag = any(a == b for a, b in itertools.combinations(self.cells.values(), 2))",
    "q.choose(self.jobs.values()).cost = 2",
    "self.desk.next = replace(self.desk.job)\nself.desk.job.done ^= True",
]
PROPERTIES = [
    "self.xs[:1] == self.ys[-1:]",
    "self.xs <= self.ys",
    "self.row < (1, 0) or self.row == self.xs",
    "self.row in self.rows",
    "sorted(self.xs) == self.xs",
    "self.points != sorted(self.points)",
    "len(set(self.mail)) == len(self.mail)",
    "len(set(self.xs)) == 2",
    "all(self.xs[i] == self.ys[i] for i in range(len(self.xs)))",
    "any(1 // max(e, 0) >= 0 for e in self.xs)",
    "any(1 // max(e, 0) >= 0 for e in (self.xs if yes else self.row))",
    "any(a // b for a in self.xs for b in self.ys)",
    "all(a < b for a, b in itertools.pairwise(self.xs))",
    "all(a < b for a, b in itertools.combinations(sorted(self.ids), 2))",
    "all(a.val != b.val for a, b in itertools.combinations(self.cells.values(), 2))",
    "any(a in self.peers[b] for a, b in itertools.combinations(Node, 2))",
    "self.has_peer(self.waiting, n)",
    "self.job == self.desk.next or self.job in self.jobs.values()",
]
UNKNOWN_ORDERS = [
    "self.xs = [a - b for a, b in zip(self.xs, self.ys, strict=yes)]",
    "self.flag = any(a != b for a, b in zip(self.xs, self.ys, strict=True))",
    "self.flag = self.ids.isdisjoint(2 // e for e in self.xs)",
    "self.xs, self.ys = [1], [2] * (self.y + 1)\n"
    "if any(a != b for a, b in zip(self.xs, self.ys, strict=True)):\n"
    "    self.total = 0 if len(self.ys) == len(self.xs) else 1",
    "a, b = self.ids\nself.total = a - b",
    "self.flag = all(a < b for a, b in itertools.combinations(self.ids, 2))",
    "self.flag = any(a // b for a, b in itertools.combinations(self.xs, 2))",
    "self.flag = any(2 // e for e in sorted(self.ids, reverse=True))",
    "for e in sorted(self.ids, reverse=True):\n    if e:\n        break\n    raise ValueError",
]
EXTENDED_PROCESSES = [
    "old = list(self.xs)\nyield\nold.append(2)\nyield\nself.xs = old",
    "for e in list(self.xs):\n    yield\n    self.ys.append(e)",
    "for i in range(len(self.xs)):\n    yield\n    self.xs[i] += 1",
    "own = Cell()\nyield\nown.past.append(own.bump())\nyield\nself.cell = own",
    "kept = [e for e in self.xs if e]\nyield\nself.ys = kept",
    "self.xs.clear()\nyield\n"
    "k = [e for e in self.xs[1:] if e] if self.xs else []\nyield\nself.ys = k",
    "seen = set(self.xs)\nyield\nself.ids |= seen",
    "old = self.row\nyield\nself.row = (*old, 2)",
]
