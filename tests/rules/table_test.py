#!/usr/bin/env python3
"""Every built-in rule is described in the table, and some test or planted bug violates it."""

import json
import os
import pathlib
import re
import sys
import unittest
from collections.abc import Iterator
from typing import Any

import page
from table import Rule, owners, read_table

ROOT = pathlib.Path(__file__).resolve().parents[2]
TABLE = read_table(os.path.abspath(sys.argv.pop(1)))
OWNERS = owners(TABLE)
# What a campaign records besides rules: a failed assertion of the scenario, and a crash.
NOT_A_RULE = re.compile(r"expected .*|error")
STRING_OR_COMMENT = re.compile(r'("(?:\\.|[^"\\])*")|//[^\n]*|/\*.*?\*/', re.S)
# The tests of these subjects list wrong histories and programs in tables, beside the rules that they must violate.
TABLES_OF_CASES = {"maelstrom": ("tests/maelstrom/*_test.py", "sim/check/**/*_test.cpp",
                                 "sim/hosted/maelstrom/**/*_test.cpp"),
                   "programs": ("tests/programs/*_test.py",)}


def planted_bugs() -> Iterator[tuple[str, str]]:
    """Yields the protocol and the rule that each campaign found, not the one that the bug's author expected."""
    for bug in json.loads((ROOT / "results/mutants.json").read_text())["mutants"]:
        for campaign in bug["campaigns"]:
            if campaign.get("rule") and not NOT_A_RULE.fullmatch(campaign["rule"]):
                yield bug["protocol"], campaign["rule"]


def expected_violations() -> Iterator[tuple[str, str]]:
    """The test scenarios.all fails if one of these scenarios does not violate its rule."""
    for path in ROOT.glob("scenarios/*/*.json"):
        scenario = json.loads(STRING_OR_COMMENT.sub(lambda match: match[1] or "", path.read_text()))
        is_built_in = isinstance(scenario, dict) and scenario.get("protocol") in TABLE
        if is_built_in and "violates" in scenario.get("expect", {}):
            yield scenario["protocol"], scenario["expect"]["violates"]


def asserted_names(source: str) -> set[str]:
    """Returns the texts that the positive assertions of a test compare something with."""
    names = set()
    for assertion in re.findall(r"\b(?:CHECK|REQUIRE|self\.assert(?:In|Regex|Equal))\((.*?)(?:\);|\)\n)", source, re.S):
        if not re.search(r"^!|!=|none_of|== 0$|\.empty\(\)$", assertion):
            for text in re.findall(r'"\^?([^"]*)"', assertion):
                names.update(text.partition(": ")[0].split(", "))
    return names


def names_in_tests(*patterns: str) -> set[str]:
    return {name for pattern in patterns for path in ROOT.glob(pattern) for name in asserted_names(path.read_text())}


def reported_names(source: str) -> set[str]:
    """Returns the names that a checker passes to one of the functions that record a violation."""
    call = r"\b(?:broke|report|require|always|monitor|for_honest|(?:found|violations_?(?:\(\))?|breaches_)\.push_back)"
    names = set(re.findall(call + r'\(\s*\{?(?:[\w.>() +-]+,\s*)*"([a-z][a-z -]*[a-z])",', source))
    for choice in re.findall(r'(?:rule =|broke\() ?\w+ \? ("[^"]*" : "[^"]*")|names\[\] = \{(.*?)\}', source, re.S):
        names.update(re.findall(r'"([^"]*)"', "".join(choice)))
    return names


class Table(unittest.TestCase):
    def test_every_rule_has_a_kind_a_sentence_and_a_premise(self) -> None:
        for rule, protocols in OWNERS.items():
            with self.subTest(rule=rule.name, protocols=protocols):
                self.assertRegex(rule.sentence, r"^[A-Z].*\.$", "add a row to the protocol's table of rules")
                self.assertIn(rule.kind, ("safety", "liveness"))
                self.assertTrue(rule.premise)

    def test_the_checkers_report_exactly_the_rules_of_the_table(self) -> None:
        reported = {protocol: {name for path in ROOT.glob(f"sim/protocols/{protocol}/**/*.cpp")
                               if not path.name.endswith("_test.cpp") for name in reported_names(path.read_text())}
                    for protocol in TABLE}
        for protocol, name in planted_bugs():
            reported.get(protocol, set()).add(name)
        for protocol, rules in TABLE.items():
            self.assertEqual(reported[protocol] - {rule.name for rule in rules}, set(), protocol)
        unreported = [rule.name for rule, protocols in OWNERS.items()
                      if not rule.general and not any(rule.name in reported[one] for one in protocols)]
        self.assertEqual(unreported, [])

    def test_every_rule_is_violated_by_a_test_or_a_planted_bug(self) -> None:
        violated = {*planted_bugs(), *expected_violations()}
        violated |= {(protocol, name) for protocol in TABLE
                     for name in names_in_tests(f"sim/protocols/{protocol}/**/*_test.cpp")}
        violated |= {(protocol, name) for protocol, patterns in TABLES_OF_CASES.items() for pattern in patterns
                     for path in ROOT.glob(pattern) for name in re.findall(r'"([a-z][a-z -]*)[":]', path.read_text())}
        elsewhere = names_in_tests("sim/search/**/*_test.cpp", "tests/author/*_test.py", "tests/python/*_test.py")

        def has_evidence(rule: Rule) -> bool:
            if any((protocol, rule.name) in violated for protocol in OWNERS[rule]):
                return True
            # Outside a protocol's folder, a name says which checker is meant only if no other has it.
            is_unique = sum(other.name == rule.name for other in OWNERS) == 1
            return is_unique and rule.name in elsewhere

        self.assertEqual([f"{OWNERS[rule][0]}: {rule.name}" for rule in OWNERS if not has_evidence(rule)], [],
                         "give the checker a wrong input in a unit test, and CHECK that it reports the rule")

    def test_only_a_positive_assertion_is_evidence(self) -> None:
        source = """TEST_CASE("a") { CHECK_FALSE(breaks("b")); CHECK(!breaks("c")); CHECK(broken() != "d");
                    // "e"
                    CHECK(broken() ==
                          "f, g"); }"""
        self.assertEqual(asserted_names(source), {"f", "g"})

    def test_the_schema_accepts_exactly_the_rules_of_the_table(self) -> None:
        schema = json.loads((ROOT / "scenarios/scenario.schema.json").read_text())

        def names_in(part: dict[str, Any]) -> set[str]:
            if "$ref" in part:
                return names_in(schema["definitions"][part["$ref"].rpartition("/")[2]])
            return set(part.get("enum", [])).union(*map(names_in, part.get("anyOf", [])))

        accepted = {branch["if"]["properties"]["protocol"].get("const"): names_in(expect["properties"]["violates"])
                    for branch in schema["allOf"]
                    if "violates" in (expect := branch["then"]["properties"].get("expect", {})).get("properties", {})}
        self.assertLessEqual({"raft", "bully", "advanced_bully", "flood", "lamport", "bracha"}, set(accepted))
        for protocol, names in accepted.items():
            self.assertEqual(names, {rule.name for rule in TABLE[protocol]}, protocol)

    def test_the_manual_has_the_table(self) -> None:
        self.assertEqual(page.PAGE.read_text(encoding="utf-8"), page.written(TABLE),
                         "run tests/rules/page.py build/lockstep")


if __name__ == "__main__":
    unittest.main()
