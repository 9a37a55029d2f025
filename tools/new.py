#!/usr/bin/env python3
"""Create a protocol of your own from a small template that builds and runs as it is.

  ./lockstep new NAME                   in this checkout
  ./lockstep new NAME --outside FOLDER  in a separate project, which uses an installed Lockstep

NAME consists of lower-case letters, digits and underscores. docs/tutorials/add_a_protocol.md has the next steps.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
TEMPLATES = ROOT / "tools" / "new"
REGISTRY = ROOT / "sim" / "protocols" / "registry.cpp"
SCHEMA = ROOT / "scenarios" / "scenario.schema.json"
SCHEMA_RULE = TEMPLATES / "schema_rule.json"
COLUMNS = 100

KEYWORDS = set("""alignas alignof and and_eq asm auto bitand bitor bool break case catch char class compl concept
const consteval constexpr constinit continue decltype default delete do double else enum explicit
export extern false float for friend goto if inline int long mutable namespace new noexcept not
not_eq nullptr operator or or_eq private protected public register requires return short signed
sizeof static struct switch template this throw true try typedef typeid typename union unsigned
using virtual void volatile wchar_t while xor xor_eq main std""".split())


class Refused(Exception):
    """Why nothing was made, and what to do."""


def class_name(name: str) -> str:
    return "".join(part.capitalize() for part in name.split("_"))


def code_of(path: Path) -> str:
    """A C++ file without its comments and texts."""
    return re.sub(r'//[^\n]*|"(?:\\.|[^"\\\n])*"', "", path.read_text(encoding="utf-8"))


def meaning_of(name: str) -> str:
    """Where a word or its class name means something already that the new protocol would collide with."""
    word = re.compile(rf"\b(?:{name}|{class_name(name)})\b")
    shared = [path for part in ("base", "text", "wire") for path in (ROOT / "core" / part).glob("*.hpp")]
    own = [path for path in TEMPLATES.rglob("*") if path.suffix in (".hpp", ".cpp")]
    for path in sorted(shared) + sorted(own):
        if word.search(code_of(path).replace("ring_election", "").replace("RingElection", "")):
            return str(path.relative_to(ROOT))
    return ""


def refuse_bad_name(name: str) -> None:
    if not re.fullmatch(r"[a-z][a-z0-9]*(_[a-z0-9]+)*", name) or name in KEYWORDS:
        raise Refused(f"'{name}' cannot name a protocol: use lower-case letters, digits and single underscores, as "
                      "in ring_election, and no C++ keyword")
    if (ROOT / name).is_dir() or (ROOT / "core" / name).is_dir() or f"ours({name})" in REGISTRY.read_text():
        raise Refused(f"there is a '{name}' already: choose another name")
    place = meaning_of(name)
    if place:
        raise Refused(f"'{name}' means something else in {place}: choose another name")


def renamed(text: str, name: str) -> str:
    return text.replace("ring_election", name).replace("RingElection", class_name(name))


def write_all(files: dict[Path, str]) -> None:
    """Writes all files or, where one is there already, none."""
    for path in files:
        if path.exists():
            raise Refused(f"{path} is there already: nothing was written")
    for path, text in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    cpp = [str(path) for path in files if path.suffix in (".cpp", ".hpp")]
    if shutil.which("clang-format"):  # other names, other line breaks
        subprocess.run(["clang-format", f"--style=file:{ROOT / '.clang-format'}", "-i", *cpp], check=True)


def with_protocol(registry: str, name: str) -> str:
    """The registry with one more protocol at the end of its list."""
    listed = re.search(r"#define LOCKSTEP_PROTOCOLS\(ours\)(?:.*\\\n)*.*", registry)
    if not listed:
        raise Refused(f"{REGISTRY} has no list LOCKSTEP_PROTOCOLS: add {name}_protocol() where protocols are listed")
    entry = f" ours({name})"
    last_line = listed.group().rsplit("\n", 1)[-1]
    if len(last_line) + len(entry) > COLUMNS:
        entry = " \\\n " + entry
    return registry[:listed.end()] + entry + registry[listed.end():]


def with_rule(schema: str, name: str) -> str:
    """The schema of scenario files, for editors, with one more protocol and what may be said of it."""
    rule = ",\n" + renamed(SCHEMA_RULE.read_text(encoding="utf-8"), name).rstrip("\n")
    schema = re.sub(r'("protocol": \{"enum": \[[^]]*)\]', rf'\1, "{name}"]', schema, count=1)
    end = schema.index('\n  ],\n  "definitions"')  # of allOf
    return schema[:end] + rule + schema[end:]


def with_tables(page: str, name: str) -> str:
    """The page of scenario files with the words of one more protocol."""
    config = (f"### `{name}`\n\nThe `config` keys are `heartbeat`, `answer_timeout` and `leader_timeout`; see\n"
              f"[{name}.md]({name}.md). The protocol takes no `setup`.\n\n")
    page = page.replace("\n## Per-node settings\n", f"\n{config}## Per-node settings\n", 1)
    page = page.replace("| all except `bully`", f"| all except `bully`, `{name}`", 1)  # it has no durable state
    rows = [f"| `{name}` | `leader_changed` |\n", f"| `{name}` | `greatest leads`, `recovery`, `internal check` |\n"]
    tables = re.compile(r"(^\| `bully` \| .*\n(?:\|.*\n)*)", re.MULTILINE)
    return tables.sub(lambda table: table[1] + (rows.pop(0) if rows else ""), page)


def with_story(page: str, name: str) -> str:
    """The list of stories with one more."""
    title = re.search(r'"title": "(.*)"', (TEMPLATES / "scenarios" / "ring_election" / "first.json").read_text())
    row = f"| [first]({name}/first.json) | {title[1] if title else name} |\n"
    end = "## Scenarios that expect a violation\n"
    return page.replace(end, f"## `{name}`\n\n| Scenario | Title |\n|---|---|\n{row}\n{end}", 1)


def templates() -> list[Path]:
    """The files that are copied, by their places in the tree."""
    return sorted(path.relative_to(TEMPLATES) for path in TEMPLATES.rglob("*")
                  if path.is_file() and path != SCHEMA_RULE)


# Where protocols are listed, and how one more gets in.
LISTS = {
    REGISTRY: with_protocol,
    SCHEMA: with_rule,
    ROOT / "docs" / "reference" / "scenarios.md": with_tables,
    ROOT / "scenarios" / "README.md": with_story,
}


def make_inside(name: str) -> str:
    files = {ROOT / renamed(str(place), name): renamed((TEMPLATES / place).read_text(encoding="utf-8"), name)
             for place in templates() if place.parts[0] != "outside"}
    changed = {path: change(path.read_text(encoding="utf-8"), name) for path, change in LISTS.items()}
    write_all(files)
    for path, text in changed.items():
        path.write_text(text, encoding="utf-8")
    made = "\n".join(f"  {path.relative_to(ROOT)}" for path in files)
    listed = ", ".join(str(path.relative_to(ROOT)) for path in LISTS)
    return (f"made:\n{made}\nlisted in {listed}\n"
            f"run it:  ./lockstep run scenarios/{name}/first.json\n"
            f"read:    docs/reference/{name}.md, docs/tutorials/add_a_protocol.md")


def make_outside(name: str, folder: Path) -> str:
    """All files side by side, so that their paths lose the folders."""
    if folder.exists() and any(folder.iterdir()):
        raise Refused(f"{folder} is not empty: name a folder that is not there yet")
    files = {}
    for place in templates():
        text = re.sub(r"(?:core|sim/protocols|scenarios)/ring_election/", "",
                      (TEMPLATES / place).read_text(encoding="utf-8"))
        if place.suffix == ".md":
            text = text.replace("./lockstep test core.ring_election sim",
                                "# The prefix is the folder that you gave to `lockstep install`.\n"
                                'cmake -S . -B build -DCMAKE_BUILD_TYPE=Release -DCMAKE_PREFIX_PATH="$HOME/lockstep"\n'
                                "cmake --build build\nctest --test-dir build")
            place = Path("README.md")
        files[folder / renamed(place.name, name)] = renamed(text.replace("./lockstep", "build/lockstep"), name)
    write_all(files)
    return f"made {folder}: its README.md says how to build and run it"


def main(arguments: list[str]) -> int:
    if arguments in (["-h"], ["--help"]):
        print((__doc__ or "").strip())
        return 0
    words = [word for word in arguments if word != "--outside"]
    if len(words) != 1 + (len(arguments) - len(words)) or arguments[0] == "--outside" or words[0].startswith("-"):
        print("lockstep new: usage: ./lockstep new NAME, or ./lockstep new NAME --outside FOLDER", file=sys.stderr)
        return 64
    try:
        refuse_bad_name(words[0])
        print(make_inside(words[0]) if len(words) == 1 else make_outside(words[0], Path(os.path.abspath(words[1]))))
    except (Refused, OSError) as error:
        print(f"lockstep new: {error}", file=sys.stderr)
        return 64 if isinstance(error, Refused) else 73
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
