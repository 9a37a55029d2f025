"""The table of rules, as `lockstep list --rules --json` prints it."""

import json
import subprocess
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Rule:
    """Protocols that have a rule with the same name and sentence share its checker."""

    name: str
    sentence: str
    kind: str = field(compare=False)
    premise: str = field(compare=False)
    general: bool = field(compare=False)  # the simulator decides whether a run has checked it


def read_table(program: str) -> dict[str, list[Rule]]:
    """Returns the rules of each built-in protocol. A rule without a row in the table has empty texts."""
    listed = json.loads(subprocess.check_output([program, "list", "--rules", "--json"]))
    return {protocol: [Rule(rule["name"], rule.get("sentence", ""), rule.get("kind", ""), rule.get("premise", ""),
                            rule.get("general", False)) for rule in rules]
            for protocol, rules in listed.items()}


def owners(table: dict[str, list[Rule]]) -> dict[Rule, list[str]]:
    """Returns the protocols that have each rule, in the order of the table."""
    found: dict[Rule, list[str]] = {}
    for protocol, rules in table.items():
        for rule in rules:
            found.setdefault(rule, []).append(protocol)
    return found
