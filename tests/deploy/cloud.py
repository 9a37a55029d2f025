#!/usr/bin/env python3
"""Stands in for `terraform`, `gcloud` and `aws`: cloud.py PROGRAM WORD…, with the cloud's folder in $CLOUD.

The real Terraform works out, with mocked providers, which machines there are and what they are told; `apply` boots
these as containers, behind the planned firewall rules. Bucket and secret are files, which the machines see
at /cloud.
"""

import hashlib
import json
import os
import pathlib
import re
import shutil
import sys

CLOUD = pathlib.Path(os.environ.get("CLOUD", "/"))
STORE = CLOUD / "store" if "CLOUD" in os.environ else pathlib.Path("/cloud")
KINDS = {"google_compute_instance": "google_compute_disk", "aws_instance": "aws_ebs_volume"}
NEW_OUTPUT = "= (known after apply)"
TERRAFORM = {"CHECKPOINT_DISABLE": "1", "TF_CLI_CONFIG_FILE": os.devnull}


def store(words):
    """What both clouds' clients are asked. A secret without a version cannot be read.

    While the file `lagging` exists, the listing and the latest version do not show the secret yet."""
    said, secret = " ".join(words), STORE / "secret"
    is_visible = secret.exists() and not (STORE / "lagging").exists()
    missing = "NOT_FOUND" if words[0] == "secrets" else "ResourceNotFoundException"
    with open(STORE / "asked", "a") as asked:
        print(said, file=asked)
    if re.fullmatch(r"(storage cp gs|s3 cp --region \S+ s3)://\S+/lockstep-node.deb \S+", said):
        shutil.copy(STORE / "package", words[-1])
    elif re.match("secrets versions list |secretsmanager list-secret-version-ids ", said):
        print("1" * is_visible, end="")
    elif re.match("secrets versions add |secretsmanager put-secret-value ", said):
        (STORE / "coming").write_text(sys.stdin.read())
        (STORE / "coming").rename(secret)
    elif re.match("secrets versions access 1 |secretsmanager get-secret-value .* --version-id ", said):
        print(secret.read_text()) if secret.exists() else sys.exit(f"{missing}: the secret has no such version")
    elif re.match("secrets versions access latest |secretsmanager get-secret-value ", said):
        print(secret.read_text()) if is_visible else sys.exit(f"{missing}: the secret has no version")
    else:
        sys.exit(f"no such command: {said}")


def resources_in(module):
    yield from module.get("resources", [])
    for child in module.get("child_modules", []):
        yield from resources_in(child)


def mocked_test():
    """Each member gets an address of its own."""
    is_google = "gcp" in pathlib.Path.cwd().name
    target, value = (('module.member["{}"].google_compute_address.outside', "address") if is_google else
                     ('aws_eip.member["{}"]', "public_ip"))
    return (f'mock_provider "{"google" if is_google else "aws"}" {{ source = "./tests/mocks" }}\n' + "".join(
        f'override_resource {{\n target = {target.format(n)}\n values = {{ {value} = "203.0.113.{n}" }}\n}}\n'
        for n in range(1, 8)) + 'run "state" {}\n')


def real_terraform(*words):
    from support import TOOLS, must
    plugins = [f"-plugin-dir={TOOLS / 'plugins'}"] if words[0] == "init" and (TOOLS / "plugins").exists() else []
    return must("terraform", words[0], "-no-color", *words[1:], *plugins, env=TERRAFORM)


def mocked_state(variables):
    """In the folder of an example: the state that these variables lead to."""
    pathlib.Path("tests/state.tftest.hcl").write_text(mocked_test())
    said = real_terraform("test", "-json", "-verbose", "-filter=tests/state.tftest.hcl", *variables)
    return next(line for line in map(json.loads, said.splitlines()) if line["type"] == "test_state")["test_state"]


def rendered(variables):
    """Outputs and resources of the state that these variables lead to."""
    given = [*variables, *(file.read_text() for file in sorted(pathlib.Path().glob("*.tfvars")))]
    kept = CLOUD / f"state-{hashlib.sha256(repr(given).encode()).hexdigest()}.json"
    if not kept.exists():
        state = mocked_state(variables)
        kept.write_text(json.dumps({"outputs": state["outputs"], "resources": {
            one["address"]: one["values"] for one in resources_in(state["root_module"])}}))
    return json.loads(kept.read_text())


def planned(step, variables=()):
    """By address, the changes that Terraform plans after a deployment. `step` is the body of a `run` block."""
    test = pathlib.Path("tests/step.tftest.hcl")
    test.write_text(f'{mocked_test()}run "step" {{\n command = plan\n {step}\n}}\n')
    said = real_terraform("test", "-json", "-verbose", f"-filter={test}", *variables)
    made, = (line["test_plan"] for line in map(json.loads, said.splitlines()) if line["type"] == "test_plan")
    return {one["address"]: one["change"] for one in made["resource_changes"]}


def replacing(*addresses):
    return f"plan_options {{ replace = [{', '.join(addresses)}] }}"


def objections(changes):
    """Why a real cloud would refuse these changes, or be left with a member that does not work."""
    for address, change in changes.items():
        if change["actions"] == ["create", "delete"] and (name := change["before"].get("name")):
            if name == change["after"].get("name"):
                yield f"{address}: {name} already exists"
        for machine, disk in KINDS.items():
            if f".{disk}." in address and "delete" in change["actions"]:
                owner = changes.get(address.replace(f"{disk}.data", f"{machine}.member[0]"))
                if owner and "delete" not in owner["actions"]:
                    yield f"{address}: its machine stays, and would never mount the new disk"


def current():
    path = CLOUD / "state.json"
    return json.loads(path.read_text()) if path.exists() else {"outputs": {}, "resources": {}}


def members_with(state, kinds):
    """By id: the address of its resource of one of these kinds."""
    found = (re.match(rf'module\.member\["(\d+)"\]\.({"|".join(kinds)})\.', address) for address in state["resources"])
    return {int(one[1]): one.string for one in found if one}


def plan(words):
    variables = [word for word in words if word.startswith("-var=")]
    state = {"outputs": {}, "resources": {}} if "-destroy" in words else rendered(variables)
    requested = [word.removeprefix("-replace=") for word in words if word.startswith("-replace=")]
    changes = planned(replacing(*requested), variables) if requested else {}
    if refusal := "\n".join(objections(changes)):
        sys.exit(refusal)
    before, going = current(), {}
    for kinds in (KINDS, KINDS.values()):
        for address in members_with(before, kinds).values():
            if address not in state["resources"]:
                going[address] = "will be destroyed"
            elif address in changes and "delete" in changes[address]["actions"]:
                going[address] = "will be replaced, as requested"
    for name, output in state["outputs"].items():
        if output["value"] is not None and before["outputs"].get(name, {}).get("value") is None:
            going[name] = NEW_OUTPUT
    out = next(word for word in words if word.startswith("-out="))[5:]
    pathlib.Path(out).write_text(json.dumps({"state": state, "going": going}))


def with_cloud_network(machine, inside):
    """On Google Cloud, machines reach one another from their internal addresses."""
    machine.at_boot("inside", f"ip route add 10.77.0.0/16 dev host0 src {inside}\n",
                    "After=network.service\nBefore=start-up.service lockstepd.service")


def create(member, state, address):
    from machines import Disk, Machine
    values, outside = state["resources"][address], state["outputs"]["addresses"]["value"][str(member)]
    start_up = values["metadata"]["startup-script"] if "metadata" in values else values["user_data"]
    device = re.search(r'/dev/disk/by-id/[\w-]+', start_up)[0]
    machine = Machine(CLOUD / f"machines/m{member}").create(
        [outside, *([f"10.77.{member}.10"] if "metadata" in values else [])],
        [f"{Disk(CLOUD / f'disk-{member}').device()}:{device}", f"{STORE}:/cloud"])
    machine.remove_dependency()
    machine.at_boot("firewall", f"nft -f /cloud/firewall-{member}\n", "Before=network.service")
    for name in ("gcloud", "aws"):
        (machine.root / "usr/local/bin" / name).write_text(f'#!/bin/sh\nexec python3 /cloud/cloud.py {name} "$@"\n')
        (machine.root / "usr/local/bin" / name).chmod(0o755)
    if "metadata" in values:  # as Google's agent does it
        with_cloud_network(machine, f"10.77.{member}.10")
        machine.at_boot("start-up", start_up, "After=network.service")
    else:
        (machine.root / "etc/cloud/cloud-init.disabled").unlink()
        (machine.root / "etc/cloud/cloud.cfg.d/99.cfg").write_text(
            "datasource_list: [NoCloud]\nnetwork: {config: disabled}\napt: {preserve_sources_list: true}\n")
        seed = machine.root / "var/lib/cloud/seed/nocloud"
        seed.mkdir(parents=True)
        (seed / "meta-data").write_text(f"instance-id: m{member}\n")
        (seed / "user-data").write_text(start_up)
    machine.boot()


def apply(file):
    from firewall import rules_for
    from machines import Disk, Machine
    state, going = json.loads(file.read_text()).values()
    before = current()
    for member, address in members_with(before, KINDS).items():
        if address in going:
            Machine(CLOUD / f"machines/m{member}").switch_off()
            Machine(CLOUD / f"machines/m{member}").delete()
    for member, address in members_with(before, KINDS.values()).items():
        if address in going:
            Disk(CLOUD / f"disk-{member}").delete()
    (CLOUD / "state.new").write_text(json.dumps(state))
    (CLOUD / "state.new").rename(CLOUD / "state.json")  # the balancer reads it at any time
    if not state["resources"]:
        return (STORE / "secret").unlink()
    shutil.copy(__file__, STORE)
    (STORE / "package").unlink(missing_ok=True)
    for values in state["resources"].values():
        if "bucket" in values and "source" in values:
            shutil.copy(values["source"], STORE / "package")
    for member, address in members_with(state, KINDS).items():
        (STORE / f"firewall-{member}").write_text(rules_for(state["resources"], state["resources"][address]))
        machine = Machine(CLOUD / f"machines/m{member}")
        if not machine.folder.exists():
            create(member, state, address)
        elif machine.init():
            machine.run("/usr/local/sbin/firewall")


def terraform(word, *words):
    if word == "init":
        pathlib.Path(".terraform").exists() or real_terraform("init")
    elif word == "plan":
        plan(words)
    elif word == "show":
        for address, fate in json.loads(pathlib.Path(words[-1]).read_text())["going"].items():
            print(f"  {'+' if fate == NEW_OUTPUT else '#'} {address} {fate}")
    elif word == "apply":
        apply(pathlib.Path(words[-1]))
    else:
        print(current()["outputs"][words[-1]]["value"], end="")


if __name__ == "__main__":
    terraform(*sys.argv[2:]) if sys.argv[1] == "terraform" else store(sys.argv[2:])
