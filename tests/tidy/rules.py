"""The rules. Each is a function from one Source (or, where it says so, from all of them) to
(line number, what to do instead); its name is the function's, with spaces."""

import itertools
import re

import ceilings
import shared_variables

FILE_RULES = []
TREE_RULES = []


def rule(function):
    FILE_RULES.append(function)
    return function


def tree_rule(function):
    TREE_RULES.append(function)
    return function


def name_of(function):
    return function.__name__.replace("_", " ")


def _search(lines, pattern, message):
    for number, line in enumerate(lines, 1):
        match = pattern.search(line)
        if match:
            yield number, message.format(match.group().strip())


def _in_code(pattern, message, applies):
    compiled = re.compile(pattern)

    def check(source):
        if source.is_cpp and applies(source):
            yield from _search(source.code, compiled, message)

    return check


def _named(name, check):
    def function(source):
        yield from check(source)

    function.__name__ = name
    return rule(function)


def _core(source):
    return source.room == "core"


# What a pure machine may not touch.

BANNED_HEADERS = {
    "chrono": "take `now` from the step; Duration and Instant are in core/base/time.hpp",
    "ctime": "take `now` from the step; Duration and Instant are in core/base/time.hpp",
    "random": "draw from lockstep::Random (core/base/random.hpp), seeded by the constructor",
    "thread": "a machine runs in its driver's thread; concurrency belongs to net/",
    "mutex": "a machine is stepped by one driver at a time; locks belong to net/",
    "atomic": "a machine is stepped by one driver at a time; atomics belong to net/",
    "future": "completion is an event; see Persisted in core/base/machine.hpp",
    "condition_variable": "ask for an alarm with SetTimer and wait for TimerFired",
    "iostream": "return a value or emit a Notify; printing belongs to sim/ and node/",
    "fstream": "emit a Persist effect; files belong to sim/ and net/storage/",
    "cstdio": "return text (core/text); printing and files belong to sim/ and node/",
    "filesystem": "files belong to sim/ and net/storage/",
    "cmath": "use integers and core/base/random.hpp's fixed-point tables: libm differs between "
             "platforms",
}
OUTSIDE_STANDARD = {"core/predict/": ("xtensor/", "xtl/")}


@rule
def impure_header(source):
    if not _core(source):
        return
    for number, path, own in source.includes:
        if own:
            continue
        if path in BANNED_HEADERS:
            if path == "cmath" and source.place.startswith("core/predict/"):
                continue
            yield number, f"<{path}> has no place in core/: {BANNED_HEADERS[path]}"
        elif "/" in path or path.endswith(".h"):
            if source.is_test and path.startswith("doctest/"):
                continue
            allowed = [p for folder, p in OUTSIDE_STANDARD.items() if source.place.startswith(folder)]
            if not any(path.startswith(prefix) for prefix in allowed):
                yield number, (f"core/ links the C++ standard library only: write what <{path}> does "
                               "here, or move the code to sim/ or net/")


_named("clock", _in_code(
    r"\b(?:steady_clock|system_clock|high_resolution_clock|clock_gettime|gettimeofday)\b"
    r"|\bstd::time\s*\(|\bclock\s*\(\s*\)|\btime\s*\(\s*(?:NULL|nullptr|0)\s*\)",
    "`{}` reads a clock: take `now` from the step", _core))

_named("hashed_container", _in_code(
    r"\bunordered_(?:multi)?(?:map|set)\b",
    "`{}` is iterated in an order of its own: use FlatMap, std::map or a sorted vector", _core))

_named("pointer_key", _in_code(
    r"\b(?:Flat|multi|unordered_)?(?:[mM]ap|set)\s*<[^,<>]*\*|\buintptr_t\b|\bstd::less\s*<[^<>]*\*",
    "`{}` orders by address, which differs between runs: use a strong id as the key", _core))

_named("virtual_function", _in_code(
    r"\bvirtual\b",
    "`{}` makes a machine that cannot be copied and compared: use a variant and std::visit", _core))

_named("floating_point", _in_code(
    r"\b(?:float|double)\b",
    "`{}` rounds differently between builds: use integers, a Ratio (core/base/ratio.hpp) or fixed "
    "point",
    lambda s: _core(s) and not s.is_test and not s.path.startswith("core/predict/")))

_named("mutable_static", _in_code(
    r"^\s*(?:static|thread_local|inline\s+static|static\s+inline|static\s+thread_local)\s+"
    r"(?!constexpr\b|const\b|inline\s+constexpr\b|constinit\s+const\b)[\w:<>,*&\s]+?\w\s*(?:=|;|\{{)"
    .replace("{{", "{"),
    "`{}` is shared by all runs of a process: put it into the machine or the caller's value", _core))

_named("foreign_chance", _in_code(
    r"\bs?rand\s*\(|\brandom_device\b|\bstd::(?:ranges::)?(?:shuffle|sample)\b|\b\w+_distribution\b"
    r"|\bmt19937(?:_64)?\b|\bdefault_random_engine\b",
    "`{}`: draw from lockstep::Random (core/base/random.hpp), which gives the same numbers everywhere",
    lambda s: _core(s) or (s.room == "sim" and not s.is_test)))


@tree_rule
def shared_variable(sources):
    return shared_variables.unknown_and_stale(sources)


@tree_rule
def ceiling(sources):
    return ceilings.exceeded(sources)


# Rooms, and who may include whom: the table of docs/architecture.md says it, and is held to here.

TABLE = "docs/architecture.md"
FOLDERS_HEADING = "| folder | what it is | may include |"
LAYERS_HEADING = "| layer | what it is |"
_ROW = re.compile(r"\| `([\w/]+)` (?:\|.*)?\|([^|]*)\|$")


def table_rows(sources, heading):
    """The folder and the last cell of each row."""
    for source in sources:
        if source.path == TABLE and heading in source.lines:
            rows = map(_ROW.match, source.lines[source.lines.index(heading) + 2:])
            return [row.groups() for row in itertools.takewhile(bool, rows)]
    return []


def may_include(sources):
    """For each folder with a row, the folders that it may include, itself among them."""
    return {folder: (folder, *re.findall(r"`([^`]+)`", cell)) for folder, cell in table_rows(sources, FOLDERS_HEADING)}


def innermost(folders, path):
    return max((folder for folder in folders if path.startswith(f"{folder}/")), key=len, default=None)


@tree_rule
def foreign_room(sources):
    """A subfolder with a row of its own does not count as part of its parent."""
    allowed = may_include(sources)
    for source in sources:
        room = innermost(allowed, source.place)
        if room is None:
            continue
        for number, path, own in source.includes:
            target = innermost([*allowed, *allowed[room]], path)
            if not own or target in allowed[room]:
                continue
            if target:
                yield source, number, (f"{room}/ may include {', '.join(allowed[room])}, not \"{path}\" "
                                       f"({TABLE}): move what is shared down into core/")
            else:
                yield source, number, (f"\"{path}\" is not a path from the root: write it as "
                                       f"\"{source.path.rsplit('/', 1)[0]}/{path}\"")


@tree_rule
def table_of_rooms(sources):
    """Every top folder with C++ files has a row, and every row a folder."""
    allowed = may_include(sources)
    page = next((source for source in sources if source.path == TABLE), None)
    if page is None:
        return
    rooms = {innermost(allowed, source.path) or source.room
             for source in sources if source.is_cpp and source.path == source.place}
    for room in sorted(rooms ^ set(allowed)):
        yield page, 1, (f"the table \"may include\" has no row for {room}/: add it" if room in rooms else
                        f"the table \"may include\" has a row for {room}/, which has no C++ files: remove it")


@tree_rule
def simulator_layers(sources):
    """A layer of sim includes only itself and the layers before it in the table. Tests are no exception."""
    if all(source.path != TABLE for source in sources):
        return
    layers = [layer for layer, _ in table_rows(sources, LAYERS_HEADING)]
    for source in sources:
        if source.room != "sim" or not source.is_cpp:
            continue
        layer = innermost(layers, source.place)
        if layer is None:
            yield source, 1, f"this file is in no layer: move it into one of the layers in {TABLE}"
            continue
        for number, path, _ in source.includes:
            if path.startswith("sim/") and innermost(layers[:layers.index(layer) + 1], path) is None:
                yield source, number, (f"\"{path}\" is not in {layer} or a layer before it ({TABLE}): "
                                       "move what is shared into the lower layer")


@rule
def protocol_in_engine(source):
    if source.room != "sim" or source.path.startswith("sim/protocols/"):
        return
    for number, path, _ in source.includes:
        if path.startswith("sim/protocols/"):
            yield number, f"only sim/protocols includes \"{path}\": reach the protocol through sim/world/protocol.hpp"


@tree_rule
def moved_header(sources):
    """Forwarding headers are for users. Our own code would bypass the layers with them."""
    moved = {words[0]: words[1] for source in sources if source.path == "tools/cmake/public_headers.txt"
             for words in map(str.split, source.lines) if len(words) > 1}
    for source in sources:
        for number, path, _ in source.includes:
            if path in moved and not source.path.startswith("tests/released/"):
                yield source, number, f"\"{path}\" has moved: include \"{moved[path]}\""


SIMGRID_HEADER = "sim/world/fabric/simgrid.hpp"


def _may_include_simgrid(path):
    return path.startswith(("sim/world/fabric/simgrid.", "sim/world/fabric/simgrid_", "sim/program/"))


@rule
def foreign_library(source):
    for number, path, own in source.includes:
        if not own and path.startswith("boost/") and source.room in ("core", "sim", "property_tests"):
            yield number, f"<{path}> belongs to net/ and node/: {source.room}/ builds without Boost"
        if path == SIMGRID_HEADER and not _may_include_simgrid(source.path):
            yield number, "only sim/program/ knows SimGrid: take a Fabric& (sim/world/fabric/fabric.hpp)"
        if not own and path.startswith("simgrid/") and not source.path.startswith(
                "sim/world/fabric/simgrid"):
            yield number, "only sim/world/fabric/simgrid.cpp includes SimGrid: take a Fabric&"
        if not own and path.startswith("xtensor/") and source.room == "sim" and (
                source.is_header or not source.path.startswith("sim/base/stats/")):
            yield number, f"<{path}> costs seconds to compile: only bodies in sim/base/stats/ see it"


@rule
def join_without_header(source):
    if source.is_cpp and all(path != "fmt/ranges.h" for _, path, _ in source.includes):
        yield from _search(source.code, re.compile(r"fmt::join\b"), "`{}` needs <fmt/ranges.h> from fmt 11 on")


@rule
def shared_resolver(source):
    if source.is_cpp:
        yield from _search(source.code, re.compile(r"\basync_resolve\b"),
                           "with `{}` one slow name delays all others: use net::NameLookup")


# What knows every protocol alike. A protocol has a folder of its own in sim/protocols.
GENERIC = tuple(f"sim/{folder}/" for folder in ("base", "scenario", "check", "world", "search/fuzz", "report"))


@tree_rule
def protocol_in_generic_code(sources):
    names = {source.path.split("/")[2] for source in sources if re.match("sim/protocols/[^/]+/", source.path)}
    if not names:
        return
    one = "|".join(sorted(names))
    folder = re.compile(rf"(?:core|sim/protocols)/(?:{one})/")
    word = re.compile(rf'"(?:{one})"')
    for source in sources:
        if source.is_test or not source.path.startswith(GENERIC):
            continue
        found = [(number, path) for number, path, own in source.includes if own and folder.match(path)]
        if source.is_cpp:
            found += [(number, match.group()) for number, line in enumerate(source.lines, 1)
                      if (match := word.search(line)) and match.group() not in source.comments[number - 1]]
        for number, what in found:
            yield source, number, f"{what} is one protocol's: let its record say this (sim/world/protocol.hpp)"


# Headers.


@rule
def leading_comment(source):
    if source.is_header and not (source.lines and source.lines[0].startswith("//")):
        yield 1, "begin with a comment: what this is, what it promises, what it refuses to do"


@rule
def pragma_once(source):
    if source.is_header and "#pragma once" not in (line.strip() for line in source.code):
        yield 1, "add `#pragma once` below the leading comment"


@rule
def using_namespace_in_header(source):
    if source.is_header:
        yield from _search(source.code, re.compile(r"\busing\s+namespace\b[\w\s:]*"),
                           "`{}` reaches everybody who includes this: name what is used")


# One idea has one file: a header may be as long as any other. What nobody reads is a long function.


@rule
def file_length(source):
    if source.path.endswith("clients/python/lockstep_client.py"):  # its users copy it as one file
        return
    if source.path.endswith((".hpp", ".ipp", ".cpp", ".py")) and len(source.lines) > 500:
        yield 501, f"{len(source.lines)} lines, 500 at most: a part of this has a name, move it out"


@rule
def function_length(source):
    if source.is_cpp and not source.is_test:
        for line, length in source.functions():
            if length > 80:
                yield line, f"{length} lines, 80 at most: a step of this has a name, make it a function"


@tree_rule
def dead_header(sources):
    included = {path for source in sources for _, path, own in source.includes if own}
    for source in sources:
        if source.is_header and source.place not in included:
            yield source, 1, "nobody includes this: delete it, or include it where it is needed"


# Manners, in the whole tree.

_UNFINISHED = re.compile(r"\b(?:TO" r"DO|FIX" r"ME|X" r"XX)\b")
_BANNER = re.compile(r"([-=*#/])\1{9,}")
_MACHINE = re.compile(r"(?<![\w.~])/(?:work|tmp/hb|root|home/\w+)(?:/|\b)(?!\w)")
_EMOJI = re.compile("[\U0001F300-\U0001FAFF]")


@rule
def unfinished(source):
    yield from _search(source.lines, _UNFINISHED, "`{}`: do it, or open an issue and remove the mark")


@rule
def banner(source):
    yield from _search(source.comments, _BANNER,
                       "`{}` is decoration: an empty line and a sentence separate better")


@rule
def tab(source):
    yield from _search(source.lines, re.compile("\t"), "a tab: indent with spaces")


@rule
def trailing_space(source):
    yield from _search(source.lines, re.compile(r"[ \r]+$"), "spaces at the end: remove them")


@rule
def emoji(source):
    if not source.is_test:  # a test of UTF-8 may need one
        yield from _search(source.lines, _EMOJI, "`{}`: say it in words")


_PARSES_A_BODY = re.compile(r"\b\w*[Jj]son::parse\((\w+(\.|->))*(?<!answer\.)body\b")


@rule
def unbounded_json(source):
    is_server = source.path.startswith("node/") and not source.path.startswith(
        ("node/cmd/lockstepctl/", "node/harness/"))
    if source.is_cpp and is_server and not source.is_test:
        yield from _search(source.code, _PARSES_A_BODY, "`{}`: use json_of_client (node/config/json_body.hpp)")


# Users' protocols are in lockstep::NAME, so this list must never grow (docs/reference/compatibility.md).
_RESERVED_NAMESPACES = """advanced_bully agenda audit author bully byzantine child detail fencing flood groups hosted
journal kv lamport leadership mutation predict quorum raft real sim text wire""".split()
_UNRESERVED_NAMESPACE = re.compile(rf"^namespace lockstep::(?!(?:{'|'.join(_RESERVED_NAMESPACES)})\b)\w+")


@rule
def colliding_namespace(source):
    if source.is_cpp and source.path.startswith(("core/", "sim/")) and not source.is_test:
        for number, text in _search(source.code, _UNRESERVED_NAMESPACE, "`{}` may be a user's protocol"):
            if source.code[number:number + 1] != ["inline namespace built_in {"]:
                yield number, text + ": open `inline namespace built_in` on the next line"


@rule
def long_line(source):
    if not source.is_cpp:
        return
    for number, line in enumerate(source.lines, 1):
        if len(line) > 100 and not line.startswith("#include"):
            yield number, f"{len(line)} columns, 100 at most: run clang-format, split the string"


@rule
def machine_path(source):
    yield from _search(source.lines, _MACHINE,
                       "`{}` exists on one machine only: write a path from the root of the tree")
