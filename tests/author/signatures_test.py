#!/usr/bin/env python3
"""Byzantine protocols on generic nodes, which sign with Ed25519."""

import json
import re
import subprocess

from common import PROGRAMS, ROOT, Case, main

PBFT = ROOT / "scenarios/pbft/normal_case.json"


class Runner(Case):
    def check_run(self, protocol: str, *overrides: str) -> None:
        settings = [f"--set={setting}" for setting in ("expect={}", *overrides)]
        path = self.run_until(
            lambda run: re.search("notify (decided|delivered)", (run["path"] / "trace.ndjson").read_text()),
            ROOT / f"scenarios/{protocol}/normal_case.json", "--on", "processes", *settings)["path"]
        files = [file for file in path.rglob("*") if file.is_file()]
        for number in range(1, 5):
            journal = next(path.glob(f"nodes/n{number}/journal/*.journal"))
            (owner, secret), = re.findall(rb'"secret_key":\[(\d+),"(\w{64})"', journal.read_bytes())
            self.assertEqual(int(owner), number)
            self.assertEqual([file for file in files if secret in file.read_bytes()], [journal])
        self.lockstep("replay", *path.glob("nodes/*/journal"))

    def test_pbft(self) -> None:
        self.check_run("pbft")

    def test_hotstuff(self) -> None:
        self.check_run("hotstuff", "config.block_interval=100 ms", "config.round_timeout=1 s")

    def test_bracha(self) -> None:
        self.check_run("bracha", "calm={}")


class ByHand(Case):
    def setUp(self) -> None:
        super().setUp()
        self.members = ",".join(self.reserve_address() for _ in range(4))
        for folder in ("keys", "other"):
            (self.folder / folder).mkdir(0o700)
            for number in "1234":
                subprocess.run([PROGRAMS / "lockstepctl", "keygen", "--node", number, "--out", self.folder / folder],
                               check=True, capture_output=True)

    def serve(self, number: int, *flags: str) -> "subprocess.Popen[str]":
        node = subprocess.Popen([PROGRAMS / "lockstep-serve", PBFT, "--set=config.local_requests=true", *flags,
                                 f"--id={number}", f"--members={self.members}", f"--data=data{number}"],
                                cwd=self.folder, text=True, bufsize=1,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(node.__exit__, None, None, None)
        self.addCleanup(node.kill)
        return node

    def test_a_node_with_another_key_is_ignored(self) -> None:
        first, second, _ = (self.serve(number, *key_flags("keys", number)) for number in (1, 2, 3))
        submit(first, operation="put", key="x", value="true")
        self.assertIn("result=done", next_line(first, "answer"))
        submit(self.serve(4, *key_flags("other", 4)), operation="put", key="x", value="false")
        self.assertIn("from=n4", next_line(first, "notify rejected"))
        submit(second, operation="get", key="x")
        self.assertIn('found{value="true"}', next_line(second, "answer"))

    def test_errors(self) -> None:
        (self.folder / "other/node-3.pub").unlink()
        for flags, error in (([], "lockstepctl keygen"), (key_flags("keys", 2), "is the key of node 2"),
                             (key_flags("other", 1), "no public key of node 3"),
                             (key_flags("keys", 5), "no such file")):
            node = self.serve(1, *flags)
            self.assertIn(error, node.communicate(timeout=60)[1])
            self.assertEqual(node.returncode, 64)


def key_flags(folder: str, number: int) -> list[str]:
    return [f"--secret-key={folder}/node-{number}.secret", f"--public-keys={folder}"]


def submit(node: "subprocess.Popen[str]", **arguments: str) -> None:
    print("submit", json.dumps(arguments), file=node.stdin)


def next_line(node: "subprocess.Popen[str]", start: str) -> str:
    assert node.stdout
    return next(line for line in node.stdout if line.startswith(start))


if __name__ == "__main__":
    main()
