#!/usr/bin/env python3
"""Released structs keep their data members in order, so that users' initialiser lists keep their meaning.

The headers of each release come from the git history. A new member must follow all released ones.
"""

import io
import pathlib
import re
import subprocess
import sys
import tarfile

import headers

ROOT = pathlib.Path(__file__).resolve().parents[2]
RELEASES = ("18bf908", "c045483", "d64806e", "44b99f1", "111e662")  # f885ff7 installed no headers
UPGRADE_PAGE = "docs/how-to/upgrade.md"
NOT_CODE = re.compile(r'//[^\n]*|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\])\'|^#(?:[^\n]*\\\n)*[^\n]*',
                      re.S | re.M)
NOT_A_MEMBER = re.compile(r"\b(using|static|friend|template|operator|struct|class|enum|typedef)\b")


def without_nested(text, pattern):
    while (shorter := re.sub(pattern, " ", text)) != text:
        text = shorter
    return text


def declared_names(statement):
    statement = without_nested(statement, r"<[^<>]*>")
    if NOT_A_MEMBER.search(statement):
        return []
    if pointer := re.match(r"[^(=]*\(\*(\w+)\)\s*\(", statement):
        return [pointer[1]]
    if "(" in statement.partition("=")[0]:
        return []
    declarators = without_nested(statement, r"\([^()]*\)|\[[^][]*\]").split(",")
    return [name for part in declarators for name in re.findall(r"(\w+)\s*$", part.partition("=")[0])]


def structs_in(header):
    """The data members of each public struct, by its name with those of the enclosing types."""
    structs = {}
    scopes = [{"name": "", "public": True, "reachable": True}]
    code = re.sub(r"= \{\}", "= 0", NOT_CODE.sub("", header))  # a default argument must not end its statement
    for statement, end in re.findall(r"([^{};]*)([{};])", code):
        scope = scopes[-1]
        *before, statement = re.split(r"\b(public|private|protected):", statement)
        if before:
            scope["public"] = before[-1] == "public"
        visible = scope["public"] and scope["reachable"]
        if visible and scope["name"] in structs and statement.count(")") <= statement.count("("):
            structs[scope["name"]] += declared_names(statement)
        if end == "}":
            scopes.pop()
        elif end == "{":
            kind = re.search(r"\b(struct|class)\s+(\w+)\s*(final\s*)?(:[^()]*)?$", statement)
            name = f"{scope['name']}::{kind[2]}".lstrip(":") if kind else ""
            scopes.append({"name": name, "public": not kind or kind[1] == "struct",
                           "reachable": visible and bool(kind or "namespace " in statement)})
            if visible and kind and kind[1] == "struct":
                structs[name] = []
    return structs


def released_structs(release):
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", release, "*.hpp"])
    installed = headers.installed_by(release)
    with tarfile.open(fileobj=io.BytesIO(archive)) as files:
        return {(file.name, name): members
                for file in files if file.name in installed
                for name, members in structs_in(files.extractfile(file).read().decode()).items()}


def current_members(path, name, cache={}):
    """Looks in the header, and then in the headers that it includes, because a struct may have moved."""
    paths = list(headers.SOURCES[path])
    for path in paths:
        if path not in cache:
            text = (ROOT / path).read_text(encoding="utf-8")
            cache[path] = structs_in(text), re.findall(r'#include "(.*\.hpp)"', text)
        structs, included = cache[path]
        if name in structs:
            return structs[name]
        paths += [other for other in included if other not in paths]
    return None


def main():
    assert structs_in("""namespace n { struct A { int a = f(1, 2), b; std::function<void(int)> c = {}; int (*d)(int);
        int e() const { int local; } static int s; struct B { int x{1}; }; };
        class C { struct Hidden { int h; }; }; }""") == {"A": ["a", "b", "c", "d"], "A::B": ["x"]}
    if any(subprocess.run(["git", "-C", ROOT, "cat-file", "-e", one], capture_output=True).returncode
           for one in RELEASES):
        print(f"skipped: the git history does not have all of {', '.join(RELEASES)}")
        return 77
    documented = (ROOT / UPGRADE_PAGE).read_text(encoding="utf-8")
    failed = False
    for release in RELEASES:
        structs = released_structs(release)
        for (path, name), members in structs.items():
            now = current_members(path, name)
            if now is not None and now[:len(members)] == members:
                continue
            # Where two releases disagree, the newer form stays and the manual has the upgrade step.
            if release != RELEASES[0] or not re.search(rf"[`:]{name}`", documented):
                print(f"{path}: {name} had the members {members} in {release}, and now has {now}")
                failed = True
        print(f"{release}: compared {len(structs)} structs")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
