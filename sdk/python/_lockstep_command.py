"""The command `lockstep` that pip installs. It offers the subcommands of subcommands.txt that need no checkout.

Unlike the command of other installations, it needs no shell, and it runs protocols and plots with its own interpreter.
It does not import the package, which would take longer than most subcommands.
"""

import os
import signal
import sys
from typing import NamedTuple, NoReturn

HERE = os.path.dirname(os.path.abspath(__file__))
PROGRAMS = f"{HERE}/lockstep/_prefix/lib/lockstep"
SHARED = f"{HERE}/lockstep/_prefix/share/lockstep"
SIMULATOR = f"{PROGRAMS}/lockstep"
USAGE, INTERNAL = 64, 70


class Row(NamedTuple):
    name: str
    arguments: str = ""
    where: str = ""
    targets: str = ""
    packages: str = ""
    runner: str = ""  # empty for a heading
    summary: str = ""

    @property
    def is_listed(self) -> bool:
        return self.where == "anywhere" and bool(self.summary)


def read_table() -> list[Row]:
    with open(f"{SHARED}/tools/subcommands.txt", encoding="utf-8") as table:
        return [Row(*map(str.strip, line.split("|"))) for line in table if line.strip() and line[0] != "#"]


def refuse(code: int, why: str) -> NoReturn:
    print(f"lockstep: {why}", file=sys.stderr)
    sys.exit(code)


def become(program: str, *arguments: str) -> NoReturn:
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    try:
        os.execvp(program, [program, *arguments])
    except OSError as error:
        advice = "install lockstep-sim again" if os.path.isabs(program) else "install it"
        refuse(INTERNAL, f"cannot run {program}: {error.strerror}; {advice}")


def help_text(rows: list[Row]) -> str:
    import subprocess
    text, heading = "Lockstep: run distributed protocols in a deterministic simulator and on real nodes.\n\n", ""
    for row in rows:
        if not row.runner:
            heading = f"\n{row.name}\n"
        elif row.is_listed:
            text += f"{heading}  lockstep {f'{row.name} {row.arguments}':<19}{row.summary}\n"
            heading = ""
    _, flag, rest = subprocess.check_output([SIMULATOR, "--help"], encoding="utf-8").partition("  --completion")
    return (f"{text}\nlockstep --version prints the version."
            f"\nlockstep SUBCOMMAND --help lists the options of a subcommand.\n\n{flag}{rest}")


def with_included_scenarios(words: list[str]) -> list[str]:
    """The included scenarios have the same paths as in a checkout, unless the current directory has such a file."""
    def is_included(word: str) -> bool:
        return word.startswith("scenarios/") and not os.path.exists(word) and os.path.exists(f"{SHARED}/{word}")
    return [f"{SHARED}/{word}" if before != "--out" and is_included(word) else word
            for before, word in zip(["", *words], words)]


def describe_installation() -> None:
    """Tells the programs which interpreter has the user's packages, and which command their hints should name."""
    if not os.environ.get("LOCKSTEP_PYTHON"):
        os.environ["LOCKSTEP_PYTHON"] = sys.executable
    for command in (sys.argv[0], os.path.join(os.path.dirname(sys.executable), "lockstep")):
        if os.path.basename(command) == "lockstep" and os.path.isfile(command):
            os.environ["_LOCKSTEP_COMMAND"] = os.path.abspath(command)
            return
    os.environ.pop("_LOCKSTEP_COMMAND", None)


def check_demo_name(word: str, rows: list[Row]) -> None:
    """Further arguments of `demo` are flags or scenarios. Any other word is a misspelt name."""
    if not (word.startswith("-") or word.endswith(".json") or os.path.exists(word)):
        names = ", ".join(row.name.removeprefix("demo ") for row in rows if row.name.startswith("demo "))
        refuse(USAGE, f"there is no demo '{word}'; choose one of {names}")


def perform(row: Row, arguments: list[str], rows: list[Row]) -> NoReturn:
    if row.where != "anywhere":
        refuse(USAGE, f"{row.name} is available only in a checkout of Lockstep's source code")
    if row.name == "list" and not arguments and not os.path.isdir("scenarios"):
        os.chdir(SHARED)
    match row.runner.split():
        case ["demo", scenario]:
            if row.name == "demo" and arguments:
                check_demo_name(arguments[0], rows)
            become(SIMULATOR, "run", f"{SHARED}/scenarios/{scenario}", *arguments)
        case ["completion"]:
            become(SIMULATOR, row.name, *arguments, *(one.name for one in rows if one.is_listed))
        case ["program"]:
            become(f"{PROGRAMS}/{row.targets.split()[0]}", *arguments)
        case ["report"]:  # prints a PDF with the first python3 in PATH
            os.environ["PATH"] = os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])
        case ["plots"]:
            sys.path.insert(0, SHARED)
            from plots.command import perform as draw
            sys.exit(draw(row.name, arguments))
        case ["tool" | "launcher", script] if script.endswith(".py"):
            become(sys.executable, "-B", f"{SHARED}/tools/{script}", *arguments)
        case ["tool", script]:
            become("bash", f"{SHARED}/tools/{script}", *arguments)
    os.environ["_LOCKSTEP_UNPACK"] = f"{SHARED}/tools/unpack.py"
    become(SIMULATOR, row.name, *arguments)


def main() -> NoReturn:
    words = sys.argv[1:]
    if not os.path.isdir(SHARED):
        checkout_command = os.path.normpath(f"{HERE}/../../lockstep")  # after pip install -e
        if not os.path.isfile(checkout_command):
            refuse(INTERNAL, f"{HERE}/lockstep has no programs; install the wheel lockstep-sim")
        describe_installation()
        become(checkout_command, *words)
    rows = read_table()
    # Released versions printed the overview after any words, so an unknown flag is no error here.
    wants_overview = words[:1] == ["help"] and (len(words) == 1 or any(
        word.startswith("-") and word not in ("--json", "--help", "-h") for word in words))
    if words[:1] == ["help"] and any(row.where == "anywhere" and row.name.split() == words[1:] for row in rows):
        words = [*words[1:], "--help"]
    if not words or words[0] in ("-h", "--help") or wants_overview:
        (sys.stdout if words else sys.stderr).write(help_text(rows))
        sys.exit(0 if words else USAGE)
    describe_installation()
    # The simulator rejects an unknown subcommand, and suggests a similar one.
    found, length = Row(words[0], where="anywhere", runner="simulator"), 1
    for row in rows:
        name = row.name.split()
        if row.runner and words[:len(name)] == name:
            found, length = row, len(name)
    perform(found, with_included_scenarios(words[length:]), rows)
