"""Generic nodes that a test starts by hand, and calls over HTTP."""

import http.client
import json
import os
import pathlib
import shutil
import subprocess
from unittest import mock

from common import PROGRAMS, ROOT, Case
from ssh_hosts import wait_until

HERE = pathlib.Path(__file__).resolve().parent
MIB = 1 << 20


def holds(records=0, size=0):
    return {"type": "holds", "body": {"records": records, "size": size}}


class Served(Case):
    protocol = str(HERE / "blobs.py")

    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, LOCKSTEP_STEP_TIMEOUT="60 s"))
        self.members = [self.reserve_address() for _ in range(3)]
        self.http = [self.reserve_address() for _ in range(3)]

    def build_in_go(self):
        shutil.copy(HERE / "blobs.go", self.folder)
        library = json.dumps(str(ROOT / "sim/hosted/go/src/lockstep"))
        (self.folder / "go.mod").write_text(
            f"module blobs\ngo 1.19\nrequire lockstep v0.0.0\nreplace lockstep => {library}\n")
        subprocess.run(["go", "build"], cwd=self.folder, check=True,
                       env=os.environ | {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GO111MODULE": "on"})
        self.protocol = str(self.folder / "blobs")

    def launch(self, *flags, number=1, nodes=1, **streams):
        scenario = self.folder / f"{nodes}.json"
        if not scenario.exists():
            self.write({"protocol": self.protocol, "nodes": nodes, "duration": "1 s"}).rename(scenario)
        streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE} | streams
        node = subprocess.Popen([PROGRAMS / "lockstep-serve", scenario, f"--id={number}", f"--data=data{number}",
                                 f"--members={','.join(self.members[:nodes])}", *flags],
                                cwd=self.folder, encoding="utf-8", bufsize=1, **streams)
        self.addCleanup(node.__exit__, None, None, None)
        self.addCleanup(node.kill)
        return node

    def start(self, *flags, number=1, timeout="120 s", **options):
        """Returns when the node has recovered, and listens for HTTP."""
        node = self.launch("--http", self.http[number - 1].split(":")[1], f"--http-timeout={timeout}", *flags,
                           number=number, **options)
        lines = []
        while "info: started" not in (line := node.stderr.readline()):
            self.assertTrue(line, "".join(lines))
            lines.append(line)
        return node

    def restart(self, node, *flags, **options):
        node.kill()
        node.wait()
        return self.start(*flags, **options)

    def call(self, method, path, body=None, number=1, **headers):
        """Returns the status and the body. Keeps the headers in self.headers."""
        connection = http.client.HTTPConnection(self.http[number - 1], timeout=150)
        try:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            self.headers, text = response.headers, response.read().decode()
        finally:
            connection.close()
        return response.status, json.loads(text) if response.headers["Content-Type"] == "application/json" else text

    def ask(self, name, number=1, **arguments):
        status, reply = self.call("POST", f"/v1/requests/{name}", json.dumps(arguments), number)
        self.assertEqual(status, 200, reply)
        return reply

    def metric(self, name, number=1):
        lines = self.call("GET", "/metrics", number=number)[1].splitlines()
        return float(dict(line.rsplit(" ", 1) for line in lines)[f"lockstep_serve_{name}"])

    def await_ready(self, number=1, status=200):
        wait_until(lambda: self.call("GET", "/readyz", number=number)[0] == status)
