#!/usr/bin/env python3
"""Runs the whole Ansible playbook on machines that are folders: playbook_test.py installed|newest.

`installed` uses the ansible-playbook in PATH, and `newest` installs conda-forge's newest ansible-core. Ansible itself
evaluates every condition and template, and writes the files. ansible_stand_in.py replaces the modules that would
change this computer, and scripts replace the programs. Only deploy/ansible is copied, as into a user's own project.
"""

import grp
import json
import os
import pathlib
import re
import shutil
import sys
import tempfile

from support import PATH, ROOT, Failed, LeftOut, attempt, check, must, need, report, script

HOSTS = {"kv-1": 1, "kv-2": 2}
ALL = ["store", "calendar", "election", "messages", "files"]
REPLACED = {"apt", "systemd", "uri"}
HARMLESS = {"assert", "command", "copy", "fetch", "file", "import_tasks", "include_role", "include_tasks", "set_fact",
            "shell", "template"}
LOCKSTEPCTL = """#!/bin/sh
case $* in
  keygen*) echo secret >"$5/node-$3.secret"; echo "public $3" >"$5/node-$3.pub" ;;
  *bootstrap) touch "$CLUSTER/bootstrapped" ;;
  *members) if [ -e "$CLUSTER/sharded" ]; then echo '{"sharded": true}'; else echo '{"sharded": false}'; fi ;;
  *) exit 64 ;;
esac
"""


def redirected(tasks, folder):
    """Each host's files move into its folder and belong to the caller. No condition changes."""
    if unknown := set(re.findall(r"ansible\.builtin\.(\w+)", tasks)) - REPLACED - HARMLESS:
        raise Failed(f"add {unknown} to REPLACED or HARMLESS")
    tasks = re.sub(rf"ansible\.builtin\.({'|'.join(REPLACED)}):", r"stand_in_\1:", tasks)
    tasks = re.sub(r": (/(etc|var)/[^\s,]*)(?=,| })", r': "\1"', tasks)
    tasks = re.sub(r"/(etc|var)/", rf"{folder}/{{{{ inventory_hostname }}}}/\1/", tasks)
    tasks = tasks.replace("owner: lockstep", f'owner: "{os.getuid()}"')
    tasks = tasks.replace("group: lockstep", f"group: {grp.getgrgid(os.getgid()).gr_name}")
    return re.sub(r" retries: \d+", " retries: 1", tasks)


class Project:
    def __init__(self, folder, program):
        self.folder, self.program, self.ansible = folder, program, folder / "deploy/ansible"
        shutil.copytree(ROOT / "deploy/ansible", self.ansible, symlinks=True,
                        ignore=shutil.ignore_patterns("inventory", "tls", "group_vars"))
        for file in (self.ansible / "cluster.yml", *self.ansible.glob("roles/*/tasks/*.yml")):
            file.write_text(redirected(file.read_text(), folder))
        for module in REPLACED:
            script(self.ansible / f"action_plugins/stand_in_{module}.py",
                   (ROOT / "tests/deploy/ansible_stand_in.py").read_text())
        script(folder / "bin/lockstepctl", LOCKSTEPCTL)
        for name in ("lockstepd", "nft"):
            script(folder / "bin" / name, f'#!/bin/sh\necho "$1" >>"$CLUSTER/{name}.log"\n')
        script(self.ansible / "tls/secrets.env", "LOCKSTEP_AUTH_FIRST_TOKEN=first\nLOCKSTEP_ADMIN_TOKEN=admin\n")
        script(self.ansible / "tls/authority.pem", "authority")
        for host, member in HOSTS.items():
            for name in ("etc/lockstep/tls", "var/cache"):
                (folder / host / name).mkdir(parents=True)
            for kind in ("pem", "key"):
                script(self.ansible / f"tls/node-{member}.{kind}", kind)
        self.write_inventory()

    def write_inventory(self, of_second=""):
        (self.ansible / "inventory").write_text("[lockstep]\n" + "\n".join(
            f"{host} lockstep_id={n} lockstep_address=10.0.0.{n}" for host, n in HOSTS.items()) + f" {of_second}\n")

    def play(self, *words, **variables):
        local = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
        done = attempt(self.program, "--inventory", "inventory", "cluster.yml", *words,
                       "--extra-vars", json.dumps(local | variables), cwd=self.ansible,
                       env={"PATH": f"{self.folder}/bin:{PATH}", "CLUSTER": str(self.folder), "LC_ALL": "C.UTF-8",
                            "HOME": str(self.folder), "ANSIBLE_REMOTE_TMP": f"{self.folder}/tmp",
                            "ANSIBLE_GATHERING": "explicit", "ANSIBLE_PIPELINING": "1"})
        check("WARNING" not in done.stderr, "Ansible warns of nothing", done.stderr)
        return done

    def succeeds(self, what, *words, **variables):
        done = self.play(*words, **variables)
        if done.returncode != 0:
            raise Failed(f"{what}: exit {done.returncode}\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done.stdout

    def refuses(self, reason, *words, **variables):
        done = self.play(*words, **variables)
        check(done.returncode != 0 and reason in done.stdout, f"refused: {reason}", done.stdout[-2000:] + done.stderr)

    def read(self, host, name):
        return (self.folder / host / "etc/lockstep" / name).read_text()

    def config(self, host):
        return json.loads(self.read(host, "lockstepd.json").split("\n", 1)[1])


def check_new_cluster(project):
    (project.folder / "build/packages").mkdir(parents=True)
    project.refuses("set lockstep_package")
    script(project.folder / "build/packages/lockstep-node_1_amd64.deb", "package")
    project.refuses("is not a service", lockstep_services=["store", "agenda"])
    project.write_inventory("""lockstep_services='["store", "files"]'""")
    project.refuses("set one list")
    project.write_inventory()
    project.succeeds("a new cluster")
    for host, member in HOSTS.items():
        config = project.config(host)
        check(config["id"] == member and [one["id"] for one in config["members"]] == [1, 2] and
              (project.folder / host / "running").exists(), f"{host} runs with its configuration", config)
    check(not (project.folder / "bootstrapped").exists(), "without the tag, nothing is bootstrapped")
    project.succeeds("the bootstrap", "--tags", "found")
    check((project.folder / "bootstrapped").exists(), "the tag bootstraps the cluster")


def check_all_services(project):
    variables = {"lockstep_services": ALL, "lockstep_clients": ["192.0.2.0/24", "2001:db8::/32"],
                 "lockstep_settings": {"raft": {"profile": "wan"}, "keep_awake": 0}}
    project.refuses("run lockstepctl shard", **variables)
    (project.folder / "sharded").touch()
    project.refuses("The election lacks node-2.pub", "--limit", "kv-1", **variables)
    project.succeeds("all services", **variables)
    for host in HOSTS:
        config, rules = project.config(host), project.read(host, "firewall.nft")
        check(config["election"]["profile"] == "wan" and config["groups"]["count"] == 4 and config["keep_awake"] == 0,
              f"{host} has the services' settings and the user's", config)
        check([project.read(host, f"election/keys/node-{n}.pub") for n in (1, 2)] == ["public 1\n", "public 2\n"],
              f"{host} has all public keys")
        check("\nLOCKSTEP_DATAGRAM_KEY=" in project.read(host, "secrets.env"), f"{host} has the datagram key")
        check("ip6 saddr 2001:db8::/32 tcp dport 8700 accept\n" in rules and
              "ip saddr 10.0.0.2 udp dport 7100 accept\n" in rules, f"{host} has the firewall rules", rules)
    check((project.folder / "nft.log").read_text().split().count("--file") == 2, "each host loads its rules once")
    said = project.succeeds("a second run", **variables)
    check(said.count("changed=0") == 2, "a second run changes nothing", said[-500:])


def ansible_playbook(which, folder):
    if which == "installed":
        need("ansible-playbook")
        return "ansible-playbook"
    need("micromamba")
    must("micromamba", "create", "--yes", "--prefix", folder / "conda", "--override-channels", "--channel",
         "conda-forge", "ansible-core")
    return folder / "conda/bin/ansible-playbook"


def main(words):
    if words not in (["installed"], ["newest"]):
        print(__doc__, file=sys.stderr)
        return 64
    with tempfile.TemporaryDirectory(prefix="lockstep-playbook-") as name:
        try:
            program = ansible_playbook(words[0], pathlib.Path(name))
            print(must(program, "--version", env={"LC_ALL": "C.UTF-8", "HOME": name}).splitlines()[0])
            project = Project(pathlib.Path(name), program)
            check_new_cluster(project)
            check_all_services(project)
        except LeftOut as reason:
            print(f"skipped: {reason}, which is not in PATH")
            return 77
        except Failed as error:
            check(False, "the playbook", error)
    return report()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
