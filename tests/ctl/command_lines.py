"""Every word of lockstepctl and lockstepd, their flags, and how flags and words may stand. No server is asked."""

import pathlib
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from checks import check  # noqa: E402
from cluster import environment  # noqa: E402
from flag_tables import SWITCH, Many, One, check_completions, check_lines, check_words  # noqa: E402
from support import ROOT, answer_of  # noqa: E402

COMMON = {"--servers": One("h:1"), "--json": SWITCH, "--token": One("t"), "--timeout": One("5s"),
          "--authority": One("x"), "--certificate": One("x"), "--key": One("x")}
AT = {"--at": One("3", "0", "1001", "x")}
TIME = One("5s", "5", "0s", "2d")
TTL = One("30s", "0", "999ms", "366d", "x")

# A word, what stands behind it besides flags, and the flags.
LOCKSTEPCTL = [
    ("status", "", {}),
    ("get", "k", {"--stale": SWITCH}),
    ("put", "k v", {"--ttl": TTL}),
    ("delete", "k", {}),
    ("append", "k v", {}),
    ("cas", "k v w", {"--absent": SWITCH}),
    ("list", "app/", {"--values": SWITCH, "--count": SWITCH}),
    ("watch", "k", {"--for": TIME, "--recent": SWITCH, "--prefix": One("app/"), "--after": One("x")}),
    ("lock", "name true", {"--ttl": TTL, "--wait": One("0", "5", "2d")}),
    ("tokens list", "", {}),
    ("tokens add", "shop", {
        "--admin": SWITCH, "--read": Many("a/"), "--write": Many("b/"), "--messages": SWITCH, "--files": SWITCH,
        "--metrics": SWITCH, "--rate": One("5", "0", "x"), "--connections": One("5", "0"), "--bytes": One("5", "0")}),
    ("tokens revoke", "shop", {}),
    *((word, given, {"--detach": SWITCH}) for word, given in (
        ("groups add", "g1 2"), ("groups remove", "g1 2"), ("groups vacate", "2"), ("groups join", "g1"),
        ("groups create", "g1"), ("groups delete", "g1"), ("groups cancel", "k"),
        ("groups leave", "g1"), ("split", "k"), ("merge", "k"), ("move", "k g1"), ("balance", ""))),
    ("groups replicas", "3", {}),
    ("ready", "", {"--restart": SWITCH}),
    ("shard", "2", {"--detach": SWITCH}),
    ("transfer", "2", {}),
    ("campaign", "2", {}),
    ("faults", "2", {
        "--peer": One("3", "0", "1001"), "--in": SWITCH, "--out": SWITCH, "--cut": SWITCH,
        "--delay": TIME, "--drop": One("1/10"), "--duplicate": One("1/10"), "--pause": TIME,
        "--disk-delay": TIME, "--crash": SWITCH, "--clear": SWITCH}),
    ("experiment messages", "", {
        "--messages": One("5", "0", "100001"), "--clients": One("5", "0", "257"), "--out": One("x")}),
    ("experiment failover", "", {"--pause": TIME, "--within": TIME, "--out": One("x")}),
    ("experiment regions", "", {"--pings": One("5", "0", "10001"), "--names": One("a,b"), "--out": One("x")}),
    ("bench", "", {
        "--clients": One("5", "0", "4097", "x"), "--for": TIME,
        "--get-percent": One("5", "-1", "101"), "--value-bytes": One("5", "-1", "1048577"),
        "--keys": One("5", "0", "100000001")}),
    ("election status", "", {}),
    ("election events", "", {}),
    ("election start", "2", {}),
    ("election hand-over", "", {}),
    ("election guard", "k v", {}),
    ("election vitals", "2 cpu=0.9 load=1", {}),
    ("messages post", "text", {}),
    ("messages read", "", {"--after": One("1.2")}),
    ("messages watch", "", {"--for": TIME, "--after": One("1.2")}),
    ("messages status", "", {}),
    ("messages bench", "", {
        "--clients": One("5", "0", "4097"), "--for": TIME, "--text-bytes": One("5", "-1", "65537")}),
    ("files directory", "", AT),
    ("files logout", "", AT),
    ("files login", "", AT),
    ("files list", "", AT),
    ("files index", "", AT),
    ("files search", "text", {
        **AT, "--words": SWITCH, "--everywhere": SWITCH, "--ttl": One("3", "0", "256", "-1")}),
    ("files fetch", "name", AT),
    ("wal dump", "x", {}),
    ("wal verify", "x", {}),
    ("audit verify", "x", {"--head": One("x"), "--shortened": SWITCH}),
    ("audit show", "x", {"--from": One("3", "x")}),
    ("keygen", "", {"--node": One("3", "0", "1001"), "--out": One("x"), "--show": One("x")}),
]

# A whole line, its exit code, and what stdout (after 0) or stderr says. Who asks for servers has read the line.
READ = "no servers given"
CTL_LINES = [
    ("", 64, "--help"),
    ("fly", 64, "--help"),
    ("gte k", 64, "did you mean get?"),
    ("--help", 0, "77  the server refuses"),
    ("-h", 0, "77  the server refuses"),
    ("--help get", 0, "--stale"),
    ("get -h", 0, "--stale"),
    ("get k --help", 0, "--stale"),
    ("--help files search", 0, "--everywhere"),
    ("files search --help", 0, "--everywhere"),
    ("files", 64, "subcommand"),
    ("files --help", 0, "fetch"),
    ("files fly", 64, "--help"),
    ("files search", 64, "TEXT"),
    ("files search list", 64, READ),  # a word behind the last is none
    ("files --at 3 search x", 64, "--at"),
    ("--at 3 files search x", 64, "--at"),
    ("files list x", 64, "x"),
    ("get", 64, "KEY"),
    ("get k v", 64, "v"),
    ("get -- k", 64, READ),
    ("get k --stal", 64, "--stal"),
    ("put k", 64, "VALUE"),
    ("put status get", 64, READ),
    ("put k -5", 64, READ),
    ("put k -x", 64, "if it is the VALUE, write -- in front of it"),
    ("put k -- -x", 64, READ),
    ("put k -- --json", 64, READ),
    ("status --json --json", 64, READ),
    ("--servers=here get k", 64, '"here" is no address'),
    ("get --servers here k", 64, '"here" is no address'),
    ("get k --servers here", 64, '"here" is no address'),
    ("--servers here --servers there get k", 64, "--servers"),
    ("--timeout 5 get k", 64, "as 500ms or 5s"),
    ("get k --timeout 0s", 64, "as 500ms or 5s"),
    ("watch --for 2d", 64, "as 500ms or 5s"),
    ("put k v --ttl 30", 64, READ),
    ("put k v --ttl 10m", 64, READ),
    ("put k v --ttl 365d", 64, READ),
    ("append k v --ttl 30", 64, "--ttl"),
    ("lock name", 64, "COMMAND"),
    ("lock name -- ls -l --ttl", 64, READ),
    ("--servers h:1 watch k --prefix p", 64, "not both"),
    ("--servers h:1 watch --after x", 64, "--after is for keys"),
    ("--servers h:1 watch k --recent", 64, "--recent is for the events"),
    ("--servers h:1 list --values --count", 64, "give one"),
    ("--servers h:1 tokens", 64, "LOCKSTEP_TOKEN"),
    ("--servers ftp://h:1 get k", 64, "is no address"),
    ("--servers https://h:1 --authority /nowhere get k", 66, "/nowhere"),
    ("election vitals 2", 64, "VITALS"),
    ("election vitals 2 cpu=1 --json load=1", 64, READ),
    ("wal dump /nowhere", 66, "/nowhere"),
    ("--servers x wal dump /nowhere", 66, "/nowhere"),
    ("audit verify /nowhere --head x", 64, "--head"),
    ("audit show /nowhere --head x", 64, "--head"),
    ("audit show /nowhere --from 2", 66, "/nowhere"),
    ("keygen", 64, "keygen --node N --out FOLDER"),
    ("keygen --node 3", 64, "keygen --node N --out FOLDER"),
    ("keygen --show /nowhere", 66, "/nowhere"),
    ("keygen --show /nowhere --node 1", 64, "keygen --show FILE"),
]
HERE = "--id 1 --members 1=127.0.0.1:1/127.0.0.1:2 --data /nowhere --check-config"
DAEMON_LINES = [
    ("--help", 0, "--check-config"),
    ("--version", 0, "lockstepd "),
    ("nonsense", 64, "--help"),
    ("-x", 64, "--help"),
    (HERE, 0, "the configuration is good"),
    (f"{HERE} --raft.heartbeat=50ms", 0, "good"),
    (f"{HERE} --enable_faults", 0, "good"),  # without a value it is on
    (f"{HERE} --enable_faults false", 0, "good"),
    (f"--enable_faults {HERE}", 0, "good"),
    (f"{HERE} --enable_faults maybe", 78, 'expected true or false, found "maybe"'),
    (f"{HERE} --enable_faults true x", 64, "x"),
    (f"{HERE} --idd 1", 78, "did you mean id?"),
    (f"{HERE} --idd=1", 78, "did you mean id?"),
    (f"{HERE} --id 2000", 78, "from 1 to 1000"),
    (f"{HERE} --print-config", 0, "/nowhere"),
    (f"{HERE} --config /nowhere", 78, "/nowhere: there is no such file"),
    (f"{HERE} --config=/nowhere", 78, "/nowhere: there is no such file"),
]


class Counted:
    """What the tables count with, for the checks of this folder."""
    @staticmethod
    def that(holds, what, detail=""):
        check(holds, what, detail)

    @staticmethod
    def equal(got, expected, what):
        check(got == expected, what, f"expected {expected!r}, got {got!r}")


def runner(program):
    def run(*words):
        return answer_of(subprocess.Popen(
            [str(program), *words], cwd=ROOT, env=environment(), start_new_session=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
    return run


def command_lines(build):
    ctl = runner(build / "lockstepctl")
    check_words(Counted, ctl, LOCKSTEPCTL, COMMON)
    check_lines(Counted, ctl, CTL_LINES)
    check_completions(Counted, build / "lockstepctl", {
        "lockstepctl files se": "search", "lockstepctl files search --ev": "--everywhere",
        "lockstepctl --servers x ge": "get", "lockstepctl get --serv": "--servers"})
    check_lines(Counted, runner(build / "lockstepd"), DAEMON_LINES)
