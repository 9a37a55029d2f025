"""What the rules must find and what they must let pass. Every rule has at least one bad case."""

from ceilings import CEILINGS

HEAD = "// What it is.\n#pragma once\n"

# (rule, path, text): exactly this rule is broken.
BAD = [
    ("colliding namespace", "core/paxos/a.cpp", "namespace lockstep::paxos {\n}\n"),
    ("unbounded json", "node/server/a.cpp", "auto json = Json::parse(request.body);\n"),
    ("impure header", "core/raft/a.cpp", "#include <random>\n"),
    ("impure header", "core/raft/a.cpp", "#include <thread>\n"),
    ("impure header", "core/raft/a.cpp", "#  include <mutex>\n"),
    ("impure header", "core/raft/a.cpp", "#include <iostream>\n"),
    ("impure header", "core/raft/a.cpp", "#include <fstream>\n"),
    ("impure header", "core/raft/a.cpp", "#include <filesystem>\n"),
    ("impure header", "core/raft/a.cpp", "#include <chrono>\n"),
    ("impure header", "core/raft/a.cpp", "#include <ctime>\n"),
    ("hashed container", "core/raft/a.cpp", "#include <unordered_map>\n"),
    ("impure header", "core/raft/a.cpp", "#include <sys/socket.h>\n"),
    ("impure header", "core/raft/a.cpp", "#include <nlohmann/json.hpp>\n"),
    ("impure header", "core/raft/a.cpp", "#include <doctest/doctest.h>\n"),
    ("impure header", "core/raft/a.cpp", "#include <xtensor/xarray.hpp>\n"),
    ("impure header", "core/raft/a.cpp", "#include <cmath>\n"),
    ("clock", "core/raft/a.cpp", "auto t = std::chrono::steady_clock::now();\n"),
    ("clock", "core/raft/a.cpp", "auto t = std::time(nullptr);\n"),
    ("clock", "core/raft/a.cpp", "auto t = time(0);\n"),
    ("clock", "core/raft/a.cpp", "clock_gettime(id, &t);\n"),
    ("hashed container", "core/raft/a.cpp", "std::unordered_set<int> seen;\n"),
    ("hashed container", "core/raft/a.cpp", "std::unordered_multimap<int, int> seen;\n"),
    ("pointer key", "core/raft/a.cpp", "std::map<const Node*, int> by_node;\n"),
    ("pointer key", "core/raft/a.cpp", "std::set<Node *> nodes;\n"),
    ("pointer key", "core/raft/a.cpp", "FlatMap<Node*, int> nodes;\n"),
    ("pointer key", "core/raft/a.cpp", "auto a = reinterpret_cast<std::uintptr_t>(p);\n"),
    ("virtual function", "core/raft/a.hpp", HEAD + "struct A { virtual void f(); };\n"),
    ("floating point", "core/raft/a.cpp", "double share = 0;\n"),
    ("floating point", "core/raft/a.cpp", "constexpr float share{};\n"),
    ("mutable static", "core/raft/a.cpp", "void f() {\n  static int calls = 0;\n}\n"),
    ("mutable static", "core/raft/a.cpp", "static std::vector<int> seen;\n"),
    ("mutable static", "core/raft/a.cpp", "thread_local Random engine{1};\n"),
    ("shared variable", "sim/hosted/a.cpp", "thread_local const Run* current = nullptr;\n"),
    ("shared variable", "sim/hosted/a.cpp", "struct A {\n  static inline std::weak_ptr<Run> latest;\n};\n"),
    ("shared variable", "sim/world/a.cpp", "void f() {\n  static std::vector<int> seen(3);\n}\n"),
    ("shared variable", "sim/world/a.cpp", "void f() {\n  if (thread_local int n = 0; ++n > 1) g();\n}\n"),
    ("shared variable", "sim/world/a.cpp", "std::function<void(int)>\n    on_step;\n"),
    ("shared variable", "sim/world/a.cpp", "void (*on_step)(int) = nullptr;\n"),
    ("shared variable", "sim/hosted/choices.cpp", "int f();\n"),
    ("foreign chance", "core/raft/a.cpp", "std::shuffle(a.begin(), a.end(), engine);\n"),
    ("foreign chance", "core/raft/a.cpp", "std::uniform_int_distribution<int> d(1, 6);\n"),
    ("foreign chance", "core/raft/a.cpp", "int x = rand();\n"),
    ("foreign chance", "core/raft/a.cpp", "int x = std::rand ();\n"),
    ("foreign chance", "sim/world/a.cpp", "const std::mt19937_64 engine;\n"),
    ("foreign library", "sim/world/a.cpp", "#include <boost/asio.hpp>\n"),
    ("foreign library", "property_tests/raft/a.cpp", '#include "sim/world/fabric/simgrid.hpp"\n'),
    ("foreign library", "sim/world/a.cpp", '#include "sim/world/fabric/simgrid.hpp"\n'),
    ("foreign library", "sim/world/a.cpp", "#include <simgrid/s4u.hpp>\n"),
    ("shared resolver", "net/http/a.cpp", "auto found = resolver.async_resolve(host, port, token);\n"),
    ("join without header", "sim/base/stats/a.cpp", "const auto text = fmt::join(names, comma);\n"),
    ("foreign library", "sim/base/stats/a.hpp", "// A.\n#pragma once\n#include <xtensor/xtensor.hpp>\n"),
    ("foreign library", "sim/program/a.cpp", "#include <xtensor/xtensor.hpp>\n"),
    ("leading comment", "sim/a.hpp", "#pragma once\n// What it is.\n"),
    ("leading comment", "sim/a.hpp", "\n// What it is.\n#pragma once\n"),
    ("pragma once", "sim/a.hpp", "// What it is; #pragma once\nstruct A {};\n"),
    ("using namespace in header", "sim/a.hpp", HEAD + "using namespace lockstep;\n"),
    ("file length", "sim/a.hpp", HEAD + "int f();\n" * 499),
    ("file length", "sim/a.cpp", "int f();\n" * 501),
    ("file length", "plots/a.py", "f()\n" * 501),
    ("function length", "sim/a.cpp", "int f(int a,\n      int b) {\n" + "  a += b;\n" * 79 + "}\n"),
    ("function length", "sim/a.hpp", HEAD + "struct A {\n  A() : a(1) {\n" + "    ++a;\n" * 79 + "  }\n};\n"),
    ("unfinished", "sim/a.cpp", "// TODO: the rest\n"),
    ("unfinished", "docs/a.md", "FIXME\n"),
    ("unfinished", "scenarios/a.json", '{ "why": "XXX" }\n'),
    ("banner", "sim/a.cpp", "// ---------- votes\n"),
    ("banner", "sim/a.cpp", "////////////////\n"),
    ("banner", "sim/a.cpp", "/**************\n * votes\n */\n"),
    ("banner", "plots/a.py", "# ==========\n"),
    ("banner", "CMakeLists.txt", "##########\n"),
    ("tab", "sim/a.cpp", "int f() {\n\treturn 1;\n}\n"),
    ("tab", "docs/a.md", "a\tb\n"),
    ("trailing space", "sim/a.cpp", "int a(); \n"),
    ("trailing space", "docs/a.md", "two spaces for a break  \n"),
    ("trailing space", "sim/a.cpp", "int a();\r\n"),
    ("emoji", "README.md", "Fast \U0001F680\n"),
    ("long line", "sim/a.cpp", "int a();" + " " * 95 + "// here\n"),
    ("long line", "sim/a.cpp", 'const auto text = "' + "x" * 100 + '";\n'),
    ("machine path", "docs/a.md", "See /work/shared/design.md\n"),
    ("machine path", "tests/a.py", 'open("/home/somebody/data.csv")\n'),
    ("machine path", "sim/a.cpp", '// built in /tmp/hb/x\n'),
    ("machine path", "tests/CMakeLists.txt", "set(DATA /root/data)\n"),
]

# The table that says who may include whom.
ROOMS = {"docs/architecture.md": """# Architecture
| layer | what it is |
|---|---|
| `sim/base` | low |
| `sim/world` | high |

| folder | what it is | may include |
|---|---|---|
| `core` | the pure machines | |
| `node/harness` | runs nodes | `node`, `sim` |
| `sim` | the simulator | `core` |
| `net` | sockets | `core`; Asio |
| `node` | one member | `core`, `net` |
| `property_tests` | properties | `core`, `sim`, `net/storage` |
""", "core/c.cpp": "", "sim/base/s.cpp": "", "net/n.cpp": "", "node/harness/h.cpp": "", "node/n.cpp": "", "property_tests/p.cpp": ""}

# A line for each ceiling, in their order.
COUNTED = ["if (!plan.programs.empty()) f();", 'f(kind == "clog");', 'f(end.rule != "recovery");',
           "f(parse_scenario(name, json.dump()));", 'f(result.error.starts_with("cannot connect"));']


def at_ceilings(form="  {}\n", more=0, path="sim/search/a.cpp"):
    return [{"sim/world/faults/a.cpp": '  f({.key = "clog"});\n', path: form.format(line) * (ceiling.most + more)}
            for ceiling, line in zip(CEILINGS, COUNTED, strict=True)]


# (rule, {path: text}): what only the whole tree shows.
BAD_TREES = [
    *(("ceiling", tree) for tree in at_ceilings(more=1)),
    ("foreign room", {**ROOMS, "core/raft/a.cpp": '#include "sim/world/world.hpp"\n'}),
    ("foreign room", {**ROOMS, "core/raft/a.cpp": '#include "net/transport/tcp.hpp"\n'}),
    ("foreign room", {**ROOMS, "core/raft/a_test.cpp": '#include "sim/world/world.hpp"\n'}),
    ("foreign room", {**ROOMS, "sim/world/a.cpp": '#include "net/transport/tcp.hpp"\n'}),
    ("foreign room", {**ROOMS, "net/driver/a.cpp": '#include "sim/world/world.hpp"\n'}),
    ("foreign room", {**ROOMS, "node/api/a.cpp": '#include "sim/world/world.hpp"\n'}),
    ("foreign room", {**ROOMS, "property_tests/raft/a.cpp": '#include "net/transport/tcp.hpp"\n'}),
    ("foreign room", {**ROOMS, "core/raft/a.cpp": '#include "log.hpp"\n'}),
    ("foreign room", {**ROOMS, "node/api/a.cpp": '#include "node/harness/world.hpp"\n'}),
    ("simulator layers", {**ROOMS, "sim/base/stats/a.cpp": '#include "sim/world/world.hpp"\n'}),
    ("simulator layers", {**ROOMS, "sim/base/a_test.cpp": '#include "sim/world/world.hpp"\n'}),
    ("simulator layers", {**ROOMS, "sim/world/a.cpp": '#include "sim/other/a.hpp"\n'}),
    ("simulator layers", {**ROOMS, "sim/other/a.cpp": ""}),
    ("protocol in engine", {"sim/cmd/a.cpp": '#include "sim/protocols/raft/format.hpp"\n'}),
    ("moved header", {"tools/cmake/public_headers.txt": "sim/a.hpp sim/b.hpp\n", "sim/c.cpp": '#include "sim/a.hpp"\n'}),
    ("table of rooms", {**ROOMS, "plots/a.cpp": ""}),
    ("table of rooms", {path: text for path, text in ROOMS.items() if path != "net/n.cpp"}),
    ("dead header", {"sim/a.hpp": HEAD, "sim/b.cpp": '#include "sim/c.hpp"\n', "sim/c.hpp": HEAD}),
    ("dead header", {"sim/a.hpp": HEAD, "sim/b.cpp": '// #include "sim/a.hpp"\n'}),
    ("protocol in generic code", {"sim/protocols/raft/a.cpp": "", "sim/world/a.cpp": 'const bool b = name == "raft";\n'}),
    ("protocol in generic code", {"sim/protocols/raft/a.cpp": "", "sim/check/a.cpp": '#include "core/raft/raft.hpp"\n'}),
]

GOOD_TREES = [
    *at_ceilings(), *at_ceilings("  // {}\n", more=1), *at_ceilings(more=1, path="sim/search/a_test.cpp"),
    {"sim/protocols/store/a.cpp": '#include "sim/protocols/raft/format.hpp"\n'},
    {**ROOMS, "sim/world/a.cpp": '#include "sim/base/a.hpp"\n#include "sim/world/faults/b.hpp"\n'},
    {**ROOMS, "node/harness/a.cpp": '#include "sim/world/a.hpp"\n#include "node/config/b.hpp"\n'},
    {**ROOMS, "property_tests/storage/a.cpp": '#include "net/storage/log_store.hpp"\n'},
    {**ROOMS, "node/a.cpp": '#include "net/address.hpp"\n#include "core/a.hpp"\n#include "node/b/c.hpp"\n'},
]

# (path, text): no rule is broken.
GOOD = [
    ("core/raft/a.cpp", "// A clock, double checks, virtual, unordered_map, rand(): words only.\n"),
    ("core/raft/a.cpp", '/* <random>\n steady_clock */ auto s = "double virtual system_clock";\n'),
    ("core/raft/a.cpp", 'auto s = R"(\nvirtual float\nrand()\n)";\n'),
    ("core/raft/a.cpp", "constexpr std::int64_t second = 1'000'000'000; int c = 'x';\n"),
    ("core/raft/a.cpp", "static_assert(true);\nstatic constexpr int a = 1;\nstatic const int b{2};\n"),
    ("core/raft/a.cpp", "struct A {\n  static bool before(const A& a, int b = 0);\n};\n"),
    ("core/raft/a.cpp", "static A make(int x) {\n  return A{x};\n}\n"),
    ("core/raft/a.cpp", "std::map<Term, Node*> leaders; std::set<Term> terms; int operand(int);\n"),
    ("core/raft/a.cpp", '#include <vector>\n#include "core/raft/log.hpp"\n'),
    ("core/raft/a.cpp", "const Instant deadline = now + run_time(0) + clock(now);\n"),
    ("core/raft/a_test.cpp", "#include <doctest/doctest.h>\ndouble mean = 0;\n"),
    ("core/raft/a_for_tests.hpp", HEAD + "#include <doctest/doctest.h>\n"),
    ("core/raft/a_test.cpp", "using namespace lockstep;\n"),
    ("core/predict/a.cpp", "#include <xtensor/xarray.hpp>\ndouble score = 0;\n"),
    ("sim/world/a.cpp", '#include <iostream>\n#include <nlohmann/json.hpp>\ndouble x();\n'),
    ("sim/world/fabric/simgrid.cpp", '#include "sim/world/fabric/simgrid.hpp"\n#include <simgrid/s4u.hpp>\n'),
    ("sim/world/a.cpp", "const char* const name = f();\nconstexpr int a = 1;\nstatic int f(int);\nclass A;\n"),
    ("sim/world/a.cpp", "int f() {\n  static const auto all = g();\n  return 1;\n}\n"),
    ("sim/program/run.cpp", '#include "sim/world/fabric/simgrid.hpp"\n'),
    ("sim/base/stats/a.cpp", "#include <xtensor/xtensor.hpp>\n"),
    ("sim/world/a_test.cpp", 'std::mt19937_64 engine(1); auto text = "\U0001F600";\n'),
    ("net/driver/a.cpp", "#include <boost/asio.hpp>\n#include <thread>\n#include <chrono>\n"),
    ("sim/a.hpp", HEAD + "struct A {};\n"),
    ("sim/a.hpp", HEAD + "int f();\n" * 498),
    ("sim/a.cpp", "int f() {\n" + "  g();\n" * 78 + "}\n"),
    ("sim/a.cpp", "const A table[] = {\n" + "  {f(1)},\n" * 90 + "};\n"),
    ("sim/a.cpp", "namespace a {\n" + "int f() {\n  return 1;\n}\n" * 90 + "}  // namespace a\n"),
    ("sim/a.cpp", "int f();\n" * 500),
    ("sim/a.cpp", "// a -- b, 1 == 1, see http://example.org//a\n"),
    ("sim/a.cpp", 'const auto rule = "--------------------";\n'),
    ("sim/a.cpp", "x" * 100 + "\n"),
    ("docs/a.md", "| a | b |\n|----------------|---|\n"),
    ("docs/a.md", "The network/latency and homework/ folders, teamwork/work.\n"),
    ("docs/a.md", "Todo lists and a fixme tool.\n"),
    ("scenarios/a.json", '{ "format": 1 } // a story\n'),
]
