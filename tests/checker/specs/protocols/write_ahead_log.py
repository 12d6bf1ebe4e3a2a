import quorate as q


class Key(q.Sort):
    sizes = (2, q.ANY)


class Wal(q.Spec):
    log: list[tuple[Key, bool]] = []
    memory: dict[Key, bool] = q.each(False)
    disk: dict[Key, bool] = q.each(False)

    def recovered(self):
        return {k: self.latest(k) for k in Key}

    def latest(self, key):
        last = max((i for i, (k, _) in enumerate(self.log) if k == key), default=None)
        return self.disk[key] if last is None else self.log[last][1]

    @q.action
    def put(self, key: Key, value: bool):
        self.log.append((key, value))
        self.memory[key] = value

    @q.action
    def checkpoint(self):
        self.disk = dict(self.memory)
        self.log.clear()

    @q.always
    def recoverable(self):
        return self.recovered() == self.memory
