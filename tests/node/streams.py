"""The two kinds of streams that a member answers with, read by tests: server-sent events and WebSockets."""

import json
import socket
import struct

from cluster import LIMIT_SECONDS


class Events:
    """Server-sent events. `status` is that of the answer."""

    def __init__(self, place, target, headers=None, context=None):
        host, port = place.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), timeout=LIMIT_SECONDS)
        if context:
            self.socket = context.wrap_socket(self.socket, server_hostname=host)
        lines = "".join(f"{name}: {value}\r\n" for name, value in {"Host": place, **(headers or {})}.items())
        self.socket.sendall(f"GET {target} HTTP/1.1\r\n{lines}\r\n".encode())
        self.file = self.socket.makefile("rb")
        self.status = int(self.file.readline().split()[1])
        self.last_id = None
        while self.file.readline().strip():
            pass

    def read(self):
        """The next event; None at the end."""
        for line in self.file:
            if line.startswith(b"id: "):
                self.last_id = line[4:].strip().decode()
            if line.startswith(b"data: "):
                return json.loads(line[6:])
        return None

    def next(self):
        """The next one that is no progress; {} at the end."""
        while (event := self.read()) and event.get("event") == "progress":
            pass
        return event or {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.file.close()
        self.socket.close()


class WebSocket(Events):
    def __init__(self, place, target, headers=None, context=None):
        upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
                   "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA=="}
        super().__init__(place, target, {**upgrade, **(headers or {})}, context)

    def say(self, message):
        text = message if isinstance(message, bytes) else json.dumps(message).encode()
        size = bytes([0x80 | len(text)]) if len(text) < 126 else struct.pack("!BH", 0xFE, len(text))
        self.socket.sendall(b"\x81" + size + bytes(4) + text)

    def read(self):
        text = b""
        while len(head := self.file.read(2)) == 2 and head[0] & 0xF != 8:
            size = head[1] if head[1] < 126 else int.from_bytes(self.file.read(2 if head[1] == 126 else 8), "big")
            payload = self.file.read(size)
            if head[0] & 0xF < 8:
                text += payload
                if head[0] & 0x80:
                    return json.loads(text)
        return None
