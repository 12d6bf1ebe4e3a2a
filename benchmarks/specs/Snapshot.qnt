// The same as snapshot.py, with the constants of Snapshot.cfg.
// A bank that has not recorded its balance has -1.
module Snapshot {
  pure val Bank = 1.to(3)
  pure val coins = 5
  pure val capacity = 2
  pure val Ends = tuples(Bank, Bank).filter(ends => ends._1 != ends._2)

  var balance: int -> int
  var link: (int, int) -> List[str]
  var recorded: int -> int
  var awaited: int -> Set[int]

  pure def withMarkers(links, b) =
    Ends.mapBy(ends => if (ends._1 == b) links.get(ends).append("marker") else links.get(ends))

  action init = all {
    balance' = Bank.mapBy(b => if (b == 1) coins else 0),
    link' = Ends.mapBy(_ => []),
    recorded' = Bank.mapBy(_ => -1),
    awaited' = Bank.mapBy(_ => Set()),
  }

  action begin = {
    nondet b = Bank.filter(b => recorded.get(b) == -1).oneOf()
    all {
      recorded' = recorded.set(b, balance.get(b)),
      awaited' = awaited.set(b, Bank.exclude(Set(b))),
      link' = withMarkers(link, b),
      balance' = balance,
    }
  }

  action pay = {
    nondet ends = Ends.filter(e => balance.get(e._1) > 0 and link.get(e).length() < capacity).oneOf()
    all {
      balance' = balance.setBy(ends._1, amount => amount - 1),
      link' = link.setBy(ends, queue => queue.append("coin")),
      recorded' = recorded, awaited' = awaited,
    }
  }

  action receive = {
    nondet ends = Ends.filter(e => link.get(e) != []).oneOf()
    val s = ends._1
    val r = ends._2
    val rest = link.setBy(ends, queue => queue.tail())
    if (link.get(ends).head() == "coin") all {
      link' = rest,
      balance' = balance.setBy(r, amount => amount + 1),
      recorded' = if (awaited.get(r).contains(s)) recorded.setBy(r, n => n + 1) else recorded,
      awaited' = awaited,
    } else if (recorded.get(r) == -1) all {
      link' = withMarkers(rest, r),
      recorded' = recorded.set(r, balance.get(r)),
      awaited' = awaited.set(r, Bank.exclude(Set(r, s))),
      balance' = balance,
    } else all {
      link' = rest,
      awaited' = awaited.setBy(r, banks => banks.exclude(Set(s))),
      balance' = balance, recorded' = recorded,
    }
  }

  action step = any { begin, pay, receive }

  val safe = Bank.forall(b => recorded.get(b) != -1 and awaited.get(b) == Set())
    implies Bank.fold(0, (sum, b) => sum + recorded.get(b)) == coins
}
