#!/usr/bin/env python3
"""Checks the layers and the partial programs by the symbols of their objects: symbols_test.py PARTS_FILE.

tests/CMakeLists.txt writes PARTS_FILE. Nothing is linked here, so the test covers all partial programs in a second.
"""

import collections
import os
import pathlib
import re
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
ARCHITECTURE = (ROOT / "docs/architecture.md").read_text(encoding="utf-8")
LAYERS = ["core", "support", *re.findall(r"^\| `(sim/\w+)` \|[^|]*\|$", ARCHITECTURE, re.M)]
FIRST_PYTHON_COMMANDS = ["lockstep-run", "lockstep-run-hosted", "lockstep-fuzz"]


def read_layout(path):
    layout = collections.defaultdict(dict)
    for line in pathlib.Path(path).read_text().splitlines():
        kind, name, values = line.split("\t")
        layout[kind][name] = values.split(";")
    return layout


def layers_of(sources):
    """Generated sources are in no layer."""
    paths = [os.path.relpath(os.path.realpath(source), ROOT) for source in sources]
    return {layer for layer in LAYERS for path in paths if path.startswith(f"{layer}/")}


def symbols_of(objects):
    """The names that the objects define, and those that they need from elsewhere."""
    defined, used = set(), set()
    for line in subprocess.check_output(["nm", "--extern-only", "--portability", *objects], text=True).splitlines():
        name, *rest = line.split()
        if rest:
            (used if rest[0] in "Uvw" else defined).add(name)
    # Instances of other libraries' templates, such as std::string, are defined in many parts and in those libraries.
    return defined, {name for name in used - defined if "lockstep" in name}


def demangled(name):
    return subprocess.check_output(["c++filt", "--no-params", name], text=True).strip()


class Symbols(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.layout = read_layout(sys.argv[1])
        symbols = {part: symbols_of(objects) for part, objects in cls.layout["objects"].items()}
        # For each part: the sets of parts of which it needs one, each with a symbol that shows the need.
        cls.needs = {part: {frozenset(other for other in symbols if name in symbols[other][0]): name for name in used}
                     for part, (_, used) in symbols.items()}
        cls.layers = {part: layers_of(sources) for part, sources in cls.layout["sources"].items()}

    def unmet(self, part, available):
        return [f"{part} uses {demangled(name)} of {' or '.join(sorted(owners))}"
                for owners, name in self.needs[part].items() if owners and not owners & available]

    def test_each_part_is_in_one_layer(self):
        self.assertEqual({part: layers for part, layers in self.layers.items() if len(layers) != 1}, {})
        self.assertEqual(set().union(*self.layers.values()), set(LAYERS))

    def test_the_check_sees_a_use(self):
        self.assertIn("sim_scenario", " ".join(self.unmet("sim_world", set(self.needs) - {"sim_scenario"})))

    def test_no_layer_uses_a_higher_one(self):
        height = {part: max(map(LAYERS.index, layers)) for part, layers in self.layers.items()}
        found = [text for part in height
                 for text in self.unmet(part, {other for other in height if height[other] <= height[part]})]
        self.assertFalse(found, "move the definition down, or let the caller pass it in:\n" + "\n".join(found))

    def test_partial_programs_link(self):
        found = {text for parts in self.layout["program"].values() for part in parts
                 for text in self.unmet(part, set(parts))}
        self.assertFalse(found, "add these parts to USES in sim/CMakeLists.txt:\n" + "\n".join(sorted(found)))

    def size(self, parts):
        return sum(os.path.getsize(path) for part in parts for path in self.layout["objects"][part])

    def test_first_commands_build_little(self):
        """The size of the objects stands for the time to compile them, which a busy machine cannot measure."""
        python = {part for program in FIRST_PYTHON_COMMANDS for part in self.layout["program"][program]}
        demo = set(self.layout["program"]["lockstep-run-raft"])
        self.assertEqual([part for part in python if "sim/protocols" in self.layers[part]], [])
        self.assertEqual([part for part in demo if "sim/protocols" in self.layers[part]], ["protocol_raft"])
        self.assertEqual([part for part in demo if self.layers[part] & {"sim/hosted", "sim/search", "sim/real"}], [])
        whole = self.size(self.layout["objects"])
        self.assertLess(self.size(python) / whole, 0.4)
        self.assertLess(self.size(demo) / whole, 0.25)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
