"""Every word of lockstep, its flags, and lines that show how flags and words may stand.

STORY stands for a scenario file."""

import pathlib

from flag_tables import SWITCH, Many, One, check_completions, check_lines, check_words
from support import Program

PLACEMENT = {"--on": One("simulator", "moon"), "--node": One("generic", "moon", ""), "--ssh": One("ssh"),
             "--clients": One("controller", "moon")}
SCENARIO = {"--seed": One("5", "x", "-1", "1.5", "", "18446744073709551616"), "--set": Many("nodes=3"),
            "--fabric": One("loop", "pigeons", "LOOP", "")}
BOOTSTRAP = {"--seed": One("5", "x"), "--resamples": One("10", "0", "1000001", "-1")}
JOBS = One("2", "0", "-1", "1025", "x")
PATIENCE = One("60", "0", "86401")

# A word, what stands behind it besides flags, and the flags.
LOCKSTEP = [
    ("run", "STORY", {
        **SCENARIO, **PLACEMENT, "--out": One("x"), "--trace": SWITCH,
        "--trace-steps": One("10", "-1", "x"), "--shiviz-events": One("10", "-1"), "--json": SWITCH,
        "--quiet": SWITCH, "--verbose": SWITCH, "--twice": SWITCH, "--no-write": SWITCH,
        "--break-at": One("5", "x"), "--strict": SWITCH,
        "--junit": One("x"), "--jobs": JOBS}),
    ("validate", "STORY STORY", {}),
    ("list", "scenarios", {"--rules": SWITCH, "--protocol": One("raft"), "--json": SWITCH}),
    ("help", "network.loss", {"--json": SWITCH}),
    ("show", "STORY", {**SCENARIO, "--regions": SWITCH}),
    ("sweep", "STORY", {
        **SCENARIO, "--jobs": JOBS, "--shard": One("1/3", "4/3", "0/3", "half", ""),
        "--shards": One("5", "0", "1000001"), "--out": One("x"), "--engine": One("local", "steam"),
        "--sshlogin": One("8/n1,:"), "--sshloginfile": One("x"),
        "--slurm-option": Many("--partition=long"), "--no-wait": SWITCH, "--status": SWITCH,
        "--json": SWITCH, "--afresh": SWITCH, "--quiet": SWITCH, "--verbose": SWITCH, "--strict": SWITCH, **PLACEMENT}),
    ("merge", "x y", {"--out": One("x")}),
    ("twins", "x", {"--set": Many("a=1"), "--print": One("5"), "--json": SWITCH}),
    ("compare", "x y", {"--json": SWITCH}),
    ("fuzz", "raft", {
        "--seeds": One("1..5"), "--minutes": One("0.5", "0", "x"), "--jobs": JOBS, "--from": One("x"),
        "--byzzfuzz": One("1,0,8"), "--budget": One("none", "more"), "--out": One("x"),
        "--twice": One("5", "101", "-1"), "--stop-at": One("3", "-1"), "--patience": PATIENCE, "--print": One("5", "x"),
        "--no-write": SWITCH, "--json": SWITCH, "--set": Many("a=1"), "--ignore": Many("x"), "--junit": One("x"),
        "--without": Many("losses"), "--walks": SWITCH, "--strict": SWITCH, "--corpus": One("x"),
        "--verbose": SWITCH, "--shrink-seconds": One("0", "-1", "x"), "--coverage": One("x"),
        "--engine": One("local", "steam"), "--shards": One("5", "0"), "--sshlogin": One("8/n1,:"),
        "--sshloginfile": One("x"), "--slurm-option": Many("--partition=long")}),
    ("shrink", "x", {
        "--out": One("x"), "--rule": One("log matching"), "--seconds": PATIENCE, "--jobs": JOBS,
        "--patience": PATIENCE, "--json": SWITCH}),
    ("explore", "x", {
        "--seed": One("5", "x"), "--set": Many("a=1"), "--seconds": One("5", "0"), "--memory": One("5", "0"),
        "--jobs": JOBS, "--all": SWITCH, "--depth-first": SWITCH, "--recompute": SWITCH, "--out": One("x"),
        "--json": SWITCH, "--strict": SWITCH}),
    ("debug", "x", {**SCENARIO, "--port": One("8080", "65536", "-1"), "--out": One("x")}),
    ("replay", "x", {
        "--until": One("5 s"), "--fabric": One("simgrid", "pigeons"), "--run": One("5", "-1"),
        "--jobs": JOBS, "--out": One("x"), "--diff": SWITCH, "--json": SWITCH, "--scenario": One("x"),
        "--trace-steps": One("10", "-1", "x"), "--allow-torn": SWITCH, "--no-write": SWITCH,
        "--break-at": One("5", "x")}),
    ("lin", "x y", {
        "--model": One("mutex", "fashion"), "--format": One("jepsen", "paper"), "--start": One("nil"),
        "--consistency-models": One("serializable", "x"),
        "--steps": One("10", "-1"), "--json": SWITCH, "--html": One("x"), "--strict": SWITCH}),
    ("stats", "x y", {
        "--column": Many("x"), "--by": Many("a,b"), "--window": One("1 s", "5", "0 s"), **BOOTSTRAP,
        "--json": SWITCH}),
    ("stats", "x", {"--csv": SWITCH}),
    ("report", "x y", {"--out": One("x"), "--template": One("ieee", "acm"), "--column": Many("x"), **BOOTSTRAP}),
    ("bundle", "x y", {"--out": One("x.tar.zst"), "--license": One("x")}),
    ("maelstrom test", "", {"--bin": One("x")}),
    ("maelstrom test", "--bin x", {
        "--workload": One("echo", "x"), "--latency-dist": One("uniform", "x"), "--topology": One("line", "x"),
        "--nemesis": One("kill,pause", "kill,x"), "--consistency-models": One("serializable", "x"),
        "--availability": One("total", "2"), "--concurrency": One("2n"), "--out": One("x"),
        "--fault": Many("{}"), "--set": Many("nodes=3"), "--nodes": One("n1,n2", ","), "--node": Many("n1"),
        "--operations": One("read,write", "x"), "--preempt": One("0.5", "2"), "--repeat": One("0.5", "2"),
        **dict.fromkeys(["--rate", "--latency", "--seed"], One("0", "x", "-1")),
        **dict.fromkeys(["--node-count", "--time-limit", "--nemesis-interval", "--key-count", "--max-txn-length",
                         "--max-writes-per-key", "--test-count", "--timeout", "--cpu-limit", "--message-limit"],
                        One("5", "0", "x")),
        **dict.fromkeys(["--log-stderr", "--log-net-send", "--log-net-recv", "--real-time", "--no-write", "--json"],
                        SWITCH)}),
    ("maelstrom serve", "", {"--out": One("x")}),
    ("bench sim", "", {"--json": SWITCH, "--quick": SWITCH, "--runs": One("5", "0", "100", "x")}),
    ("bench fuzz", "", {
        "--json": SWITCH, "--batches": One("5", "0", "100"), "--runs": One("5", "0", "1000001"),
        "--memory": SWITCH}),
    ("bench explore", "", {
        "--participants": One("5", "0", "10"), "--proposals": One("1", "3"), "--repeat": One("5", "0"),
        "--json": SWITCH}),
    ("bench lamport", "", {"--json": SWITCH, "--seeds": One("5", "0", "10001")}),
    ("bench flood", "", {"--json": SWITCH, "--small": SWITCH, "--data": One("x")}),
    ("bench predict", "", {"--json": SWITCH, "--seeds": One("5", "0"), "--hours": One("5", "0")}),
    ("bench advanced_bully", "", {
        "--json": SWITCH, "--seeds": One("5", "0"), "--hours": One("5", "0"), "--latency": One("x"),
        "--nodes": One("5", "3", "10001"), "--runs": One("5", "0", "100"), "--jobs": JOBS}),
]
PROCESSES = [
    ("run", "x", {"--seed": One("5", "x"), "--set": Many("nodes=3"), "--out": One("x"),
               "--lockstepd": One("x"), "--shiviz-events": One("5", "x"), "--json": SWITCH,
               "--quiet": SWITCH, "--verbose": SWITCH, "--strict": SWITCH, "--trace-steps": One("10", "x")}),
]
BENCH_NODE = [
    ("", "", {"--json": SWITCH, "--runs": One("5", "0", "100"), "--seconds": One("5", "0", "601"),
          "--kills": One("5", "-1", "10001"), "--folder": One("x"), "--https": SWITCH, "--quick": SWITCH}),
]

# A whole line, its exit code, and what stdout (after 0) or stderr says.
LINES = [
    ("", 64, "--help"),
    ("--help", 0, "Usage:"),
    ("-h", 0, "Usage:"),
    ("run -h", 0, "--seed"),
    ("--help run", 0, "--seed"),
    ("run --help STORY", 0, "--seed"),
    ("run STORY --seed 5 --help", 0, "--seed"),
    ("bench --help", 0, "advanced_bully"),
    ("rnu", 64, "did you mean run?); see lockstep --help"),
    ("rnu --seed 5", 64, "did you mean run?"),
    ("Run STORY", 64, "lockstep --help"),
    ("bench", 64, "lockstep bench --help"),
    ("bench nothing", 64, "lockstep bench --help"),
    ("bench --json sim", 64, "--json"),
    ("run", 64, "FILE"),
    ("run STORY another", 64, "another"),
    ("run STORY --node generic", 64, "--on processes"),
    ("run STORY --on hosts x --node lockstepd", 64, "only generic nodes"),
    ("run STORY --se 5", 64, "--se"),  # a flag is not guessed by its beginning
    ("run STORY --sede 5", 64, "did you mean --seed?); see lockstep run --help"),
    ("run STORY --out --quiet", 64, "--out"),
    ("run --seed= 5 STORY", 64, "--seed"),
    ("run STORY --Seed 5", 64, "--Seed"),
    ("run STORY -q", 64, "-q"),
    ("show STORY --seed=5", 0, '"seed": 5'),
    ("show --seed 5 STORY", 0, '"seed": 5'),
    ("show STORY --seed 5", 0, '"seed": 5'),
    ("show --seed 5 -- STORY", 0, '"seed": 5'),
    ("show STORY --", 0, '"seed": 1'),
    ("show STORY --set seed=3 --set seed=7", 0, '"seed": 7'),
    ("show STORY --set=seed=3", 0, '"seed": 3'),
    ("show STORY --set seed=3 seed=7", 64, "seed=7"),
    ("show -- --seed", 65, "--seed:1:1"),  # the name of a file
    ("show -5", 65, "-5:"),
    ("show -", 65, "-:"),
    ("show -x", 64, "show --help"),
    ("validate run", 65, "run:"),  # a word behind the first is none
    ("validate STORY -- STORY", 0, "ok"),
    ("validate [a,b]", 65, "[a,b]:"),
    ("run STORY --fabric loop --no-write --quiet --quiet", 0, "verdict"),
    ("run STORY --fabric loop --no-write --quiet=true", 0, "verdict"),
    ("run STORY --fabric loop --no-write --json=false --quiet", 0, "verdict"),
    ("report x -o y.html", 66, "x:"),
    ("report x -oy.html", 66, "x:"),
    ("report -o", 64, "--out"),
    ("stats x --json --csv", 64, "--csv"),
    ("stats x --by", 64, "--by"),
    ("fuzz", 64, "PROTOCOL"),
    ("fuzz raftt", 64, "advanced_bully"),  # which there are
    ("fuzz raft --seeds 5..3", 64, "--seeds"),
    ("fuzz raft --print 5 --dies-at 1 --hangs-at=2", 0, '"protocol": "raft"'),  # for tests
    ("replay x y", 64, "--diff"),
    ("replay x --until y", 64, "--until"),
    ("merge x", 64, "--out"),
    ("merge --out x", 64, "SHARD"),
    ("compare x", 64, "OTHER"),
    ("sweep STORY --json", 64, "--status"),
    ("sweep STORY --sshlogin :", 64, "--engine parallel"),
    ("sweep STORY --no-wait", 64, "--engine slurm"),
    ("sweep STORY --shard 1/2 --afresh", 64, "--shard"),
    ("report x --template ieee --out y.pdf", 64, "--template"),
    ("lin x y --html z", 64, "--html"),
]


OFFERED = {
    "lockstep r": "run replay report",
    "lockstep run --fab": "--fabric",
    "lockstep run --fabric ": "simgrid loop",
    "lockstep run --fabric = l": "loop",
    "lockstep run x.json --on pro": "processes",
    "lockstep run ": "",  # names of files, by bash itself
    "lockstep run --out r": "",
    "lockstep bench sim --r": "--runs",
    "lockstep fuzz adv": "advanced_bully",
}


def check_lockstep(context):
    check_words(context.checks, context.program.run, LOCKSTEP)


def check_grammar(context):
    check_lines(context.checks, context.program.run, LINES)


def check_odd_words(context):
    for word in ("a\nb", "\x1b[31mred", "x" * 5000):
        for words in ((word,), ("run", "x", f"--{word}"), ("run", "x", "--fabric", word)):
            answer = context.program.run(*words)
            context.checks.that(
                answer.code == 64 and len(answer.err.splitlines()) == 1 and len(answer.err) < 1000
                and "\x1b" not in answer.err, f"{words!r:.60} is refused in a line that can be read", answer)


def check_completion(context):
    check_completions(context.checks, context.program.path, OFFERED)
    check_completions(context.checks, context.program.path, {"lockstep dem": "demo"}, "demo test")


def check_siblings(context):
    for name, table in (("lockstep-processes", PROCESSES), ("lockstep-bench-node", BENCH_NODE)):
        path = pathlib.Path(context.program.path).with_name(name)
        if path.exists():
            check_words(context.checks, Program(path).run, table)
        else:
            print(f"skipped: {name} is not built")


CHECKS = (check_lockstep, check_grammar, check_odd_words, check_completion, check_siblings)
