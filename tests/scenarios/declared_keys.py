#!/usr/bin/env python3
"""declared_keys.py PROGRAM [--rewrite]: compares the schema and the manual with the keys that the program declares.

With --rewrite, it writes them instead. A key of a plain type gets its whole entry in the schema. A list or an object
gets its description, and keeps its structure. In the manual, the table after one of these comments is generated:

    <!-- keys: network -->          the keys in an object; "." is the top level
    <!-- keys: config of raft -->   the same for one protocol
    <!-- options: faults[] -->      the keys one level further down, each with the objects that have it
    <!-- faults: network,heal -->   fault actions, by their family or their name

It also fails for a property of the schema that no declaration describes, and for a default that is typed into a table.
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

from json_text import Place, with_member
from schema_places import Schema, at, is_home, objects_at, properties_in

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
SCHEMA = ROOT / "scenarios/scenario.schema.json"
NEW_RULE = ROOT / "tools/new/schema_rule.json"
TABLE = re.compile(r"^(<!-- (keys|options|faults): (\S+)(?: of (\w+))? -->\n\n)(?:\|.*\n)*", re.M)
LINK = re.compile(r"\[([^]]+)\]\(([^)]+)\)")
SHARED_VALUE = r"\$\{"

Topic = dict[str, Any]


def default_of(key: Topic) -> str:
    return f"`{json.dumps(key['default'])}`" if "default" in key else str(key.get("default_in_words", ""))


def type_of(key: Topic) -> str:
    if "choices" in key:
        return ", ".join(f"`{word}`" for word in key["choices"])
    if "minimum" in key:
        most = key.get("maximum", key.get("maximum_in_words"))
        return f"{key['minimum']} to {({2**bits - 1: f'2^{bits} - 1' for bits in (32, 63, 64)}).get(most, most)}"
    return str(key["type"])


def description_of(topic: Topic) -> str:
    text = str(topic["description"])
    if topic["kind"] == "key" and "example" in topic:
        text += f" Example: {topic['example']}."
    if topic.get("generic_nodes_ignore"):
        return text + " A run on real nodes ignores this key."
    return text + (" A run on `lockstepd` ignores this key." if topic.get("lockstepd_ignores") else "")


def keys_within(topics: list[Topic], outer: str, protocol: str | None) -> list[Topic]:
    keys = [key for key in topics if key["kind"] == "key" and (key["name"].rpartition(".")[0] or ".") == outer
            and protocol in key.get("protocols", [None])]
    return sorted(keys, key=lambda key: key.get("default_in_words") != "required")


def cells_of(key: Topic) -> list[str]:
    return [f"`{key['name'].rpartition('.')[2]}`", type_of(key), default_of(key), description_of(key)]


def option_rows(topics: list[Topic], outer: str, protocol: str | None) -> list[list[str]]:
    owners: dict[tuple[str, ...], list[str]] = {}
    for owner in dict.fromkeys(topic["name"].rpartition(".")[0] for topic in topics):
        if owner.rpartition(".")[0] == outer and owner != "faults[].random":  # a trigger among the actions
            for key in keys_within(topics, owner, protocol):
                owners.setdefault(tuple(cells_of(key)), []).append(f"`{owner.rpartition('.')[2]}`")
    return [[cells[0], ", ".join(names), *cells[1:]] for cells, names in owners.items()]


def table(topics: list[Topic], kind: str, outer: str, protocol: str | None) -> str:
    if kind == "faults":
        head = ["Action", "Example", "`for`", "Effect"]
        faults = [(fault["name"].removeprefix("faults."), fault) for fault in topics
                  if fault["kind"] == "fault" and "protocols" not in fault]
        rows = [[f"`{name}`", fault.get("example", ""), fault["for"], fault["description"]]
                for wanted in outer.split(",") for name, fault in faults if wanted in (name, fault["group"])]
    elif kind == "options":
        head = ["Key", "In", "Type", "Default", "Description"]
        rows = option_rows(topics, outer, protocol)
    else:
        head = ["Key" if outer == "." else f"Key of `{outer.removesuffix('[]')}`", "Type", "Default", "Description"]
        rows = [cells_of(key) for key in keys_within(topics, outer, protocol)]
    if not rows:
        sys.exit(f"the program declares no {kind} for the table '{outer}'; correct the comment before that table")
    lines = ["|" + "".join(f" {cell} |" if cell else " |" for cell in row) + "\n" for row in (head, *rows)]
    return lines[0] + "|---" * len(head) + "|\n" + "".join(lines[1:])


def written_page(page: Path, topics: list[Topic]) -> str:
    def link(match: re.Match[str]) -> str:
        target, mark, anchor = match[2].partition("#")
        path = "" if DOCS / target == page and anchor else os.path.relpath(DOCS / target, page.parent)
        return f"[{match[1]}]({path}{mark}{anchor})"
    return TABLE.sub(lambda match: match[1] + LINK.sub(link, table(topics, match[2], match[3], match[4])),
                     page.read_text(encoding="utf-8"))


def typed_defaults(text: str, topics: list[Topic]) -> list[str]:
    """The rows of a page's tables that state the default of a scenario key by hand."""
    names = {topic["name"].rpartition(".")[2] for topic in topics if topic["kind"] == "key"}
    found = []
    for written in re.findall(r"(?:^\|.*\n)+", TABLE.sub("", text), re.M):
        head, _, *rows = written.splitlines()
        of_keys = [row for row in rows if names.intersection(re.findall(r"`(?:\w+\.)*(\w+)`", row.split("|")[1]))]
        # Other files, such as a figure's, have a few keys with the same names.
        if head.startswith("| Key") and 2 * len(of_keys) > len(rows):
            found += [row for row in of_keys if "| Default |" in head or re.search(r"\((the )?default\b", row)]
    for row in re.findall(r"^\|.*", text, re.M):
        if names.intersection(re.findall(r"`(\w+)`[\w ]{0,16}? (?:\(default:?|defaults to) [`\d]", row)):
            found.append(row)
    return found


def entry_of(key: Topic) -> Schema:
    """What the schema requires of a key of a plain type. Any value may be a reference to a shared one."""
    match key["type"]:
        case "string":
            return {"type": "string"}
        case "choice":
            return {"anyOf": [{"enum": key["choices"]}, {"$ref": "#/definitions/value"}]}
        case "boolean" | "integer":
            bounds = {bound: key[bound] for bound in ("minimum", "maximum") if bound in key}
            return {"type": [key["type"], "string"], "pattern": SHARED_VALUE, **bounds}
    return {"allOf": [{"$ref": "#/definitions/" + key["type"].removeprefix("positive ")}]}


def notes_of(topic: Topic) -> Schema:
    """The description as plain text, with the default."""
    text = description_of(topic)
    if topic.get("default_in_words", "required") != "required":
        text += f" Default: {topic['default_in_words']}."
    text = LINK.sub(lambda match: f"{match[1]} ({os.path.normpath('docs/' + match[2])})", text).replace("**", "")
    return {"description": text} | ({"default": topic["default"]} if "default" in topic else {})


def topics_by_place(schema: Schema, topics: list[Topic]) -> dict[Place, Topic]:
    """The topic that describes each property, including those that the schema lacks so far."""
    entries: dict[Place, Topic] = {}
    # Servers give some names of actions a meaning of their own, in a definition of their own.
    for topic in sorted(topics, key=lambda topic: topic.get("group") != "programs"):
        if topic["kind"] not in ("key", "fault"):
            continue
        *outers, name = topic["name"].replace("faults.", "faults[].", topic["kind"] == "fault").split(".")
        for protocol in topic.get("protocols", [None]):
            objects = objects_at(schema, outers, protocol)
            if topic.get("group") == "programs":
                objects = [place for place in objects if "programs_fault" in place]
            having = [place for place in objects if name in at(schema, place).get("properties", {})]
            homes = [place for place in objects if is_home(at(schema, place))]
            for place in having + ([] if set(having) & set(homes) else homes):
                first = entries.setdefault((*place, "properties", name), dict(topic))
                if first.get("default") != topic.get("default"):  # it depends on the protocol
                    first.pop("default", None)
    return entries


def written_schema(text: str, topics: list[Topic]) -> str:
    schema = json.loads(text)
    for place, topic in topics_by_place(schema, topics).items():
        outer, name = place[:-1], str(place[-1])
        entry = at(schema, place[:-2]).get("properties", {}).get(name)
        has_home = is_home(at(schema, place[:-2]))
        notes = notes_of(topic) if has_home else {"description": notes_of(topic)["description"]}
        if entry is False:
            continue
        if has_home and not topic.get("structured", True):
            written = entry_of(topic) | notes
        elif entry is None:
            sys.exit(f"{SCHEMA}: add the structure of {topic['name']} at /{'/'.join(map(str, outer))}")
        elif "$ref" in entry:  # in draft-07, it would hide the description
            written = {"allOf": [entry]} | notes
        else:
            for member, value in notes.items():
                text = with_member(text, place, member, value) if entry.get(member, ()) != value else text
            continue
        text = with_member(text, outer, name, written) if written != entry else text
    return text


def written_rule(topics: list[Topic]) -> str:
    """The part that `lockstep new` adds to the schema. Its `config` is an example, which no program declares."""
    before, after = '{"allOf": [', "]}"
    general = [topic for topic in topics if "protocols" not in topic]
    return written_schema(before + NEW_RULE.read_text(encoding="utf-8") + after, general)[len(before):-len(after)]


def undeclared(schema: Schema, topics: list[Topic]) -> list[Place]:
    """The properties that no declaration describes. The settings of a new protocol may be described by hand."""
    declared = topics_by_place(schema, topics)
    with_settings = {protocol for topic in topics if topic["name"].startswith("config.")
                     for protocol in topic["protocols"]}
    by_hand = {("allOf", number, "then", "properties", "config") for number, rule in enumerate(schema["allOf"])
               if rule["if"]["properties"]["protocol"].get("const") not in with_settings}
    return [place for place in properties_in(schema)
            if place not in declared and not (place[:5] in by_hand and "description" in at(schema, place))]


def main() -> int:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--rewrite"]):
        sys.exit(f"usage: {__doc__}")
    topics = json.loads(subprocess.check_output([sys.argv[1], "help", "--json"]))
    pages = {page: written_page(page, topics) for page in sorted(DOCS.rglob("*.md"))}
    if not any(map(TABLE.search, pages.values())):
        sys.exit(f"no page in {DOCS} has a generated table of keys")
    wanted = {SCHEMA: written_schema(SCHEMA.read_text(encoding="utf-8"), topics), NEW_RULE: written_rule(topics)}
    problems = [f"{SCHEMA}: nothing declares /{'/'.join(map(str, place))}; read it with sim/scenario/key.hpp, and "
                "let a scenario in key_samples.cpp reach it"
                for place in undeclared(json.loads(wanted[SCHEMA]), topics)]
    problems += [f"{page}: a default is typed by hand; generate the table, or leave the default out: {row[:80]}"
                 for page, text in pages.items() for row in typed_defaults(text, topics)]
    for path, text in (wanted | pages).items():
        if path.read_text(encoding="utf-8") == text:
            continue
        if sys.argv[2:]:
            path.write_text(text, encoding="utf-8")
        else:
            problems.append(f"{path} differs from the declared keys; run tests/scenarios/declared_keys.py PROGRAM "
                            "--rewrite")
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
