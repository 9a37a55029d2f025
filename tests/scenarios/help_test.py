#!/usr/bin/env python3
"""help_test.py PROGRAM: `lockstep help`, the declared bounds and defaults, and the key `$schema`."""

import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from declared_keys import typed_defaults, undeclared

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(sys.argv.pop(1)).resolve()
SCENARIO = {"format": 1, "title": "Keys", "protocol": "raft", "nodes": 4, "duration": "1 s"}


class Help(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def lockstep(self, *words: str, code: int = 0) -> str:
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def write(self, name: str, keys: dict[str, object]) -> str:
        (self.folder / name).write_text(json.dumps(SCENARIO | keys), encoding="utf-8")
        return name

    def digest(self, name: str, *flags: str) -> str:
        output = self.lockstep("run", name, "--fabric", "loop", "--no-write", *flags)
        return str(re.findall(r"digest: (\w+)", output)[0])

    def test_each_kind_is_explained(self) -> None:
        for name, parts in {
                "loss": ["network.loss (key)", "Type: ratio", 'Default: "0/1"'],
                "max_ttl": ["config.max_ttl (key)", "Minimum: 1", "Maximum: 64", "Protocols: flood"],
                "fuzz.": ["fuzz (key)", "Keys: faults, targets"],
                "swizzle": ["faults.swizzle (fault)", "Duration (for): required"],
                "log matching": ["log matching (rule)", "Type: safety"],
                "faults.crash.torn": ["faults[].crash.torn (key)", "Default: false"],
                "settle": ["config.settle (key)", "Protocols: programs"],
                "config.client.http.put.path": [".path (key)"],
                "flip": ["Duration (for): no", "Duration (for): optional\n  Protocols: programs"],
                "failover_ms": ["failover_ms (metric)", "Unit: ms"]}.items():
            text = self.lockstep("help", *name.split())
            for part in parts:
                self.assertIn(part, text)

    def test_a_misspelt_name_gets_a_suggestion(self) -> None:
        self.assertIn("did you mean 'election_timeout'?", self.lockstep("help", "election_timout"))

    def test_a_subcommand_gets_its_own_help(self) -> None:
        for words in (["fuzz"], ["maelstrom", "test"]):
            self.assertEqual(self.lockstep("help", *words), self.lockstep(*words, "--help"))

    def test_typed_defaults_and_undeclared_properties_are_found(self) -> None:
        topics = json.loads(self.lockstep("help", "--json"))
        for page in ("| Key | Default | Meaning |\n|---|---|---|\n| `heartbeat` | 1 s | Beats. |\n",
                     "| Action | Effect |\n|---|---|\n| `stop` | Waits for `grace` (default `1 s`). |\n"):
            self.assertEqual(len(typed_defaults(page, topics)), 1)
        schema = json.loads((ROOT / "scenarios/scenario.schema.json").read_text(encoding="utf-8"))
        schema["properties"]["calm"]["properties"]["new"] = {"description": "Typed by hand."}
        self.assertEqual(undeclared(schema, topics), [("properties", "calm", "properties", "new")])

    def test_described_settings_agree_with_their_readers(self) -> None:
        """These protocols read a struct, and check its values in code of their own."""
        for key in json.loads(self.lockstep("help", "--json")):
            for protocol in {"hotstuff", "fast_bft", "two_phase_commit"} & set(key.get("protocols", [])):
                if not key["name"].startswith("config."):
                    continue
                values = dict.fromkeys([key["default"], *key.get("choices", [])], 0)
                if "minimum" in key:
                    most = key.get("maximum", SCENARIO["nodes"])
                    values |= {key["minimum"]: 0, most: 0, key["minimum"] - 1: 65, most + 1: 65}
                for value, code in values.items():
                    with self.subTest(f"{protocol} {key['name']} {value}"):
                        config = {key["name"].removeprefix("config."): value}
                        self.lockstep("validate", self.write("one.json", {"protocol": protocol, "config": config}),
                                      code=code)

    def test_a_refused_key_is_not_offered(self) -> None:
        keys = json.loads(self.lockstep("help", "config.raft.sessions", "--json"))
        self.assertIn("store", keys[0]["protocols"])
        self.assertNotIn("groups", keys[0]["protocols"])

    def test_written_defaults_change_no_digest(self) -> None:
        topics = json.loads(self.lockstep("help", "--json"))
        for protocol in ("raft", "bully", "advanced_bully", "lamport", "flood", "store", "groups", "pbft", "hotstuff"):
            with self.subTest(protocol):
                load: dict[str, object] = {"rate": "20 /s"} if protocol == "flood" else {"clients": 2}
                name = self.write("plain.json", {"protocol": protocol, "workload": load})
                flags = [f"--set={key['name']}={json.dumps(key['default'])}" for key in topics
                         if "default" in key and protocol in key.get("protocols", [protocol])
                         and re.fullmatch(r"(config|network|disk)(\.[a-z_]+)+", key["name"])]
                self.assertGreater(len(flags), 15)
                self.assertEqual(self.digest(name, *flags), self.digest(name))

    def test_the_schema_key_changes_nothing(self) -> None:
        plain, keyed = self.write("plain.json", {}), self.write("keyed.json", {"$schema": "absent.json"})
        self.assertEqual(self.digest(keyed), self.digest(plain))
        self.assertEqual(self.lockstep("show", self.write("heir.json", {"extends": keyed})),
                         self.lockstep("show", plain))
        self.assertIn("expected a string", self.lockstep("validate", self.write("bad.json", {"$schema": 1}), code=65))

    def test_new_projects_have_their_schema(self) -> None:
        for name, flags in {"snake": ["--python"], "gopher": ["--go"], "plus": ["--outside", "plus"]}.items():
            subprocess.run([sys.executable, "-B", ROOT / "tools/new.py", name, *flags], cwd=self.folder, check=True,
                           stdout=subprocess.DEVNULL)
            first = (self.folder / name / "first.json").read_text(encoding="utf-8")
            path = self.folder / name / re.findall(r'"\$schema": "(.*)"', first)[0]
            protocols = json.loads(path.read_text(encoding="utf-8"))["properties"]["protocol"]["anyOf"][0]["enum"]
            self.assertEqual(name in protocols, name == "plus")


if __name__ == "__main__":
    unittest.main()
