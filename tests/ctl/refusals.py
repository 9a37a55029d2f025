"""Admin subcommands against a scripted server: exit codes 3 and 77 appear only if nothing can have changed."""

import contextlib
import http.server
import json
import threading

from checks import expect
from cluster import TOKEN, Ctl

MAP_CHANGES = ["shard 3", "split k", "merge k", "move k g", "balance", "groups create g", "groups delete g",
               "groups cancel k", "groups add g 1", "groups remove g 1", "groups vacate 1", "groups join g",
               "groups leave g"]
MEMBER_CHANGES = ["members add 2=127.0.0.1:1/127.0.0.1:2", "members remove 2", "members replace 2 3",
                  "members promote 2", "members address 2=127.0.0.1:1/127.0.0.1:2", "members cancel"]
TOKEN_CHANGES = ["tokens add t", "tokens revoke t"]
OTHERS = ["bootstrap", "upgrade --finish", "transfer", "campaign 1", "faults 1 --clear", "election start 1",
          "election hand-over", "election vitals 1 cpu=1"]
HANG_UP = None


class Handler(http.server.BaseHTTPRequestHandler):
    """Answers each change with the next of `server.statuses`. After a change, the map cannot be read."""

    def reply(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        if self.path.startswith("/v1/groups"):
            self.reply(200 if self.server.statuses else 500, json.dumps({"number": 1, "shards": []}).encode())
        else:
            self.reply(200, self.server.status)

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status = self.server.statuses.pop(0)
        if status is not HANG_UP:
            self.reply(status, json.dumps({"number": 2, "reason": "scripted"}).encode())

    do_DELETE = do_POST

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def scripted_server():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


def refusals(program, status_of):
    with scripted_server() as server:
        places = [f"127.0.0.1:{server.server_port}"]
        server.status = status_of(1, places=places)

        def run(command, *statuses):
            server.statuses = list(statuses)
            return Ctl(program, places)(*command.split(), "--token", TOKEN)

        for command in MAP_CHANGES + MEMBER_CHANGES + TOKEN_CHANGES + OTHERS:
            expect(run(command, 409), 77 if command in MAP_CHANGES + TOKEN_CHANGES else 3, f"{command}: refused")
            expect(run(command, 504), 2, f"{command}: the server does not know the result")
            expect(run(command, HANG_UP, 409), 2, f"{command}: the answer is lost, and a retry would be refused")
        for command in MAP_CHANGES:
            expect(run(command, 202), 2, f"{command}: accepted, and the progress cannot be read", "", "has begun")
