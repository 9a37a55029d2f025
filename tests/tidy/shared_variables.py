"""Finds the variables of the simulator that outlive a call: thread-local, static and global ones that can change.

A run's state belongs to its protocol's instance, its RunState or its RunOptions. KNOWN lists the other variables.
"""

import re
from collections.abc import Iterator

from source import Source

# For each reason, the variables as (file, name).
KNOWN = {
    "belongs to the process: its signals, children, terminal, watchdog and interpreter": [
        ("sim/base/debugger.cpp", "warned"), ("sim/base/debugger.hpp", "current"),
        ("sim/base/process/child.cpp", "unreaped_children"), ("sim/base/process/heartbeat.hpp", "current"),
        ("sim/program/common/interrupts.cpp", "interrupt_came"), ("sim/program/run/run.cpp", "interrupted_note"),
        *(("sim/program/run/server_watch.cpp", name) for name in ("servers_interrupted", "give_up_on_servers")),
        ("sim/hosted/child/in_process.cpp", "interpreter_host")],
    "belongs to the thread: its processor core, its timer, its scratch folder and its idle interpreters": [
        ("sim/hosted/child/shared_core.hpp", "turn_"), ("sim/hosted/supervisor/host.cpp", "current"),
        ("sim/hosted/child/client.cpp", "idle"), ("sim/hosted/programs/disk/scratch.cpp", "current")],
    "belongs to the Python interpreter, of which a process has one": [
        ("sim/hosted/child/in_process.cpp", "interpreter_host"), ("sim/hosted/child/native/hosting.cpp", "served"),
        ("sim/hosted/child/native/python.hpp", "library"),
        ("sim/hosted/child/native/module.cpp", "functions"), ("sim/hosted/child/native/module.cpp", "definition")],
    "is a table of protocols or of their names, which is filled before a run starts": [
        ("sim/world/registry.cpp", "all"), ("sim/world/registry.cpp", "names"),
        ("sim/scenario/program_files.hpp", "programs_table"),
        ("sim/world/random_faults/draft_sketch.hpp", "typed_workload"),
        ("sim/world/registry.cpp", "programs_forbidden"), ("sim/world/random_faults/kinds.cpp", "unknown"),
        ("sim/world/registry.cpp", "linked_table"), ("sim/hosted/author/main.cpp", "all"),
        ("sim/scenario/client_words.cpp", "known")],
    "starts SimGrid, which has one engine for each process": [
        ("sim/program/run/load_simgrid.cpp", "module"),
        *(("sim/world/fabric/simgrid_platform.cpp", name) for name in ("arguments", "instance", "pointers", "count"))],
    "is a cache that affects no result": [
        ("sim/hosted/definition.cpp", "kept_texts"), ("sim/hosted/programs/start_up.cpp", "kept"),
        ("sim/scenario/topology/reading.cpp", "kept"), ("sim/real/ed25519.cpp", "valid_signatures"),
        ("sim/real/ed25519.cpp", "public_keys"), ("sim/hosted/programs/sockets/readiness.cpp", "events")],
    "only takes a copy of a result out of a run, for as long as its owner on the stack exists": [
        ("sim/check/judging/judged_history.cpp", "current_keeper")],
    "only takes a copy of the keys' declarations out of the reader, whose released functions have no place for it": [
        ("sim/scenario/key.hpp", "recording"), ("sim/scenario/key_catalog.cpp", "recording")],
    "chooses the runs of a worker that get a further test, which changes no digest": [
        ("sim/hosted/changing_checks.cpp", name) for name in ("changes_seen_by_worker", "runs_of_worker")],
    "has no data members": [("sim/world/simulated.hpp", "stateless")],
    # ChoiceSource::below, quorum::Scheme and the C library's functions have no parameter for a context.
    "is reached from inside a state machine's own code, and is read only around the call to that code": [
        ("sim/hosted/choices.cpp", "innermost_scope"), ("sim/world/processor/signatures.hpp", "signature_counts"),
        ("sim/search/explore/inspection.cpp", "latest_system_function")],
    "serves only a released constructor, which Lockstep does not use": [("sim/hosted/seen_events.hpp", "of_thread_")],
}

_STORAGE = re.compile(r"\s*(?:inline\s+|constinit\s+)*(?:static|thread_local|extern)\b")
_NO_VARIABLE = re.compile(
    r"\b(?:constexpr|using|typedef|namespace|class|struct|enum|union|template|concept|requires|operator)\b")
_NESTED = re.compile(r"<[^<>]*>|\[\[[^][]*\]\]|(?<=decltype)\([^()]*\)")
_DECLARATION = re.compile(r"([\w:\s*&]*[\w*&][\s*&]+)([\w:]+)\s*([=;{[,(])")
_FUNCTION_POINTER = re.compile(r"([\w:\s*&]+\(\*)(\w+)\)\s*(\()")


def _declared_name(statement: str, in_function: bool) -> str | None:
    """The name of the changeable variable that the statement declares."""
    while (shorter := _NESTED.sub(" ", statement)) != statement:
        statement = shorter
    pointer = _FUNCTION_POINTER.match(statement)
    match = pointer or _DECLARATION.match(statement)
    if not match or _NO_VARIABLE.search(match[1] + match[2]) or (match[3] == "(" and not (pointer or in_function)):
        return None
    return None if re.search(r"\bconst\b", match[1].rpartition("*")[2]) else match[2]


def variables_in(source: Source) -> Iterator[tuple[int, str]]:
    """(line, name) of each. At namespace scope a declaration is not indented."""
    bodies = [range(first, first + length) for first, length in source.functions()]
    for number, line in enumerate(source.code, 1):
        statement = " ".join(source.code[number - 1:number + 3])
        if local := re.search(r"\bthread_local\b", line):
            statement = statement[local.start():]
        elif not (_STORAGE.match(line) or re.match(r"[A-Za-z_]", line)):
            continue
        in_function = any(number in lines and "{" in "".join(source.code[lines.start - 1:number - 1])
                          for lines in bodies)
        if name := _declared_name(statement, in_function):
            yield number, name


def unknown_and_stale(sources: list[Source]) -> Iterator[tuple[Source, int, str]]:
    known = {entry for entries in KNOWN.values() for entry in entries}
    for source in sources:
        if source.room != "sim" or not source.is_cpp or source.is_test:
            continue
        found = list(variables_in(source))
        for number, name in found:
            if (source.path, name) not in known:
                yield source, number, (f"`{name}` is shared by all runs: keep it in the protocol's instance, RunState "
                                       "or RunOptions, make it const, or justify it in tests/tidy/shared_variables.py")
        for name in sorted({name for path, name in known if path == source.path} - {name for _, name in found}):
            yield source, 1, f"`{name}` is gone: remove it from tests/tidy/shared_variables.py"
