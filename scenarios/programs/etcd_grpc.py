"""One gRPC stream without threads, for etcd's watches. The JSON gateway cannot take further requests on a stream.

A client is started for every run, so this avoids the import time and the threads of a gRPC library. It does not decode
headers: a stream that ends, for whatever reason, raises an OSError.
"""

import socket
from collections.abc import Iterator
from typing import Any

DATA, HEADERS, RESET, SETTINGS, PING, GO_AWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8  # RFC 9113, section 6
ACK = END_STREAM = 1
END_HEADERS = 4


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(fields: dict[int, int | bytes]) -> bytes:
    """A Protocol Buffers message with these numbered fields."""
    return b"".join(varint(tag << 3) + varint(value) if isinstance(value, int)
                    else varint(tag << 3 | 2) + varint(len(value)) + value for tag, value in fields.items())


def fields_of(message: bytes) -> Iterator[tuple[int, Any]]:
    at = 0

    def number() -> int:
        nonlocal at
        at += 1
        return message[at - 1] if message[at - 1] < 128 else message[at - 1] & 127 | number() << 7

    while at < len(message):
        tag, value = number(), number()
        if tag & 7 == 2:
            at += value
            yield tag >> 3, message[at - value:at]
        else:
            yield tag >> 3, value


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


class Stream:
    def __init__(self, host: str, port: int, method: str, timeout: float) -> None:
        headers = {":method": "POST", ":scheme": "http", ":path": method, ":authority": host,
                   "content-type": "application/grpc", "te": "trailers"}
        block = b"".join(b"\0%c%b%c%b" % (len(name), name.encode(), len(value), value.encode())
                         for name, value in headers.items())
        self.frames = self.messages = b""
        self.server = socket.socket()
        self.server.settimeout(timeout)
        self.server.connect((host, port))
        self.server.setblocking(False)
        self.server.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, b"")
                            + frame(HEADERS, END_HEADERS, 1, block))

    def send(self, message: bytes) -> None:
        self.server.sendall(frame(DATA, 0, 1, b"\0" + len(message).to_bytes(4, "big") + message))

    def receive(self) -> Iterator[bytes]:
        """The messages that have arrived. The server sends at most 64 KiB between two calls."""
        try:
            data = self.server.recv(1 << 17)
        except BlockingIOError:
            return
        if not data:
            raise OSError("the server has closed the connection")
        self.frames += data
        answers, consumed = b"", 0
        while len(self.frames) >= (end := 9 + int.from_bytes(self.frames[:3], "big")):
            kind, flags, payload, self.frames = self.frames[3], self.frames[4], self.frames[9:end], self.frames[end:]
            if kind in (RESET, GO_AWAY) or (kind in (DATA, HEADERS) and flags & END_STREAM):
                raise OSError("the server has ended the stream")
            if kind in (SETTINGS, PING) and not flags & ACK:
                answers += frame(kind, ACK, 0, payload if kind == PING else b"")
            if kind == DATA:
                consumed += len(payload)
                self.messages += payload
            while len(self.messages) >= (end := 5 + int.from_bytes(self.messages[1:5], "big")):
                message, self.messages = self.messages[5:end], self.messages[end:]
                yield message
        if consumed:
            answers += b"".join(frame(WINDOW_UPDATE, 0, stream, consumed.to_bytes(4, "big")) for stream in (0, 1))
        if answers:
            self.server.sendall(answers)
