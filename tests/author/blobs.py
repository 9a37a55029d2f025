"""Stores, sends and prints data of any size, for serve_test.py. blobs.cpp and blobs.go do the same."""

from dataclasses import dataclass

from lockstep import Machine, on_message, on_record, on_request


@dataclass
class Write:
    records: int


@dataclass
class Shrink:
    size: int


@dataclass
class Transfer:
    size: int


@dataclass
class Shout:
    size: int


@dataclass
class Echo:
    text: str
    numbers: list[int]


@dataclass
class Item:
    pass


@dataclass
class Blob:
    data: str


@dataclass
class Holds:
    records: int  # the items since the latest blob
    size: int  # of that blob


class Blobs(Machine):
    def __init__(self):
        self.holds = Holds(0, 0)
        self.snapshot = self.commit = 0

    @on_record
    def count(self, record: Item | Blob):
        if isinstance(record, Blob):
            self.holds = Holds(0, len(record.data))
        else:
            self.holds.records += 1

    @on_request
    def write(self, request: Write):
        for _ in range(request.records):
            self.count(Item())
            self.persist(Item())
        self.reply_when_durable(self.request_id, self.holds)

    @on_request
    def shrink(self, request: Shrink):
        blob = Blob("x" * request.size)
        self.count(blob)
        self.snapshot = self.persist(blob)
        self.reply_when_durable(self.request_id, self.holds)

    def persisted(self, upto):
        self.commit = upto
        if 0 < self.snapshot <= upto:
            self.discard_records(self.snapshot)

    @on_request
    def transfer(self, request: Transfer):
        self.send(2, Blob("x" * request.size))

    @on_message
    def receive(self, sender, message: Blob | Holds):
        if isinstance(message, Blob):
            self.send(sender, Holds(0, len(message.data)))
        else:
            self.reply(self.request_id, message)

    @on_request
    def shout(self, request: Shout):
        print("x" * request.size)
        self.notify(Blob("x" * request.size))
        return self.holds

    @on_request
    def echo(self, request: Echo):
        return request
