// The same as go_back_n.py, with the constants of GoBackN.cfg.
module GoBackN {
  pure val messages = 8
  pure val window = 3
  pure val capacity = 4

  var acknowledged: int
  var sent: int
  var frames: List[{ number: int, payload: int }]
  var acks: List[int]
  var delivered: List[int]

  pure def number(position) = (position + messages * (window + 1)) % (window + 1)
  pure def front(queue) = queue.slice(0, queue.length() - 1)

  action init = all { acknowledged' = 0, sent' = 0, frames' = [], acks' = [], delivered' = [] }

  action send = all {
    sent < messages, sent < acknowledged + window, frames.length() < capacity,
    frames' = frames.append({ number: number(sent), payload: sent }),
    sent' = sent + 1,
    acknowledged' = acknowledged, acks' = acks, delivered' = delivered,
  }

  action timeOut = all {
    sent > acknowledged,
    sent' = acknowledged,
    acknowledged' = acknowledged, frames' = frames, acks' = acks, delivered' = delivered,
  }

  action receive = all {
    frames != [], acks.length() < capacity,
    val isNext = frames.head().number == number(delivered.length())
    val after = if (isNext) delivered.append(frames.head().payload) else delivered
    all { delivered' = after, acks' = acks.append(number(after.length())) },
    frames' = frames.tail(),
    acknowledged' = acknowledged, sent' = sent,
  }

  action slide = all {
    acks != [],
    val after = acknowledged + number(acks.head() - acknowledged)
    all { acknowledged' = after, sent' = if (sent < after) after else sent },
    acks' = acks.tail(),
    frames' = frames, delivered' = delivered,
  }

  action loseFrame = all {
    frames != [],
    frames' = front(frames),
    acknowledged' = acknowledged, sent' = sent, acks' = acks, delivered' = delivered,
  }

  action loseAck = all {
    acks != [],
    acks' = front(acks),
    acknowledged' = acknowledged, sent' = sent, frames' = frames, delivered' = delivered,
  }

  action step = any { send, timeOut, receive, slide, loseFrame, loseAck }

  val safe = delivered == range(0, delivered.length()) and acknowledged <= delivered.length()
}
