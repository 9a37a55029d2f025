"""Passes each operation on to workloads_server.py on n1, and prints the answer."""
import _socket
import sys

server = _socket.socket()
server.connect(("10.0.0.1", 8000))
for line in sys.stdin.buffer:
    server.sendall(line)
    result = b""
    while not result.endswith(b"\n"):
        result += server.recv(1 << 16)
    sys.stdout.write(result.decode())
