// The same as lamport_mutex.py, with the constants of LamportMutex.cfg.
// A stamp of 0 in a queue stands for a missing key.
module LamportMutex {
  pure val Proc = 1.to(3)
  pure val maxClock = 6
  pure val capacity = 3
  pure val Links = tuples(Proc, Proc).filter(link => link._1 != link._2)

  var clock: int -> int
  var queue: (int, int) -> int
  var acks: int -> Set[int]
  var inside: Set[int]
  var network: (int, int) -> List[{ kind: str, stamp: int }]

  def arriving(kind) =
    Links.filter(link => network.get(link) != [] and network.get(link).head().kind == kind)
  def hasRoom(p) = Proc.forall(o => o == p or network.get((p, o)).length() < capacity)
  def broadcast(p, message) =
    Links.mapBy(link => if (link._1 == p) network.get(link).append(message) else network.get(link))
  def received(link) = network.setBy(link, channel => channel.tail())
  def timeAfter(link) = {
    val stamp = network.get(link).head().stamp
    1 + (if (stamp > clock.get(link._2)) stamp else clock.get(link._2))
  }
  def isFirst(p) = Proc.forall(s => {
    val own = queue.get((p, p))
    val other = queue.get((p, s))
    other == 0 or (if (s < p) own < other else own <= other)
  })

  action init = all {
    clock' = Proc.mapBy(_ => 1),
    queue' = tuples(Proc, Proc).mapBy(_ => 0),
    acks' = Proc.mapBy(_ => Set()),
    inside' = Set(),
    network' = Links.mapBy(_ => []),
  }

  action request = {
    nondet p = Proc.filter(p => queue.get((p, p)) == 0 and hasRoom(p)).oneOf()
    all {
      queue' = queue.set((p, p), clock.get(p)),
      acks' = acks.set(p, Set(p)),
      network' = broadcast(p, { kind: "request", stamp: clock.get(p) }),
      clock' = clock, inside' = inside,
    }
  }

  action onRequest = {
    nondet link = arriving("request")
      .filter(l => timeAfter(l) <= maxClock and network.get((l._2, l._1)).length() < capacity)
      .oneOf()
    val back = (link._2, link._1)
    all {
      clock' = clock.set(link._2, timeAfter(link)),
      queue' = queue.set(back, network.get(link).head().stamp),
      network' = received(link).setBy(back, channel => channel.append({ kind: "ack", stamp: 0 })),
      acks' = acks, inside' = inside,
    }
  }

  action onAck = {
    nondet link = arriving("ack").oneOf()
    all {
      acks' = acks.setBy(link._2, senders => senders.union(Set(link._1))),
      network' = received(link),
      clock' = clock, queue' = queue, inside' = inside,
    }
  }

  action onRelease = {
    nondet link = arriving("release").oneOf()
    all {
      queue' = queue.set((link._2, link._1), 0),
      network' = received(link),
      clock' = clock, acks' = acks, inside' = inside,
    }
  }

  action enter = {
    nondet p = Proc.exclude(inside).filter(p => acks.get(p) == Proc and isFirst(p)).oneOf()
    all {
      inside' = inside.union(Set(p)),
      clock' = clock, queue' = queue, acks' = acks, network' = network,
    }
  }

  action leave = {
    nondet p = inside.filter(hasRoom).oneOf()
    all {
      inside' = inside.exclude(Set(p)),
      queue' = queue.set((p, p), 0),
      acks' = acks.set(p, Set()),
      network' = broadcast(p, { kind: "release", stamp: 0 }),
      clock' = clock,
    }
  }

  action step = any { request, onRequest, onAck, onRelease, enter, leave }

  val safe = inside.size() <= 1
}
