#!/usr/bin/env python3
"""Create a protocol of your own from a small template that builds and runs as it is.

  ./lockstep new NAME                   in C++, as part of this checkout; without a checkout, in the folder NAME
  ./lockstep new NAME --outside FOLDER  in C++, as a separate project that uses an installed Lockstep
  ./lockstep new NAME --python          in Python, in the folder NAME or in that of --outside
  ./lockstep new NAME --go              in Go, in the folder NAME or in that of --outside

NAME consists of lower-case letters, digits and underscores. docs/tutorials/add_a_protocol.md has the next steps.
"""

import argparse
import ast
import json
import keyword
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

ROOT = Path(__file__).resolve().parent.parent  # a checkout, or share/lockstep of an installation
INSTALLED = not (ROOT / "CMakeLists.txt").exists()
PREFIX = ROOT.parent.parent
COMMAND = "lockstep" if INSTALLED else "./lockstep"
HEADERS = PREFIX / "include" / "lockstep" if INSTALLED else ROOT
MANUAL = PREFIX / "share" / "doc" / "lockstep" / "docs" if INSTALLED else ROOT / "docs"
PYTHON_LIBRARY = ROOT / ("python" if INSTALLED else "sdk/python")
GO_LIBRARY = ROOT / ("go" if INSTALLED else "sim/hosted/go") / "src" / "lockstep"
TEMPLATES = ROOT / "tools" / "new"
REGISTRY = ROOT / "sim" / "protocols" / "built_in.cpp"
SCHEMA = ROOT / "scenarios" / "scenario.schema.json"
SCHEMA_RULE = TEMPLATES / "schema_rule.json"
PROJECT_SCHEMA = ".lockstep/scenario.schema.json"
WORKFLOW = ".github/workflows/lockstep.yml"
COLUMNS = 100

KEYWORDS = set("""alignas alignof and and_eq asm auto bitand bitor bool break case catch char class compl concept
const consteval constexpr constinit continue decltype default delete do double else enum explicit
export extern false float for friend goto if inline int long mutable namespace new noexcept not
not_eq nullptr operator or or_eq private protected public register requires return short signed
sizeof static struct switch template this throw true try typedef typeid typename union unsigned
using virtual void volatile wchar_t while xor xor_eq main std linux unix""".split())
NAMESPACES = {"author", "child", "hosted", "maelstrom", "net", "programs", "real", "serve"}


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
    shared = [path for part in ("base", "text", "wire") for path in (HEADERS / "core" / part).glob("*.hpp")]
    shared.append(HEADERS / "sim" / "hosted" / "author" / "lockstep.hpp")
    own = [path for path in TEMPLATES.rglob("*") if path.suffix in (".hpp", ".cpp")]
    for path in sorted(shared) + sorted(own):
        if word.search(code_of(path).replace("ring_election", "").replace("RingElection", "")):
            return str(path.relative_to(ROOT if path in own else HEADERS))
    return ""


def refuse_bad_spelling(name: str, keywords: set[str], language: str) -> None:
    if not re.fullmatch(r"[a-z][a-z0-9]*(_[a-z0-9]+)*", name) or name in keywords:
        raise Refused(f"'{name}' cannot name a protocol: use lower-case letters, digits and single underscores, as "
                      f"in ring_election, and no {language} keyword")


def is_replaceable(name: str) -> bool:
    """Whether a built-in protocol of this name leaves its namespace to outside protocols."""
    return any("inline namespace built_in" in code_of(path) for path in (HEADERS / "core" / name).glob("*.hpp"))


def refuse_bad_name(name: str, is_outside: bool = False) -> None:
    refuse_bad_spelling(name, KEYWORDS, "C++")
    is_taken = name in NAMESPACES or any((HEADERS / parent / name).is_dir() for parent in ("", "core", "sim/protocols"))
    if is_taken and not (is_outside and is_replaceable(name)):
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
        path.write_text(text, encoding="utf-8", errors="surrogateescape")
    cpp = [str(path) for path in files if path.suffix in (".cpp", ".hpp")]
    if cpp and not INSTALLED and shutil.which("clang-format"):  # other names, other line breaks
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
    if name not in json.loads(schema)["properties"]["protocol"]["anyOf"][0]["enum"]:
        schema = re.sub(r'("protocol": \{"anyOf": \[\{"enum": \[[^]]*)\]', rf'\1, "{name}"]', schema, count=1)
    end = schema.index('\n  ],\n  "definitions"')  # of allOf
    return schema[:end] + rule + schema[end:]


def with_schema_key(scenario: str, schema: str) -> str:
    """A scenario that tells editors where its schema is."""
    return scenario.replace('  "format": 1,\n', f'  "$schema": "{schema}",\n  "format": 1,\n', 1)


def with_own_schema(files: dict[Path, str], folder: Path, schema: str) -> dict[Path, str]:
    """A project with a copy of the schema, which works offline and on other machines."""
    first = folder / "first.json"
    return files | {first: with_schema_key(files[first], f"./{PROJECT_SCHEMA}"), folder / PROJECT_SCHEMA: schema}


def with_tables(page: str, name: str) -> str:
    """The page of scenario files with a link to the page of one more protocol, which has no durable state."""
    last_row = "| Your own, in "
    page = page.replace(last_row, f"| [{name}](../protocols/{name}.md) | `{name}` |\n{last_row}", 1)
    return re.sub(r"\| all except (?=.*\(no durable state\))", f"| all except `{name}`, ", page, count=1)


def with_page(index: str, name: str) -> str:
    """The manual's index with the page of one more protocol."""
    return index.replace("\n\n## Reference\n", f"\n- [{name}](protocols/{name}.md)\n\n## Reference\n", 1)


def with_story(page: str, name: str) -> str:
    """The list of stories with one more."""
    title = re.search(r'"title": "(.*)"', (TEMPLATES / "scenarios" / "ring_election" / "first.json").read_text())
    row = f"| [first]({name}/first.json) | {title[1] if title else name} |\n"
    end = "## Scenarios that expect a violation\n"
    return page.replace(end, f"## `{name}`\n\n| Scenario | Title |\n|---|---|\n{row}\n{end}", 1)


def with_libraries(cmake: str, name: str) -> str:
    """sim/CMakeLists.txt, with what the protocol's own fuzzer links."""
    return cmake.replace("subfolders(protocols ", f"set({name}_uses sim_hosted)\nsubfolders(protocols ", 1)


def for_inside(text: str) -> str:
    """A built-in protocol does not register itself. It defines the function that the registry calls."""
    begin, end = "namespace lockstep::ring_election {\n", "}  // namespace lockstep::ring_election\n"
    text = text.replace(begin, begin + "inline namespace built_in {\n").replace(end, "}  // namespace built_in\n" + end)
    registration = "LOCKSTEP_REGISTER(define_protocol);\n"
    if registration not in text:
        return text
    header = '#include "sim/hosted/author/lockstep.hpp"\n'
    return text.replace(registration, "").replace(header, header + '#include "sim/world/protocol.hpp"\n') + """
namespace lockstep::sim {
inline namespace built_in {

Protocol ring_election_protocol() {
  return author::protocol_of(lockstep::ring_election::define_protocol().definition());
}

}  // namespace built_in
}  // namespace lockstep::sim
"""


def templates() -> list[Path]:
    """The files that are copied for a protocol in C++, by their places in the tree."""
    places = (path.relative_to(TEMPLATES) for path in TEMPLATES.rglob("*") if path.is_file() and path != SCHEMA_RULE)
    return sorted(place for place in places if place.parts[0] not in ("python", "go", "ci"))


# Where protocols are listed, and how one more gets in.
LISTS = {
    REGISTRY: with_protocol,
    ROOT / "sim" / "CMakeLists.txt": with_libraries,
    SCHEMA: with_rule,
    ROOT / "docs" / "reference" / "scenarios.md": with_tables,
    ROOT / "docs" / "README.md": with_page,
    ROOT / "scenarios" / "README.md": with_story,
}


def make_inside(name: str) -> str:
    refuse_bad_name(name)
    files = {ROOT / renamed(str(place), name): renamed(for_inside((TEMPLATES / place).read_text("utf-8")), name)
             for place in templates() if place.parts[0] != "outside"}
    first = ROOT / "scenarios" / name / "first.json"
    files[first] = with_schema_key(files[first], f"../{SCHEMA.name}")
    changed = {path: change(path.read_text(encoding="utf-8"), name) for path, change in LISTS.items()}
    write_all(files)
    for path, text in changed.items():
        path.write_text(text, encoding="utf-8")
    made = "\n".join(f"  {path.relative_to(ROOT)}" for path in files)
    listed = ", ".join(str(path.relative_to(ROOT)) for path in LISTS)
    return (f"made:\n{made}\nlisted in {listed}\n"
            f"run it:  ./lockstep run scenarios/{name}/first.json\n"
            f"read:    docs/protocols/{name}.md, docs/tutorials/add_a_protocol.md")


def refuse_used_folder(folder: Path) -> None:
    if folder.exists() and any(folder.iterdir()):
        raise Refused(f"{folder} is not empty: name a folder that is not there yet")


def for_outside(text: str) -> str:
    """A template for a project whose files lie side by side, and include only <lockstep.hpp> of our headers."""
    text = re.sub(r"(?:core|sim/protocols|scenarios)/ring_election/", "", text)
    return re.sub(r'(?:#include "(?:core|sim)/.*\n)+', "#include <lockstep.hpp>\n", text)


def make_outside(name: str, folder: Path) -> str:
    if not HEADERS.is_dir():
        raise Refused("a protocol in C++ needs Lockstep's headers, from a checkout or the Debian package lockstep-dev: "
                      "add --python or --go")
    refuse_bad_name(name, is_outside=True)
    refuse_used_folder(folder)
    configure = "cmake -S . -B build" if INSTALLED else (
        "# The prefix is the folder that you gave to `lockstep install`.\n"
        'cmake -S . -B build -DCMAKE_PREFIX_PATH="$HOME/lockstep"')
    files = {}
    for place in templates():
        text = for_outside((TEMPLATES / place).read_text(encoding="utf-8"))
        if place.suffix == ".md":
            text = text.replace("./lockstep test core.ring_election",
                                f"{configure}\ncmake --build build -j\nctest --test-dir build")
            text += "| The tests, which also run scenarios and generate messages and faults | `*_test.cpp` |\n"
            place = Path("README.md")
        text = renamed(text.replace("./lockstep", "build/lockstep"), name)
        if INSTALLED and PREFIX != Path("/usr"):
            text = text.replace("(Lockstep REQUIRED)", f"(Lockstep REQUIRED HINTS [=[{PREFIX}]=])")
        files[folder / renamed(place.name, name)] = text
    schema = SCHEMA.read_text(encoding="utf-8")
    # The rules of a built-in protocol do not apply to a protocol that replaces it.
    schema = with_rule(schema.replace(f'{{"const": "{name}"}}', "false"), name)
    write_all(with_own_schema(files, folder, schema))
    return (f"made {folder}: its README.md says how to build and run it\n"
            f"read: {MANUAL / 'tutorials' / 'add_a_protocol.md'}")


def python_library(folder: Path) -> dict[Path, str]:
    """A copy of the package and its released names, for tests, editors and mypy. It finds its plots at ROOT."""
    if not PYTHON_LIBRARY.is_dir():  # pip has installed the package
        return {}
    patterns = ("lockstep/*.py", "lockstep/py.typed", "lockstep/_internal/*.py", "_lockstep_loader.py",
                "lockstep_machine.py", "lockstep_testing.py")
    files = {folder / path.relative_to(PYTHON_LIBRARY): path.read_text(encoding="utf-8")
             for pattern in patterns for path in sorted(PYTHON_LIBRARY.glob(pattern)) if path.name != "__main__.py"}
    return files | {folder / "lockstep" / "checkout.txt": str(ROOT)}


def ci_files(name: str, folder: Path, language: str, ignored: str) -> dict[Path, str]:
    """The GitHub workflow, and the files that git should ignore."""
    steps = renamed((TEMPLATES / "ci" / f"{language}_steps.yml").read_text("utf-8"), name)
    workflow = (TEMPLATES / "ci" / "workflow.yml").read_text("utf-8").replace("      # STEPS OF THE LANGUAGE\n", steps)
    return {folder / WORKFLOW: workflow, folder / ".gitignore": f"/results/\n{ignored}\n"}


def make_python(name: str, folder: Path) -> str:
    texts = {path.name: path.read_text(encoding="utf-8") for path in sorted((TEMPLATES / "python").glob("*.*"))}
    refuse_bad_spelling(name, set(keyword.kwlist), "Python")
    identifiers = {node.id for node in ast.walk(ast.parse(texts["ring_election.py"])) if isinstance(node, ast.Name)}
    taken = (identifiers | set(keyword.kwlist)) - {"RingElection"}
    modules = {*sys.stdlib_module_names, "lockstep", "lockstep_machine", "lockstep_testing", "pytest", "conftest"}
    if name in modules or class_name(name) in taken:
        raise Refused(f"'{name}' means something else in Python or in the template: choose another name")
    refuse_used_folder(folder)
    files = {folder / renamed(file, name): renamed(text, name) for file, text in texts.items()}
    files |= python_library(folder) | ci_files(name, folder, "python", "__pycache__/")
    write_all(with_own_schema(files, folder, SCHEMA.read_text(encoding="utf-8")))
    scenario = shlex.quote(os.path.relpath(folder / "first.json"))
    return (f"made {folder}, with the protocol in {name}.py and a GitHub workflow in {WORKFLOW}\n"
            f"test it: pytest {shlex.quote(os.path.relpath(folder))}\nrun it: {COMMAND} run {scenario}\n"
            f"fuzz it: {COMMAND} fuzz {shlex.quote(os.path.relpath(folder / f'{name}.py'))} --strict")


def make_go(name: str, folder: Path) -> str:
    refuse_bad_spelling(name, set(), "Go")
    if name in (GO_LIBRARY.name, "vendor") or re.fullmatch(r"v\d+", name):  # Go reads v2 as a module's version
        raise Refused(f"'{name}' means something else in Go or in the template: choose another name")
    refuse_used_folder(folder)
    files = {folder / path.name: renamed(path.read_text(encoding="utf-8"), name)
             for path in sorted((TEMPLATES / "go").iterdir())}
    files |= {folder / GO_LIBRARY.name / path.name: path.read_text(encoding="utf-8")
              for path in sorted(GO_LIBRARY.iterdir()) if not path.name.endswith("_test.go")}
    files |= ci_files(name, folder, "go", f"/{name}")
    write_all(with_own_schema(files, folder, SCHEMA.read_text(encoding="utf-8")))
    place = Path(os.path.relpath(folder))
    missing = "" if shutil.which("go") else "\ninstall Go 1.19 or later first, such as Debian's package golang-go"
    return (f"made {folder}, with the protocol in main.go and a GitHub workflow in {WORKFLOW}{missing}\n"
            f"build it: (cd {shlex.quote(str(place))} && go build)\n"
            f"run it: {COMMAND} run {shlex.quote(str(place / 'first.json'))}\n"
            f"fuzz it: {COMMAND} fuzz {shlex.quote(os.path.join(place, name))} --strict")


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Refused(f"usage: {COMMAND} new NAME [--python | --go] [--outside FOLDER]")


def make(arguments: list[str]) -> str:
    parser = Parser(add_help=False, allow_abbrev=False)
    parser.add_argument("name")
    language = parser.add_mutually_exclusive_group()
    language.add_argument("--python", action="store_true")
    language.add_argument("--go", action="store_true")
    parser.add_argument("--outside")
    flags = parser.parse_args(arguments)
    folder = Path(os.path.abspath(flags.outside or flags.name))
    if flags.python:
        return make_python(flags.name, folder)
    if flags.go:
        return make_go(flags.name, folder)
    if INSTALLED or flags.outside is not None:
        return make_outside(flags.name, folder)
    return make_inside(flags.name)


def main(arguments: list[str]) -> int:
    if "-h" in arguments or "--help" in arguments:
        print((__doc__ or "").strip().replace("./lockstep", COMMAND))
        return 0
    try:
        print(make(arguments))
    except (Refused, OSError) as error:
        print(f"lockstep new: {error}", file=sys.stderr)
        return 64 if isinstance(error, Refused) else 73
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
