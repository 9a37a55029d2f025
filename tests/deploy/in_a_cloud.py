"""The pages of deploy/terraform, followed in a cloud of containers (cloud.py), and accidents on the way."""

import contextlib
import functools
import json
import os
import re
import threading
import time

from balancer import Balancer
from cloud import real_terraform
from experiments import SETTINGS, compare_with_simulator, delay_links
from lagging_secret import check_lagging_secret
from machines import Disk, machines_in
from replacements import (check_disks_and_zones, check_released_hosts, check_released_state,
                          check_script_replaces_nothing)
from support import ROOT, Reader, blocks, check, must, need, script, wait_for

PAGES = "deploy/terraform"
REGIONS = {"gcp": ("us-central1", "europe-west1", "asia-northeast1"), "aws": ("us-east-2", "eu-west-1", "ap-south-1")}


def check_modules(folder):
    """Terraform holds every attribute to its provider's schema, and runs the examples' own tests."""
    need("terraform")
    reader = Reader(folder)
    check(not real_terraform("fmt", "-check", "-recursive", ROOT / PAGES), "the layout is Terraform's")
    with contextlib.chdir(reader.checkout / PAGES / "examples/aws_hosts"):
        real_terraform("init")
        check(re.search(r"Success! [1-9]", real_terraform("test")), "aws_hosts: its tests pass")
        check_released_hosts()
    for cloud in REGIONS:
        with contextlib.chdir(reader.checkout / PAGES / f"examples/{cloud}_three_regions"):
            real_terraform("init")
            check("Warning" not in real_terraform("validate"), f"{cloud}: nothing is deprecated")
            check(re.search(r"Success! [1-9]", real_terraform("test")), f"{cloud}: its tests pass")
            check_disks_and_zones(cloud)
            check_released_state(cloud)
            check_lagging_secret(cloud, folder / f"lagging-{cloud}")
        check_script_replaces_nothing(cloud, reader.checkout / PAGES)


class Writer(threading.Thread):
    """Writes key after key, wherever the cluster is at that moment, and remembers those that were acknowledged."""

    def __init__(self, reader):
        super().__init__(daemon=True)
        self.variables = dict(line.split("=", 1) for line in reader.follow("env | grep ^LOCKSTEP_").splitlines())
        self.acknowledged, self.failed, self.over = [], [], threading.Event()

    def ctl(self, *words):
        return must("lockstepctl", "--timeout", "40s", *words, env=self.variables)

    def run(self):
        while not self.over.wait(0.3):
            key = f"steady/{len(self.acknowledged) + len(self.failed)}"
            try:
                self.ctl("put", key, "value")
                self.acknowledged.append(key)
            except Exception as error:
                self.failed.append(str(error))

    def finish(self):
        self.over.set()
        self.join()
        check(len(self.acknowledged) > 5 and not self.failed, "no write fails meanwhile", self.failed[:2])

    def check_all_there(self, when):
        check(set(self.acknowledged) <= set(self.ctl("list", "steady/").split()),
              f"{when}: no acknowledged write is lost")

    def voters(self):
        members = json.loads(self.ctl("--json", "members"))["members"]
        return [one["id"] if one["role"] == "voter" and one["counts"] else None for one in members]


def has_enrolled(machine):
    return "votes" in machine.attempt("journalctl --boot --unit lockstep-member --output cat").stdout


def check_secrets(folder, machines):
    secret = (folder / "store/secret").read_text()
    parts = [*re.findall(r"_TOKEN=(\w+)", secret), secret.splitlines()[1]]
    check(not any(part in (folder / "state.json").read_text() for part in parts), "state and user data have no secret")
    keys = {machine.run("cat /etc/lockstep/tls/member.pem").split("PRIVATE KEY")[1] for machine in machines.values()}
    check(len(keys) == 3, "each machine has made a key of its own")
    found = machines["m1"].attempt(f"grep -rlsF -e '{parts[2]}' /etc ~root /run /tmp /var").stdout
    check(not found, "the authority's key stays on no machine", found)


def check_boots(folder, machine):
    """Power cuts among them, and with a store that has lost package and secret."""
    def state():
        files = machine.run("cat /etc/fstab; find /etc/lockstep -type f | sort | xargs sha256sum")
        return Disk(folder / "disk-1").uuid(), files
    wait_for("member 1 has enrolled", lambda: has_enrolled(machine))
    before, asked = state(), (folder / "store/asked").read_text()
    for in_order in (True, False):
        machine.switch_off(in_order)
        machine.boot()
        wait_for("member 1 votes after a boot", lambda: has_enrolled(machine))
        check(state() == before, "a further boot changes no disk, key or configuration", state())
    started = machine.run("systemctl show --property MainPID lockstepd")
    machine.run("for boot in 1 2 3 4 5; do python3 -B /usr/share/lockstep/member/member.py; done")
    check(machine.run("systemctl show --property MainPID lockstepd") == started,
          "nor does it restart a node for nothing")
    check((folder / "store/asked").read_text() == asked, "and it asks the cloud's store for nothing")
    machine.run("kill -KILL $(systemctl show --value --property MainPID lockstepd)")
    wait_for("systemd starts a killed node",
             lambda: machine.attempt("curl -f http://127.0.0.1:7200/readyz").returncode == 0)


def check_renewal(machine):
    """Of a certificate that ends in 100 days; the trial stands in for the time that has gone by."""
    own = "/etc/lockstep/tls/member.pem"
    machine.run(f"openssl x509 -x509toreq -in {own} -key {own} -copy_extensions copyall |"
                "openssl x509 -req -CA /cloud/secret -copy_extensions copyall -days 100 -out soon.pem\n"
                f"openssl pkey -in {own} >>soon.pem; cat soon.pem >{own}; systemctl restart lockstepd")

    def days_left():
        said = machine.attempt("curl http://127.0.0.1:7200/metrics").stdout
        end = re.search(r"^lockstep_certificate_end_time_seconds (\S+)", said, re.M)
        return end and round((float(end[1]) - time.time()) / 86400)
    check(days_left() == 100, "the node runs with a certificate that ends", days_left())
    machine.run("systemctl start lockstep-member")
    wait_for("it runs with a new one", lambda: days_left() == 825)


def check_day_two(cloud, folder, reader, writer):
    machines = machines_in(folder)
    check_boots(folder, machines["m1"])
    check_renewal(machines["m1"])
    disk = Disk(folder / "disk-2").uuid()
    reader.follow(blocks(f"{PAGES}/examples/{cloud}_three_regions/README.md", "Replace a machine")[0])
    check(Disk(folder / "disk-2").uuid() == disk and writer.voters() == [1, 2, 3],
          "a new machine goes on with the old disk")
    kind = "google_compute_disk.data" if cloud == "gcp" else "aws_ebs_volume.data"
    refused = reader.attempt("../../deploy.sh" + "".join(f" -replace='module.member[\"{n}\"].{kind}'" for n in (1, 2)))
    check(refused.returncode == 1 and "members 1 2 at once" in refused.stderr, "two disks at once are refused", refused)
    reader.follow(f"../../deploy.sh -replace='module.member[\"2\"].{kind}'")
    check(Disk(folder / "disk-2").uuid() != disk and writer.voters() == [1, 2, 3],
          "one with a blank disk learns, and votes")
    machines["m3"].switch_off(in_order=False)
    reader.follow(blocks(f"{PAGES}/README.md", "Replace, add or remove members")[0])
    check(writer.voters() == [1, 2, 4], "a new member takes the vote of a dead one by itself", writer.voters())
    check_boots_of_newcomer(machines_in(folder)["m4"])
    if cloud == "aws":
        first, second, new = REGIONS[cloud]
        reader.follow(f"echo 'regions = {json.dumps([first, second, '', new, first, second])}' >more.auto.tfvars\n"
                      "../../deploy.sh")
        check(writer.voters() == [1, 2, 4, 5, 6], "two further regions make five members", writer.voters())


def check_boots_of_newcomer(machine):
    wait_for("member 4 has enrolled", lambda: has_enrolled(machine))
    machine.switch_off()
    machine.boot()
    wait_for("member 4 votes after a boot", lambda: has_enrolled(machine))


def open_cloud(cloud, folder):
    """A reader whose terraform, gcloud and aws are the stand-ins."""
    need("terraform")
    reader = Reader(folder, CLOUD=str(folder), DEPLOY_SECONDS="400",
                    **dict(zip(("FIRST", "SECOND", "NEW"), REGIONS[cloud])))
    (folder / "store").mkdir()
    for name in ("terraform", "gcloud", "aws"):
        script(reader.tools / name, f'#!/bin/sh\nexec python3 -B {os.path.dirname(__file__)}/cloud.py {name} "$@"\n')
    if cloud == "gcp":
        Balancer(folder / "state.json")
    return reader


def follow_pages(cloud, folder):
    reader = open_cloud(cloud, folder)
    example = f"{PAGES}/examples/{cloud}_three_regions"
    (reader.checkout / example / "trial.auto.tfvars").write_text(f"settings = {json.dumps(SETTINGS)}\n")
    deploy, use, _ = blocks(f"{example}/README.md")
    reader.follow(deploy)
    check("leader" in reader.follow('eval "$(terraform output -raw lockstepctl)"'),
          "the output's line shows the cluster")
    reader.follow(use)
    check_secrets(folder, machines_in(folder))
    writer = Writer(reader)
    delay_links(writer.ctl)
    if cloud == "gcp":
        # With a token of the log each post would first ask the store's leader whether that is still good.
        admin = re.search(r"ADMIN_TOKEN=(\w+)", (folder / "store/secret").read_text())[1]
        compare_with_simulator(functools.partial(writer.ctl, "--token", admin), folder)
    writer.start()
    check_day_two(cloud, folder, reader, writer)
    writer.finish()
    keeping, everything = blocks(f"{PAGES}/README.md", "Destroy the cluster")
    check(reader.follow(f"{keeping}../../deploy.sh\nlockstepctl get greeting").strip().endswith("hello"),
          "the same cluster comes back")
    writer.check_all_there("after destroy.sh and deploy.sh")
    reader.follow(everything)
    check(not machines_in(folder) and not list(folder.glob("disk-*")), "with --disks nothing is left")
