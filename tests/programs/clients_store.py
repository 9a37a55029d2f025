"""An HTTP store with a chosen flaw, for clients_test.py. Only n1 has data. Usage: clients_store.py NODE FLAW"""
import _socket
import _thread
import sys
import time

NODE, FLAW = sys.argv[1:]
BEGAN = time.monotonic()
values, before, versions = {}, {}, {}
denied = set()
requests = 0


def write(method, key, query, body):
    name, _, wanted = query.partition("=")
    if {"prev": values.get(key) != wanted, "absent": key in values,
        "version": str(versions.get(key, 0)) != wanted}.get(name):
        return 412
    if FLAW == "forgets" and requests % 5 == 0:
        return 200
    before[key] = values.pop(key, None)
    versions.pop(key, None)
    if method != "DELETE":
        kept = (before[key] or "") if method == "POST" else ""
        copies = 2 if FLAW == "doubles" and requests % 5 == 0 else 1
        values[key], versions[key] = kept + (body + ("\n" if name == "add" else "")) * copies, requests
    if FLAW in ("denies", "disputes") and requests % 5 == 0:
        denied.add(body)
        return 503
    return 200


def answer(method, target, body):
    key, _, query = target.partition("?")
    age = time.monotonic() - BEGAN
    if NODE != "n1":
        if method == "GET" and (FLAW == "diverges" or (FLAW == "lags" and age < 6)):
            return 404, "", ""
        if method == "GET" and FLAW == "disputes":
            target += "?acknowledged"
        return (503, "", "") if FLAW == "leads" else (307, f"Location: http://n1:8000{target}\r\n", "")
    if age > 1.5 and (FLAW == "dies" or (FLAW == "freezes" and method != "GET")):
        return 503, "", "no leader"
    if (FLAW == "stalls" and 0.5 < age < 1.8) or (FLAW == "rarely" and 0.1 < age < 2):
        return 503, "", "no leader"
    if FLAW == "fades" and 0.7 < age < 2.5:
        return 503, "", "no leader"
    if method != "GET":
        return write(method, key, query, body), "", ""
    value = (before if FLAW == "stale" and age < 1.5 else values).get(key)
    if query == "acknowledged" and value:
        value = "\n".join(element for element in value.split() if element not in denied)
    if FLAW == "invents" and age < 1.5 and requests % 5 == 0:
        value = (value or "") + "ghost"
    return (404, "", "") if value is None else (200, f"ETag: {versions.get(key)}\r\n", value)


def serve(descriptor):
    global requests
    with open(descriptor, "rb") as stream:
        while line := stream.readline():
            size = 0
            while header := stream.readline().strip():
                size = int(header.split()[1]) if header.startswith(b"Content-Length") else size
            requests += 1
            status, headers, body = answer(*line.decode().split()[:2], stream.read(size).decode())
            if FLAW == "late" and requests % 8 == 0:
                time.sleep(0.25)
            chunks = f"{len(body):x}\r\n{body}\r\n" if body else ""
            with open(descriptor, "wb", closefd=False) as out:
                out.write(f"HTTP/1.1 {status} X\r\n{headers}Transfer-Encoding: chunked\r\n\r\n".encode())
                out.write(f"{chunks}0\r\n\r\n".encode())
            if FLAW == "once":
                time.sleep(0.2)
                return


listener = _socket.socket()
listener.bind(("", 8000))
listener.listen()
while True:
    _thread.start_new_thread(serve, (listener._accept()[0],))
