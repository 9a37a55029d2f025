"""Serves an embedded database over HTTP on port 8000: PUT /KEY?VALUE and GET /KEY.

Usage: embedded_server.py sqlite|leveldb [--sync-each]
The server exits after any error of the database, so that the next start recovers it.
"""
import socket
import sys
from typing import Protocol


class Store(Protocol):
    def get(self, key: bytes) -> bytes | None: ...
    def put(self, key: bytes, value: bytes) -> None: ...


class Sqlite:
    def __init__(self) -> None:
        import sqlite3
        self.db = sqlite3.connect("store.db", isolation_level=None)
        self.db.execute("PRAGMA synchronous = EXTRA")
        self.db.execute("CREATE TABLE IF NOT EXISTS store (key PRIMARY KEY, value)")

    def get(self, key: bytes) -> bytes | None:
        row = self.db.execute("SELECT value FROM store WHERE key = ?", (key,)).fetchone()
        return None if row is None else bytes(row[0])

    def put(self, key: bytes, value: bytes) -> None:
        self.db.execute("INSERT OR REPLACE INTO store VALUES (?, ?)", (key, value))


class LevelDb:
    """Syncs only the last of several writes, as LevelDB's manual suggests for bulk updates."""

    def __init__(self) -> None:
        import plyvel
        self.db = plyvel.DB("store", create_if_missing=True, write_buffer_size=64 << 10)

    def get(self, key: bytes) -> bytes | None:
        value: bytes | None = self.db.get(key)
        return value

    def put(self, key: bytes, value: bytes) -> None:
        self.db.put(key, value, sync="--sync-each" in sys.argv)
        self.db.put(b"bulk", bytes(20_000), sync="--sync-each" in sys.argv)
        self.db.put(b"marker", b"", sync=True)


def serve(store: Store) -> None:
    listener = socket.create_server(("", 8000))
    while True:
        with listener.accept()[0] as client:
            client.settimeout(0.2)
            try:
                method, target, _ = client.recv(4096).split(b" ", 2)
            except (OSError, ValueError):
                continue  # the client has gone
            key, _, value = target.partition(b"?")
            if method == b"PUT":
                store.put(key, value)
            body = store.get(key) or b""
            reply = b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
            try:
                client.sendall(reply)
            except OSError as error:
                print(f"the reply was not sent: {error}")


if __name__ == "__main__":
    if sys.argv[1] == "sqlite":
        serve(Sqlite())
    else:
        serve(LevelDb())
