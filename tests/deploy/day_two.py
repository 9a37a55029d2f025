"""The operators' guides on five machines with the package. The trial fails if it leaves out a command."""

import json
import re
import shutil

from by_hand import CONFIG, PAGE, give, is_ready
from machines import Machine
from support import ROOT, Reader, blocks, check, package, wait_for

OPERATING, MEMBERS = "docs/how-to/operate.md", "docs/how-to/change_members.md"
BACKING_UP, RECOVERING = "docs/how-to/back_up.md", "docs/how-to/recover.md"
PAGES = (OPERATING, MEMBERS, BACKING_UP, RECOVERING, "docs/how-to/limit_memory.md",
         *(f"docs/reference/{name}.md" for name in ("health", "membership", "backups", "memory")))
FOLDER, SECRETS = "/var/lib/lockstep", "/etc/lockstep/secrets.env"
MOVED = 9  # the second address of machine 3


def address(member, host=None):
    return f"{member}=10.0.0.{host or member}:7100/10.0.0.{host or member}:7000"


def commands_of(text):
    """Those in blocks, and those within sentences."""
    lines = "".join(re.findall(r"^```sh\n(.*?)^```", text, re.S | re.M)).splitlines()
    spans = re.findall(r"`((?:lockstepctl|lockstepd|systemctl|runuser|members) [^`\n]+)`", text)
    return {line.split("#")[0].strip() for line in lines + spans}


def unsaid(text, said):
    """… and words in capitals stand for anything."""
    def form(command):
        return ".+".join(map(re.escape, re.split(r"…|\b[A-Z]{3,}\b", command))) + r"(\s|$)"
    return sorted(command for command in commands_of(text) if not re.search(form(command), said))


class Operator:
    """At the first machine, with the first token."""

    def __init__(self, folder):
        make, install, found = blocks(PAGE, "Set up three machines")
        reader = Reader(folder)
        reader.follow("cd deploy\n" + make.replace("3=10.0.0.3",
                                                        f"3=10.0.0.3,10.0.0.{MOVED} 4=10.0.0.4 5=10.0.0.5"))
        made = reader.checkout / "deploy/tls"
        self.login = "".join(line for line in found.splitlines(True) if line.startswith("export"))
        self.machines, self.said, self.keys = {}, "", []
        for n in range(1, 6):
            machine = self.machines[n] = Machine(folder / f"machines/kv-{n}").create(
                [f"10.0.0.{host}" for host in ([n, MOVED] if n == 3 else [n])])
            machine.boot()
            give(machine, package("lockstep-node"), made / "authority.pem", made / "secrets.env",
                 *made.glob(f"node-{n}.*"))
            machine.run(install.replace("node-N", f"node-{n}") +
                        f"sed -i 's/^  \"id\": 1/  \"id\": {n}/; s/node-1/node-{n}/' {CONFIG}")

    def say(self, commands, at=1):
        self.said += f"{commands}\n"
        return self.machines[at].run(self.login + commands)

    def detach(self, command, at):
        """A node beside the service, as its user and with its secrets."""
        self.say(f"systemd-run --collect --unit by-hand --uid lockstep --property EnvironmentFile={SECRETS} {command}",
                 at)

    def empty(self, *members):
        for n in members:
            self.machines[n].run(f"systemctl stop lockstepd 'by-hand*'; find {FOLDER} -mindepth 1 -delete\n"
                                 f"sed -i /^LOCKSTEP_JOIN/d {SECRETS}")

    def start(self, *members):
        for n in members:
            self.machines[n].run("systemctl start lockstepd")

    def join(self, told):
        """Starts, as services, the members whose commands `lockstepctl members` has printed."""
        for member, key in re.findall(r"lockstepd --id (\d) --join \S+ --join_key (\S+)", told):
            self.empty(int(member))
            self.say(f"sed -i '/^  \"members\"/,/^  ]/d' {CONFIG}\n" +
                     blocks(MEMBERS, "Replace a machine")[2].replace(" KEY", f" {key}"), int(member))

    def members(self):
        asked = self.machines[1].attempt(f"{self.login}lockstepctl --json members")
        return json.loads(asked.stdout)["members"] if asked.returncode == 0 else []

    def await_members(self, voters, learners=()):
        """And no key that was ever written is missing then."""
        wanted = {n: "voter" for n in voters} | {n: "learner" for n in learners}
        wait_for(f"the members are {wanted}", lambda: wanted == {
            one["id"]: one["role"] for one in self.members() if one["counts"] or one["role"] == "learner"})
        check(self.say("lockstepctl list").split() == self.keys, f"{wanted} have every key")
        self.keys.append(f"key-{len(self.keys):02}")
        self.say(f"lockstepctl put {self.keys[-1]} value")


def check_founding(operator):
    """Each of the page's ways."""
    for way in ("lockstepd --bootstrap", "lockstepctl bootstrap", blocks(OPERATING, "Bootstrap a cluster")[0]):
        operator.empty(1, 2, 3)
        operator.keys.clear()
        operator.start(2, 3)
        if way.startswith("lockstepd"):
            operator.detach(f"{way} --config {CONFIG}", 1)
        else:
            operator.start(1)
            wait_for("all have met", lambda: "bootstrap" in operator.machines[1].attempt(
                "curl --insecure https://10.0.0.1:7000/readyz?verbose").stdout)
            operator.say(way)
        operator.await_members([1, 2, 3])


def check_watching(operator):
    check("leader" in operator.say("lockstepctl status") and "voter" in operator.say("lockstepctl members"),
          "it is seen")
    operator.say("timeout 60 sh -c 'until lockstepctl ready --restart; do sleep 0.1; done'\n"
                 "lockstepctl ready --restart")
    health = json.loads(operator.say("lockstepctl status --json"))["health"]
    check(health["failures_tolerated"] == 1 and health["member"] in (1, 2, 3), "one member may fail", health)
    told = operator.say(f'set +e\n{blocks("docs/how-to/upgrade.md", "Upgrade the cluster")[0]}test $? = 3')
    check("nothing to finish" in told, "a new cluster has the newest level; the trial `upgrade` has an old one", told)
    check("intact" in operator.say("lockstepctl backup --local --at 1 /var/backups/local"), "a member's own copy")
    check("value" in operator.say(f"lockstepctl get --stale {operator.keys[0]}"), "a member's own value")
    secret = json.loads(operator.say("lockstepctl --json tokens add shop --write shop/"))["token"]
    operator.say("lockstepctl tokens add other --read other/")

    def is_let_in():
        return operator.machines[2].attempt(f"{operator.login}lockstepctl --token {secret} list shop/").returncode == 0
    check(is_let_in(), "a token lets a client in")
    operator.say("lockstepctl tokens revoke shop")
    check(not is_let_in(), "and out")
    started = operator.say("systemctl show --property MainPID lockstepd")
    operator.say(f"sed -i 's/\"level\": \"info\"/\"level\": \"debug\"/' {CONFIG}; systemctl reload lockstepd")
    wait_for("the level is changed", lambda: "log.level" in operator.say("journalctl --unit lockstepd"))
    check(operator.say("systemctl show --property MainPID lockstepd") == started, "without a restart")


def check_growing(operator):
    operator.say(f"lockstepctl members add {address(4)} {address(5)}")
    check("learning" in operator.say("lockstepctl members"), "a change waits for members that do not run")
    operator.say("lockstepctl members cancel")
    operator.await_members([1, 2, 3])
    operator.join(operator.say(f"lockstepctl members add --learner {address(4)} {address(5)}"))
    operator.await_members([1, 2, 3], [4, 5])
    operator.say("lockstepctl members promote 4 5")
    operator.await_members([1, 2, 3, 4, 5])
    operator.say("lockstepctl members remove 4 5")
    operator.await_members([1, 2, 3])
    operator.empty(4, 5)


def check_moving(operator):
    operator.machines[3].run(f"systemctl stop lockstepd; sed -i 's/10.0.0.3:/10.0.0.{MOVED}:/g' {CONFIG}")
    operator.say(f"lockstepctl members address {address(3, MOVED)}")
    operator.start(3)
    wait_for("member 3 serves at its new address", lambda: is_ready(operator.machines[3], MOVED))
    operator.await_members([1, 2, 3])


def check_replacing(operator):
    operator.join(operator.say(f"lockstepctl members add --learner {address(4)}"))
    operator.await_members([1, 2, 3], [4])
    operator.say("lockstepctl members replace 3 4")
    operator.await_members([1, 2, 4])
    operator.join(operator.say(f"lockstepctl members replace 4 {address(3, MOVED)}"))
    operator.await_members([1, 2, 3])
    operator.empty(4)
    operator.machines[3].switch_off(in_order=False)
    replace, start = blocks(MEMBERS, "Replace a machine")[:2]
    key = re.search(r"--join_key (\S+)", operator.say(replace))[1]
    tls = "--tls.certificate {0}/node-4.pem --tls.key {0}/node-4.key --tls.authority {0}/authority.pem"
    operator.detach(start.strip().replace("KEY", key).replace("FOLDER", FOLDER) + " --https.enabled true " +
                    tls.format("/etc/lockstep/tls"), 4)
    operator.await_members([1, 2, 4])


def grow_again(operator):
    operator.start(1)
    operator.await_members([1])
    operator.join(operator.say(f"lockstepctl members add {address(2)} {address(5)}"))
    operator.await_members([1, 2, 5])


def check_recovering(operator):
    """Members 2 and 4 are lost; a disk turns up that member 2 had before."""
    operator.machines[2].run("systemctl stop lockstepd")
    shutil.copytree(operator.machines[2].root / FOLDER[1:], operator.machines[1].root / "mnt/other/lockstep")
    operator.empty(2)
    operator.start(2)
    wait_for("member 2 serves with an empty folder", lambda: is_ready(operator.machines[2], 2))
    operator.await_members([1, 2, 4])
    operator.empty(2, 4)
    operator.say("systemctl stop lockstepd")
    look = f"cat {FOLDER}/* /mnt/other/lockstep/* | sha256sum"
    before = operator.say(f"chown -R lockstep /mnt/other; {look}")
    compare, = blocks(RECOVERING, "Recover from the loss of a majority")
    check("member 1 becomes" in operator.say(compare) and operator.say(look) == before,
          "it proposes, and changes nothing")
    operator.say(f"{compare.strip()} --yes")
    grow_again(operator)


def check_restoring(operator):
    """All folders are lost."""
    backup, restore = blocks(BACKING_UP)
    operator.say(f"{backup}lockstepctl put later 2; chown lockstep /var/backups/monday")
    operator.empty(1, 2, 5)
    operator.say(restore)
    grow_again(operator)


def check_day_two(folder):
    check(unsaid("`lockstepctl backup FILE`, `members add 4=…`\n```sh\nlockstepctl upgrade  # no\n```",
                 "lockstepctl backup a\nlockstepctl upgrades\nmembers add 5=b") == ["lockstepctl upgrade",
                                                                                    "members add 4=…"],
          "commands that were not said are noticed")
    operator = Operator(folder)
    for part in (check_founding, check_watching, check_growing, check_moving, check_replacing, check_recovering,
                 check_restoring):
        part(operator)
    left = unsaid("".join((ROOT / page).read_text() for page in PAGES), operator.said)
    check(not left, "every command of the pages was said", left)
