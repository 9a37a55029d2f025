#!/usr/bin/env python3
"""The commands that stand in the pages, run as a reader runs them.

commands_test.py PROGRAM [PAGE…]    PROGRAM: build/lockstep, with lockstepd and lockstepctl beside it

All blocks of a page run in one shell, in order, in a copy of the checkout that is built already, with a /tmp and a
loopback network of their own (reader.sh). Each command ends with 0, or with 1 if the page shows a violation.
Where a block of text follows, it is what they print: `…` stands for whatever a line, or the lines, say there. What
needs a package that is not installed is told and left out. A block of Python that begins with `# NAME.py` is saved
under that name first. A block that begins with `# Needs …`, such as other machines, is reported and left out.
Scenarios are valid, and options that the text names beside a command stand in its --help.
"""

import concurrent.futures
import functools
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from page import ROOT, Page, manual  # noqa: E402
from support import Checks, program_from_arguments  # noqa: E402

SKIPPED = 77
PAGE_SECONDS = 600
FOLLOWED_ELSEWHERE = ("docs/tutorials/add_a_protocol.md", "docs/how-to/operate.md", "docs/how-to/install.md",
                      "docs/reference/built_in_protocols.md", "docs/tutorials/python_protocol.md",
                      "docs/tutorials/replicated_register.md", "docs/how-to/upgrade.md",
                      "docs/how-to/change_members.md", "docs/how-to/back_up.md", "docs/how-to/recover.md",
                      "docs/tutorials/first_deployment.md", "docs/how-to/test_in_cpp.md")
NEEDS = "# Needs "
# Words of ./lockstep that are none of the program.
OTHER_WORDS = ("demo", "test", "plot", "reproduce", "study", "mutants", "new", "install", "package", "node", "ctl",
               "agenda", "wheel", "serve", "saturate", "library", "cluster", "evaluate", "docs")
# The set-up's tools: all is built, and what is not installed stays so. `./lockstep test` selects its tests but
# runs none, because this script is one of them.
TOOLS = {"cmake": f'[[ $* != --version ]] || exec "{shutil.which("cmake")}" --version',
         "g++": f'exec "{shutil.which("g++")}" "$@"', "ctest": "", "ninja": "", "dpkg": "", "sudo": 'exec "$@"',
         "apt-get": '[[ $* != *" install "* ]] || { printf "%s\\n" "${@: -1}" >>"$NOTES/missing"; exit 1; }'}
SPACE = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
         "--propagation", "private"]


def own_space():
    """How to get namespaces here: as root, as a user, or not at all."""
    for more in ([], ["--user", "--map-root-user"]):
        if shutil.which("unshare") and subprocess.run([*SPACE, *more, "true"], capture_output=True).returncode == 0:
            return [*SPACE, *more]
    return None


def checkout(folder, programs, blocks):
    """What a reader has who has built everything, but for the sources; and the blocks as files."""
    made = ["__pycache__", "runs", "sweeps", "fuzz"]
    for name in ("clients", "docs", "deploy", "plots", "results", "scenarios", "sdk", "tools"):
        # The results of a study link to the scenarios of their checkout, which may be gone.
        ignored = shutil.ignore_patterns(*made, *["studies"] * (name == "results"))
        shutil.copytree(ROOT / name, folder / name, ignore=ignored)
    for name in ("lockstep", "CMakeLists.txt", "LICENSE"):
        shutil.copy(ROOT / name, folder)
    (folder / "build/programs").mkdir(parents=True)
    shutil.copy(programs / "tests.txt", folder / "build")
    for program in programs.glob("lockstep*"):
        (folder / "build" / program.name).symlink_to(f"programs/{program.name}")
    tools = folder / "notes/tools"
    tools.mkdir(parents=True)
    for name, action in TOOLS.items():
        (tools / name).write_text(f"#!/usr/bin/env bash\n{action}\n")
        (tools / name).chmod(0o755)
    for number, block in enumerate(blocks):
        (folder / f"notes/{number:02}.sh").write_text(block.text)


def matches(shown, printed):
    """Whether a page shows what was printed, where it does not say `…`."""
    lines = (re.escape(line.rstrip()).replace("…", ".*") + " *\n" for line in shown.splitlines())
    return re.fullmatch("".join("(?:.*\n)*?" if line == ".* *\n" else line for line in lines), printed)


def read_note(notes, number, kind):
    path = notes / f"{number:02}.{kind}"
    return path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""


def check_block(checks, notes, number, block, shown):
    failed, errors = read_note(notes, number, "failed"), read_note(notes, number, "err")
    missing = set(read_note(notes, number, "missing").split())
    packages = re.findall(r"^[\w.+-]+", (ROOT / "tools/packages.txt").read_text(), re.M)
    if missing and missing <= set(packages):
        print(f"left out: {block} needs {' '.join(sorted(missing))}")
        return
    if download := re.search(r"^lockstep program: cannot fetch ([^:]+):", errors, re.M):
        print(f"left out: {block} downloads {download[1]}; the test programs.published runs that command")
        return
    if shown and "verdict: violated" in shown.text and re.fullmatch(r"exit 1: .*\nexit 1: source .*\n", failed):
        failed = ""
    seconds = read_note(notes, number, "seconds").strip()
    if not checks.that(seconds and not failed, f"{block}: every command ends with 0",
                       f"{failed or 'not done in time'}{errors[-600:]}"):
        return
    print(f"{block}: works, {seconds} s")
    if shown:
        printed = read_note(notes, number, "out")
        checks.that(matches(shown.text, printed), f"{shown}: it is what the commands print", printed[:3000])


def left_out(page):
    return [block for block in page.blocks if block.text.startswith(NEEDS)]


def follow(checks, space, programs, page):
    """One page from its first block to its last."""
    for block in left_out(page):
        print(f"left out: {block} needs {block.lines[0].removeprefix(NEEDS)}")
    commands = [block for block in page.blocks if block.tag == "sh" and block not in left_out(page)]
    if not commands or page.name in FOLLOWED_ELSEWHERE:
        return
    shown = {before: block for before, block in zip(page.blocks, page.blocks[1:])
             if block.follows and block.tag == "text"}
    with tempfile.TemporaryDirectory(prefix="lockstep-pages-") as name:
        folder = pathlib.Path(name)
        checkout(folder, programs, commands)
        for block in page.blocks:
            if block.tag == "python" and (named := re.match(r"# (\w+\.py)\n", block.text)):
                (folder / named[1]).write_text(block.text)
        with open(folder / "notes/said", "w") as said:
            process = subprocess.Popen([*space, "bash", str(HERE / "reader.sh"), name, str(programs)],
                                       stdin=subprocess.DEVNULL, stdout=said, stderr=said)
            try:
                code = process.wait(PAGE_SECONDS)
            except subprocess.TimeoutExpired:
                process.kill()
                code = process.wait()
        checks.equal(code, 0, f"{page.name}: read to its end", (folder / "notes/said").read_text()[-600:])
        for number, block in enumerate(commands):
            check_block(checks, folder / "notes", number, block, shown.get(block))


def check_scenarios(checks, program, page, folder):
    """`folder` has a copy of the scenarios, because other tests read those of the checkout meanwhile."""
    for block in page.blocks:
        if '.py"' in block.text and page.name in FOLLOWED_ELSEWHERE:
            continue  # its protocol exists only while the page is followed
        if '"protocol": "certify"' in block.text:
            continue  # tests/author/byzantine_test.py runs it, with a program that has this protocol
        if block.tag in ("json", "jsonc") and '"protocol":' in block.text and '"format":' in block.text:
            with tempfile.NamedTemporaryFile("w", suffix=".json", dir=folder / "scenarios/raft") as file:
                file.write(block.text)
                file.flush()
                checks.equal(program.run("validate", file.name).code, 0, f"{block}: is a scenario")


@functools.cache
def help_of(program, *words):
    if words == ("bench", "node") and not pathlib.Path(program).with_name("lockstep-bench-node").exists():
        # The tests do not build it. Where it is built, the test `cli` holds this page to its --help.
        page = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8")
        return page.partition("### bench node")[2].split("\n#")[0]
    table = (ROOT / "tools/subcommands.txt").read_text(encoding="utf-8")
    launcher = ROOT / "lockstep"
    if not words and pathlib.Path(program).name == "lockstep":
        commands = [launcher, program]
    else:  # ./lockstep hands some benches to a script
        commands = [launcher if re.search(rf"^{' '.join(words)} +\|.*\| tool ", table, re.M) else program]
    return "".join(subprocess.run([command, *words, "--help"], capture_output=True, text=True, timeout=20).stdout
                   for command in commands)


def check_options(checks, program, page):
    """Options that the text names beside a command of the program, or of a node, are there."""
    not_run = [(block.line, line) for block in left_out(page) for line in block.text.replace("\\\n", "").splitlines()]
    for number, text in [*page.code(), *not_run]:
        command = re.match(r"(?:\./)?lockstep(d|ctl)?((?: [a-z]+)*)(?= |$)", text)
        options = set(re.findall(r"(?<= )--?[a-z][\w.-]*", text)) - {"--help"}
        words = command[2].split() if command else []
        if not command or not options or words[:1] and words[0] in OTHER_WORDS:
            continue
        told = help_of(program.path + (command[1] or ""), *words)
        for option in sorted(options):
            checks.that(re.search(re.escape(option) + r"(?![\w-])", told),
                        f"{page.name}:{number}: {text}: {option} is an option")


def main():
    program = program_from_arguments("commands_test.py PROGRAM [PAGE…]")
    checks = Checks()
    pages = [Page(name) for name in sys.argv[2:] or manual()]
    with tempfile.TemporaryDirectory(prefix="lockstep-pages-") as name:
        for part in ("docs/examples", "scenarios"):
            shutil.copytree(ROOT / part, pathlib.Path(name, part))
        for page in pages:
            check_scenarios(checks, program, page, pathlib.Path(name))
            check_options(checks, program, page)
    space = own_space()
    if space is None or not shutil.which("ip"):
        print("skipped: it needs namespaces and the package iproute2")
        return checks.finish() or SKIPPED
    programs = pathlib.Path(program.path).parent
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        list(pool.map(lambda page: follow(checks, space, programs, page), pages))
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
