"""Checks one watch against etcd's guarantees: https://etcd.io/docs/v3.4/learning/api_guarantees/#watch-apis

The clients' shared memory has the acknowledged changes of each revision, as "change 7": [["k1", "put"]], and each
revision that a client has tried to compact, as "compaction 7". Every check yields pairs of a rule and a text.
"""

from collections.abc import Iterator
from typing import Any

Violations = Iterator[tuple[str, str]]


class Watch:
    def __init__(self, prefix: str, start: int) -> None:
        self.prefix, self.start = prefix, start
        self.events: dict[int, list[list[str]]] = {}  # by revision: pairs of a key and "put" or "delete"
        self.complete = start - 1  # the watch has claimed to have sent every event up to this revision
        self.checked = start - 1
        self.answered = 0  # the highest revision in an answer to a request for progress

    def receive(self, events: list[tuple[int, str, str]]) -> Violations:
        """Takes one response, which has all events of its revisions."""
        earlier = self.complete
        for revision, key, kind in events:
            if revision < self.start:
                yield "watch starts early", f"a watch from revision {self.start} got an event of revision {revision}"
            elif revision <= earlier or revision < self.complete:
                yield "watch goes back", f"a watch got an event of revision {revision} after revision {self.complete}"
            else:
                if revision <= self.answered:
                    yield "progress overtakes event", (f"a watch got an event of revision {revision} after a requested "
                                                       f"progress notification of revision {self.answered}")
                self.events.setdefault(revision, []).append([key, kind])
                self.complete = revision

    def progress(self, revision: int) -> Violations:
        """Takes a periodic notification. A client resumes after its revision, which must not lead it back."""
        if revision < self.start - 1:
            yield "progress before start", (f"a watch from revision {self.start} got a progress notification of "
                                            f"revision {revision}")
        self.complete = max(self.complete, revision)

    def compare(self, memory: dict[str, Any]) -> Violations:
        """Compares the events with the acknowledged changes, from where the last call has stopped."""
        for revision in range(self.checked + 1, self.complete + 1):
            if f"change {revision}" not in memory:
                continue
            expected = [change for change in memory[f"change {revision}"] if change[0].startswith(self.prefix)]
            got = self.events.get(revision, [])
            if any(change not in expected for change in got):
                yield "watch event differs", f"a watch got {got} for revision {revision}, which has {expected}"
            elif missing := [change for change in expected if change not in got]:
                compacted = [int(name.split()[1]) for name in memory if name.startswith("compaction ")]
                place = ("at" if revision in compacted else "before" if revision < max(compacted, default=0)
                         else "after any")
                rule = "watch misses write" if any(kind == "put" for _, kind in missing) else "watch misses deletion"
                yield rule, (f"a watch from revision {self.start} reached revision {self.complete} without {missing} "
                             f"of revision {revision}, {place} compaction")
        self.checked = self.complete
