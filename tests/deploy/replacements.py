"""What a change of the start-up script replaces, as the clouds' own providers plan it. They plan from a state that
mocks made, in a network namespace without any way out."""

import contextlib
import json
import pathlib
import re

from cloud import TERRAFORM, mocked_test, objections, planned, real_terraform, replacing
from support import ROOT, Failed, check, must

PROVIDERS = {
    "gcp": ("google", 'access_token = "none"\nproject = "my-project"'),
    "aws": ("aws", 'access_key = "none"\nsecret_key = "none"\nskip_credentials_validation = true\n'
                   'skip_requesting_account_id = true\nskip_metadata_api_check = true')}
# Google's provider asks who it is, and tries that for minutes unless the error is one that cannot pass.
NO_WAY_OUT = {"HTTPS_PROXY": "http://127.0.0.1:99999"}
# What would be asked of the cloud.
LOOKED_UP = {"data.google_compute_zones.here.names": '["zone-a"]', "data.aws_ami.debian.id": '"ami-1"',
             "data.aws_ec2_instance_type_offerings.zones.locations": '["zone-a"]'}
# Mocks leave the providers' defaults out of the state, and for these that alone is a reason to replace.
DEFAULTS = {'"google_compute_address" "outside"': 'address_type = "EXTERNAL"',
            '"google_compute_network_endpoint_group" "member"': 'network_endpoint_type = "GCE_VM_IP_PORT"',
            '"aws_iam_role" "member"': 'path = "/"', '"aws_iam_instance_profile" "member"': 'path = "/"',
            '"aws_vpc" "member"': 'instance_tenancy = "default"', '"aws_subnet" "member"': "ipv6_native = false",
            '"aws_security_group" "ports"': 'description = "Managed by Terraform"'}
# What others write, and are surprised by: a pattern in the module, and what takes its place.
MISTAKES = {"gcp": (r"metadata = \{ startup-script = (\S+) \}", r"metadata_startup_script = \1"),
            "aws": (r"(  lifecycle \{\n    ignore_changes += \[ami, instance_type,) user_data,",
                    r"  user_data_replace_on_change = true\n\1")}
BEFORE_SERVICES = "44b99f1"  # the last release without a list of services
BEFORE_SHARED_NETWORKS = "111e662"  # the last release in which aws_hosts gave each machine a network
TEST = """
mock_provider "{name}" {{
  alias = "mocked"
  source = "./tests/mocks"
}}
provider "{name}" {{
  region = "{region}"
  {login}
}}
variables {{
  project = "my-project"
  package = "main.tf"
}}
run "made" {{
  providers = {{ {name} = {name}.mocked }}
}}
run "changed" {{
  command = plan
  plan_options {{ refresh = false }}
  variables {{
    settings = {{ log = {{ level = "debug" }} }}
    services = ["store", "calendar", "election", "messages", "files"]
  }}
}}
"""


def make_offline(file):
    text = re.sub(r"^data .*?^}\n", "", file.read_text(), flags=re.S | re.M)
    for reference, value in LOOKED_UP.items():
        text = text.replace(reference, value)
    for resource, default in DEFAULTS.items():
        text = text.replace(f"{resource} {{\n", f"{resource} {{\n  {default}\n")
    file.write_text(text)


def replaced_by_the_change():
    said = must("unshare", "--net", "terraform", "test", "-json", "-verbose", "-filter=tests/change.tftest.hcl",
                env=TERRAFORM | NO_WAY_OUT, timeout=300)
    plan, = (line["test_plan"] for line in map(json.loads, said.splitlines()) if line["type"] == "test_plan")
    return {one["address"]: one["change"].get("replace_paths") for one in plan["resource_changes"]
            if "delete" in one["change"]["actions"]}


def check_script_replaces_nothing(cloud, modules):
    """`modules` is a copy of deploy/terraform, and is changed."""
    module, (name, login) = modules / f"modules/{cloud}_member/main.tf", PROVIDERS[cloud]
    make_offline(module)
    with contextlib.chdir(modules / f"examples/{cloud}_three_regions"):
        make_offline(pathlib.Path("main.tf"))
        pathlib.Path("tests/change.tftest.hcl").write_text(TEST.format(name=name, login=login, region="us-east-2"))
        real_terraform("init")
        replaced = replaced_by_the_change()
        check(not replaced, f"{cloud}: further services and settings replace nothing", replaced)
        module.write_text(re.sub(*MISTAKES[cloud], module.read_text()))
        replaced = replaced_by_the_change()
        check(sum("_instance." in address for address in replaced) == 3,
              f"{cloud}: with the usual mistake it replaces three machines", replaced)


def check_released_hosts():
    """In the folder of aws_hosts: what today's files plan for machines that the released files have created."""
    pathlib.Path("released").mkdir()
    must("sh", "-ec", f'git -C "$0" archive {BEFORE_SHARED_NETWORKS}:deploy/terraform | tar -x -C released', ROOT)
    test = pathlib.Path("tests/released.tftest.hcl")
    test.write_text('mock_provider "aws" { source = "../aws_three_regions/tests/mocks" }\n'
                    'run "released" {\n state_key = "hosts"\n module { source = "./released/examples/aws_hosts" }\n}\n'
                    'run "today" {\n state_key = "hosts"\n command = plan\n}\n')
    real_terraform("init")
    for regions, expected in ((["a", "b", "c"], set()), (["a", "b", "a"], {"3"})):
        said = real_terraform("test", "-json", "-verbose", f"-filter={test}", "-var=ssh_key=ssh-ed25519 AAAA",
                              f"-var=regions={json.dumps(regions)}")
        plan, = (line["test_plan"] for line in map(json.loads, said.splitlines()) if line["type"] == "test_plan")
        changed = {one["index"] for one in plan["resource_changes"] if one["change"]["actions"] != ["no-op"]}
        check(len(plan["resource_changes"]) > 20 and changed == expected,
              f"aws_hosts in {regions}: only a further machine of a region changes", changed)


def check_released_state(cloud):
    """In the folder of the example: what today's files plan for a cluster that the released files have created."""
    pathlib.Path("released").mkdir()
    must("sh", "-ec", f'git -C "$0" archive {BEFORE_SERVICES}:deploy/terraform | tar -x -C released', ROOT)
    test = pathlib.Path("tests/released.tftest.hcl")
    test.write_text(mocked_test().replace('run "state" {}', (
        'run "released" {\n state_key = "cluster"\n'
        f' module {{ source = "./released/examples/{cloud}_three_regions" }}\n}}'
        '\nrun "today" {\n state_key = "cluster"\n command = plan\n}')))
    real_terraform("init")
    said = real_terraform("test", "-json", "-verbose", f"-filter={test}", "-var=package=main.tf",
                          *["-var=project=my-project"] * (cloud == "gcp"))
    test.unlink()
    plan, = (line["test_plan"] for line in map(json.loads, said.splitlines()) if line["type"] == "test_plan")
    changes = {one["address"]: one["change"] for one in plan["resource_changes"]
               if one["change"]["actions"] != ["no-op"]}
    changed = {(address.split(".")[-2], *change["actions"], key) for address, change in changes.items()
               for key, value in (change["after"] or change["before"]).items()
               if change["actions"] != ["update"] or value != change["before"][key]}
    # On Google Cloud the start-up script gains the settings advertise and keep_awake, which replaces nothing.
    check(len(plan["resource_changes"]) > 20
          and changed == ({("google_compute_instance", "update", "metadata")} if cloud == "gcp" else set()),
          f"{cloud}: an existing deployment stays as it is", changed)


def refusal_of(step, variables):
    """Not as JSON, whose progress lines push the error out of the quoted output on a slow machine."""
    test = pathlib.Path("tests/step.tftest.hcl")
    test.write_text(f'{mocked_test()}run "step" {{\n command = plan\n {step}\n}}\n')
    try:
        real_terraform("test", f"-filter={test}", *variables)
    except Failed as error:
        return " ".join(str(error).split())
    return ""


def check_disks_and_zones(cloud):
    """In the folder of the example, with mocked providers: Terraform itself decides on order and triggers."""
    variables = ["-var=package=main.tf", *["-var=project=my-project"] * (cloud == "gcp")]
    kind, zone = ("google_compute_disk", "zone") if cloud == "gcp" else ("aws_ebs_volume", "availability_zone")
    changes = planned(replacing(f'module.member["2"].{kind}.data'), variables)
    check(not list(objections(changes)), f"{cloud}: a disk can be replaced", list(objections(changes)))
    going = [address for address, change in changes.items() if "delete" in change["actions"]]
    check(going and all('member["2"]' in address for address in going), f"{cloud}: other members stay", going)
    zones = [change["before"][zone] for address, change in changes.items() if f".{kind}." in address]
    check(all(re.fullmatch("zone-[a-c]", one) for one in zones), f"{cloud}: members are in ordinary zones", zones)
    changes = planned("variables { disk_gb = 500 }", variables)
    check(not any("delete" in one["actions"] for one in changes.values()), f"{cloud}: larger disks replace nothing")
    refusal = refusal_of('variables {\n services = ["store", "election"]\n'
                         'settings = { election = { quorum = "byzantine" } }\n}', variables)
    check("needs 4 members" in refusal, f"{cloud}: the plan refuses a Byzantine quorum of three", refusal)
    refusal = refusal_of('variables { package = "gone.deb" }', variables)
    check("Run ./lockstep package" in refusal, f"{cloud}: machines are refused without a package", refusal)
    if cloud == "gcp":
        refusal = refusal_of('variables { regions = ["us-central1", "us-east1", "asia-east1"] }', variables)
        check("Member 2 cannot move" in refusal, "gcp: a change of region is refused with advice", refusal)
