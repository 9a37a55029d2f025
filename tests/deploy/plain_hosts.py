"""The examples that create plain machines: a scenario runs on containers that boot from their start-up data."""

import contextlib
import json
import re

from cloud import real_terraform, resources_in, with_cloud_network
from firewall import rules_for
from machines import Machine
from support import ROOT, Reader, blocks, check, must, need, script, wait_for

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA it's $HOME"
# The provider, and the resource and attribute of a public address.
CLOUDS = {"gcp": ("google", "google_compute_address.outside", "address"), "aws": ("aws", "aws_eip.host", "public_ip")}


def rendered_state(cloud):
    provider, resource, attribute = CLOUDS[cloud]
    with open("state.tftest.hcl", "w") as test:
        print(f'mock_provider "{provider}" {{ source = "../{cloud}_three_regions/tests/mocks" }}', file=test)
        for n in (1, 2, 3):
            print(f'override_resource {{\n target = {resource}["{n}"]',
                  f'\n values = {{ {attribute} = "203.0.113.{n}" }}\n}}', file=test)
        print('run "state" {}', file=test)
    real_terraform("init")
    check("Warning" not in real_terraform("validate"), f"{cloud}: nothing is deprecated")
    said = real_terraform("test", "-json", "-verbose", "-filter=state.tftest.hcl", f"-var=ssh_key={KEY}",
                          *["-var=project=p"] * (cloud == "gcp"))
    return next(line for line in map(json.loads, said.splitlines()) if line["type"] == "test_state")["test_state"]


def behind_nat(machine, outside, inside):
    """As on AWS, the machine's programs cannot listen on the public address."""
    machine.create([inside])
    (machine.root / "etc/nat.nft").write_text(
        "table ip nat {\nchain in {\ntype nat hook prerouting priority dstnat;\n"
        f"ip daddr {outside} dnat to {inside}\n}}\nchain out {{\ntype nat hook postrouting priority srcnat;\n"
        f"oifname host0 snat to {outside}\n}}\n}}\n")
    machine.at_boot("nat", f"nft -f /etc/nat.nft\nip route add {outside} dev lo\n"
                           f"ip neighbour add proxy {outside} dev host0\n"
                           "echo 1 >/proc/sys/net/ipv4/conf/host0/forwarding\n", "After=network.service")


def boot_machines(cloud, folder, resources):
    machines = {}
    for address, values in resources.items():
        if found := re.fullmatch(r'\w+_instance\.host\["(\d)"\]', address):
            outside, inside = f"203.0.113.{found[1]}", f"10.77.{found[1]}.10"
            machine = machines[outside] = Machine(folder / f"machines/{cloud}-{found[1]}")
            if cloud == "gcp":
                with_cloud_network(machine.create([outside, inside]), inside)
            else:
                behind_nat(machine, outside, inside)
            machine.remove_dependency()
            (machine.root / "etc/cloud.nft").write_text(rules_for(resources, values))
            machine.at_boot("firewall", "nft -f /etc/cloud.nft\n", "Before=network.service")
            machine.at_boot("start-up", values["metadata"]["startup-script"] if cloud == "gcp" else values["user_data"],
                            "After=network.service")
            machine.boot()
    return machines


def check_plain_hosts(folder):
    need("terraform")
    reader = Reader(folder)
    (reader.checkout / "lockstep").symlink_to(ROOT / "build/lockstep")
    (reader.checkout / "scenarios").symlink_to(ROOT / "scenarios")
    _, run = blocks("deploy/terraform/README.md", "Create plain machines for experiments")
    for cloud in CLOUDS:
        example = reader.checkout / f"deploy/terraform/examples/{cloud}_hosts"
        with contextlib.chdir(example):
            state = rendered_state(cloud)
        machines = boot_machines(cloud, folder, {one["address"]: one["values"]
                                                 for one in resources_in(state["root_module"])})
        for machine in machines.values():
            wait_for(f"{machine.name} accepts the key",
                     lambda: machine.attempt("cat ~runner/.ssh/authorized_keys").stdout == KEY + "\n", 300)
            check("tcp dport 22 " in machine.run("nft list ruleset"),
                  "the firewall would admit ssh")
        # The machines have no sshd. The last two words are the destination and the command.
        script(reader.tools / "ssh", '#!/bin/bash\n[[ " $* " != *" -G "* ]] || exit 0\ncase ${@: -2:1} in\n' + "".join(
            f'runner@{address}) exec nsenter --target {one.init()} --all runuser --login runner -c "${{@: -1}}" ;;\n'
            for address, one in machines.items()) + "esac\nexit 255\n")
        (example / "hosts.txt").write_text(state["outputs"]["hosts"]["value"])
        said = reader.follow(f"cd {example}\n{run}")
        check("verdict: pass" in said, f"{cloud}: a scenario runs on the machines of the hosts file", said)
        for machine in machines.values():
            machine.delete()
        must("ip", "neighbour", "flush", "all")
