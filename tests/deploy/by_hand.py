"""Three machines of one's own: deploy/README.md by hand, an upgrade from the released version, and Ansible."""

import lzma
import re
import shutil

from firewall import open_ports
from five_systems import Client, check_signing_keys, share_on
from machines import Machine
from support import ROOT, LeftOut, Reader, attempt, blocks, check, must, need, package, script, wait_for

PAGE = "deploy/README.md"
RELEASED = ROOT.parent / "shared/released/f885ff7"
CONFIG = "/etc/lockstep/lockstepd.json"


def three_machines(folder):
    machines = {n: Machine(folder / f"machines/kv-{n}").create([f"10.0.0.{n}"]) for n in (1, 2, 3)}
    for machine in machines.values():
        machine.boot()
    return machines


def give(machine, *files):
    for file in files:
        shutil.copy(file, machine.root / "srv")


def is_ready(machine, member, scheme="https"):
    return machine.attempt(f"curl --fail --insecure {scheme}://10.0.0.{member}:7000/readyz").returncode == 0


def await_all(machines, scheme="https"):
    wait_for("all members are ready", lambda: all(is_ready(one, n, scheme) for n, one in machines.items()))


def step(number):
    return re.search(rf"^{number}\. `(.*?)`", (ROOT / PAGE).read_text(), re.M)[1]


def check_firewall(machines):
    """The trial itself is at an address outside."""
    def reaches(port):
        return attempt("timeout", "2", "bash", "-c", f"</dev/tcp/10.0.0.1/{port}").returncode == 0
    check(reaches(7000) and reaches(7100), "without rules anybody reaches both ports")
    machines[1].run(f"systemctl start nftables\n{blocks(PAGE, 'Ports')[0]}")
    check(not reaches(7000) and not reaches(7100) and is_ready(machines[2], 1), "with them only who is named")
    refused = machines[1].attempt("curl --max-time 2 http://127.0.0.1:7000/").returncode
    check(refused == 7, "a machine still reaches its own loopback, where nobody listens here", refused)


def check_purge(machines):
    left = "ls /var/lib/lockstep/segment-* /etc/lockstep/secrets.env"
    machines[1].run(f"apt-get purge -y lockstep-node; {left}\n"
                    "test ! -e /usr/bin/lockstepd -a ! -e /etc/default/lockstepd")
    check(not is_ready(machines[1], 1), "a purge ends the node, and leaves its data")
    machines[1].run("apt-get install -y ./lockstep-node_*.deb")
    await_all(machines)
    machines[2].run("echo lockstep-node lockstep-node/purge-data boolean true | debconf-set-selections\n"
                    "apt-get purge -y lockstep-node")
    check(machines[2].attempt("test -e /var/lib/lockstep -o -e /etc/lockstep").returncode == 1, "unless it is told")


def check_three_machines(folder):
    reader, machines = Reader(folder), three_machines(folder)
    make, install, found = blocks(PAGE, "Set up three machines")
    reader.follow(f"cd deploy\n{make}")
    made = reader.checkout / "deploy/tls"
    for n, machine in machines.items():
        give(machine, package("lockstep-node"), made / "authority.pem", made / "secrets.env", *made.glob(f"node-{n}.*"))
        installs, configures = install.replace("node-N", f"node-{n}").split("\n", 1)
        machine.run(installs)
        check(machine.run("systemctl start lockstepd; systemctl show --value -p ActiveState lockstepd") == "inactive\n",
              "without a configuration the node does not start")
        machine.run(f"{configures}sed -i 's/^  \"id\": 1/  \"id\": {n}/; s/node-1/node-{n}/' {CONFIG}")
        machine.run(f"{step(2)}\n{step(3)}")
    machines[1].run(found)
    await_all(machines)
    check("Client" in machines[1].run("python3 -c 'import lockstep_client; print(dir(lockstep_client))'"),
          "Python has it")
    check_firewall(machines)
    machines[3].switch_off(in_order=False)
    machines[3].boot()
    await_all(machines)
    check_purge(machines)


def install_released(machine, member):
    """As that version's own page has it."""
    def released(name):
        return must("git", "-C", ROOT, "show", f"{RELEASED.name}:node/deploy/{name}")
    for program in ("lockstepd", "lockstepctl"):
        (machine.root / "srv" / program).write_bytes(lzma.decompress((RELEASED / f"{program}.xz").read_bytes()))
    for name in ("lockstepd.example.json", "lockstepd.service"):
        (machine.root / "srv" / name).write_text(released(name))
    machine.run(re.search(r"```sh\n(.*?)```", released("README.md"), re.S)[1] +
                f"sed -i 's/^  \"id\": 1/  \"id\": {member}/' {CONFIG}\n"
                "echo LOCKSTEP_ADMIN_TOKEN=of-this-trial >/etc/lockstep/secrets.env\n"
                "systemctl daemon-reload && systemctl enable --now lockstepd")


def check_upgrade(folder):
    if not RELEASED.exists():
        raise LeftOut("it takes the released programs, in ../shared/released")
    machines = three_machines(folder)
    for n, machine in machines.items():
        install_released(machine, n)
    await_all(machines, "http")
    ctl = "lockstepctl --servers 10.0.0.1:7000,10.0.0.2:7000,10.0.0.3:7000"
    machines[1].run(f"{ctl} put before-1 kept")
    for n, machine in machines.items():
        give(machine, package("lockstep-node"))
        machine.run(blocks(PAGE, "Upgrade one node at a time")[0])
        await_all(machines, "http")
        runs = machine.run("readlink /proc/$(systemctl show --value -p MainPID lockstepd)/exe")
        check(runs == "/usr/bin/lockstepd\n", f"member {n} runs the package's program", runs)
        machines[3].run(f"{ctl} put before-{n + 1} kept")
    finish = f"{ctl} --token of-this-trial upgrade --finish"
    wait_for("the leader's machine finishes it",
             lambda: any(one.attempt(finish).returncode == 0 for one in machines.values()))
    wait_for("the level is raised", lambda: "nothing to finish" in machines[1].run(f"{ctl} upgrade"))
    check(machines[2].run(f"{ctl} list").split() == [f"before-{n}" for n in (1, 2, 3, 4)], "every write is there")
    started = machines[1].run("systemctl show -p MainPID lockstepd")
    machines[1].run("apt-get install -y --reinstall ./lockstep-node_*.deb")
    check(machines[1].run("systemctl show -p MainPID lockstepd") != started, "a further package restarts the node")
    machines[1].switch_off()
    machines[1].boot()
    await_all(machines, "http")


def check_ansible(folder):
    need("ansible-playbook")
    reader = Reader(folder, ANSIBLE_SSH_PIPELINING="1", ANSIBLE_SSH_TRANSFER_METHOD="piped", ANSIBLE_REMOTE_USER="root")
    machines = three_machines(folder)
    for machine in machines.values():
        machine.remove_dependency()
    # Its last two words are the host and the command.
    script(reader.tools / "ssh", '#!/bin/bash\ncase ${@: -2:1} in\n' + "".join(
        f'{one.name}) exec {" ".join(map(str, one.words("")))} "${{@: -1}}" ;;\n'
        for one in machines.values()) + "esac\n")
    install, choose, shard, change = blocks("deploy/ansible/README.md")
    reader.follow(install)
    await_all(machines)
    use, = blocks("docs/tutorials/first_deployment.md", "Write a key")
    check(reader.follow(f"({use})").strip().endswith("hello"), "the tutorial's key is written and read")
    said = reader.follow(change)
    check(all('"warning"' in one.run(f"cat {CONFIG}") for one in machines.values()), "settings reach every member",
          said)
    check(reader.follow(change).count("changed=0") == 3, "said again, it changes nothing")
    wrong = reader.attempt(change.replace("warning", "loud"))
    check(wrong.returncode != 0 and "log.level" in wrong.stdout, "a wrong setting is refused", wrong.stdout[-800:])
    check(not any("loud" in one.run(f"cat {CONFIG}") for one in machines.values()), "and is written nowhere")
    await_all(machines)
    check_services_by_ansible(reader, machines, choose, shard)


def check_services_by_ansible(reader, machines, choose, shard):
    secrets = reader.checkout / "deploy/ansible/tls"
    token = re.search(r"FIRST_TOKEN=(\w+)", (secrets / "secrets.env").read_text())[1]
    before = machines[1].run(f"cat {CONFIG}")
    # The trial's own address is the clients' network here.
    refused = reader.attempt(choose.replace("10.0.0.0/24", "198.51.100.0/24"))
    check(refused.returncode != 0 and "run lockstepctl shard" in refused.stdout
          and machines[1].run(f"cat {CONFIG}") == before, "the calendar is refused without shards", refused)
    reader.follow(f"cd {secrets.parent}\n{shard}")
    check(reader.follow(shard.splitlines()[-1]).count("changed=0") == 3, "a second run changes nothing")

    def ctl(*words):
        return must("lockstepctl", "--servers", ",".join(f"10.0.0.{n}:7000" for n in machines), "--timeout", "30s",
                    "--authority", secrets / "authority.pem", "--token", token, *words)

    def use_all(name, first, second):
        client.api, client.calendar = f"https://10.0.0.{first}:7000", f"https://10.0.0.{first}:8700"
        client.use_all(name, lambda member, file: share_on(machines[member], file), first, second)
    client = Client(ctl, None, None, token, "--cacert", secrets / "authority.pem")
    use_all("at-first", 1, 2)
    check_signing_keys(machines, "/etc/lockstep/election/*.secret", [file.read_text() for file in secrets.iterdir()])
    leader = client.leader()
    machines[leader].switch_off(in_order=False)
    use_all("after-kill", *(n for n in machines if n != leader))
    machines[leader].boot()
    await_all(machines)
    check(open_ports(f"10.0.0.{leader}") == [7000, 8700], "after a boot, only the clients' ports are open to them")
