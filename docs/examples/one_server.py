"""A durable key-value store on n1. The other nodes only redirect clients."""

from lockstep import Machine, NodeId, on_record, on_request
from lockstep.services import Cas, Get, KeyValueStore, Put, Redirect, Result


class OneServer(Machine):
    service = KeyValueStore(Get, Put, Cas, deduplicates=True)

    def __init__(self) -> None:
        self.store: dict[str, str] = {}
        self.latest: dict[int, tuple[int, Result]] = {}  # by client: the serial and result of its latest write

    @on_request
    def serve(self, request: Get | Put | Cas) -> None:
        if self.id != 1:
            self.reply(self.request_id, Redirect(NodeId(1)))
        elif isinstance(request, Get):
            self.reply_when_durable(self.request_id, request.apply(self.store))
        else:
            if request.client not in self.latest or self.latest[request.client][0] < request.serial:
                self.persist(request)
                self.execute(request)
            serial, result = self.latest[request.client]
            if serial == request.serial:
                self.reply_when_durable(self.request_id, result)

    @on_record
    def execute(self, record: Put | Cas) -> None:
        self.latest[record.client] = (record.serial, record.apply(self.store))
