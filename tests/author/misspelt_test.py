#!/usr/bin/env python3
"""misspelt_test.py COMPILER: each mistake in an optional member or a constructor gives one compile error."""

import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]

PRELUDE = """
#include "sim/hosted/author/lockstep.hpp"
#include "sim/world/hooks.hpp"
using namespace lockstep;
using author::Has;
using sim::Hook;
struct Idle {
  using Alphabet = DefaultAlphabet;
  Idle(NodeId, std::uint32_t);
  Idle(NodeId, std::uint32_t, Nothing);
  void step(Instant, const Event<Alphabet>&, Effects<Alphabet>&);
  LOCKSTEP_FIELDS(Idle);
};
struct Base : sim::PlainProtocol { using Machine = Idle; using Config = Nothing; };
"""


def simulated(hooks, checker="", protocol=""):
    return f"""struct P : Base {{
      struct Watch : sim::PlainWatch {{ {checker} }};
      static constexpr sim::HookSet hooks = {{{hooks}}};
      {protocol}
    }};
    auto* const instantiated = &sim::hooks_match<P>;"""


def authored(listed, members, fields=""):
    return f"""struct M : Idle {{ using Idle::Idle; {members} LOCKSTEP_FIELDS(M{fields}); }};
    void define(Protocol<M>& protocol) {{ protocol.optional_members<{listed}>(); }}"""


def constructed(members, protocol="M"):
    return f"""struct M {{
      using Alphabet = DefaultAlphabet;
      {members}
      void step(Instant, const Event<Alphabet>&, Effects<Alphabet>&);
      LOCKSTEP_FIELDS(M);
    }};
    void define() {{ Protocol<{protocol}> protocol("m"); }}"""


CORRECT = [
    simulated(""),
    simulated("Hook::disturbed, Hook::finished", "void disturbed(); void finished(Instant, const auto&);"),
    authored("", ""),
    authored("Has::config, Has::role, Has::term, Has::released",
             "using Config = Nothing; std::string_view role() const; int term_; RecordSeq released() const;",
             ", term_"),
]
MISTAKES = {
    "lists Hook::disturbed,": simulated("Hook::disturbed", "void disturbd();"),
    "lists Hook::sent,": simulated("Hook::sent", "void sent(std::uint64_t);"),
    "lists Hook::finished,": simulated("Hook::finished", "void finishd(Instant, const auto&);"),
    "lists Hook::proposal,": simulated("Hook::proposal", protocol="static Nothing proposel(std::uint32_t);"),
    "add Hook::take_news to": simulated("", "std::string take_news();"),
    "judges_quiet = true": simulated("Hook::judge_quiet", "void judge_quiet(Instant, const auto&);"),
    "list Has::config if": authored("Has::config", "using Confg = Nothing;"),
    "list Has::role if": authored("Has::role", "std::string_view rol() const;"),
    "list Has::term if": authored("Has::term", "std::string term;", ", term"),
    "list Has::commit if": authored("", "int commit;", ", commit"),
    "list Has::released if": authored("Has::released", "RecordSeq released();"),
    "std::uint32_t nodes, Config config)": constructed("using Config = Nothing; M(NodeId, Config);"),
    "std::uint32_t nodes), optionally": constructed("std::uint32_t nodes; NodeId self;", "author::Kinds<Idle, M>"),
}


def main():
    cases = [*CORRECT, *MISTAKES.values()]
    source = PRELUDE + "".join(f"namespace case{i} {{ {case} }}\n" for i, case in enumerate(cases))
    output = subprocess.run([sys.argv[1], "-std=c++23", f"-I{ROOT}", "-fsyntax-only", "-x", "c++", "-"],
                            input=source, capture_output=True, text=True).stderr
    errors = [line for line in output.splitlines() if " error: " in line]
    missing = [text for text in MISTAKES if not any(text in error for error in errors)]
    if missing or len(errors) != len(MISTAKES):
        sys.exit(f"{output}\nexpected {len(MISTAKES)} errors, found {len(errors)}; missing: {missing}")


if __name__ == "__main__":
    main()
